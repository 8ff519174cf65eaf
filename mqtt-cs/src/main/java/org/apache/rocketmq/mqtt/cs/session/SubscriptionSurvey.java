// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.QueueIds;
import org.apache.rocketmq.mqtt.common.internal.TopicLevels;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.SharedSubscription;
import org.apache.rocketmq.mqtt.cs.group.GroupName;
import org.apache.rocketmq.mqtt.cs.group.QueueMember;
import org.apache.rocketmq.mqtt.cs.session.SessionSurvey.Surveyed;

/** Shows the subscriptions of this node to operators. Costs nothing while it is not used. */
public final class SubscriptionSurvey implements LocalSubscriptions {

    private static final int SESSIONS_PER_SECOND = 2_000;
    private static final int MAX_COUNTS = 32;

    private final NodeServices node;
    private final Map<Question, Count> counts = new HashMap<>(); // guarded by this object

    private record Question(String prefix, int most) {}

    private record Count(CompletionStage<TopicLevels> levels, long until) {}

    public SubscriptionSurvey(NodeServices node) {
        this.node = node;
    }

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
        String queue = QueueIds.nameOf(group);
        GroupName name = queue == null ? GroupName.of(new TopicFilter(group.value())) : GroupName.ofQueue(queue);
        return name == null
                ? CompletableFuture.completedStage(List.of())
                : node.groups()
                        .members(name)
                        .thenComposeAsync(
                                members -> node.survey().read(sessionsOf(members, most), Surveyed::connection),
                                node.survey().threads);
    }

    private List<Surveyed> sessionsOf(List<GroupMember> members, int most) {
        return members.stream()
                .flatMap(SubscriptionSurvey::clientOf)
                .distinct()
                .sorted(Comparator.comparing(ClientId::value))
                .limit(most)
                .map(client -> SessionSurvey.of(node.registry().find(client)))
                .filter(Objects::nonNull)
                .toList();
    }

    private static Stream<ClientId> clientOf(GroupMember member) {
        if (member instanceof QueueMember consumer && consumer.window() > 0) {
            return Stream.of(consumer.client());
        }
        return member instanceof SharedSubscription own ? Stream.of(own.client()) : Stream.empty();
    }

    /** Reads all sessions, so with many of them an answer serves later questions too. */
    @Override
    public synchronized CompletionStage<TopicLevels> levels(String prefix, int most) {
        long now = node.host().nanos();
        counts.values().removeIf(each -> now - each.until >= 0);
        Question question = new Question(prefix, most);
        Count known = counts.get(question);
        if (known != null) {
            return known.levels;
        }
        CompletionStage<TopicLevels> levels = count(prefix, most);
        long seconds = node.registry().size() / SESSIONS_PER_SECOND;
        if (seconds > 0 && counts.size() < MAX_COUNTS) {
            counts.put(question, new Count(levels, now + TimeUnit.SECONDS.toNanos(seconds)));
        }
        return levels;
    }

    private CompletionStage<TopicLevels> count(String prefix, int most) {
        TopicLevels levels = new TopicLevels(prefix, most);
        return visit(session -> {
                    for (SubscriptionState each : session.subscriptions()) {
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
        return visit(session -> messages.add(session.backlog())).thenApply(done -> messages.sum());
    }

    private CompletionStage<?> visit(Consumer<ClientView> visitor) {
        return node.survey().read(all(), each -> {
            visitor.accept(each.view());
            return null;
        });
    }
}
