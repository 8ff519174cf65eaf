// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the features that a gateway lacks.
 *
 * @param expected which gateway has them
 */
public record Unavailable(String expected) implements Delays, Receipts, Replays, Quotas {

    public static final Unavailable WITHOUT_ROCKETMQ = new Unavailable("a gateway on RocketMQ, without storeClass");

    /** @param what in the plural */
    public <T> CompletionStage<T> refuse(String what) {
        return Stages.failed(Category.REFUSED, what + " are not available (expected: " + expected + ")");
    }

    @Override
    public CompletionStage<Void> add(Message message, String key, boolean mayBePublished, @Nullable Person author) {
        return refuse("delayed messages");
    }

    @Override
    public CompletionStage<Message> expect(Message message, String reference, String key, @Nullable Person author) {
        return refuse("receipts");
    }

    @Override
    public CompletionStage<Void> report(ClientId client, Message message, Receipts.Outcome outcome) {
        return refuse("receipts");
    }

    @Override
    public CompletionStage<ReplayPosition> start(TopicFilter topics, String from) {
        return refuse("replays");
    }

    @Override
    public Replays.@Nullable Replay open(TopicFilter topics, ClientId reader, ReplayPosition from) {
        return null;
    }

    @Override
    public CompletionStage<Optional<StoredMessage>> read(Delivery.Queued message) {
        return CompletableFuture.completedStage(Optional.empty());
    }

    @Override
    public CompletionStage<List<Replays.Status>> running() {
        return CompletableFuture.completedStage(List.of());
    }

    @Override
    public boolean isCounted(QuotaKind kind) {
        return false;
    }

    @Override
    public CompletionStage<Void> reserve(QuotaKind kind, String thing, ClientId client) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void adopt(QuotaKind kind, String thing, ClientId client) {}

    @Override
    public void replayEnded(String filter, ClientId client) {}

    @Override
    public CompletionStage<Void> set(String user, QuotaKind kind, @Nullable Long limit) {
        return refuse("quotas");
    }

    @Override
    public CompletionStage<Quotas.Page> list(@Nullable String user, @Nullable String after, int most) {
        return CompletableFuture.completedStage(new Quotas.Page(List.of(), null));
    }

    @Override
    public CompletionStage<Quotas.Page> listOf(Tenant tenant, @Nullable String after, int most) {
        return list(null, after, most);
    }

    @Override
    public CompletionStage<List<Long>> share(List<Demand> demands) {
        return refuse("quotas");
    }

    @Override
    public CompletionStage<List<Quotas.Refused>> refusals() {
        return CompletableFuture.completedStage(List.of());
    }
}
