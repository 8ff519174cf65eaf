// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.ServerSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.state.RetainedPosition;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.internal.store.SpecialTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.session.SessionSurvey.Surveyed;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionState;

/**
 * Changes subscriptions for an operator. A client that is connected to this node keeps its connection; for others, the
 * stored session is changed. Safe for any thread.
 *
 * @param loop repeats requests to the metadata
 */
public record SubscriptionEditor(NodeServices node, EventExecutor loop) implements ServerSubscriptions {

    @Override
    public CompletionStage<Void> subscribe(ClientId client, TopicFilter filter, Qos qos, long expirySeconds) {
        String fault = SpecialTopics.faultOfSubscription(client, filter, null);
        if (fault != null) {
            return CompletableFuture.failedStage(new GatewayException(Category.REFUSED, "filter: " + fault));
        }
        if (node.registry().find(client) != null) {
            return inConnection(client, session -> session.subscribeForOperator(filter, qos));
        }
        RouteTable routes = node.ports().routes();
        ReplayFilter replay = ReplayFilter.of(filter);
        if (replay != null) {
            return node.devices()
                    .replays()
                    .start(replay.topics(), replay.start(null))
                    .thenCompose(from -> store(client, filter, qos, from.stored(), expirySeconds));
        }
        if (filter.isShared()) {
            return store(client, filter, qos, StartPoint.EARLIEST, expirySeconds);
        }
        return routes.add(filter)
                .thenCompose(added -> Stages.invoke(() -> queues().startPoint(filter))
                        .thenCompose(from -> store(client, filter, qos, from, expirySeconds))
                        .thenCompose(stored -> routes.afterReplacement())
                        .whenComplete(
                                (stored, failure) -> routes.remove(filter))); // the stored session has its own route
    }

    private CompletionStage<Void> store(
            ClientId client, TopicFilter filter, Qos qos, StartPoint from, long expirySeconds) {
        ClaimRequest request = new ClaimRequest(
                client, false, expirySeconds, null, Map.of(queues().peerQueueOf(client), queues().recentPoint()));
        return new SessionEditor(node, loop).edit(request, true, (state, isNew) -> {
            if (!state.subscriptions().containsKey(filter)
                    && !node.subscribeChecks().fitsIn(state, filter)) {
                throw new GatewayException(
                        Category.REFUSED,
                        "the session has too many subscriptions (expected: see maxSubscriptionsPerClient)");
            }
            SessionChange subscribed = new SessionChange.Subscribed(
                    filter, qos, SubscriptionState.queueOf(filter, queues()), from, state.optionsOf(filter));
            List<SessionChange> changes = new ArrayList<>(List.of(subscribed));
            if (!state.subscriptions().containsKey(filter) && SubscriptionState.keepsRetained(filter, qos)) {
                changes.addAll(RetainedPosition.UNREAD.changes(
                        SessionField.retainedOf(queues().queueOf(filter)).name()));
            }
            if (isNew) {
                changes.add(SessionField.NEVER_CONNECTED.flag());
            }
            return changes;
        });
    }

    @Override
    public CompletionStage<Boolean> unsubscribe(ClientId client, TopicFilter filter, long expirySeconds) {
        if (node.registry().find(client) != null) {
            return inConnection(client, session -> session.unsubscribeForOperator(filter));
        }
        AtomicBoolean existed = new AtomicBoolean();
        return new SessionEditor(node, loop)
                .edit(new ClaimRequest(client, false, expirySeconds, null, Map.of()), false, (state, isNew) -> {
                    existed.compareAndSet(false, state.subscriptions().containsKey(filter));
                    return List.of(new SessionChange.Unsubscribed(filter, SubscriptionState.queueOf(filter, queues())));
                })
                .thenApply(done -> existed.get());
    }

    private <T> CompletionStage<T> inConnection(ClientId client, Function<Session, CompletionStage<T>> change) {
        Surveyed found = SessionSurvey.of(node.registry().find(client));
        if (found != null && !(found.view() instanceof MqttClientView)) {
            return CompletableFuture.failedStage(new GatewayException(
                    Category.REFUSED, client + " has queues, not subscriptions (expected: an MQTT client)"));
        }
        return node.survey()
                .read(
                        found == null ? List.of() : List.of(found),
                        each -> each.view() instanceof MqttClientView mqtt
                                        && mqtt.session().isAccepted()
                                ? change.apply(mqtt.session())
                                : null)
                .thenCompose(results -> results.isEmpty()
                        ? CompletableFuture.failedStage(Session.notConnected(client))
                        : results.get(0));
    }

    private LightQueues queues() {
        return node.ports().queues();
    }
}
