// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.diagnosis.Progress;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.state.RetainedReference;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.jspecify.annotations.Nullable;

/** Reads the messages in flight to a client, which the gateway does not keep in memory. */
public record InflightReader(LightQueues queues) {

    /**
     * A message that was sent and not acknowledged.
     *
     * @param state sent; or released, if the client has confirmed it with PUBREC
     * @param topic null if the broker does not have the message any more, or does not answer
     * @param sentAt null if an earlier connection sent the message first
     */
    record InflightMessage(
            int packetId,
            int qos,
            String state,
            @Nullable String topic,
            @Nullable Integer payloadBytes,
            @Nullable Instant storedAt,
            @Nullable Instant sentAt) {
        InflightMessage withSize(int bytes) {
            return new InflightMessage(packetId, qos, state, topic, bytes, storedAt, sentAt);
        }
    }

    /** Never fails. */
    CompletionStage<List<InflightMessage>> read(List<Delivery> deliveries, Map<Integer, Long> sentAtMillis) {
        return Stages.results(deliveries.stream()
                .map(each -> read(each, Progress.sentAt(each, sentAtMillis)))
                .toList());
    }

    private CompletionStage<InflightMessage> read(Delivery delivery, @Nullable Instant sentAt) {
        if (delivery.source() instanceof Delivery.Held held) {
            return CompletableFuture.completedStage(
                    message(delivery, sentAt, held.message(), null).withSize(RetainedReference.payloadSize(held)));
        }
        return queues.read((Delivery.Queued) delivery.source())
                .thenApply(found -> message(
                        delivery,
                        sentAt,
                        found.map(StoredMessage::message).orElse(null),
                        found.map(stored -> Instant.ofEpochMilli(stored.storedAtMillis()))
                                .orElse(null)))
                .exceptionally(fault -> message(delivery, sentAt, null, null));
    }

    private static InflightMessage message(
            Delivery delivery, @Nullable Instant sentAt, @Nullable Message message, @Nullable Instant storedAt) {
        return new InflightMessage(
                delivery.packetId(),
                delivery.qos().level(),
                delivery.released() ? "released" : "sent",
                message == null ? null : message.topic().value(),
                message == null ? null : message.payload().size(),
                storedAt,
                sentAt);
    }
}
