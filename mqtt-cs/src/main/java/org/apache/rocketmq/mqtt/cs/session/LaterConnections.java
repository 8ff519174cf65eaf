// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.port.PeerService;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.codec.InboundDecoder;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;

/**
 * Finds out whether a client has connected again while its earlier CONNECT waited for a login, a permit or a front. The
 * client may have abandoned the earlier connection without closing it. The claim for that CONNECT would get the highest
 * epoch, and close the connection that the client uses.
 * See {@code TakeoverTest#aSlowLoginDoesNotTakeOverALaterConnectionAtAnotherNode}.
 *
 * <p>Safe for any thread.
 */
public final class LaterConnections {

    /** After this wait, the client may have dropped the connection silently and opened another. */
    public static final Duration LONG_WAIT = Duration.ofSeconds(1);

    private static final PeerService<Question, Boolean> SERVICE = new PeerService<>(
            Service.LATER_CONNECTION,
            Codec.record(Question.class, Codec.TEXT.as(ClientId::new, ClientId::value), Codec.I64),
            Codec.FLAG);

    private static final Backoff PAUSES = new Backoff(200, 1_000);

    private final Host host;
    private final Ports ports;
    private final ConnectionRegistry registry;

    /** Has an age instead of a time, so that the clocks need not agree. */
    private record Question(ClientId client, long ageNanos) {}

    LaterConnections(Host host, Ports ports, ConnectionRegistry registry) {
        this.host = host;
        this.ports = ports;
        this.registry = registry;
        SERVICE.serve(ports.peers(), (node, question) -> answer(question));
    }

    /** False if the routes of this node show that the client has no connection. */
    public boolean mayExist(ClientId client) {
        List<String> others = new ArrayList<>(0);
        ports.routes().others(client, others::add);
        return !others.stream().allMatch(ports.peers()::hasStopped) || registry.find(client) != null;
    }

    /**
     * Whether the client uses a connection that began after the given time. Asks again until the client's gateway answers,
     * has stopped or has lost its lease.
     *
     * @param since on the monotonic clock
     * @param isWanted asked on any thread before each repetition; if not, the last failure is the result
     */
    public CompletionStage<Boolean> exists(ClientId client, long since, EventExecutor loop, BooleanSupplier isWanted) {
        RouteTable routes = ports.routes();
        return Retry.on(loop, PAUSES)
                .asLongAs(isWanted)
                // A copy of the routes may lack the route of the later connection, so it catches up first.
                // (HandoverTest#aHeldConnectWaitsUntilItKnowsOfALaterConnection)
                .run(failures -> routes.knows(client) && !routes.canBeBehind()
                        ? askAll(client, since)
                        : routes.requireLatest().thenCompose(latest -> askAll(client, since)));
    }

    private CompletionStage<Boolean> askAll(ClientId client, long since) {
        Question question = new Question(client, host.nanos() - since);
        List<CompletionStage<Boolean>> answers = new ArrayList<>();
        answers.add(answer(question));
        ports.routes().others(client, node -> {
            // A gateway without a lease or a process would never answer, and the client would stay out.
            // (TakeoverTest#aSlowLoginDoesNotAskANodeWithoutALeaseForALaterConnection)
            if (ports.nodes().find(node).isPresent() && !ports.peers().hasStopped(node)) {
                answers.add(SERVICE.ask(ports.peers(), node, question));
            }
        });
        return answers.stream()
                .reduce(
                        CompletableFuture.completedStage(false),
                        (all, one) -> all.thenCombine(one, Boolean::logicalOr));
    }

    private CompletionStage<Boolean> answer(Question question) {
        ConnectionSlot slot = registry.find(question.client);
        // A connection whose CONNECT is older than the waiting CONNECT is taken over as usual.
        // (ReturningFleetTest#aLaterAttemptTakesOverOneThatWasAdmittedBeforeIt)
        if (slot == null
                || host.nanos() - slot.requestedAt >= question.ageNanos
                || !(slot.owner() instanceof ChannelOwner connection)) {
            return CompletableFuture.completedStage(false);
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    InboundDecoder input = connection.channel().pipeline().get(InboundDecoder.class);
                    // The client does not use a connection that is ending, so the waiting CONNECT may still take
                    // effect. (HandoverTest#aHeldConnectTakesEffectUnlessItsClientUsesALaterConnection)
                    // For a connection that is moving or has moved here, requestedAt is the time of the move, and its
                    // CONNECT may be much older.
                    return input != null
                            && !input.isEnding()
                            && !input.isHeldFor(HoldReason.MOVING)
                            && slot.firstEpoch == slot.claim().epoch();
                },
                connection.executor());
    }
}
