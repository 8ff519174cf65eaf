// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.concurrent.TimeUnit;

/** Allows something a number of times in each minute. Guarded by this. */
final class Allowance {

    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

    private final int perMinute;
    private long sinceNanos;
    private int taken;

    Allowance(int perMinute, long nowNanos) {
        this.perMinute = perMinute;
        this.sinceNanos = nowNanos;
    }

    synchronized boolean tryTake(long nowNanos) {
        if (nowNanos - sinceNanos >= MINUTE) {
            sinceNanos = nowNanos;
            taken = 0;
        }
        if (taken == perMinute) {
            return false;
        }
        taken++;
        return true;
    }
}
