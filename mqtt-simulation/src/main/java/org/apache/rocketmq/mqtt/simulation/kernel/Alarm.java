// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

/** An entry of an {@link EventQueue} that can be set many times. */
public final class Alarm {
    static final int UNSET = -1;

    final Runnable task;
    private final EventQueue queue;
    long nanos;
    long order;
    int index = UNSET;

    Alarm(EventQueue queue, Runnable task) {
        this.queue = queue;
        this.task = task;
    }

    public boolean isSet() {
        return index != UNSET;
    }

    /** Replaces the earlier time, if there is one. */
    public void set(long time) {
        cancel();
        nanos = time;
        queue.add(this);
    }

    public void cancel() {
        if (isSet()) {
            queue.remove(this);
        }
    }

    boolean isBefore(Alarm other) {
        return nanos < other.nanos || (nanos == other.nanos && order < other.order);
    }
}
