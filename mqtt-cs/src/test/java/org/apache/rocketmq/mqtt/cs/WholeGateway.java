// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.model.Message;

/** A gateway that listens on a port, for a {@link ConformanceRun}. */
public interface WholeGateway {

    /** Returns when the gateway has accepted the connection. */
    ByteChannel connect() throws IOException;

    /** Returns when the gateway has done all that follows from the bytes that were sent to it. */
    void awaitIdle();

    /** Stores a message like another gateway. */
    void store(Message message);

    /** The messages that were stored since the last call. */
    List<Message> takeStored();

    /** Deletes all sessions and retained messages. No client is connected. */
    void clear();

    /** Completes after some rounds of an event loop. It reads its sockets before a task that it has scheduled itself. */
    static CompletableFuture<Void> runLoop(EventLoopGroup loop, int rounds) {
        if (rounds == 0) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        Runnable next = () -> {
            Object _ = runLoop(loop, rounds - 1).thenAccept(done::complete);
        };
        var _ = loop.schedule(next, 0, TimeUnit.SECONDS);
        return done;
    }
}
