// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts.Outcome;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports what a client does with messages whose senders want receipts. Event loop only; ends with the session. */
public final class ReceiptReporter {
    private static final Logger LOG = LoggerFactory.getLogger(ReceiptReporter.class);

    private final LightQueues queues;
    private final Sink sink;
    private final Receiver receiver;

    /** Without their payloads, by packet id. Empty for a message of the last connection that was not read again yet. */
    private Map<Integer, Optional<Message>> unanswered = Map.of();

    /** Stores a receipt, and repeats that if necessary. */
    @FunctionalInterface
    public interface Sink {
        void report(ClientId client, Message message, Outcome outcome);
    }

    ReceiptReporter(LightQueues queues, Sink sink, Receiver receiver) {
        this.queues = queues;
        this.sink = sink;
        this.receiver = receiver;
    }

    /** Subscribers may also get a message to one client, but their answers say nothing about that client. */
    private boolean isWanted(Message message) {
        if (message.properties().receipt() == null || !receiver.isClient()) {
            return false;
        }
        ClientId addressee = message.topic().addressee();
        // rocketmq-mqtt ends the topic with a slash
        return addressee == null
                || addressee.equals(receiver.id())
                || addressee.value().equals(receiver.id() + "/");
    }

    void resumed(List<Delivery> inflight) {
        inflight.stream()
                .filter(each -> !each.released()
                        && each.source() instanceof Delivery.Queued
                        && !ReplayFilter.isSourceOf(each.source()))
                .forEach(each -> await(each.packetId(), Optional.empty()));
    }

    private void await(int packetId, Optional<Message> message) {
        unanswered = unanswered.isEmpty() ? new HashMap<>() : unanswered;
        unanswered.put(packetId, message);
    }

    void sent(OutgoingMessage outgoing) {
        Message message = outgoing.message();
        if (!isWanted(message) || outgoing.source() instanceof Delivery.Held) {
            forget(outgoing.packetId());
        } else if (outgoing.qos() == Qos.AT_MOST_ONCE) {
            report(message, Outcome.SENT);
        } else {
            await(outgoing.packetId(), Optional.of(withoutContent(message)));
        }
    }

    private static Message withoutContent(Message message) {
        return new Message(message.topic(), Payload.EMPTY, message.qos(), false, message.publisher())
                .with(PublishProperties.NONE.withReceipt(message.properties().receipt()));
    }

    /** @param delivery null if the message has left the window */
    void answered(int packetId, @Nullable Delivery delivery, Outcome outcome) {
        Optional<Message> known = unanswered.isEmpty() ? null : unanswered.remove(packetId);
        if (known != null && known.isPresent()) {
            report(known.get(), outcome);
        } else if (known != null && delivery != null && delivery.source() instanceof Delivery.Queued queued) {
            CompletionStage<?> _ = Stages.invoke(() -> queues.read(queued)).whenComplete((found, fault) -> {
                if (fault == null) {
                    found.ifPresent(stored -> report(stored.message(), outcome));
                } else {
                    LOG.debug("delivery={} is not read, and gets the receipt of its deadline", delivery, fault);
                }
            });
        }
    }

    void forget(int packetId) {
        if (!unanswered.isEmpty()) {
            unanswered.remove(packetId);
        }
    }

    /** Any thread. */
    void report(Message message, Outcome outcome) {
        if (isWanted(message)) {
            sink.report(receiver.id(), withoutContent(message), outcome);
        }
    }

    Map<Integer, Optional<Message>> memory() {
        return unanswered;
    }

    void restore(Map<Integer, Optional<Message>> memory) {
        memory.forEach(this::await);
    }

    /** The next gateway of the connection gets the answers. */
    void forgetAll() {
        unanswered = Map.of();
    }

    /** A session that is not stored has ended. */
    void giveUp() {
        unanswered.values().forEach(each -> each.ifPresent(message -> report(message, Outcome.SESSION_ENDED)));
        unanswered = Map.of();
    }
}
