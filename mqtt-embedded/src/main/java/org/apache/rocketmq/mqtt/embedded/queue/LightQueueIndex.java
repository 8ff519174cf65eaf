// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.embedded.queue.RocksTable.Row;

/**
 * The entries of all light queues. Needs no heap for a queue, and reading creates nothing. It has no log of its own:
 * after a crash, the commit log is added again from the {@link #checkpoint} on. Any thread; changes are guarded by this.
 */
final class LightQueueIndex implements AutoCloseable {

    /**
     * How long a queue without entries keeps its end after its last use. Gateways renew the offsets that they hold each
     * day, and a stored session needs the end to count what it has missed.
     */
    static final int KEPT_HOURS = 7 * 24;

    /** At this size the cache is emptied. */
    private static final int MOST_CACHED = 16_384;

    private static final int QUEUES_PER_PAGE = 1_000;

    private final RocksTable table;
    private final Map<String, Range> cache = new ConcurrentHashMap<>(); // only changes fill it, so it is never outdated
    private final AtomicInteger queues = new AtomicInteger();
    private final AtomicLong lastPosition = new AtomicLong(-1);
    private volatile long hour;

    LightQueueIndex(Path folder) {
        table = new RocksTable(folder);
        hour = number(QueueRows.HOUR);
        forEach((queue, range) -> count(Range.NONE, range));
    }

    int queues() {
        return queues.get();
    }

    Range range(String queue) {
        Range cached = cache.get(queue);
        return cached != null ? cached : Range.read(table.get(QueueRows.rangeKey(queue)));
    }

    /** Like {@link #range}, for a client. The end stays valid for {@link #KEPT_HOURS}. */
    Range use(String queue) {
        Range range = range(queue);
        return range.isUnusedSince(hour) ? renew(queue) : range;
    }

    private synchronized Range renew(String queue) {
        Range before = range(queue);
        if (before.isUnusedSince(hour)) {
            Range after = before.usedIn(hour);
            table.writeLogged(batch -> batch.put(QueueRows.rangeKey(queue), after.bytes()));
            changed(queue, before, after);
        }
        return before;
    }

    /** Counts the hours in which the broker has run. A clock would also count those in which no client could ask. */
    synchronized void nextHour() {
        put(QueueRows.HOUR, hour + 1);
        hour++;
    }

    /** The first entries from an offset on, and before another one. */
    List<Entry> entries(String queue, long from, long before, int most) {
        return table.rows(QueueRows.entryKey(queue, from), QueueRows.entryKey(queue, before), most).stream()
                .map(QueueRows::entryOf)
                .toList();
    }

    /** The offset from which on all entries meet a condition. If one does, all later ones must. */
    long search(String queue, Range range, Predicate<Entry> condition) {
        long low = range.start();
        long high = range.end();
        while (low < high) {
            long middle = (low + high) >>> 1;
            List<Entry> next = entries(queue, middle, high, 1);
            if (next.isEmpty() || condition.test(next.get(0))) {
                high = middle;
            } else {
                low = next.get(0).offset() + 1;
            }
        }
        return low;
    }

    /** The offset of the first entry whose message has not expired. */
    long start(String queue, Range range, long logStart) {
        return range.firstPosition() >= logStart
                ? range.start()
                : search(queue, range, entry -> entry.position() >= logStart);
    }

    /** Also visits deleted queues. */
    void forEach(BiConsumer<String, Range> visitor) {
        List<Row> page = table.rows(QueueRows.BEFORE_RANGES, QueueRows.AFTER_RANGES, QUEUES_PER_PAGE);
        while (!page.isEmpty()) {
            page.forEach(row -> visitor.accept(QueueRows.queueOf(row.key()), Range.read(row.value())));
            byte[] next = QueueRows.successorOf(page.get(page.size() - 1).key());
            page = table.rows(next, QueueRows.AFTER_RANGES, QUEUES_PER_PAGE);
        }
    }

    /** Adds a message unless the queue has it. Never replaces an entry: if the offset is in use, it takes the next. */
    synchronized void add(String queue, Entry wanted) {
        Range before = range(queue);
        boolean isNew = wanted.position() > before.lastPosition();
        if (!isNew && !fillsGap(queue, before, wanted)) {
            return;
        }
        Entry entry = isNew ? wanted.at(Math.max(wanted.offset(), before.end())) : wanted;
        Range after = before.with(entry);
        table.write(batch -> {
            batch.put(QueueRows.entryKey(queue, entry.offset()), entry.bytes());
            batch.put(QueueRows.rangeKey(queue), after.bytes());
        });
        changed(queue, before, after);
    }

    /** RocketMQ skips a message if it cannot create the file of its queue, and may succeed for the next one. */
    private boolean fillsGap(String queue, Range range, Entry entry) {
        return entries(queue, entry.offset(), range.end(), 1).stream()
                .anyMatch(next -> next.offset() > entry.offset() && next.position() > entry.position());
    }

    /** Returns whether the queue existed. Its offsets start at 0 again. */
    synchronized boolean delete(String queue) {
        Range before = range(queue);
        if (before.exists()) {
            table.writeLogged(
                    batch -> { // the commit log does not tell of a deletion
                        QueueRows.deleteEntries(batch, queue, before.start(), before.end());
                        batch.put(QueueRows.rangeKey(queue), before.deleted().bytes());
                    });
            changed(queue, before, before.deleted());
        }
        return before.exists();
    }

    /** Deletes the queues whose last message has expired. */
    void deleteExpiredQueues(long logStart) {
        forEach((queue, listed) -> {
            if (listed.lastPosition() < logStart) {
                deleteIfUnchanged(queue, listed);
            }
        });
    }

    private synchronized boolean deleteIfUnchanged(String queue, Range listed) {
        return range(queue).equals(listed) && delete(queue);
    }

    /**
     * Removes the entries of expired messages. A queue without entries keeps its end for {@link #KEPT_HOURS}.
     *
     * @param hasConsumer whether a consumer group has stored an offset in a queue, which then keeps its end for ever
     */
    void removeBefore(long logStart, Predicate<String> hasConsumer) {
        forEach((queue, listed) -> {
            boolean isUnused = listed.isUnusedSince(hour - KEPT_HOURS) && !hasConsumer.test(queue);
            if ((isUnused && deleteIfUnchanged(queue, listed))
                    || (listed.exists() ? listed.firstPosition() : listed.lastPosition()) < logStart) {
                removeBefore(queue, logStart);
            }
        });
    }

    private synchronized void removeBefore(String queue, long logStart) {
        Range before = range(queue);
        if (!before.exists() && before.lastPosition() < logStart) {
            table.write(batch -> batch.delete(QueueRows.rangeKey(queue)));
            cache.remove(queue);
            return;
        }
        long start = start(queue, before, logStart);
        List<Entry> first = start < before.end() ? entries(queue, start, before.end(), 1) : List.of();
        Range after = before.startingAt(
                start, first.isEmpty() ? Range.NO_ENTRY : first.get(0).position());
        shrink(queue, before, after.usedIn(hour), before.start(), start);
    }

    /** Removes the entries of messages that the commit log has lost, as after a crash of the machine. */
    synchronized void removeFrom(long logEnd) {
        if (lastPosition.get() < logEnd) {
            return;
        }
        forEach((queue, before) -> {
            if (before.lastPosition() >= logEnd) {
                long end = search(queue, before, entry -> entry.position() >= logEnd);
                shrink(queue, before, before.endingAt(end, logEnd), end, before.end());
            }
        });
        lastPosition.set(logEnd - 1);
    }

    private void shrink(String queue, Range before, Range after, long removedFrom, long removedBefore) {
        table.write(batch -> {
            QueueRows.deleteEntries(batch, queue, removedFrom, removedBefore);
            batch.put(QueueRows.rangeKey(queue), after.bytes());
        });
        changed(queue, before, after);
    }

    private void changed(String queue, Range before, Range after) {
        if (cache.size() >= MOST_CACHED) {
            cache.clear();
        }
        cache.put(queue, after);
        count(before, after);
    }

    private void count(Range before, Range after) {
        queues.addAndGet((after.exists() ? 1 : 0) - (before.exists() ? 1 : 0));
        lastPosition.accumulateAndGet(after.lastPosition(), Math::max);
    }

    /** All messages before this position in the commit log were added. */
    long checkpoint() {
        return number(QueueRows.CHECKPOINT);
    }

    private void put(byte[] key, long number) {
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
        table.write(batch -> batch.put(key, value));
    }

    private long number(byte[] key) {
        byte[] value = table.get(key);
        return value.length == 0 ? 0 : ByteBuffer.wrap(value).getLong();
    }

    /** Returns when all changes are on the disk. */
    void save(long checkpoint) {
        if (checkpoint != checkpoint()) {
            put(QueueRows.CHECKPOINT, checkpoint);
        }
        table.flush();
    }

    @Override
    public void close() {
        table.close();
    }
}
