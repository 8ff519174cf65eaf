// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.diagnosis.Group;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Json;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.MessageView;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientResource;
import org.apache.rocketmq.mqtt.api.resource.messages.MessageResource.StoredMessage;
import org.apache.rocketmq.mqtt.api.resource.messages.TopicResource.Names;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch.Page;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.StoredQueues.Entry;
import org.jspecify.annotations.Nullable;

/** The latest messages of a topic or a client, by time. Each has the id with which its delivery is explained. */
public record MessageList(MessageSearch search, ClientResource clients, TopicResource topics, LightQueues queues) {

    private static final int MAX_MESSAGES = 100;
    private static final int USUAL_MESSAGES = 20;
    private static final long DISPATCH_MILLIS = 60_000;

    /** Searches for one client, of each kind. Each takes several requests to all brokers. */
    private static final int MAX_SEARCHES = 8;

    /**
     * All messages of a period.
     *
     * @param next start of the period; null if there are no older messages
     * @param silentBrokers brokers that did not answer
     * @param isComplete false if some subscriptions or topics of the client were not searched
     */
    record MessagePage(
            List<StoredMessage> items, @Nullable Instant next, List<String> silentBrokers, boolean isComplete) {}

    private record Range(long beforeMillis, int most, boolean showsPayload) {}

    public List<Route> routes() {
        return List.of(
                Route.get("/messages", Role.VIEWER, this::ofTopic),
                Route.get("/clients/{id}/messages", Role.VIEWER, this::ofClient));
    }

    private static Range range(Request request) {
        String after = request.query("after");
        try {
            return new Range(
                    after == null ? Long.MAX_VALUE : Json.time(after).toEpochMilli(),
                    request.query("limit") == null ? USUAL_MESSAGES : Math.min(MAX_MESSAGES, request.limit()),
                    request.caller().role().includes(Role.OPERATOR));
        } catch (DateTimeException e) {
            throw ApiException.invalidText("after", String.valueOf(after), "a time such as 2026-01-31T00:00:00Z");
        }
    }

    private CompletionStage<MessagePage> ofTopic(Request request) {
        TopicName topic = Request.parse("topic", request.required("topic"), TopicName::new, "a topic");
        Range range = range(request);
        return search.ofTopic(topic, range.beforeMillis, range.most)
                .thenApply(page -> view(page, range, true, MessageList::rocketMqTopic));
    }

    private CompletionStage<MessagePage> ofClient(Request request) {
        ClientId client = ClientResource.id(request);
        String direction = request.query("direction", "to");
        return switch (direction) {
            case "to" -> to(client, range(request));
            case "from" -> from(client, range(request));
            default -> throw ApiException.invalidText("direction", direction, "to or from");
        };
    }

    /** Also searches the topics that name the client: it may have subscribed to the wrong one. */
    private CompletionStage<MessagePage> to(ClientId client, Range range) {
        CompletionStage<Names> naming = topics.of(client, false, MAX_SEARCHES);
        return filters(client)
                .thenCompose(filters -> naming.thenCompose(named -> inQueues(client, filters, range)
                        .thenCompose(queued -> inTopics(named, range, entry -> true)
                                .thenApply(others -> {
                                    Page both = merged(queued, withoutDispatched(others, queued), range.most);
                                    // The search of a busy parent topic covers only seconds, which must not hide what
                                    // is found.
                                    return both.entries().isEmpty()
                                                    && !queued.entries().isEmpty()
                                            ? view(queued, range, false)
                                            : view(both, range, filters.size() <= MAX_SEARCHES && named.isComplete());
                                }))));
    }

    private CompletionStage<MessagePage> from(ClientId client, Range range) {
        Predicate<Entry> isOwn = entry -> client.equals(entry.message().publisher());
        return topics.of(client, true, MAX_SEARCHES)
                .thenCompose(
                        used -> inTopics(used, range, isOwn).thenApply(page -> view(page, range, used.isComplete())));
    }

    /** A queue has the message of a service under the id of its dispatch, which is stored a little later. */
    private static Page withoutDispatched(Page ofTopics, Page queued) {
        List<Entry> left = new ArrayList<>(ofTopics.entries());
        for (Entry copy : queued.entries()) {
            if (copy.message().publisher() == null
                    && left.stream().noneMatch(each -> each.id().equals(copy.id()))) {
                left.stream().filter(each -> isOriginal(each, copy)).findFirst().ifPresent(left::remove);
            }
        }
        return new Page(left, ofTopics.fromMillis(), ofTopics.silentBrokers());
    }

    private static boolean isOriginal(Entry entry, Entry copy) {
        return entry.message().publisher() == null
                && Math.abs(copy.storedAtMillis() - entry.storedAtMillis()) < DISPATCH_MILLIS
                && entry.message().topic().equals(copy.message().topic())
                && Arrays.equals(
                        entry.message().payload().bytes(),
                        copy.message().payload().bytes());
    }

    private CompletionStage<Page> inQueues(ClientId client, List<TopicFilter> filters, Range range) {
        List<QueueName> names = Stream.concat(
                        Stream.of(queues.peerQueueOf(client)),
                        filters.stream().limit(MAX_SEARCHES).map(queues::queueOf))
                .toList();
        return all(names, queue -> search.inQueue(queue, range.beforeMillis, range.most), range.most);
    }

    private CompletionStage<Page> inTopics(Names names, Range range, Predicate<Entry> isWanted) {
        return all(
                names.topics(),
                topic -> search.ofTopic(new TopicName(topic), range.beforeMillis, range.most)
                        .thenApply(page -> new Page(
                                page.entries().stream().filter(isWanted).toList(),
                                page.fromMillis(),
                                page.silentBrokers())),
                range.most);
    }

    /** The session of a group also has subscriptions that only mark its state. */
    private CompletionStage<List<TopicFilter>> filters(ClientId client) {
        Group group = Group.of(client.value());
        return group != null && group.session().equals(client)
                ? CompletableFuture.completedStage(List.of(group.filter()))
                : clients.filters(client);
    }

    /** Two at a time, each merged at once, because a page may hold megabytes of payloads. */
    private static <T> CompletionStage<Page> all(List<T> places, Function<T, CompletionStage<Page>> search, int most) {
        Page none = new Page(List.of(), 0, List.of());
        List<CompletionStage<Page>> lanes =
                new ArrayList<>(Collections.nCopies(2, CompletableFuture.completedStage(none)));
        for (int i = 0; i < places.size(); i++) {
            T next = places.get(i);
            lanes.set(
                    i % 2,
                    lanes.get(i % 2)
                            .thenCompose(found -> search.apply(next).thenApply(page -> merged(found, page, most))));
        }
        return lanes.get(0).thenCombine(lanes.get(1), (one, other) -> merged(one, other, most));
    }

    /** Keeps the period for which both pages are complete. */
    static Page merged(Page one, Page other, int most) {
        Map<String, Entry> byId = new LinkedHashMap<>();
        Stream.concat(one.entries().stream(), other.entries().stream())
                .sorted(Comparator.comparingLong(Entry::storedAtMillis).reversed())
                .forEach(entry -> byId.putIfAbsent(entry.id(), entry));
        List<Entry> all = List.copyOf(byId.values());
        long from = Math.max(
                Math.max(one.fromMillis(), other.fromMillis()),
                all.size() > most ? all.get(most - 1).storedAtMillis() : 0);
        return new Page(
                all.stream().filter(entry -> entry.storedAtMillis() >= from).toList(),
                from,
                Stream.concat(one.silentBrokers().stream(), other.silentBrokers().stream())
                        .distinct()
                        .toList());
    }

    /** Only for a search by topic. Other ids may name the topic of a dispatch, or a parent topic that was missing. */
    private static String rocketMqTopic(Entry entry) {
        return entry.id().split("\\.", 2)[0];
    }

    private static MessagePage view(Page page, Range range, boolean isComplete) {
        return view(page, range, isComplete, entry -> null);
    }

    private static MessagePage view(
            Page page, Range range, boolean isComplete, Function<Entry, @Nullable String> rocketMqTopic) {
        return new MessagePage(
                page.entries().stream()
                        .map(entry -> new StoredMessage(
                                entry.id(),
                                entry.broker(),
                                rocketMqTopic.apply(entry),
                                Instant.ofEpochMilli(entry.storedAtMillis()),
                                entry.message().retain(),
                                MessageView.shortened(entry.message(), range.showsPayload)))
                        .toList(),
                page.fromMillis() == 0 ? null : Instant.ofEpochMilli(page.fromMillis()),
                page.silentBrokers(),
                isComplete);
    }
}
