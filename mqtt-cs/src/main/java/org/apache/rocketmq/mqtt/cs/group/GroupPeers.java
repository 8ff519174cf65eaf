// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.cs.group.request.GroupAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.jspecify.annotations.Nullable;

/** Asks other gateways about groups, and limits the messages that are on the way to them. Safe for any thread. */
final class GroupPeers {

    /** Larger messages are read from RocketMQ by the gateway of the member. */
    private static final int MAX_MESSAGE = 8 << 10;

    /** Most bytes of messages on the way to one gateway: other requests on the same connection must not wait for long. */
    private static final int MAX_ON_THE_WAY = 256 << 10;

    private final Peers peers;
    private final Nodes nodes;
    /** Bytes of messages that were sent to each gateway, and that it has not answered. */
    private final ConcurrentHashMap<String, AtomicInteger> onTheWay = new ConcurrentHashMap<>();

    private final AtomicLong lastMember = new AtomicLong();

    GroupPeers(Peers peers, Nodes nodes) {
        this.peers = peers;
        this.nodes = nodes;
    }

    /**
     * No number is used twice: the holder's messages for a member that has left may still be on their way, and a new
     * member with its number would get them.
     * See {@code RemoteGroupTest#aNewMemberGetsNoLateMessageForOneThatHasLeft}.
     */
    long newMemberNumber() {
        return lastMember.incrementAndGet();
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
            if (!node.name().equals(nodes.self())) {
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
        CompletionStage<Void> _ = Stages.all(answers)
                .thenRun(() ->
                        found.complete(new SearchResult(null, answers.stream().anyMatch(CompletableFuture::join))));
        return found;
    }

    /** Whether no gateway that can be reached has members that still have to report to this holder. Never fails. */
    CompletionStage<Boolean> haveReported(GroupName name) {
        CompletionStage<Boolean> all = CompletableFuture.completedStage(true);
        for (Nodes.Node node : nodes.living()) {
            if (!node.name().equals(nodes.self())) {
                all = all.thenCombine(
                        ask(node.name(), GroupCall.Give.check(name))
                                .handle((answer, fault) -> answer != GroupAnswer.WAIT),
                        Boolean::logicalAnd);
            }
        }
        return all;
    }

    /** Completes when a gateway has handled the earlier requests for a group. Answers take another connection. */
    CompletionStage<GroupAnswer> afterRequests(String node, GroupName name, GroupAnswer result) {
        return ask(node, new GroupCall.Answers(name, List.of())).thenApply(handled -> result);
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

    /** Whether all gateways can read the user of a message in a call. */
    boolean maySendUsers() {
        return nodes.allSupport(Feature.FORMAT_7);
    }

    void arrived(String node, int bytes) {
        onTheWay.computeIfAbsent(node, name -> new AtomicInteger()).addAndGet(-bytes);
    }

    /** Sends a request to another gateway. */
    CompletionStage<GroupAnswer> ask(String node, GroupCall call) {
        return Stages.invoke(() ->
                (call.group().isQueue() ? GroupProtocol.OF_QUEUES : GroupProtocol.SERVICE).ask(peers, node, call));
    }

    CompletionStage<QueueAnswer> ask(String node, GroupProtocol.RemoteRequest request) {
        return Stages.invoke(() -> GroupProtocol.REQUESTS.ask(peers, node, request));
    }

    String self() {
        return nodes.self();
    }
}
