// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.StoredClientEvents;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;

/** Finds events in the events topic, through the index that brokers keep of message keys. */
final class EventHistory implements StoredClientEvents {

    private static final Comparator<JsonObject> NEWEST_FIRST = Comparator.<JsonObject>comparingLong(
                    event -> event.get("epoch").getAsLong())
            .thenComparingLong(event -> event.get("sequence").getAsLong())
            .reversed();

    /** For a gateway without RocketMQ. */
    static final StoredClientEvents NONE = new StoredClientEvents() {
        @Override
        public boolean areStored() {
            return false;
        }

        @Override
        public CompletionStage<List<String>> find(ClientId client, long beforeMillis, int most) {
            return CompletableFuture.completedStage(List.of());
        }
    };

    private final String topic;
    private final Cluster cluster;

    /** @param topic empty if events are not stored */
    EventHistory(String topic, Cluster cluster) {
        this.topic = topic;
        this.cluster = cluster;
    }

    @Override
    public boolean areStored() {
        return !topic.isEmpty();
    }

    @Override
    public CompletionStage<List<String>> find(ClientId client, long beforeMillis, int most) {
        if (topic.isEmpty()) {
            return CompletableFuture.completedStage(List.of());
        }
        List<CompletionStage<List<MessageExt>>> answers = cluster.answering().stream()
                .map(broker -> cluster.calls()
                        .keys()
                        .findLatest(
                                broker,
                                Namespaces.topicIn(Tenant.of(client), topic),
                                ClientKey.of(client),
                                beforeMillis))
                .toList();
        return Stages.results(answers).thenApply(found -> {
            Set<String> ids = new HashSet<>();
            return found.stream()
                    .flatMap(List::stream)
                    .filter(message -> !ReceiptJson.isReceipt(message.getTags()))
                    .map(message -> JsonParser.parseString(new String(message.getBody(), StandardCharsets.UTF_8))
                            .getAsJsonObject())
                    // other clients can have the same key, and an event can be stored twice
                    .filter(event -> event.get("client").getAsString().equals(Tenant.local(client.value()))
                            && ids.add(event.get("id").getAsString()))
                    .sorted(NEWEST_FIRST)
                    .limit(most)
                    .map(JsonObject::toString)
                    .toList();
        });
    }
}
