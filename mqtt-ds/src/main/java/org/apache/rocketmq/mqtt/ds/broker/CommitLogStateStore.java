// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link CommitLogState} of each broker in the metadata, as four bookmarks, since sessions with log
 * positions move between nodes. Only one node can start a log generation: the write succeeds only if the generation
 * before is the stored one. Thread-safe.
 */
final class CommitLogStateStore {

    private static final Logger LOG = LoggerFactory.getLogger(CommitLogStateStore.class);
    private static final String PREFIX = "broker/";
    private static final String GENERATION = "/era";
    private static final String START = "/start";
    private static final String MARK = "/mark";
    private static final String FIRST_MARK = "/first";

    /** Exists while a broker is removed for good. */
    private static final String REMOVED = "/removed";

    /** The expected value of a bookmark that does not exist. */
    private static final long ABSENT = -1;

    private final Bookmarks bookmarks;
    private final Map<String, CommitLogState> stored = new ConcurrentHashMap<>(); // as last read or written
    private final Set<String> removed = ConcurrentHashMap.newKeySet(); // as loaded or last written by this node
    private volatile boolean hadEarlierRun;

    CommitLogStateStore(Bookmarks bookmarks) {
        this.bookmarks = bookmarks;
    }

    /** To be completed before the first request to a broker. */
    CompletionStage<Void> load() {
        return read(PREFIX).thenAccept(found -> {
            hadEarlierRun = !stored.isEmpty();
            stored.keySet().stream()
                    .filter(name -> found.containsKey(PREFIX + name + REMOVED))
                    .forEach(removed::add);
        });
    }

    private CompletionStage<Map<String, Long>> read(String prefix) {
        return bookmarks.load(prefix).thenApply(found -> {
            for (String key : found.keySet()) {
                if (key.endsWith(GENERATION)) {
                    String name = key.substring(PREFIX.length(), key.length() - GENERATION.length());
                    CommitLogState state = state(name, found);
                    if (state != null) {
                        stored.merge(
                                name, state, (known, read) -> read.generation() < known.generation() ? known : read);
                    }
                }
            }
            return found;
        });
    }

    private static @Nullable CommitLogState state(String broker, Map<String, Long> found) {
        Long generation = found.get(PREFIX + broker + GENERATION);
        Long start = found.get(PREFIX + broker + START);
        Long mark = found.get(PREFIX + broker + MARK);
        Long first = found.get(PREFIX + broker + FIRST_MARK);
        return generation == null || start == null || mark == null || first == null
                ? null
                : new CommitLogState(generation, start, mark, first);
    }

    private static Map<String, Long> bookmarks(String broker, CommitLogState state) {
        return Map.of(
                PREFIX + broker + GENERATION, state.generation(),
                PREFIX + broker + START, state.start(),
                PREFIX + broker + MARK, state.mark(),
                PREFIX + broker + FIRST_MARK, state.firstMark());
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
    CompletionStage<List<Broker>> adopt(Collection<Broker> brokers) {
        if (brokers.isEmpty()) {
            return CompletableFuture.completedStage(List.of());
        }
        String prefix = brokers.size() == 1 ? PREFIX + brokers.iterator().next().name() + '/' : PREFIX;
        return read(prefix).thenApply(found -> {
            List<Broker> withLoss = new ArrayList<>();
            for (Broker broker : brokers) {
                if (!broker.isListed() && found.containsKey(PREFIX + broker.name() + REMOVED)) {
                    broker.forget(); // this node may have missed the operator's request
                    removed.add(broker.name());
                }
                CommitLogState state = stored.get(broker.name());
                if (state != null && broker.adopt(state)) {
                    LOG.warn(
                            "broker={} has lost part of its commit log, as another node found: log generation {}",
                            broker,
                            state.generation());
                    withLoss.add(broker);
                }
            }
            return withLoss;
        });
    }

    /**
     * Stores the start of a log generation. False if another node started one, which has to be adopted first. True also
     * if the metadata does not answer: then only this node knows the generation until {@link #save} succeeds.
     */
    CompletionStage<Boolean> begin(Broker broker, CommitLogState state) {
        CommitLogState known = stored.get(broker.name());
        if (known != null && known.generation() >= state.generation()) {
            return CompletableFuture.completedStage(false);
        }
        return write(broker, state).exceptionally(fault -> {
            LOG.error(
                    "broker={} {} cannot be stored: if the gateway stops now, sessions may miss messages",
                    broker,
                    state,
                    fault);
            return true;
        });
    }

    /** Stores changed states. Returns the brokers with a later generation of another node, which has to be adopted. */
    CompletionStage<List<Broker>> save(Collection<Broker> brokers) {
        List<Broker> outdated = new CopyOnWriteArrayList<>();
        List<CompletionStage<Void>> writes = new ArrayList<>();
        for (Broker broker : brokers) {
            if (broker.isForgotten() != isRemoved(broker.name())) {
                writes.add(writeRemoved(broker.name(), broker.isForgotten()));
            }
            CommitLogState now = broker.commitLog();
            if (now != null && isNewer(now, stored.get(broker.name()))) {
                writes.add(write(broker, now).thenAccept(done -> {
                    if (!done) {
                        outdated.add(broker);
                    }
                }));
            }
        }
        return Stages.all(writes).thenApply(done -> List.copyOf(outdated));
    }

    private CompletionStage<Void> writeRemoved(String broker, boolean isRemoved) {
        return bookmarks
                .saveIf(Map.of(), Map.of(PREFIX + broker + REMOVED, isRemoved ? 1 : ABSENT))
                .thenAccept(done -> {
                    if (isRemoved) {
                        removed.add(broker);
                    } else {
                        removed.remove(broker);
                    }
                });
    }

    private static boolean isNewer(CommitLogState state, @Nullable CommitLogState than) {
        return than == null
                || state.generation() > than.generation()
                || (state.generation() == than.generation() && state.mark() > than.mark());
    }

    /** @return false if the stored generation is not the expected one, so that nothing was written */
    private CompletionStage<Boolean> write(Broker broker, CommitLogState state) {
        String name = broker.name();
        CommitLogState before = stored.get(name);
        long expected = before == null ? ABSENT : before.generation();
        return bookmarks
                .saveIf(Map.of(PREFIX + name + GENERATION, expected), bookmarks(name, state))
                .thenApply(done -> {
                    if (done) {
                        stored.put(name, state);
                    }
                    return done;
                });
    }
}
