// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import java.time.Duration;

/**
 * How many clients of one event loop move at a time, while the others are still served. More moves share the requests to
 * the metadata, but wait for each other once a gateway or broker is saturated. Event loop only.
 */
final class MovePace {
    static final int FEWEST = 8;

    /** Leaves room for outliers in a pause of one second. */
    private static final long QUICK_NANOS = Duration.ofMillis(200).toNanos();

    /** With these two, the pace settles where one of five moves is not quick. */
    private static final double GROWTH = 0.125;

    private static final double DECREASE = 0.5;

    private final int most;
    private double moves = FEWEST;

    MovePace(int most) {
        this.most = most;
    }

    int moves() {
        return (int) moves;
    }

    /**
     * How many further clients of a stopping gateway to ask. If moves are slow, they are spread evenly over the stop.
     *
     * @param all clients when the stop began
     * @param timeLeft the share of the time for the stop that has not passed
     * @param moving clients that move or wait for a gateway
     */
    int duringStop(int all, double timeLeft, int unasked, int moving) {
        long overdue = unasked - Math.round(all * Math.max(0, timeLeft));
        return (int) Math.max(moves() - moving, Math.min(overdue, most - moving));
    }

    /** A session has needed this time to leave, arrive and catch up. */
    void moved(long nanos) {
        moves = nanos < QUICK_NANOS ? Math.min(most, moves + GROWTH) : Math.max(FEWEST, moves - DECREASE);
    }

    /** The first moves to or from a gateway are slow, because it has not compiled that code yet. */
    void restart() {
        moves = FEWEST;
    }
}
