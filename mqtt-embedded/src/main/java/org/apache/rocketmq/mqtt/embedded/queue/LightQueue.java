// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.apache.rocketmq.common.BoundaryType;
import org.apache.rocketmq.common.Pair;
import org.apache.rocketmq.common.message.MessageExtBrokerInner;
import org.apache.rocketmq.store.DefaultMessageStore;
import org.apache.rocketmq.store.queue.CqUnit;
import org.apache.rocketmq.store.queue.QueueOffsetOperator;
import org.apache.rocketmq.store.queue.ReferredIterator;
import org.apache.rocketmq.store.queue.RocksDBConsumeQueue;
import org.jspecify.annotations.Nullable;

/**
 * One light queue as RocketMQ sees it, at one moment and for one request. The base class provides the methods for
 * files, which do nothing.
 */
final class LightQueue extends RocksDBConsumeQueue {

    private static final int ENTRIES_PER_PAGE = 256;

    private final DefaultMessageStore store;
    private final LightQueueIndex index;
    private final NextOffsets offsets;
    private final Range range;

    LightQueue(String name, DefaultMessageStore store, LightQueueIndex index, NextOffsets offsets) {
        super(store.getMessageStoreConfig(), null, name, 0);
        this.store = store;
        this.index = index;
        this.offsets = offsets;
        this.range = index.use(name);
    }

    @Override
    public long getMinOffsetInQueue() {
        return index.start(getTopic(), range, store.getMinPhyOffset());
    }

    @Override
    public long getMaxOffsetInQueue() {
        return range.end();
    }

    @Override
    public long getMessageTotalInQueue() {
        return range.end() - getMinOffsetInQueue();
    }

    @Override
    public long getMaxPhysicOffset() {
        return range.lastPosition();
    }

    /** Where a reader goes on if the entries at its offset have just expired. */
    @Override
    public long rollNextFile(long offset) {
        return Math.max(offset, index.range(getTopic()).start());
    }

    @Override
    public @Nullable ReferredIterator<CqUnit> iterateFrom(long offset) {
        return iterateFrom(offset, ENTRIES_PER_PAGE);
    }

    /** Null if there is no entry. The count is only the size of the first page. */
    @Override
    public @Nullable ReferredIterator<CqUnit> iterateFrom(long offset, int count) {
        Units units = new Units(offset, Math.max(1, Math.min(count, ENTRIES_PER_PAGE)));
        return offset >= 0 && units.hasNext() ? units : null;
    }

    @Override
    public @Nullable CqUnit get(long offset) {
        List<Entry> found = offset < 0 ? List.of() : index.entries(getTopic(), offset, offset + 1, 1);
        return found.isEmpty() ? null : unitOf(found.get(0));
    }

    @Override
    public @Nullable Pair<CqUnit, Long> getCqUnitAndStoreTime(long offset) {
        CqUnit unit = get(offset);
        return unit == null ? null : new Pair<>(unit, storeMillis(unit.getPos(), unit.getSize()));
    }

    @Override
    public @Nullable Pair<CqUnit, Long> getEarliestUnitAndStoreTime() {
        return getCqUnitAndStoreTime(getMinOffsetInQueue());
    }

    @Override
    public @Nullable CqUnit getLatestUnit() {
        return get(range.end() - 1);
    }

    @Override
    public long getOffsetInQueueByTime(long millis) {
        return getOffsetInQueueByTime(millis, BoundaryType.LOWER);
    }

    /** The first message at or after a time; with the upper boundary, the last one at or before it. */
    @Override
    public long getOffsetInQueueByTime(long millis, BoundaryType boundary) {
        return boundary == BoundaryType.UPPER
                ? index.search(getTopic(), range, entry -> storeMillis(entry.position(), entry.size()) > millis) - 1
                : index.search(getTopic(), range, entry -> storeMillis(entry.position(), entry.size()) >= millis);
    }

    /** -1 if the message has expired. */
    private long storeMillis(long position, int size) {
        return store.getCommitLog().pickupStoreTimestamp(position, size);
    }

    /** For a message whose topic is the light queue itself. */
    @Override
    public void assignQueueOffset(QueueOffsetOperator unused, MessageExtBrokerInner message) {
        message.setQueueOffset(offsets.of(getTopic()));
    }

    @Override
    public void increaseQueueOffset(QueueOffsetOperator unused, MessageExtBrokerInner message, short messages) {
        offsets.advance(getTopic(), message.getQueueOffset() + messages);
    }

    private static CqUnit unitOf(Entry entry) {
        return new CqUnit(entry.offset(), entry.position(), entry.size(), entry.tagsCode());
    }

    private final class Units implements ReferredIterator<CqUnit> {

        private Iterator<Entry> page = Collections.emptyIterator();
        private long next;
        private int pageSize;

        Units(long offset, int firstPageSize) {
            this.next = offset;
            this.pageSize = firstPageSize;
        }

        @Override
        public boolean hasNext() {
            if (!page.hasNext() && next < range.end()) {
                int most = (int) Math.min(pageSize, range.end() - next);
                page = index.entries(getTopic(), next, range.end(), most).iterator();
                pageSize = Math.min(2 * pageSize, ENTRIES_PER_PAGE);
            }
            return page.hasNext();
        }

        @Override
        public CqUnit next() {
            var _ = hasNext();
            Entry entry = page.next();
            next = entry.offset() + 1;
            return unitOf(entry);
        }

        @Override
        public CqUnit nextAndRelease() {
            return next();
        }

        @Override
        public void release() {} // a page is on the heap
    }
}
