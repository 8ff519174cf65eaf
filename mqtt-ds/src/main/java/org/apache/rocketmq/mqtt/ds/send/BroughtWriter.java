// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores copies of diverted messages in the consume queues that new messages of their publishers get, and in no light queue.
 * Any thread.
 */
public final class BroughtWriter {

    private static final Logger LOG = LoggerFactory.getLogger(BroughtWriter.class);

    /** No client publishes to it, so the copies have their own sender, and delay no device. */
    private static final TopicName OF_ALL_COPIES = new TopicName("$brought");

    private final Senders senders;
    private final Meters.Counter tooLarge;

    /**
     * @param marks further properties
     * @param key the same in each attempt, also of another gateway
     * @param mayBeStored whether there was such an attempt
     */
    public record Copy(Message message, Map<String, String> marks, String key, boolean mayBeStored) {}

    BroughtWriter(Senders senders, Meters meters) {
        this.senders = senders;
        this.tooLarge = meters.discard("brought_too_large");
    }

    /**
     * Stores the copies in their order. None is sent after one has failed, because the next attempt would store the failed
     * one behind it. The stage ends when no send is in progress.
     */
    public CompletionStage<Void> write(String topic, List<Copy> copies, BooleanSupplier permit) {
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        BooleanSupplier mayGoOn = () -> failure.get() == null
                && permit.getAsBoolean()
                && !senders.context().topics().isMissing(topic);
        List<Outgoing> all = new ArrayList<>();
        List<CompletionStage<?>> ends = new ArrayList<>();
        for (Copy copy : copies) {
            Outgoing outgoing = prepare(topic, copy, mayGoOn);
            all.add(outgoing);
            ends.add(outgoing.stored.handle((stored, fault) -> {
                if (fault != null && GatewayException.of(fault).isTooLarge()) {
                    tooLarge.increment();
                    LOG.warn("topic={} gets no copy of {}: {}", topic, copy.marks(), GatewayException.plainText(fault));
                } else if (fault != null) {
                    failure.compareAndSet(null, fault);
                }
                return null;
            }));
        }
        if (!all.isEmpty()) {
            senders.submitAll(new SenderKey(topic, OF_ALL_COPIES, null), all);
        }
        return Stages.all(ends).thenRun(() -> {
            Throwable first = failure.get();
            if (first != null) {
                throw GatewayException.of(first);
            }
        });
    }

    private Outgoing prepare(String topic, Copy copy, BooleanSupplier permit) {
        Message message = copy.message();
        MessageCodec.Encoded encoded = senders.encodeForServices(message, List.of());
        encoded.properties().putAll(copy.marks());
        SenderKey own = new SenderKey(
                topic, message.topic(), message.publisher(), senders.settings().clientIdUse());
        Outgoing outgoing = senders.prepare(own, encoded, List.of(), new Once(copy.key(), copy.mayBeStored(), permit))
                .outgoing();
        outgoing.keep(own);
        return outgoing;
    }
}
