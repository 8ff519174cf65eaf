// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;

/** Finds out where an absent client has an old backlog. It only reads. Owned by the scheduler's thread; used once. */
final class AgeCheck {
    private final QueueWalk.Reading reading;
    private final AbsentClient client;
    private final List<Broker> brokers;
    private final Set<QueueName> old = new LinkedHashSet<>();

    AgeCheck(QueueWalk.Reading reading, List<Broker> brokers) {
        this.reading = reading;
        this.client = reading.client();
        this.brokers = brokers;
    }

    /** The light queues that have such a backlog. */
    CompletionStage<Set<QueueName>> run() {
        CarryContext context = reading.context();
        QueueWalk copies = reading.ofCopies();
        return context.inTurn(
                        client.sources.values(),
                        source -> context.inTurn(brokers, broker -> check(reading.of(source, broker, Long.MAX_VALUE))))
                .thenCompose(done -> copies == null ? CompletableFuture.completedStage(null) : check(copies))
                .thenCompose(done -> context.inTurn(client.repeated(), this::check))
                .thenApply(done -> old);
    }

    private CompletionStage<Void> check(QueueWalk walk) {
        BooleanSupplier isOpen = () -> {
            walk.found.removeIf(each -> !client.mayLose(each));
            return walk.found.isEmpty() && walk.isAmongOld();
        };
        return walk.locate().thenCompose(located -> walk.readWhile(isOpen)).thenRun(() -> {
            if (isOpen.getAsBoolean() || !walk.found.isEmpty()) {
                old.add(walk.queue);
            }
        });
    }

    private CompletionStage<?> check(Delivery inflight) {
        QueueName queue = ((Delivery.Queued) inflight.source()).queue();
        return old.contains(queue)
                ? CompletableFuture.completedStage(null)
                : reading.read(inflight, brokers)
                        .thenAccept(read -> read.filter(client::mayLose).ifPresent(each -> old.add(queue)));
    }
}
