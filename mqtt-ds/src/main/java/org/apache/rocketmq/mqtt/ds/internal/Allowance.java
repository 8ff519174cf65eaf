// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import java.util.concurrent.TimeUnit;

/** Allows something a number of times in each second or minute. Guarded by this. */
public final class Allowance {

    private final int most;
    private final long periodNanos;
    private long sinceNanos;
    private int taken;

    public Allowance(int most, TimeUnit period, long nowNanos) {
        this.most = most;
        this.periodNanos = period.toNanos(1);
        this.sinceNanos = nowNanos;
    }

    public synchronized boolean tryTake(long nowNanos) {
        if (nowNanos - sinceNanos >= periodNanos) {
            sinceNanos = nowNanos;
            taken = 0;
        }
        if (taken == most) {
            return false;
        }
        taken++;
        return true;
    }
}
