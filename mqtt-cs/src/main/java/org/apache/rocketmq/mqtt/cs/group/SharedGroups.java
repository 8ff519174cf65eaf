// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCount;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.group.request.GroupAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;

/** The groups with members on this gateway, and those that it reads for members on other gateways. Safe for any thread. */
public final class SharedGroups {

    private final GroupPeers peers;
    private final QueueFactory queues;

    private final ConcurrentHashMap<GroupName, Entry> groups = new ConcurrentHashMap<>();
    /** The results of the last {@link #count}, by the ids of the groups. */
    private volatile Map<String, Count> counted = Map.of();

    private volatile QueueProtocol queueProtocol = QueueProtocol.NONE;
    private volatile BacklogCounter queueCounter =
            (query, effort) -> CompletableFuture.completedStage(BacklogCount.UNKNOWN);

    /** @param uses number of open memberships, and 1 if members on other gateways need the group; the last closes it */
    private record Entry(LocalGroup group, int uses) {}

    public SharedGroups(Peers peers, Nodes nodes, Meters meters, QueueFactory queues) {
        this.peers = new GroupPeers(peers, nodes);
        this.queues = queues;
        meters.gauge("mqtt_shared_groups", () -> status().size());
        meters.gauge("mqtt_shared_members", () -> sum(GroupStatus::members));
        meters.gauge("mqtt_shared_unfinished", () -> sum(GroupStatus::unfinished));
        meters.gauge("mqtt_shared_backlog", () -> sum(group -> group.waiting().atLeast()));
        meters.gauge(
                "mqtt_shared_backlog_inexact",
                () -> sum(group -> group.waiting().isExact() ? 0 : 1));
        meters.gauge(
                "mqtt_shared_oldest_ms",
                () -> status().stream()
                        .mapToLong(GroupStatus::oldestMillis)
                        .max()
                        .orElse(0));
        GroupProtocol.SERVICE.serve(peers, this::answer);
        GroupProtocol.OF_QUEUES.serve(peers, this::answer);
        GroupProtocol.REQUESTS.serve(peers, this::answerRequest);
    }

    /** To be called before the first queue is opened. */
    public void serveQueues(QueueProtocol protocol, BacklogCounter counter) {
        queueProtocol = protocol;
        queueCounter = counter;
    }

    public BacklogCounter queueCounter() {
        return queueCounter;
    }

    public QueueProtocol queueProtocol() {
        return queueProtocol;
    }

    /**
     * Opens a group for one more member, until this one {@linkplain LocalGroup#leave leaves}.
     *
     * @param name of a shared subscription or a named queue
     * @param loop event loop for the group if this is its first member here
     */
    public LocalGroup open(GroupName name, GroupServices loop) {
        QueueFactory ofQueue = name.isQueue() ? queues : null;
        return groups.compute(
                        name,
                        (key, entry) -> entry == null
                                ? new Entry(new LocalGroup(name, loop, peers, ofQueue, this::use, this::endUse), 1)
                                : new Entry(entry.group, entry.uses + 1))
                .group;
    }

    /** Keeps a group open until {@link #endUse}. Does nothing if it is closed already. */
    private void use(LocalGroup group) {
        groups.computeIfPresent(
                group.name(), (key, entry) -> entry.group == group ? new Entry(group, entry.uses + 1) : entry);
    }

    private void endUse(LocalGroup group) {
        groups.computeIfPresent(group.name(), (key, entry) -> {
            if (entry.group != group) {
                return entry;
            } else if (entry.uses > 1) {
                return new Entry(group, entry.uses - 1);
            }
            var _ = group.close();
            return null;
        });
    }

    /** Gives up the groups that other gateways need. To be called when the last client has left this one. */
    public CompletionStage<Void> close() {
        List<CompletionStage<Void>> closing =
                groups.values().stream().map(each -> each.group.close()).toList();
        // until then, the answers of members on other gateways must reach their groups
        return Stages.all(closing).thenRun(groups::clear);
    }

    private long sum(ToLongFunction<GroupStatus> figure) {
        return status().stream().mapToLong(figure).sum();
    }

    /** The groups that this gateway reads, sorted by name. */
    public List<GroupStatus> status() {
        return groups.values().stream()
                .flatMap(entry -> entry.group.status().stream())
                .map(status ->
                        status.completedBy(counted.getOrDefault(status.name().toString(), Count.UNKNOWN)))
                .sorted(Comparator.comparing(status -> status.name().toString()))
                .toList();
    }

    /** Those of the groups that this gateway reads whose ids pass a test, at this moment. */
    public CompletionStage<List<LocalSubscriptions.Group>> describe(Predicate<String> isWanted) {
        return Stages.found(groups.values().stream()
                .filter(entry -> isWanted.test(entry.group.name().toString()))
                .map(entry -> entry.group.describe())
                .toList());
    }

    /** Counts the backlogs for the {@link #status}. The result is a lower bound of all unfinished and unread messages. */
    public CompletionStage<Long> count(BacklogCounter counter) {
        return describe(id -> true).thenCompose(all -> {
            Map<String, Count> counts = new ConcurrentHashMap<>();
            List<CompletionStage<Void>> counting = all.stream()
                    .map(group -> group.unread()
                            .count(counter, BacklogCounter.Effort.BACKGROUND)
                            .thenAccept(count -> counts.put(group.id(), count.messages())))
                    .toList();
            return Stages.all(counting).thenApply(done -> {
                counted = counts;
                return all.stream()
                                .mapToLong(LocalSubscriptions.Group::unfinished)
                                .sum()
                        + counts.values().stream().mapToLong(Count::atLeast).sum();
            });
        });
    }

    /** The members of a group that are connected to this gateway. */
    public CompletionStage<List<GroupMember>> members(GroupName name) {
        Entry entry = groups.get(name);
        return entry == null ? CompletableFuture.completedStage(List.of()) : entry.group.members();
    }

    private CompletionStage<GroupAnswer> answer(String node, GroupCall call) {
        Entry entry = groups.get(call.group());
        CompletionStage<GroupAnswer> none = CompletableFuture.completedStage(GroupAnswer.NO);
        if (call instanceof GroupCall.Give give && give.isCheck()) {
            return (entry == null ? none : entry.group.report(node))
                    .thenCompose(answer -> peers.afterRequests(node, call.group(), answer));
        }
        // The last member here has acknowledged and left, and the holder gives it another message before it knows that.
        // Our refusal takes the holder's connection, and could overtake the acknowledgements on our own. The holder
        // would drop the member, ignore its acknowledgements, and repeat its messages.
        // (OtherGatewayTest#refusesMessagesOnlyAfterTheHolderHasHandledItsEarlierRequests)
        return (entry == null ? none : entry.group.answer(node, call))
                .thenCompose(answer -> answer == GroupAnswer.NO && call instanceof GroupCall.Give
                        ? peers.afterRequests(node, call.group(), answer)
                        : CompletableFuture.completedStage(answer));
    }

    private CompletionStage<QueueAnswer> answerRequest(String node, GroupProtocol.RemoteRequest request) {
        Entry entry = groups.get(request.group());
        return entry == null ? QueueAnswer.again() : entry.group.answer(node, request);
    }
}
