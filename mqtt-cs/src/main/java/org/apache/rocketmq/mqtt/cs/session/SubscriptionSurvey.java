// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.internal.topic.TopicLevels;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients.Subscriber;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.SharedSubscription;
import org.apache.rocketmq.mqtt.cs.group.GroupName;
import org.apache.rocketmq.mqtt.cs.queue.QueueMember;
import org.apache.rocketmq.mqtt.cs.session.SessionSurvey.Surveyed;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionState;
import org.jspecify.annotations.Nullable;

/** Shows the subscriptions of this node to operators. Costs nothing while it is not used. */
public final class SubscriptionSurvey implements LocalSubscriptions {

    private static final int SESSIONS_PER_SECOND = 2_000;
    private static final int MAX_COUNTS = 32;
    private static final int MOST_COUNTED = 32;

    private final NodeServices node;
    private final Map<Question, Count> counts = new HashMap<>(); // guarded by this object

    private record Question(String prefix, int most) {}

    private record Count(CompletionStage<TopicLevels> levels, long until) {}

    public SubscriptionSurvey(NodeServices node) {
        this.node = node;
    }

    @Override
    public long countClients() {
        return node.registry().clients();
    }

    @Override
    public CompletionStage<List<Group>> groups(Predicate<String> isWanted) {
        return node.groups().describe(isWanted).thenApplyAsync(groups -> groups, node.survey().threads);
    }

    @Override
    public CompletionStage<Map<ClientId, Unread>> unread(Collection<ClientId> clients) {
        return node.survey()
                .read(
                        sessionsOf(clients),
                        each -> Map.entry(
                                each.view().person().client(), each.view().unread()))
                .thenApply(all -> all.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    private List<Surveyed> sessionsOf(Collection<ClientId> clients) {
        return clients.stream()
                .distinct()
                .map(client -> SessionSurvey.of(node.registry().find(client)))
                .filter(Objects::nonNull)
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

    /** The first pass collects only ids, because a million clients may match. */
    @Override
    public CompletionStage<List<Subscriber>> search(
            Predicate<ClientId> isSearched, Predicate<TopicFilter> isWanted, int mostClients) {
        return node.survey()
                .read(all(), each -> {
                    ClientView view = each.view();
                    ClientId client = view.person().client();
                    return isSearched.test(client) && hasAny(view, isWanted) ? client : null;
                })
                .thenCompose(found -> node.survey()
                        .read(sessionsOf(first(found, mostClients)), each -> subscribers(each.view(), isWanted)))
                .thenApply(found -> found.stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparing(Subscriber::client).thenComparing(Subscriber::filter))
                        .toList());
    }

    private static boolean hasAny(ClientView view, Predicate<TopicFilter> isWanted) {
        for (SubscriptionState each : view.subscriptions()) {
            if (isWanted.test(each.filter)) {
                return true;
            }
        }
        return false;
    }

    private static Collection<ClientId> first(List<ClientId> clients, int most) {
        TreeSet<ClientId> first = new TreeSet<>();
        for (ClientId client : clients) {
            if (first.add(client) && first.size() > most) {
                first.pollLast();
            }
        }
        return first;
    }

    private static List<Subscriber> subscribers(ClientView view, Predicate<TopicFilter> isWanted) {
        return view.subscriptions().stream()
                .filter(each -> isWanted.test(each.filter))
                .map(each -> new Subscriber(view.person().client(), each.filter, each.wanted.qos()))
                .toList();
    }

    @Override
    public CompletionStage<Optional<Traffic>> traffic(ClientId client) {
        return node.survey()
                .read(sessionsOf(List.of(client)), each -> each.view().traffic())
                .thenApply(found -> found.stream().findFirst());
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
    public CompletionStage<Long> backlog(BacklogCounter counter) {
        return node.survey()
                .read(all(), SubscriptionSurvey::lagOf)
                .thenCompose(lags -> sum(lags, counter))
                .thenCombine(node.groups().count(counter), Long::sum);
    }

    /** @param known messages in memory */
    private record Lag(ClientId client, long estimate, long known) {}

    private static @Nullable Lag lagOf(Surveyed session) {
        ClientView view = session.view();
        long estimate = view.backlog();
        return estimate == 0
                ? null
                : new Lag(
                        view.person().client(), estimate, view.unread().known().atLeast());
    }

    /** Only the longest backlogs are counted at the brokers. */
    private CompletionStage<Long> sum(List<Lag> lags, BacklogCounter counter) {
        List<Lag> longest = lags.stream()
                .sorted(Comparator.comparingLong(Lag::estimate).reversed())
                .toList();
        long others = longest.stream().skip(MOST_COUNTED).mapToLong(Lag::known).sum();
        return unread(longest.stream().limit(MOST_COUNTED).map(Lag::client).toList())
                .thenCompose(found -> found.values().stream()
                        .map(each -> each.count(counter, BacklogCounter.Effort.BACKGROUND)
                                .thenApply(count -> count.messages().atLeast()))
                        .reduce(
                                CompletableFuture.completedStage(others),
                                (sum, next) -> sum.thenCombine(next, Long::sum)));
    }

    private CompletionStage<?> visit(Consumer<ClientView> visitor) {
        return node.survey().read(all(), each -> {
            visitor.accept(each.view());
            return null;
        });
    }
}
