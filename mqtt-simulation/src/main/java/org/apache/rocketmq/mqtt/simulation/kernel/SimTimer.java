// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;

/** A delayed or repeating task of a loop. Its times are those of the machine. */
final class SimTimer<V> extends DefaultPromise<V> implements ScheduledFuture<V>, Runnable {
    private final SimLoop loop;
    private final Callable<V> task;
    private final Alarm alarm;
    private final long period;
    private final boolean fixedRate;

    SimTimer(SimLoop loop, Callable<V> task, long period, boolean fixedRate) {
        super(loop);
        this.loop = loop;
        this.task = task;
        this.period = World.bounded(period);
        this.fixedRate = fixedRate;
        this.alarm = new Alarm(loop.timers, this);
    }

    void start(long delay) {
        alarm.set(now() + World.bounded(delay));
    }

    @Override
    public void run() {
        if (isDone() || (period == 0 && !setUncancellable())) {
            return;
        }
        try {
            V value = task.call();
            if (period == 0) {
                trySuccess(value);
            } else if (!isDone() && !loop.isShuttingDown()) {
                alarm.set((fixedRate ? alarm.nanos : now()) + period);
            }
        } catch (Throwable e) {
            loop.process().world().fail(Failure.UNCAUGHT, loop.toString(), e);
            tryFailure(e);
        }
    }

    @Override
    public boolean cancel(boolean interrupt) {
        alarm.cancel();
        return super.cancel(interrupt);
    }

    @Override
    public long getDelay(TimeUnit unit) {
        return unit.convert(Math.max(0, alarm.nanos - now()), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
        return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }

    private long now() {
        return loop.process().machine().nanos();
    }

    @Override
    public String toString() {
        return "timer " + task;
    }
}
