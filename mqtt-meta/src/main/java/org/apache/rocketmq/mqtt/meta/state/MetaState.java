// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Storage;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;

/**
 * The metadata of a cluster on the disk of one member. Each log entry changes it atomically, with the same result on
 * all members.
 *
 * <p>Owns the tables in one directory from {@link #open} to {@link #close}. One thread applies entries in log order;
 * any thread may query and take checkpoints at the same time. The tables contain the index of the last applied entry,
 * so after a crash the log is repeated from there.
 *
 * <p>After a {@link GatewayException} of category FATAL or any other exception, the member must stop. After
 * {@link #close}, calls fail with category RETRY.
 */
public final class MetaState implements AutoCloseable {

    /** A node that lacks more route changes receives a snapshot. Must be the same on all members. */
    private static final int KEPT_CHANGES = 200_000;

    private final Storage storage;
    private final TableStore store;
    private final EarliestTimes earliest = new EarliestTimes();
    private final RecentChanges changes;
    private final ProgressLog progress;
    private final RecentLateEnds lateEnds = new RecentLateEnds();
    private final ReplacedRetained replaced = new ReplacedRetained();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** Callers share the read lock while they use the store; close() takes the write lock. */
    private final ReentrantReadWriteLock lifetime = new ReentrantReadWriteLock();

    private boolean isClosed; // guarded by lifetime
    private volatile StateHeader head;
    private volatile DecodedNodes nodes = DecodedNodes.NONE;
    private volatile IntConsumer formatListener = format -> {};

    /** @param keptChanges number of kept route changes */
    public MetaState(Storage storage, int keptChanges) {
        this.storage = storage;
        this.store = new TableStore(storage);
        this.changes = new RecentChanges(keptChanges);
        try {
            head = StateTransaction.head(store);
            progress = new ProgressLog(store);
        } catch (RuntimeException e) {
            storage.close();
            throw e;
        }
    }

    /** Opens the state in a directory, or creates an empty one. */
    public static MetaState open(Path directory) {
        return open(Storage.open(directory));
    }

    /** The state owns the storage from now on. */
    public static MetaState open(Storage storage) {
        return new MetaState(storage, KEPT_CHANGES);
    }

    /** Applies a log entry. If it was applied before, nothing changes and the reply is empty, as no caller waits. */
    public Reply apply(long term, long index, Entry entry) {
        return apply(term, index, entry, (reply, encoded) -> reply);
    }

    /** The same for a caller that sends the reply, which is encoded already. */
    public <T> T apply(long term, long index, Entry entry, BiFunction<Reply, byte[], T> answer) {
        return whileOpen(() -> {
            if (index <= head.index) {
                Reply empty = new Reply(head.revision, List.of());
                return answer.apply(empty, MetaCodec.REPLY.encode(empty));
            }
            try (StateTransaction transaction =
                    new StateTransaction(storage, earliest, head, term, index, entry.nowMillis())) {
                Reply reply;
                synchronized (progress) {
                    reply = new EntryApplier(transaction, changes, progress, lateEnds, replaced).apply(entry);
                    if (transaction.head.format > head.format) {
                        formatListener.accept(transaction.head.format);
                    }
                    head = transaction.commit();
                }
                changes.freeIfQuiet(head.revision, head.clock);
                if (transaction.affectsPolls) {
                    listeners.forEach(Runnable::run);
                }
                byte[] encoded = transaction.encodedReply;
                return answer.apply(reply, encoded == null ? MetaCodec.REPLY.encode(reply) : encoded);
            }
        });
    }

    /** Skips a log entry that does not concern the metadata. */
    public void advance(long term, long index) {
        whileOpen(() -> {
            if (index > head.index) {
                try (StateTransaction transaction = new StateTransaction(storage, earliest, head, term, index, 0)) {
                    head = transaction.commit();
                }
            }
            return true;
        });
    }

    /** The term of the last applied entry; 0 before the first. */
    public long appliedTerm() {
        return head.term;
    }

    /** The index of the last applied entry; -1 before the first. */
    public long appliedIndex() {
        return head.index;
    }

    /** The time of the last applied entry, which never decreases; 0 before the first. */
    public long clockMillis() {
        return head.clock;
    }

    /** See {@link Command.SetClockLag}. Empty while members of an earlier release may run, which do not know it. */
    public OptionalLong clockLag() {
        StateHeader now = head;
        return now.uses(Feature.FLEETS) ? OptionalLong.of(now.clockLag) : OptionalLong.empty();
    }

    /** See {@link Command.Restored}; 0 if the state does not continue from a backup. */
    public long backupTerm() {
        return head.backupTerm;
    }

    public boolean uses(Feature feature) {
        return head.uses(feature);
    }

    public boolean hasRetained() {
        return head.retained > 0;
    }

    /** Answers from at least all entries that were applied before the call. */
    public Answer query(Query query) {
        if (query instanceof Query.FindRetained find && find.filter().hasWildcard()) {
            try (WildcardSearch search = search(find)) {
                return Objects.requireNonNull(search.step(Integer.MAX_VALUE));
            }
        }
        return whileOpen(() -> {
            StateHeader now = head;
            return new QueryHandler(store, changes, progress, lateEnds, earliest, now, nodesOf(now)).answer(query);
        });
    }

    /** The nodes with a lease. The list is the same object until the cluster state changes. */
    public List<Node> living() {
        return whileOpen(() -> nodesOf(head).living());
    }

    /** Threads may race here: each reads rows that are at least as new as its header. */
    private DecodedNodes nodesOf(StateHeader now) {
        DecodedNodes known = nodes;
        if (known.revision() < now.clusterState) {
            known = DecodedNodes.read(store, now.clusterState);
            nodes = known;
        }
        return known;
    }

    /** Like {@link #query}, in steps. The caller closes the search. */
    public WildcardSearch search(Query.FindRetained query) {
        return whileOpen(() -> new WildcardSearch(storage, query, head, replaced, this::ifOpen));
    }

    /**
     * When the next delayed will is due, or the next session or retained message expires, by the clock of the state;
     * {@link Long#MAX_VALUE}: never.
     */
    public long nextDueMillis() {
        return whileOpen(() -> Math.min(firstTime(Keys.BY_CLAIM_TIME), firstTime(Keys.BY_EXPIRY)));
    }

    /** Whether {@link #nextDueMillis} has come, rows are left to delete, or an index is not filled. */
    public boolean isAnythingDue(long nowMillis) {
        return whileOpen(() -> !head.ending.isEmpty()
                || isDue(Keys.BY_CLAIM_TIME, nowMillis)
                || isDue(Keys.BY_EXPIRY, nowMillis)
                || (head.uses(Feature.FLEETS) && !RetainedIndex.isComplete(store))
                || (head.uses(Feature.FORMAT_6) && !FilterOwners.isComplete(store))
                || new QuotaQueries(store).hasUncountedClaims()
                || SessionPartRows.hasDiscarded(store));
    }

    /** Whether a {@link Command.ExpireRetained} has work. */
    public boolean hasTooOldRetained(long nowMillis) {
        StateHeader now = head;
        return now.retainedAges.sinceMillis() != 0
                && whileOpen(() -> isDue(Keys.BY_MAX_AGE, nowMillis + now.clockLag)
                        || store.get(Table.MIXED, Keys.MAX_AGE_PROGRESS) != null);
    }

    /** Whether dead nodes have rows left, or wills that were assigned to nodes are not published yet. */
    public boolean hasRemainsOfNodes() {
        StateHeader now = head;
        return !now.ending.isEmpty() || !now.willsToTell.isEmpty();
    }

    private boolean isDue(byte[] kind, long nowMillis) {
        long first = earliest.of(kind);
        if (first > nowMillis) {
            return false;
        }
        try (RangeScan scan = store.scan(Table.MIXED, Keys.end(Keys.join(kind, Keys.of(nowMillis))))) {
            scan.seek(Keys.join(kind, Keys.of(first)));
            return scan.isValid();
        }
    }

    private long firstTime(byte[] kind) {
        byte[] from = Keys.join(kind, Keys.of(earliest.of(kind)));
        SortedMap<byte[], byte[]> first = store.rows(Table.MIXED, from, kind, 1);
        return first.isEmpty() ? Long.MAX_VALUE : Keys.number(first.firstKey(), kind.length);
    }

    /** Keeps the present rows for a checksum. Takes no time; for the thread that applies entries. */
    public FrozenState freeze() {
        return whileOpen(() -> new FrozenState(storage, head.index, this::ifOpen));
    }

    private boolean ifOpen(Runnable call) {
        lifetime.readLock().lock();
        try {
            if (!isClosed) {
                call.run();
            }
            return !isClosed;
        } finally {
            lifetime.readLock().unlock();
        }
    }

    /** Copies the state between two entries to a new directory of the same file system, mostly with links. */
    public void checkpoint(Path newDirectory) {
        whileOpen(() -> {
            storage.checkpoint(newDirectory);
            return true;
        });
    }

    /** Writes all applied entries to disk, so that they survive a power failure and the log can be deleted. */
    public void flush() {
        whileOpen(() -> {
            storage.flush();
            return true;
        });
    }

    /** See {@link Storage#limitRewrites}. No effect on a closed state. */
    public void limitRewrites(long roomBytes) {
        boolean _ = ifOpen(() -> storage.limitRewrites(roomBytes));
    }

    /** Registers a listener for entries that may change answers about routes. It must not block. */
    public void onRouteChange(Runnable listener) {
        listeners.add(listener);
    }

    /** Tells the {@link DataFormat} at once, and again before the tables get a newer one. */
    public void onFormat(IntConsumer listener) {
        formatListener = listener;
        listener.accept(head.format);
    }

    private <T> T whileOpen(Supplier<T> call) {
        lifetime.readLock().lock();
        try {
            if (isClosed) {
                throw new GatewayException(Category.RETRY, "the metadata of this member is closed");
            }
            return call.get();
        } finally {
            lifetime.readLock().unlock();
        }
    }

    /** Closes the state after all running calls. May be called repeatedly. */
    @Override
    public void close() {
        lifetime.writeLock().lock();
        try {
            if (!isClosed) {
                isClosed = true;
                storage.close();
            }
        } finally {
            lifetime.writeLock().unlock();
        }
    }
}
