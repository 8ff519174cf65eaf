// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.forward;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a {@link RequestLane} may send a probe. If an outage ends just before a probe, the probe overtakes a good
 * message. So once two messages have failed, the receiver must first accept a repetition of the latest accepted message,
 * which overtakes nothing, and then fail again. Owned by its {@link OrderedRequests}.
 */
final class Probes<T> {
    private static final long PAUSE_NANOS = Duration.ofSeconds(30).toNanos();
    /** Some receivers fail for each repetition, and a new sender has nothing to repeat. */
    private static final int ROUNDS_FOR_PROBE = 10;
    /** The message is outside the caller's limit for memory. */
    private static final int MOST_BYTES = 64 << 10;

    private @Nullable T latest;
    private int probes;
    /** Rounds since the last probe. */
    private int rounds;

    private long roundAtNanos;
    /** The receiver has read a repetition before the requests with higher numbers began. */
    private long confirmedAt = Long.MAX_VALUE;

    enum Step {
        WAIT,
        REPEAT,
        PROBE
    }

    void accepted(T message, int bytes) {
        latest = bytes <= MOST_BYTES ? message : null;
        probes = 0;
        rounds = 0;
        doubt();
    }

    @Nullable
    T latest() {
        return latest;
    }

    /** @param request the number of the latest one */
    void confirmed(long request) {
        confirmedAt = request;
    }

    void doubt() {
        confirmedAt = Long.MAX_VALUE;
    }

    /**
     * @param request the number of the one that has just failed
     * @param isOnlyFailure whether no other lane fails
     * @param isIdle whether no other request is on the way, which a repetition could fall behind
     */
    Step after(long request, boolean isOnlyFailure, boolean isIdle, long nowNanos) {
        boolean isFirst = probes == 0 && rounds == 0;
        if (request <= confirmedAt && !(isFirst && isOnlyFailure)) {
            if (!isFirst && nowNanos - roundAtNanos < PAUSE_NANOS) {
                return Step.WAIT;
            }
            roundAtNanos = nowNanos;
            if (++rounds <= ROUNDS_FOR_PROBE) {
                return latest != null && isIdle ? Step.REPEAT : Step.WAIT;
            }
        }
        roundAtNanos = nowNanos;
        probes++;
        rounds = 0;
        doubt();
        return Step.PROBE;
    }

    /** 1, 2, 1, 4, ...: several messages in a row may fail. */
    int depth() {
        return Integer.lowestOneBit(probes);
    }
}
