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
import org.apache.rocketmq.mqtt.common.internal.compat.PluginSessions;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.PeerService;
import org.apache.rocketmq.mqtt.common.internal.port.Sessions;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishPermit;

/**
 * Lets a repeated message of QoS 2 wait while a closed connection still sends it to a broker: a search would miss it. The
 * session names the gateways of such connections. Safe for any thread.
 */
final class EarlierSends {

    private static final Backoff PAUSES = new Backoff(200, 1_000);
    private static final PeerService<Claim, Boolean> IS_SENDING = new PeerService<>(
            Service.LAST_SENDS,
            Codec.record(Claim.class, Codec.TEXT.as(ClientId::new, ClientId::value), Codec.I64),
            Codec.FLAG);

    private final Peers peers;
    private final Nodes nodes;
    private final Sessions sessions;
    private final ConnectionRegistry registry;

    EarlierSends(Ports ports, ConnectionRegistry registry) {
        this.peers = ports.peers();
        this.nodes = ports.nodes();
        this.sessions = PluginSessions.complete(ports.sessions());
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
        runs.putIfAbsent(nodes.self(), 0L); // without a lease, it could not name itself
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
        if (nodes.find(node).filter(run -> run.incarnation() == incarnation).isEmpty() || peers.hasStopped(node)) {
            return CompletableFuture.completedStage(false);
        }
        return IS_SENDING.ask(peers, node, claim).exceptionallyCompose(fault -> mayStillTell(node));
    }

    /**
     * A gateway that hangs holds the barrier up until its lease ends. One that passes it runs, and has handed its sends to
     * the network. If it cannot be reached, its client need not wait for the link: readers skip a late copy (ADR 010).
     */
    private CompletionStage<Boolean> mayStillTell(String node) {
        return sessions.claimsKnownToAll().thenApply(known -> peers.isLinked(node));
    }

    private boolean isSendingBefore(Claim later) {
        return registry.before(later).anyMatch(slot -> !slot.permit.isSettled());
    }
}
