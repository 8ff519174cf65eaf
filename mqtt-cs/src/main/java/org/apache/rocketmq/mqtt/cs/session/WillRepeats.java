// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.cs.PortCall;

/**
 * Limits how many wills of this node are tried again. Each attempt asks the metadata and searches a broker, and a whole
 * fleet can be due while that broker is away. A will has at most one waiting attempt. Safe for any thread.
 */
final class WillRepeats {

    /** At a time, and in each pause while they fail. */
    static final int MOST = 100;

    private final Duration pause;

    // guarded by this
    private final ArrayDeque<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private int running;

    /** @param pause how long a failed attempt still counts */
    WillRepeats(Duration pause) {
        this.pause = pause;
    }

    <T> CompletionStage<T> run(EventExecutor loop, Supplier<CompletionStage<T>> attempt) {
        return admit().thenComposeAsync(admitted -> attempt.get(), loop).whenComplete((result, fault) -> {
            if (fault == null) {
                PortCall.execute(loop, this::release);
            } else if (!loop.isShuttingDown()) {
                Future<?> unused = loop.schedule(this::release, pause.toNanos(), TimeUnit.NANOSECONDS);
            }
        });
    }

    private synchronized CompletionStage<Void> admit() {
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        if (running < MOST) {
            running++;
            admitted.complete(null);
        } else {
            waiting.add(admitted);
        }
        return admitted;
    }

    private void release() {
        CompletableFuture<Void> next;
        synchronized (this) {
            next = waiting.poll();
            if (next == null) {
                running--;
                return;
            }
        }
        next.complete(null);
    }
}
