// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.util.concurrent.atomic.AtomicLong;

/**
 * How far the gateways have stored the messages again that one broker has lost. Each value is the latest log generation
 * for which that is so; a generation that was known at the start counts as restored. Thread-safe.
 */
public final class Restoration {
    private static final long UNKNOWN = -1;

    private final AtomicLong open = new AtomicLong(UNKNOWN);
    private final AtomicLong finished = new AtomicLong(UNKNOWN);

    /** To be called before the generation may change. */
    public void begin(long earlierGeneration) {
        open.compareAndSet(UNKNOWN, earlierGeneration);
        finished.compareAndSet(UNKNOWN, earlierGeneration);
    }

    /** No gateway is busy with the lost messages any more, although one that does not reach the broker may have some. */
    public void open(long generation) {
        open.accumulateAndGet(generation, Math::max);
    }

    /** No further lost message is expected. */
    public void finish(long generation) {
        open(generation);
        finished.accumulateAndGet(generation, Math::max);
    }

    /** Whether new messages would overtake lost ones. */
    public boolean holdsBack(long generation) {
        return isBefore(open.get(), generation);
    }

    public boolean expectsMessages(long generation) {
        return isBefore(finished.get(), generation);
    }

    private static boolean isBefore(long reached, long generation) {
        return reached != UNKNOWN && reached < generation;
    }
}
