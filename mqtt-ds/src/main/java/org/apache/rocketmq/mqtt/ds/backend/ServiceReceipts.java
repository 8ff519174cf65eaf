// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.jspecify.annotations.Nullable;

/** Announces the messages of backend services that ask for receipts. Any thread. */
public final class ServiceReceipts {
    private final ShardWrites writes;
    private volatile @Nullable Desk desk;

    /** A repeated call has no effect. */
    public interface Desk {
        /** Fails only with RETRY. */
        CompletionStage<Void> expectAccepted(Message message, long storedAtMillis, Set<QueueName> named);

        /** No client gets the message, because its topic has a later retained message. */
        CompletionStage<Void> reportSuperseded(Message message);
    }

    ServiceReceipts(Scheduler scheduler, Meters meters) {
        this.writes = new ShardWrites(scheduler, meters.discard("receipt_deadline"));
    }

    /** To be called before messages are read. */
    public void use(Desk wanted) {
        desk = wanted;
    }

    /** Completes when the receipt is certain; fails if the assignment ends before. */
    CompletionStage<Void> expect(MessageExt stored, ShardAssignment assignment) {
        Desk present = desk;
        Message message = stored.getProperty(ReceiptRequest.PROPERTY) == null ? null : MessageCodec.decode(stored);
        if (present == null || message == null || message.properties().receipt() == null) {
            return CompletableFuture.completedStage(null);
        }
        Set<QueueName> named = MessageCodec.queueNames(stored).stream()
                .flatMap(name -> Stream.ofNullable(MessageCodec.queueName(name)))
                .collect(Collectors.toSet());
        return writes.run(
                message, assignment, again -> present.expectAccepted(message, stored.getStoreTimestamp(), named));
    }

    /** Like {@link #expect}. It waits for that, or the deadline could be entered after the receipt has cancelled it. */
    CompletionStage<Void> superseded(MessageExt stored, Message message, ShardAssignment assignment) {
        Desk present = desk;
        if (present == null || message.properties().receipt() == null) {
            return CompletableFuture.completedStage(null);
        }
        return expect(stored, assignment)
                .thenCompose(expected -> writes.run(message, assignment, again -> present.reportSuperseded(message)));
    }
}
