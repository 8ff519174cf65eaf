// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.net;

import java.time.Duration;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.World;

/** Owns the latency, the faults and the counts of one direction between two machines. */
final class Link {
    private static final int MIN_LATENCY_NANOS = 50_000;
    private static final int MAX_LATENCY_NANOS = 500_000;
    private static final int PACKETS_PER_SPIKE = 128;
    private static final int MAX_SPIKE_NANOS = 5_000_000;

    private final Machine to;
    final World world;
    final RandomGenerator random;
    private final int latency;
    private long blockedUntil;
    private long delayedUntil;
    private long delay;
    private long resetsAnswersUntil;
    long writes;
    long bytes;

    Link(Machine from, Machine to) {
        this.to = to;
        this.world = from.world();
        this.random = world.random("link " + from + " " + to);
        this.latency = random.nextInt(MIN_LATENCY_NANOS, MAX_LATENCY_NANOS);
    }

    long nextArrival() {
        int jitter = random.nextInt(random.nextInt(PACKETS_PER_SPIKE) == 0 ? MAX_SPIKE_NANOS : latency);
        return world.nanos() + latency + jitter + currentDelay();
    }

    private long currentDelay() {
        return world.nanos() < delayedUntil ? delay : 0;
    }

    boolean isBlocked() {
        return world.nanos() < blockedUntil || !to.isOn();
    }

    boolean resetsAnswers() {
        return world.nanos() < resetsAnswersUntil;
    }

    void block(Duration time) {
        blockedUntil = extend(blockedUntil, time);
    }

    void delay(Duration extra, Duration time) {
        delay = Math.max(currentDelay(), extra.toNanos());
        delayedUntil = extend(delayedUntil, time);
    }

    void resetAnswers(Duration time) {
        resetsAnswersUntil = extend(resetsAnswersUntil, time);
    }

    void heal() {
        blockedUntil = 0;
        delayedUntil = 0;
        resetsAnswersUntil = 0;
    }

    private long extend(long until, Duration time) {
        return Math.max(until, world.nanos() + time.toNanos());
    }
}
