// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.util.concurrent.EventExecutorGroup;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/** Lets the thread that starts or stops a server wait for Netty, through its {@link Host}. */
public final class Blocking {
    private static final long MAX_SHUTDOWN_SECONDS = 5;

    private Blocking() {}

    /** Completes when the future has succeeded or failed. */
    public static CompletionStage<Void> endOf(Future<?> future) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        if (future.isDone()) { // its event loop may have ended, and would call no listener
            end.complete(null);
        } else {
            future.addListener(done -> end.complete(null));
        }
        return end;
    }

    /** Returns the future when it has succeeded or failed. */
    public static <F extends Future<?>> F await(Host host, F future) {
        host.join(endOf(future));
        return future;
    }

    /** Returns whether the stage has succeeded in time. */
    public static boolean await(Host host, CompletionStage<?> stage, Duration limit) {
        return host.join(host.within(limit, stage).handle((result, fault) -> fault == null));
    }

    public static void shutDown(Host host, EventExecutorGroup threads) {
        host.join(endOf(threads.shutdownGracefully(0, MAX_SHUTDOWN_SECONDS, TimeUnit.SECONDS)));
    }
}
