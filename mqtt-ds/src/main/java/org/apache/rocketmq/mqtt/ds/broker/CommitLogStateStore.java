// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.apache.rocketmq.mqtt.ds.broker.log.CommitLogBookmarks.ABSENT;
import static org.apache.rocketmq.mqtt.ds.broker.log.CommitLogBookmarks.PREFIX;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogBookmarks;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link CommitLogState} of each broker in the metadata, since sessions with log
 * positions move between nodes. Only one node decides whether a new master starts a log generation: a write succeeds
 * only if the stored generation and master are those that the node has read. Thread-safe.
 */
final class CommitLogStateStore {

    private static final Logger LOG = LoggerFactory.getLogger(CommitLogStateStore.class);

    private final Bookmarks bookmarks;
    private final Map<String, CommitLogState> stored = new ConcurrentHashMap<>(); // as last read or written
    private final Set<String> removed = ConcurrentHashMap.newKeySet(); // as loaded or last written by this node
    private final Map<String, Long> lastMarks = new ConcurrentHashMap<>(); // as loaded, until the broker answers
    private final Set<String> fromBackup = ConcurrentHashMap.newKeySet(); // as last read or written
    private volatile boolean hadEarlierRun;
    private volatile long restore; // see Bookmarks.RESTORE; 0 if there was none

    CommitLogStateStore(Bookmarks bookmarks) {
        this.bookmarks = bookmarks;
    }

    /** To be completed before the first request to a broker. */
    CompletionStage<Void> load() {
        CompletionStage<Map<String, Long>> states = bookmarks
                .load(Bookmarks.RESTORE)
                .thenCompose(found -> {
                    restore = found.getOrDefault(Bookmarks.RESTORE, 0L);
                    return read(PREFIX);
                });
        return states.thenAccept(found -> {
            hadEarlierRun = !stored.isEmpty();
            for (String name : stored.keySet()) {
                CommitLogBookmarks keys = new CommitLogBookmarks(name);
                if (found.containsKey(keys.removedKey())) {
                    removed.add(name);
                }
                Long lastMark = found.get(keys.lastMarkKey());
                if (lastMark != null) {
                    lastMarks.put(name, lastMark);
                }
            }
        });
    }

    private CompletionStage<Map<String, Long>> read(String prefix) {
        return bookmarks.load(prefix).thenApply(found -> {
            for (String name : CommitLogBookmarks.brokersIn(found)) {
                CommitLogBookmarks keys = new CommitLogBookmarks(name);
                if (found.getOrDefault(keys.restoreKey(), 0L) < restore) {
                    fromBackup.add(name);
                } else {
                    fromBackup.remove(name);
                }
                CommitLogState state = keys.read(found);
                if (state != null) {
                    stored.merge(name, state, (known, read) -> read.generation() < known.generation() ? known : read);
                }
            }
            return found;
        });
    }

    /** Whether a gateway stopped in order at this mark. After a crash, sessions may have read beyond the stored one. */
    boolean isLastMark(String broker, long mark) {
        return Long.valueOf(mark).equals(lastMarks.get(broker));
    }

    long restore() {
        return restore;
    }

    /** Whether the stored state is that of a backup, so that it may lack any number of masters. */
    boolean isFromBackup(String broker) {
        return fromBackup.contains(broker);
    }

    boolean hadEarlierRun() {
        return hadEarlierRun;
    }

    boolean isRemoved(String broker) {
        return removed.contains(broker);
    }

    List<String> brokers() {
        return List.copyOf(stored.keySet());
    }

    @Nullable
    CommitLogState find(String broker) {
        return stored.get(broker);
    }

    /** Takes over the state that other nodes stored. Returns the brokers for which that started a log generation. */
    CompletionStage<List<Broker>> adopt(Collection<Broker> brokers, Executor owner) {
        if (brokers.isEmpty()) {
            return CompletableFuture.completedStage(List.of());
        }
        String prefix = brokers.size() == 1 ? PREFIX + brokers.iterator().next().name() + '/' : PREFIX;
        return read(prefix)
                .thenApplyAsync(
                        found -> {
                            List<Broker> withLoss = new ArrayList<>();
                            for (Broker broker : brokers) {
                                if (!broker.isListed()
                                        && found.containsKey(new CommitLogBookmarks(broker.name()).removedKey())) {
                                    broker.forget(); // this node may have missed the operator's request
                                    removed.add(broker.name());
                                }
                                CommitLogState state = stored.get(broker.name());
                                if (state != null && broker.adopt(state)) {
                                    LOG.warn(
                                            "broker={} may have lost part of its commit log, as another node found: log generation {}",
                                            broker,
                                            state.generation());
                                    withLoss.add(broker);
                                }
                            }
                            return withLoss;
                        },
                        owner);
    }

    /**
     * Stores the start of a log generation. False if another node started one, which has to be adopted first. Fails if the metadata does not answer.
     */
    CompletionStage<Boolean> begin(Broker broker, CommitLogState state) {
        CommitLogState known = stored.get(broker.name());
        if (known != null && known.generation() >= state.generation()) {
            return CompletableFuture.completedStage(false);
        }
        return write(broker, state);
    }

    /**
     * Stores that a new master continues the log, before its messages are used: a generation that another node started
     * there later would deliver them again. False if another node was first. Fails if the metadata does not answer.
     */
    CompletionStage<Boolean> enter(Broker broker, CommitLogState state) {
        CommitLogState known = stored.get(broker.name());
        if (known != null && known.generation() > state.generation()) {
            return CompletableFuture.completedStage(false);
        }
        if (known != null && known.term().equals(state.term())) {
            return CompletableFuture.completedStage(true);
        }
        return write(broker, state);
    }

    /** Stores changed states. Returns the brokers with a later generation of another node, which has to be adopted. */
    CompletionStage<List<Broker>> save(Collection<Broker> brokers) {
        List<Broker> outdated = new CopyOnWriteArrayList<>();
        List<CompletionStage<Void>> writes = new ArrayList<>();
        for (Broker broker : brokers) {
            if (broker.isForgotten() != isRemoved(broker.name())) {
                writes.add(writeRemoved(broker.name(), broker.isForgotten()));
            }
            if (broker.progress() != null && lastMarks.remove(broker.name()) != null) {
                writes.add(writeLastMark(broker.name(), ABSENT));
            }
            CommitLogState now = broker.commitLog();
            CommitLogState before = stored.get(broker.name());
            if (now != null && (before == null || now.isNewerThan(before))) {
                writes.add(write(broker, now).thenAccept(done -> {
                    if (!done) {
                        outdated.add(broker);
                    }
                }));
            }
        }
        return Stages.all(writes).thenApply(done -> List.copyOf(outdated));
    }

    /** At the orderly end of this node, after its last {@link #save}. */
    CompletionStage<Void> saveLastMarks(Collection<Broker> brokers) {
        return Stages.all(brokers.stream()
                .filter(broker -> broker.progress() != null)
                .map(broker -> writeLastMark(broker.name(), broker.mark()))
                .toList());
    }

    private CompletionStage<Void> writeLastMark(String broker, long mark) {
        return bookmarks
                .saveIf(Map.of(), Map.of(new CommitLogBookmarks(broker).lastMarkKey(), mark))
                .thenAccept(done -> {});
    }

    private CompletionStage<Void> writeRemoved(String broker, boolean isRemoved) {
        return bookmarks
                .saveIf(Map.of(), Map.of(new CommitLogBookmarks(broker).removedKey(), isRemoved ? 1 : ABSENT))
                .thenAccept(done -> {
                    if (isRemoved) {
                        removed.add(broker);
                    } else {
                        removed.remove(broker);
                    }
                });
    }

    /** @return false if the stored generation or master is not the expected one, so that nothing was written */
    private CompletionStage<Boolean> write(Broker broker, CommitLogState state) {
        String name = broker.name();
        CommitLogState before = stored.get(name);
        boolean isNewGeneration = before == null || before.generation() != state.generation();
        CommitLogBookmarks keys = new CommitLogBookmarks(name);
        Map<String, Long> changes = keys.write(state, isNewGeneration);
        if (restore > 0) {
            changes.put(keys.restoreKey(), restore);
        }
        return bookmarks.saveIf(keys.expected(before), changes).thenApply(done -> {
            if (done) {
                stored.put(name, state);
                fromBackup.remove(name);
            }
            return done;
        });
    }
}
