// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;

/**
 * Limits how many wills of this node are tried again. Each attempt asks the metadata and searches a broker, and a whole
 * fleet can be due while that broker is away. See {@code FencedWillTest#repeatsFewOfManyWillsWhileTheStoreIsAway}.
 *
 * <p>The first level of a topic chooses the broker. The first levels are served in rotation, so that the wills for a
 * failed broker do not hold the other wills back.
 * See {@code WillRepeatsTest#aWillDoesNotWaitForAllThoseOfAnotherFirstLevel}.
 *
 * <p>A will has at most one waiting attempt. Safe for any thread.
 */
final class WillRepeats {

    /** At a time, and in each pause while they fail. */
    static final int MOST = 100;

    private final Duration pause;

    // guarded by this
    private final Map<String, ArrayDeque<CompletableFuture<Void>>> waiting = new LinkedHashMap<>();
    private int running;

    /** @param pause how long a failed attempt still counts */
    WillRepeats(Duration pause) {
        this.pause = pause;
    }

    <T> CompletionStage<T> run(String firstLevel, EventExecutor loop, Supplier<CompletionStage<T>> attempt) {
        return admit(firstLevel)
                .thenComposeAsync(admitted -> attempt.get(), loop)
                .whenComplete((result, fault) -> {
                    if (fault == null) {
                        PortCall.execute(loop, this::release);
                    } else if (!loop.isShuttingDown()) {
                        // Attempts can fail at once. If each made room at once, the whole fleet would be tried in each
                        // round. (FencedWillTest#repeatsFewOfManyWillsWhileTheStoreIsAway)
                        Timers.after(loop, pause, this::release);
                    }
                });
    }

    private synchronized CompletionStage<Void> admit(String firstLevel) {
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        if (running < MOST) {
            running++;
            admitted.complete(null);
        } else {
            waiting.computeIfAbsent(firstLevel, first -> new ArrayDeque<>(1)).add(admitted);
        }
        return admitted;
    }

    private void release() {
        CompletableFuture<Void> next;
        synchronized (this) {
            if (waiting.isEmpty()) {
                running--;
                return;
            }
            Map.Entry<String, ArrayDeque<CompletableFuture<Void>>> first =
                    waiting.entrySet().iterator().next();
            String firstLevel = first.getKey();
            ArrayDeque<CompletableFuture<Void>> ofLevel = first.getValue();
            next = ofLevel.remove();
            waiting.remove(firstLevel);
            if (!ofLevel.isEmpty()) {
                waiting.put(firstLevel, ofLevel);
            }
        }
        next.complete(null);
    }
}
