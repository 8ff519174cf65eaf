// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.share;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.session.EventLoopServices;
import org.jspecify.annotations.Nullable;

/** The groups with members on this gateway, and those that it reads for members on other gateways. Safe for any thread. */
public final class SharedGroups {

    /** Larger messages are read from RocketMQ by the gateway of the member. */
    private static final int MAX_MESSAGE = 8 << 10;

    /** Most bytes of messages on the way to one gateway: other requests on the same connection must not wait for long. */
    private static final int MAX_ON_THE_WAY = 256 << 10;

    private final Peers peers;
    private final Nodes nodes;
    private final ConcurrentHashMap<GroupName, Entry> groups = new ConcurrentHashMap<>();
    /** Bytes of messages that were sent to each gateway, and that it has not answered. */
    private final ConcurrentHashMap<String, AtomicInteger> onTheWay = new ConcurrentHashMap<>();

    /** @param uses number of open memberships, and 1 if members on other gateways need the group; the last closes it */
    private record Entry(LocalGroup group, int uses) {}

    public SharedGroups(Peers peers, Nodes nodes, Meters meters) {
        this.peers = peers;
        this.nodes = nodes;
        meters.gauge("mqtt_shared_groups", () -> status().size());
        meters.gauge("mqtt_shared_members", () -> sum(GroupStatus::members));
        meters.gauge("mqtt_shared_unfinished", () -> sum(GroupStatus::unfinished));
        meters.gauge("mqtt_shared_backlog", () -> sum(GroupStatus::backlog));
        meters.gauge(
                "mqtt_shared_oldest_ms",
                () -> status().stream()
                        .mapToLong(GroupStatus::oldestMillis)
                        .max()
                        .orElse(0));
        peers.serve(Service.GROUPS, (node, request) -> answer(node, GroupCall.decode(request)));
    }

    /**
     * Opens a group for one more member, until this one {@linkplain LocalGroup#leave leaves}.
     *
     * @param loop event loop for the group if this is its first member here
     */
    public LocalGroup open(GroupName name, EventLoopServices loop) {
        return groups.compute(
                        name,
                        (key, entry) -> entry == null
                                ? new Entry(new LocalGroup(this, name, loop), 1)
                                : new Entry(entry.group, entry.uses + 1))
                .group;
    }

    /** Keeps a group open until {@link #endUse}. Does nothing if it is closed already. */
    void use(LocalGroup group) {
        groups.computeIfPresent(
                group.name(), (key, entry) -> entry.group == group ? new Entry(group, entry.uses + 1) : entry);
    }

    void endUse(LocalGroup group) {
        groups.computeIfPresent(group.name(), (key, entry) -> {
            if (entry.group != group) {
                return entry;
            } else if (entry.uses > 1) {
                return new Entry(group, entry.uses - 1);
            }
            CompletionStage<Void> unused = group.close();
            return null;
        });
    }

    /** Gives up the groups that other gateways need. To be called when the last client has left this one. */
    public CompletionStage<Void> close() {
        List<CompletableFuture<Void>> closing = new ArrayList<>();
        for (Entry each : groups.values()) {
            closing.add(each.group.close().toCompletableFuture());
        }
        // until then, the answers of members on other gateways must reach their groups
        return CompletableFuture.allOf(closing.toArray(new CompletableFuture<?>[0]))
                .thenRun(groups::clear);
    }

    private long sum(ToLongFunction<GroupStatus> figure) {
        return status().stream().mapToLong(figure).sum();
    }

    /** The groups that this gateway reads, sorted by name. */
    public List<GroupStatus> status() {
        return groups.values().stream()
                .flatMap(entry -> entry.group.status().stream())
                .sorted(Comparator.comparing(status -> status.name().toString()))
                .toList();
    }

    /** Identifies this run of the gateway. */
    long incarnation() {
        return nodes.find(nodes.self()).map(Nodes.Node::incarnation).orElse(0L);
    }

    /**
     * What a search for the gateway with a group's session found.
     *
     * @param holder null if no other gateway that can be reached has the session
     * @param isOpen whether another gateway is still searching, and may take the session
     */
    record SearchResult(@Nullable String holder, boolean isOpen) {}

    /** Asks all other gateways. Never fails. */
    CompletionStage<SearchResult> findHolder(GroupName name) {
        GroupCall question = new GroupCall.Members(name, incarnation(), List.of());
        CompletableFuture<SearchResult> found = new CompletableFuture<>();
        List<CompletableFuture<Boolean>> answers = new ArrayList<>();
        for (Nodes.Node node : nodes.living()) {
            if (!node.name().equals(nodes.self()) && peers.isLinked(node.name())) {
                answers.add(ask(node.name(), question)
                        .handle((answer, fault) -> {
                            if (fault == null && answer == GroupAnswer.YES) {
                                found.complete(new SearchResult(node.name(), false));
                            }
                            return fault == null && answer == GroupAnswer.WAIT;
                        })
                        .toCompletableFuture());
            }
        }
        CompletableFuture<Void> unused = CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]))
                .thenRun(() ->
                        found.complete(new SearchResult(null, answers.stream().anyMatch(CompletableFuture::join))));
        return found;
    }

    /** Whether a message may be sent to a gateway now. Then {@link #arrived} must follow. */
    boolean maySend(String node, int bytes) {
        AtomicInteger all = onTheWay.computeIfAbsent(node, name -> new AtomicInteger());
        if (bytes > MAX_MESSAGE || all.get() + bytes > MAX_ON_THE_WAY) {
            return false;
        }
        all.addAndGet(bytes);
        return true;
    }

    void arrived(String node, int bytes) {
        onTheWay.computeIfAbsent(node, name -> new AtomicInteger()).addAndGet(-bytes);
    }

    /** Sends a request to another gateway. */
    CompletionStage<GroupAnswer> ask(String node, GroupCall call) {
        return PortCall.invoke(() -> peers.ask(node, Service.GROUPS, call.encode()))
                .thenApply(GroupAnswer::decode);
    }

    String self() {
        return nodes.self();
    }

    private CompletionStage<Payload> answer(String node, GroupCall call) {
        Entry entry = groups.get(call.group());
        CompletionStage<GroupAnswer> answer =
                entry == null ? CompletableFuture.completedStage(GroupAnswer.NO) : entry.group.answer(node, call);
        return answer.thenApply(GroupAnswer::encode);
    }
}
