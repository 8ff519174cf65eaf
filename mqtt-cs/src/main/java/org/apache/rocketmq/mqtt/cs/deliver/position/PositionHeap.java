// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.position;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sorts queues by the log position of their next message. A queue without one takes no room. The heap also lists the
 * queues whose position is outdated, so that its owner computes only those again. Event loop only.
 */
public final class PositionHeap<T> {

    /** The position of a queue without a next message. */
    public static final long NONE = Long.MAX_VALUE;

    /** A binary heap whose entries know their index: {@code PriorityQueue} would search for an entry to move it. */
    private final List<Entry<T>> heap = new ArrayList<>(0);

    private final List<Entry<T>> outdated = new ArrayList<>(0);

    /** One queue in one heap. */
    public static final class Entry<T> {
        public final T queue;
        private long position = NONE;
        private int index = -1;
        private int outdatedIndex = -1;
        private boolean hasEnded;

        public Entry(T queue) {
            this.queue = queue;
        }

        public long position() {
            return position;
        }
    }

    /** The entry with the lowest position; null if no queue has a next message. */
    @Nullable
    public Entry<T> first() {
        return heap.isEmpty() ? null : heap.get(0);
    }

    /** Tests the queues that have a next message. */
    public boolean anyMatch(Predicate<T> test) {
        for (int i = 0; i < heap.size(); i++) {
            if (test.test(heap.get(i).queue)) {
                return true;
            }
        }
        return false;
    }

    /** For the queues that have a next message. */
    public void forEach(Consumer<T> action) {
        heap.forEach(entry -> action.accept(entry.queue));
    }

    public void markOutdated(Entry<T> entry) {
        if (entry.outdatedIndex < 0 && !entry.hasEnded) {
            entry.outdatedIndex = outdated.size();
            outdated.add(entry);
        }
    }

    /** Removes an entry from the list of outdated ones; null if the list is empty. */
    @Nullable
    public Entry<T> pollOutdated() {
        if (outdated.isEmpty()) {
            return null;
        }
        Entry<T> entry = outdated.remove(outdated.size() - 1);
        entry.outdatedIndex = -1;
        return entry;
    }

    /** Forgets a queue that has ended. It cannot return: its position never advances, so all others would wait. */
    public void remove(Entry<T> entry) {
        update(entry, NONE);
        entry.hasEnded = true;
        if (entry.outdatedIndex >= 0) {
            Entry<T> last = outdated.remove(outdated.size() - 1);
            if (last != entry) {
                last.outdatedIndex = entry.outdatedIndex;
                outdated.set(last.outdatedIndex, last);
            }
            entry.outdatedIndex = -1;
        }
    }

    public void update(Entry<T> entry, long position) {
        if (position == entry.position || entry.hasEnded) {
            return;
        }
        entry.position = position;
        if (position == NONE) {
            Entry<T> last = heap.remove(heap.size() - 1);
            if (last != entry) {
                sift(last, entry.index);
            }
            entry.index = -1;
        } else if (entry.index < 0) {
            heap.add(entry);
            sift(entry, heap.size() - 1);
        } else {
            sift(entry, entry.index);
        }
    }

    /** Moves an entry up or down from an index, until the heap is in order. */
    private void sift(Entry<T> entry, int from) {
        int at = from;
        while (at > 0 && heap.get((at - 1) / 2).position > entry.position) {
            put(heap.get((at - 1) / 2), at);
            at = (at - 1) / 2;
        }
        for (int child = 2 * at + 1; child < heap.size(); child = 2 * at + 1) {
            if (child + 1 < heap.size() && heap.get(child + 1).position < heap.get(child).position) {
                child++;
            }
            if (heap.get(child).position >= entry.position) {
                break;
            }
            put(heap.get(child), at);
            at = child;
        }
        put(entry, at);
    }

    private void put(Entry<T> entry, int index) {
        heap.set(index, entry);
        entry.index = index;
    }
}
