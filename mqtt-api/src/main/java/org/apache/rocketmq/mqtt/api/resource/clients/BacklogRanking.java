// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCount;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter.Effort;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Found;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Selection;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.State;
import org.jspecify.annotations.Nullable;

/**
 * Finds the clients with the most waiting messages. The gateways know their connected clients. No index has the backlogs of
 * absent ones, so one request counts a range of their sessions, in the order of the ids. Safe for any thread.
 */
public record BacklogRanking(ClientDirectory directory, ClientOperations operations, Backlog backlog) {

    private static final int MOST_SESSIONS = 10_000;
    private static final Duration MOST_TIME = Duration.ofSeconds(5);
    private static final int SESSIONS_AT_ONCE = 50;
    private static final int RECOUNTED_FOR_SUM = 4;

    /** Keeps no session, which can be large. */
    private record Absent(ClientDirectory.Entry entry, Count behind, long unseenEntries) {

        static Absent of(Found session, BacklogCount count) {
            return new Absent(session.entry(), count.messages(), count.unseenEntries());
        }

        long likely() {
            return behind.value() + unseenEntries;
        }
    }

    /** @param next the id after which sessions are left out; null if none is */
    private record Range(List<Absent> clients, @Nullable String next) {}

    /** @param clients how many were counted */
    record Sum(Count messages, int clients) {}

    private record Present(List<Client> clients, List<Unreached> unreached) {}

    /** @param after null for the connected clients and the first range of absent ones; otherwise only a further range */
    CompletionStage<ClientPage> rank(Selection selection, @Nullable String after, int most) {
        boolean hasConnected = after == null && selection.state() != State.AWAY;
        boolean hasAbsent = selection.state() != State.CONNECTED && selection.node() == null;
        Selection absent = new Selection(selection.prefix(), State.AWAY, null);
        CompletionStage<Range> range = hasAbsent
                ? look(absent, after, MOST_SESSIONS).thenCompose(seen -> countLongest(seen, most))
                : CompletableFuture.completedStage(new Range(List.of(), null));
        CompletionStage<Present> connected = hasConnected
                ? connected(selection, most)
                : CompletableFuture.completedStage(new Present(List.of(), List.of()));
        return range.thenCombine(connected, (away, present) -> {
            int uncounted = (int)
                    away.clients.stream().filter(each -> each.behind.isOpen()).count();
            boolean isComplete = after == null && away.next == null && present.unreached.isEmpty();
            Stream<Client> waiting = away.clients.stream()
                    .filter(each -> !each.behind.equals(Count.ZERO))
                    .map(each -> Client.of(each.entry, null).withBehind(each.behind.value(), each.behind.bound()));
            List<Client> longest = Stream.concat(present.clients.stream(), waiting)
                    .sorted(Comparator.comparingLong((Client each) -> Objects.requireNonNull(each.behind()))
                            .reversed())
                    .limit(most)
                    .toList();
            return new ClientPage(
                    longest,
                    away.next,
                    present.unreached,
                    new ClientPage.Coverage(hasConnected, away.clients.size(), uncounted, isComplete));
        });
    }

    private CompletionStage<Present> connected(Selection selection, int most) {
        ClientOperations.RankRequest question = new ClientOperations.RankRequest(selection.prefix(), most);
        String gateway = selection.node();
        return (gateway == null
                        ? operations.rank.askLiving(question)
                        : operations.rank.askEach(List.of(gateway), name -> question))
                .thenApply(answers -> new Present(
                        answers.answers().stream()
                                .flatMap(answer -> answer.connections().stream())
                                .map(each -> Client.of(each)
                                        .withBehind(
                                                each.connection().behind(),
                                                each.connection().behindBound()))
                                .toList(),
                        answers.unreached()));
    }

    /** The messages that wait for the first absent clients. It is a lower bound if there are more clients. */
    CompletionStage<Sum> sumOfAbsent(int mostSessions) {
        return look(new Selection("", State.AWAY, null), null, mostSessions)
                .thenCompose(seen -> countLongest(seen, RECOUNTED_FOR_SUM))
                .thenApply(range -> new Sum(
                        range.clients.stream()
                                .map(Absent::behind)
                                .reduce(range.next == null ? Count.ZERO : Count.UNKNOWN, Count::plus),
                        range.clients.size()));
    }

    private CompletionStage<Range> look(Selection selection, @Nullable String after, int most) {
        return look(selection, after, most, new ArrayList<>(), backlog.host().nanos());
    }

    /** Takes a first look at some sessions at a time. */
    private CompletionStage<Range> look(
            Selection selection, @Nullable String after, int most, List<Absent> seen, long startNanos) {
        return directory
                .list(selection, after, SESSIONS_AT_ONCE)
                .thenCompose(page -> count(page.entries(), Effort.FIRST_LOOK).thenCompose(counted -> {
                    seen.addAll(counted);
                    boolean isOver = seen.size() >= most || backlog.host().nanos() - startNanos >= MOST_TIME.toNanos();
                    return page.next() == null || isOver
                            ? CompletableFuture.completedStage(new Range(seen, page.next()))
                            : look(selection, page.next(), most, seen, startNanos);
                }));
    }

    /** Counts again, with more effort, where the first look has left most entries unread. */
    private CompletionStage<Range> countLongest(Range range, int most) {
        List<Absent> sorted = range.clients.stream()
                .sorted(Comparator.comparingLong(Absent::likely).reversed())
                .toList();
        List<ClientDirectory.Entry> longest = sorted.stream()
                .filter(each -> each.behind.isOpen())
                .limit(most)
                .map(Absent::entry)
                .toList();
        return count(longest, Effort.STORED).thenApply(counted -> {
            Map<ClientId, Absent> all = new LinkedHashMap<>();
            sorted.forEach(each -> all.put(each.entry.client(), each));
            counted.forEach(each -> all.put(each.entry.client(), each));
            return new Range(List.copyOf(all.values()), range.next);
        });
    }

    /** Leaves out groups, and clients that have connected or ended meanwhile. */
    private CompletionStage<List<Absent>> count(List<ClientDirectory.Entry> entries, Effort effort) {
        return Stages.found(entries.stream()
                .filter(entry -> !entry.client().value().startsWith(TopicFilter.SHARED))
                .map(entry -> count(entry.client(), effort))
                .toList());
    }

    private CompletionStage<Optional<Absent>> count(ClientId client, Effort effort) {
        return directory
                .find(client)
                .thenCompose(found -> found.filter(session -> session.entry().node() == null)
                        .map(session -> backlog.ofClient(session, effort)
                                .thenApply(count -> Optional.of(Absent.of(session, count))))
                        .orElseGet(() -> CompletableFuture.completedStage(Optional.empty())));
    }
}
