// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Selection;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.State;
import org.jspecify.annotations.Nullable;

/**
 * Lists subscriptions by client. The gateways search their connected clients. No index leads from a filter to the
 * sessions of absent clients, so one request reads a range of these sessions. Safe for any thread.
 */
public final class SubscriptionSearch {
    private static final int MOST_SESSIONS = 2_000;
    private static final Duration MOST_TIME = Duration.ofSeconds(2);
    private static final int SESSIONS_AT_ONCE = 50;

    private final Host host;
    private final ClientDirectory directory;
    private final Operation<Question, Part> search;

    /**
     * @param filter null: all subscriptions
     * @param tenant null: all tenants
     */
    record Question(
            @Nullable String filter,
            String prefix,
            @Nullable String after,
            int most,
            @Nullable String tenant) {

        Predicate<ClientId> clients() {
            Scope scope = Scope.of(tenant);
            return client -> client.value().startsWith(prefix)
                    && (after == null || client.value().compareTo(after) > 0)
                    && scope.has(client.value());
        }

        /** The filter of a group or a replay finds only itself. Any other finds all that share a topic with it. */
        Predicate<TopicFilter> filters() {
            if (filter == null) {
                return subscribed -> true;
            }
            TopicFilter wanted = new TopicFilter(filter);
            if (wanted.isShared() || ReplayFilter.isOne(filter)) {
                return wanted::equals;
            }
            TopicName topic = wanted.hasWildcard() ? null : new TopicName(filter);
            return subscribed -> {
                TopicFilter topics = ReplayFilter.topicsOf(subscribed);
                return topics != null
                        && (topic == null ? FilterComparison.overlap(wanted, topics) : topics.matches(topic));
            };
        }
    }

    /** @param gateway null if the client is absent */
    record Item(
            String client, String filter, int qos, @Nullable String gateway) {}

    /** @param next null if the gateway has no further subscriptions */
    record Part(List<Item> items, @Nullable String next) {}

    record SubscriptionPage(List<Item> items, @Nullable String next, List<Unreached> unreached) {}

    public SubscriptionSearch(
            ClientDirectory directory, Supplier<LocalSubscriptions> subscriptions, GatewayCalls calls) {
        this.host = calls.host();
        this.directory = directory;
        String self = calls.nodes().self();
        search = calls.define(
                "subscriptions.search",
                Question.class,
                Part.class,
                question -> subscriptions
                        .get()
                        .search(question.clients(), question.filters(), question.most + 1)
                        .thenApply(found -> cut(
                                found.stream()
                                        .map(each -> new Item(
                                                each.client().value(),
                                                each.filter().value(),
                                                each.qos().level(),
                                                self))
                                        .toList(),
                                question.most,
                                null)));
    }

    public List<Route> routes() {
        return List.of(Route.get("/subscriptions", Role.VIEWER, this::list));
    }

    private CompletionStage<SubscriptionPage> list(Request request) {
        String filter = request.query("filter");
        if (filter != null) {
            Request.parse("filter", filter, TopicFilter::new, "a topic or a topic filter");
        }
        Question question = new Question(
                filter,
                request.query("prefix", ""),
                request.query("after"),
                request.limit(),
                request.scope().name());
        return ClientList.state(request.query("state", "connected")) == State.CONNECTED
                ? ofConnected(question)
                : ofAbsent(question, question.after, new ArrayList<>(), 0, host.nanos())
                        .thenApply(part -> new SubscriptionPage(part.items, part.next, List.of()));
    }

    /** A gateway that has more has sent a full page, so the first page of all parts leaves out none of its clients. */
    private CompletionStage<SubscriptionPage> ofConnected(Question question) {
        return search.askLiving(question).thenApply(answers -> {
            List<Item> all = answers.answers().stream()
                    .flatMap(part -> part.items.stream())
                    .sorted(Comparator.comparing(Item::client))
                    .toList();
            boolean hasMore = answers.answers().stream().anyMatch(part -> part.next != null);
            Part page = cut(all, question.most, hasMore ? all.get(all.size() - 1).client : null);
            return new SubscriptionPage(page.items, page.next, answers.unreached());
        });
    }

    private CompletionStage<Part> ofAbsent(
            Question question, @Nullable String after, List<Item> found, int read, long startNanos) {
        return directory
                .list(new Selection(question.prefix, State.AWAY, null), after, SESSIONS_AT_ONCE)
                .thenCompose(page -> sessionsOf(page).thenCompose(sessions -> {
                    Predicate<TopicFilter> isWanted = question.filters();
                    sessions.forEach(each -> itemsOf(each, isWanted).forEach(found::add));
                    boolean isOver = page.next() == null
                            || found.size() >= question.most
                            || read + SESSIONS_AT_ONCE >= MOST_SESSIONS
                            || host.nanos() - startNanos >= MOST_TIME.toNanos();
                    return isOver
                            ? CompletableFuture.completedStage(cut(found, question.most, page.next()))
                            : ofAbsent(question, page.next(), found, read + SESSIONS_AT_ONCE, startNanos);
                }));
    }

    /** Leaves out groups, and clients that have connected or ended meanwhile. */
    private CompletionStage<List<ClientDirectory.Found>> sessionsOf(ClientDirectory.Page page) {
        List<CompletionStage<Optional<ClientDirectory.Found>>> sessions = page.entries().stream()
                .filter(entry -> !entry.client().value().startsWith(TopicFilter.SHARED))
                .map(entry -> directory
                        .find(entry.client())
                        .thenApply(found -> found.filter(each -> each.entry().node() == null)))
                .toList();
        return Stages.found(sessions);
    }

    private static Stream<Item> itemsOf(ClientDirectory.Found session, Predicate<TopicFilter> isWanted) {
        return session.state().subscriptions().entrySet().stream()
                .filter(each -> isWanted.test(each.getKey()))
                .sorted(Map.Entry.comparingByKey())
                .map(each -> new Item(
                        session.entry().client().value(),
                        each.getKey().value(),
                        each.getValue().level(),
                        null));
    }

    /**
     * Ends a page between two clients, so that an id is enough to continue.
     *
     * @param next of the page if it has all items
     */
    private static Part cut(List<Item> items, int most, @Nullable String next) {
        int end = Math.min(most, items.size());
        while (end < items.size() && items.get(end).client.equals(items.get(end - 1).client)) {
            end++;
        }
        return new Part(List.copyOf(items.subList(0, end)), end < items.size() ? items.get(end - 1).client : next);
    }
}
