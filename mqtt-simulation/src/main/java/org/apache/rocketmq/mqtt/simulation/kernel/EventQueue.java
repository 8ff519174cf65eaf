// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import java.util.Arrays;

/** A binary heap of alarms. Alarms with the same time leave in the order in which they were set. */
final class EventQueue {
    private Alarm[] heap = new Alarm[16];
    private int size;
    private long added;

    /** The earliest time, or {@link Long#MAX_VALUE}. */
    long nextNanos() {
        return size == 0 ? Long.MAX_VALUE : heap[0].nanos;
    }

    Runnable take() {
        Alarm first = heap[0];
        remove(first);
        return first.task;
    }

    void clear() {
        while (size > 0) {
            remove(heap[size - 1]);
        }
    }

    void add(Alarm alarm) {
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, 2 * size);
        }
        alarm.order = added++;
        moveUp(alarm, size++);
    }

    void remove(Alarm alarm) {
        Alarm last = heap[--size];
        int hole = alarm.index;
        if (hole < size) {
            for (int child = 2 * hole + 1; child < size; child = 2 * hole + 1) {
                if (child + 1 < size && heap[child + 1].isBefore(heap[child])) {
                    child++;
                }
                put(heap[child], hole);
                hole = child;
            }
            moveUp(last, hole);
        }
        alarm.index = Alarm.UNSET;
    }

    private void moveUp(Alarm alarm, int from) {
        int hole = from;
        while (hole > 0 && alarm.isBefore(heap[(hole - 1) / 2])) {
            put(heap[(hole - 1) / 2], hole);
            hole = (hole - 1) / 2;
        }
        put(alarm, hole);
    }

    private void put(Alarm alarm, int index) {
        heap[index] = alarm;
        alarm.index = index;
    }
}
