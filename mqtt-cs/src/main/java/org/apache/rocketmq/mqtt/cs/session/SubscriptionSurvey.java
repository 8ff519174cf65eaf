// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.GroupIds;
import org.apache.rocketmq.mqtt.common.internal.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.TopicLevels;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.cs.session.SessionSurvey.Surveyed;

/** Shows the subscriptions of this node to operators. Costs nothing while it is not used. */
public record SubscriptionSurvey(NodeServices node) implements LocalSubscriptions {

    @Override
    public List<Group> groups() {
        return node.groups().status().stream()
                .map(each -> new Group(
                        each.name().toString(),
                        each.members(),
                        each.unfinished(),
                        each.backlog(),
                        each.oldestMillis(),
                        each.arrivingPerSecond(),
                        each.finishedPerSecond()))
                .toList();
    }

    private List<Surveyed> all() {
        return node.registry().all().stream()
                .map(SessionSurvey::of)
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public CompletionStage<List<ConnectedClients.Connection>> members(ClientId group, int most) {
        return SessionSurvey.read(all(), each -> isMember(each.session(), group) ? LocalClients.connection(each) : null)
                .thenApply(found -> found.stream()
                        .sorted(Comparator.comparing(ConnectedClients.Connection::client))
                        .limit(most)
                        .toList());
    }

    private static boolean isMember(Session session, ClientId group) {
        return session.subscriptions.all().stream().anyMatch(each -> group.equals(GroupIds.of(each.filter)));
    }

    @Override
    public CompletionStage<TopicLevels> levels(String prefix, int most) {
        TopicLevels levels = new TopicLevels(prefix, most);
        return visit(session -> {
                    for (SubscriptionState each : session.subscriptions.all()) {
                        TopicFilter topics = each.filter.withoutGroup();
                        if (topics != null) {
                            levels.add(topics.value(), 1);
                        }
                    }
                })
                .thenApply(done -> levels);
    }

    @Override
    public CompletionStage<Long> backlog() {
        LongAdder messages = new LongAdder();
        groups().forEach(group -> messages.add(group.backlog() + group.unfinished()));
        return visit(session -> messages.add(session.delivery.backlog())).thenApply(done -> messages.sum());
    }

    private CompletionStage<?> visit(Consumer<Session> visitor) {
        return SessionSurvey.read(all(), each -> {
            visitor.accept(each.session());
            return null;
        });
    }
}
