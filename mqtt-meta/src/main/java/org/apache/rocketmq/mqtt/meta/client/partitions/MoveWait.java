// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;

/** The time for which one request waits for a moving connection. Its steps follow each other, on any thread. */
final class MoveWait {
    private static final long LONGEST_MILLIS = 2_000;
    private static final long SHORTEST_PAUSE_MILLIS = 20;

    private final Host host;
    private final Scheduler scheduler;
    private final long startNanos;

    MoveWait(Scheduler scheduler, Host host) {
        this.host = host;
        this.startNanos = host.nanos();
        this.scheduler = scheduler;
    }

    boolean isOver() {
        return passedMillis() >= LONGEST_MILLIS;
    }

    /** The pauses grow, because all clients of a failed front may wait together. */
    CompletionStage<Void> pause() {
        long passed = passedMillis();
        return pause(Math.max(SHORTEST_PAUSE_MILLIS, Math.min(passed / 2, Math.abs(LONGEST_MILLIS - passed))));
    }

    CompletionStage<Void> pause(long millis) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        scheduler.after(millis, () -> over.complete(null));
        return over;
    }

    private long passedMillis() {
        return (host.nanos() - startNanos) / 1_000_000;
    }
}
