// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.jspecify.annotations.Nullable;

/**
 * Connects with another client id than the running bridge, and disconnects. A server that takes the user name as the
 * client id gives it the bridge's session, so it leaves a present session with its messages and its expiry. Any thread.
 */
final class Probe implements RemoteClient.Listener {
    private final CompletableFuture<Result> result = new CompletableFuture<>();

    /** @param failure null if the server has accepted the connection */
    record Result(boolean hasSession, @Nullable String failure) {}

    private Probe() {}

    static CompletionStage<Result> of(RemoteClient remote, URI url, Bridge bridge) {
        Probe probe = new Probe();
        RemoteClient.Connection connection = remote.connect(url, bridge, RemoteClient.Purpose.MESSAGES, probe);
        return probe.result.thenApply(result -> {
            connection.close(!result.hasSession);
            return result;
        });
    }

    @Override
    public void connected(boolean hasSession) {
        result.complete(new Result(hasSession, null));
    }

    @Override
    public void received(Message message, @Nullable String fault, Runnable done) {
        // The message stays in the session.
    }

    @Override
    public void ended(String reason, boolean blamesMessage) {
        result.complete(new Result(false, reason));
    }
}
