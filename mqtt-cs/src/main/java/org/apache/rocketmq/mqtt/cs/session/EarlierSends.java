// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.PeerService;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishPermit;

/**
 * Lets a repeated message of QoS 2 wait for the first attempt to store it.
 *
 * <p>A gateway sends the message to a slow broker. The client reconnects and repeats the message. The new connection
 * searches for it, finds nothing, and stores it; then the first send arrives too [MQTT-4.3.3-2]. So a connection that
 * closes during such a send writes the name of its gateway into the session, and the next connection asks that gateway
 * before it searches. See {@code TakeoverTest#aSlowSendHoldsUpItsRepetitionButNotTheConnack_MQTT_4_3_3_2}.
 *
 * <p>Safe for any thread.
 */
final class EarlierSends {

    private static final Backoff PAUSES = new Backoff(200, 1_000);
    private static final PeerService<Claim, Boolean> IS_SENDING = new PeerService<>(
            Service.LAST_SENDS,
            Codec.record(Claim.class, Codec.TEXT.as(ClientId::new, ClientId::value), Codec.I64),
            Codec.FLAG);

    private final Peers peers;
    private final Nodes nodes;
    private final SessionStore sessions;
    private final ConnectionRegistry registry;

    EarlierSends(Ports ports, ConnectionRegistry registry) {
        this.peers = ports.peers();
        this.nodes = ports.nodes();
        this.sessions = ports.sessions();
        this.registry = registry;
        IS_SENDING.serve(peers, (node, claim) -> CompletableFuture.completedStage(isSendingBefore(claim)));
    }

    /** The last changes of a connection, with the name of this gateway if the connection still sends. */
    List<SessionChange> addIfUnfinished(PublishPermit permit, List<SessionChange> last) {
        return permit.isSettled()
                ? last
                : Stream.concat(
                                last.stream(),
                                nodes
                                        .find(nodes.self())
                                        .map(run -> SessionField.UNFINISHED_SENDS.put(run.name(), run.incarnation()))
                                        .stream())
                        .toList();
    }

    /** Completes when each of the gateways has finished, or has lost its lease. Fails if the permit ends before. */
    CompletionStage<Void> await(Map<String, Long> incarnations, Claim claim, PublishPermit permit, EventExecutor loop) {
        Retry retry = Retry.on(loop, PAUSES).asLongAs(() -> !permit.hasEnded());
        Map<String, Long> runs = new LinkedHashMap<>(incarnations);
        // This gateway is always asked: without a lease, it could not write its name into the session.
        runs.putIfAbsent(nodes.self(), 0L);
        return Stages.all(runs.entrySet().stream()
                .map(run -> retry.run(failures -> isSending(run.getKey(), run.getValue(), claim)
                        .thenAccept(isSending -> {
                            if (isSending) {
                                throw new GatewayException(Category.RETRY, run.getKey() + " still sends");
                            }
                        })))
                .toList());
    }

    private CompletionStage<Boolean> isSending(String node, long incarnation, Claim claim) {
        if (node.equals(nodes.self())) {
            return CompletableFuture.completedStage(isSendingBefore(claim));
        }
        // A gateway that has stopped, restarted or lost its lease will not answer for the send, and the client must not
        // wait for ever. (TakeoverTest#aRepetitionDoesNotWaitForASenderThatHasLostItsLease)
        if (nodes.find(node).filter(run -> run.incarnation() == incarnation).isEmpty() || peers.hasStopped(node)) {
            return CompletableFuture.completedStage(false);
        }
        return IS_SENDING.ask(peers, node, claim).exceptionallyCompose(fault -> mayStillTell(node));
    }

    /**
     * The gateway does not answer. If it hangs, it may still send the message when it wakes up; it then also holds up
     * {@code claimsKnownToAll} until its lease ends. If that call completes, the gateway runs and has handed its sends
     * to the network. We ask again only if it is linked. Otherwise the client need not wait for the link, because
     * readers skip a late copy (ADR 010).
     * See {@code TakeoverTest#aRepetitionWaitsForASilentSenderUntilItPassesTheBarrier_MQTT_4_3_3_2}.
     */
    private CompletionStage<Boolean> mayStillTell(String node) {
        return sessions.claimsKnownToAll().thenApply(known -> peers.isLinked(node));
    }

    private boolean isSendingBefore(Claim later) {
        return registry.before(later).anyMatch(slot -> !slot.permit.isSettled());
    }
}
