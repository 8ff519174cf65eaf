// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.persist.UnwrittenChanges;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;

/**
 * Changes a session for an operator. It claims the client, which fences its connection to any node, and gives the claim
 * up afterwards. Safe for any thread.
 *
 * @param loop repeats requests to the metadata
 */
record SessionEditor(NodeServices node, EventExecutor loop) {

    private static final Backoff PAUSES = new Backoff(200, 1_000);
    private static final int ATTEMPTS = 3;

    record Target(Map<QueueName, StartPoint> positions, boolean mayGoBack) {

        List<SessionChange> changesOf(SessionState state) {
            List<SessionChange> changes = new ArrayList<>();
            positions.forEach((queue, to) -> {
                StartPoint from = state.positions().get(queue);
                if (from == null) {
                    return; // a position in a queue that the session has left would be the start of a later
                    // subscription
                }
                if (mayGoBack) {
                    state.sentAhead()
                            .getOrDefault(queue, Map.of())
                            .keySet()
                            .forEach(broker -> changes.add(new SessionChange.SentAhead(queue, broker, List.of())));
                }
                to.marks().forEach((broker, logPosition) -> {
                    if (mayGoBack || logPosition > from.at(broker)) {
                        changes.add(new SessionChange.Moved(queue, broker, logPosition));
                    }
                });
            });
            for (Delivery delivery : state.inflight()) {
                if (delivery.isSkippedBy(positions)) {
                    changes.add(new SessionChange.Completed(delivery.packetId()));
                }
            }
            return changes;
        }
    }

    /** A clean claim deletes the session. */
    CompletionStage<Void> delete(ClientId client) {
        return claim(new ClaimRequest(client, true, 0, null, Map.of()))
                .thenCompose(claimed -> release(claimed, unwritten -> List.of()));
    }

    /** What is changed in a session. May be called twice; throws a {@link GatewayException} to refuse. */
    @FunctionalInterface
    interface Edit {
        /** @param isNew whether the session was created for this change */
        List<SessionChange> changesOf(SessionState state, boolean isNew);
    }

    /** Fails with REFUSED if the client has no session. */
    CompletionStage<Void> move(ClientId client, Target target, long expirySeconds) {
        return edit(
                new ClaimRequest(client, false, expirySeconds, null, Map.of()),
                false,
                (state, isNew) -> target.changesOf(state));
    }

    /** @param creates if false, fails with REFUSED if the client has no session */
    CompletionStage<Void> edit(ClaimRequest request, boolean creates, Edit edit) {
        return edit(request, creates, edit, ATTEMPTS);
    }

    private CompletionStage<Void> edit(ClaimRequest request, boolean creates, Edit edit, int attempts) {
        return claim(request).thenCompose(claimed -> {
            if (!claimed.isPresent() && !creates) { // it has just ended, and the claim has created an empty one
                return release(claimed, unwritten -> List.of(new SessionChange.ExpiresAfter(0)))
                        .thenCompose(released -> failed(Category.REFUSED, request, "it has ended"));
            }
            List<SessionChange> changes;
            try {
                changes = edit.changesOf(claimed.state(), !claimed.isPresent());
            } catch (GatewayException e) {
                return release(claimed, unwritten -> unwritten)
                        .thenCompose(released -> CompletableFuture.failedStage(e));
            }
            return writeAndRelease(claimed, changes, edit).exceptionallyCompose(fault -> {
                GatewayException why = GatewayException.of(fault);
                if (why.category() != Category.REFUSED) {
                    return CompletableFuture.failedStage(why);
                }
                // The client has connected between the claim and the write.
                return attempts > 1
                        ? edit(request, creates, edit, attempts - 1)
                        : failed(Category.RETRY, request, "the client connects again and again; ban it first");
            });
        });
    }

    private static CompletionStage<Void> failed(Category category, ClaimRequest request, String why) {
        return CompletableFuture.failedStage(
                new GatewayException(category, "the session of " + request.client() + " was not changed: " + why));
    }

    /** Changes that go with the release would be dropped without an error after a later claim. */
    private CompletionStage<Void> writeAndRelease(Claimed claimed, List<SessionChange> changes, Edit edit) {
        CompletionStage<Void> written = Stages.invoke(() -> node.sessions().write(claimed.claim(), changes));
        return written.handle((done, fault) -> fault == null)
                .thenCompose(isChanged -> release(
                        claimed, unwritten -> isChanged ? editedAgain(claimed, unwritten, changes, edit) : unwritten))
                .thenCompose(released -> written);
    }

    /** The last changes of the connection count for what is not edited. */
    private static List<SessionChange> editedAgain(
            Claimed claimed, List<SessionChange> unwritten, List<SessionChange> first, Edit edit) {
        List<SessionChange> changes = new ArrayList<>(unwritten);
        if (!changes.isEmpty()) {
            changes.addAll(edit.changesOf(claimed.state().after(first).after(unwritten), false));
        }
        return changes;
    }

    private CompletionStage<Claimed> claim(ClaimRequest request) {
        ConnectionSlot slot = node.registry().find(request.client());
        if (slot != null) {
            slot.sessionChangeUntilMillis =
                    node.host().millis() + node.settings().metadataTimeout().toMillis();
        }
        CompletableFuture<Void> answered = unwritten().claimRequested(request.client(), request.cleanStart());
        return Stages.invoke(() -> node.sessions().claimForOperator(request)).whenComplete((claimed, fault) -> {
            if (claimed != null && claimed.isPresent()) {
                unwritten().claimed(claimed.claim());
            }
            answered.complete(null);
        });
    }

    /**
     * Closes the connection only now, so that a client that returns at once finds the changed session.
     *
     * @param last makes the last changes from those that the connection has not written
     */
    private CompletionStage<Void> release(Claimed claimed, UnaryOperator<List<SessionChange>> last) {
        Claim claim = claimed.claim();
        Takeovers takeovers = node.takeovers();
        CompletionStage<List<SessionChange>> inherited =
                takeovers.inherited(claimed, takeovers.disconnectElsewhere(claimed, loop));
        var _ = node.registry().disconnectOlder(claim, "");
        if (claimed.overtaken() != null) {
            node.wills().publishDue(claimed.overtaken(), loop);
        }
        return node.pendingWrites()
                .add(
                        "claim of " + claim.client(),
                        () -> inherited.thenApply(last).thenCompose(changes -> {
                            unwritten().closed(claim, changes);
                            return Retry.on(loop, PAUSES)
                                    .run(failures -> node.sessions().release(claim, changes));
                        }))
                .whenComplete((done, fault) -> unwritten().ended(claim));
    }

    private UnwrittenChanges unwritten() {
        return node.takeovers().unwritten;
    }
}
