// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.forward;

import java.time.Duration;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;

/**
 * How much a receiver gets at once, and how long it may take. The number and the size of requests grow while the answers
 * are quick, so a backlog cannot make them miss their time limit. Owned by its {@link OrderedRequests}.
 */
final class RequestPace {
    private static final int FIRST_SIZE = 8;
    private static final long QUICK_NANOS = Duration.ofSeconds(5).toNanos();
    private static final Backoff TIME_LIMITS = new Backoff(30_000, 300_000);
    /** A receiver that has a limit for the size would otherwise refuse every second request. */
    private static final int ANSWERS_BEFORE_GROWTH = 10;

    private final int maxRequests;
    private final int maxSize;
    private int requests = 1;
    private int size;
    private int answersUntilGrowth;
    /** What the receiver needs for one message when it has no others. */
    private long baseNanos;

    RequestPace(int maxRequests, int maxSize) {
        this.maxRequests = maxRequests;
        this.maxSize = maxSize;
        this.size = Math.min(FIRST_SIZE, maxSize);
    }

    /** Most requests on the way. */
    int requests() {
        return requests;
    }

    /** Most messages in a request. */
    int size() {
        return size;
    }

    /** @param timeouts of these messages so far */
    Duration timeLimit(int timeouts) {
        long usual = Math.min(8 * baseNanos / 1_000_000, TIME_LIMITS.longestMillis());
        return Duration.ofMillis(Math.max(usual, TIME_LIMITS.pauseMillis(timeouts)));
    }

    /** The receiver has accepted a single message that had no others before it. */
    void measured(long nanos) {
        baseNanos = nanos;
    }

    /** @param running requests that were on the way, including this one. Only a limit that is reached grows */
    void accepted(int messages, int running, long nanos) {
        if (nanos > Math.max(QUICK_NANOS, 3 * baseNanos / 2)) {
            requests = Math.max(1, requests - 1);
            size = Math.min(size, half(messages));
            return;
        }
        if (2 * running > requests) {
            requests = Math.min(maxRequests, requests + 1);
        }
        if (answersUntilGrowth > 0) {
            answersUntilGrowth--;
        } else if (messages >= size) {
            size = Math.min(maxSize, 2 * size);
        }
    }

    /** Halving finds the message of a batch that the receiver cannot take. */
    void divide(int messages) {
        if (messages > 1) {
            size = half(messages);
            answersUntilGrowth = ANSWERS_BEFORE_GROWTH;
        }
    }

    void failed() {
        requests = half(requests);
    }

    void timedOut() {
        size = 1;
    }

    void oneAtATime() {
        requests = 1;
    }

    private static int half(int number) {
        return (number + 1) / 2;
    }
}
