// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.PortCall;

/**
 * Changes a session for an operator. It claims the client, which fences its connection to any node, and gives the claim
 * up afterwards. Safe for any thread.
 *
 * @param loop repeats requests to the metadata
 */
record SessionEditor(NodeServices node, EventExecutor loop) {

    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);
    private static final int ATTEMPTS = 3;

    /** A clean claim deletes the session. */
    CompletionStage<Void> delete(ClientId client) {
        return claim(new ClaimRequest(client, true, 0, null, Map.of())).thenCompose(this::release);
    }

    CompletionStage<Void> move(ClientId client, Map<QueueName, StartPoint> positions, long expirySeconds) {
        List<SessionChange> changes = new ArrayList<>();
        positions.forEach((queue, to) ->
                to.marks().forEach((broker, mark) -> changes.add(new SessionChange.Moved(queue, broker, mark))));
        return change(new ClaimRequest(client, false, expirySeconds, null, Map.of()), changes, ATTEMPTS);
    }

    /** A client that connects between the claim and the write fences the write, so it is tried again. */
    private CompletionStage<Void> change(ClaimRequest request, List<SessionChange> changes, int attempts) {
        return claim(request)
                .thenCompose(claimed -> writeAndRelease(claimed, changes))
                .exceptionallyCompose(fault -> {
                    if (GatewayException.of(fault).category() != Category.REFUSED) {
                        return CompletableFuture.failedStage(fault);
                    }
                    return attempts > 1
                            ? change(request, changes, attempts - 1)
                            : CompletableFuture.failedStage(new GatewayException(
                                    Category.RETRY,
                                    "the session of " + request.client() + " was not changed: "
                                            + GatewayException.of(fault).getMessage(),
                                    fault));
                });
    }

    private CompletionStage<Void> writeAndRelease(Claimed claimed, List<SessionChange> changes) {
        CompletionStage<Void> written = PortCall.invoke(() -> sessions().write(claimed.claim(), changes));
        return written.handle((done, fault) -> claimed)
                .thenCompose(this::release)
                .thenCompose(released -> written);
    }

    private CompletionStage<Claimed> claim(ClaimRequest request) {
        return PortCall.invoke(() -> sessions().claim(request));
    }

    private CompletionStage<Void> release(Claimed claimed) {
        CompletionStage<Void> unusedHere = node.registry().disconnectOlder(claimed.claim(), "");
        CompletionStage<Void> unusedElsewhere = node.takeovers().disconnectElsewhere(claimed, loop);
        if (claimed.overtaken() != null) {
            node.wills().publishDue(claimed.overtaken(), loop);
        }
        return node.pendingWrites()
                .add(
                        "claim of " + claimed.claim().client(),
                        () -> Retry.untilDone(
                                loop, LONGEST_PAUSE, failures -> sessions().release(claimed.claim(), List.of())));
    }

    private SessionStore sessions() {
        return node.ports().sessions();
    }
}
