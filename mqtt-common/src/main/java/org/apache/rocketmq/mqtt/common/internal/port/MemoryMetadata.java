// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.jspecify.annotations.Nullable;

/** Metadata for the warm-up of a gateway. Keeps sessions, wills and bookmarks, and checks no claim. Assigns no duties. Safe for any thread. */
public final class MemoryMetadata implements SessionStore, WillStore, RetainedStore, Bookmarks, Duties {

    private final AtomicLong epochs = new AtomicLong();
    private final Map<ClientId, SessionState> sessions = new ConcurrentHashMap<>();
    private final Map<Claim, Will> wills = new ConcurrentHashMap<>();
    private final Map<String, Long> numbers = new TreeMap<>(); // guarded by this

    @Override
    public CompletionStage<Claimed> claim(ClientId client, boolean clean, @Nullable Will will) {
        Claim claim = new Claim(client, epochs.incrementAndGet());
        if (will != null) {
            wills.put(claim, will);
        }
        SessionState stored = clean ? null : sessions.putIfAbsent(client, SessionState.EMPTY);
        return CompletableFuture.completedStage(
                new Claimed(claim, stored != null, stored == null ? SessionState.EMPTY : stored, null, null));
    }

    @Override
    public CompletionStage<Void> write(Claim claim, List<SessionChange> changes) {
        sessions.computeIfPresent(claim.client(), (client, state) -> state.after(changes));
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> release(Claim claim, List<SessionChange> last) {
        wills.remove(claim);
        return write(claim, last);
    }

    @Override
    public CompletionStage<Optional<DueWill>> end(Claim claim, List<SessionChange> last) {
        Optional<DueWill> due = Optional.ofNullable(wills.remove(claim)).map(will -> new DueWill(claim, will));
        return write(claim, last).thenApply(written -> due);
    }

    @Override
    public void onLoss(Runnable listener) {}

    @Override
    public void listen(Consumer<DueWill> listener) {}

    @Override
    public CompletionStage<Void> published(DueWill will) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Long> put(Message message, Origin origin) {
        return CompletableFuture.completedStage(1L);
    }

    @Override
    public CompletionStage<Page> find(TopicFilter filter, @Nullable TopicName after, int maxBytes) {
        return CompletableFuture.completedStage(new Page(List.of(), null));
    }

    @Override
    public synchronized CompletionStage<Map<String, Long>> load(String prefix) {
        Map<String, Long> found = new TreeMap<>(numbers);
        found.keySet().removeIf(name -> !name.startsWith(prefix));
        return CompletableFuture.completedStage(found);
    }

    @Override
    public synchronized CompletionStage<Void> save(String duty, Map<String, Long> bookmarks) {
        set(bookmarks);
        return CompletableFuture.completedStage(null);
    }

    @Override
    public synchronized CompletionStage<Boolean> saveIf(Map<String, Long> expected, Map<String, Long> bookmarks) {
        boolean isAsExpected = expected.entrySet().stream()
                .allMatch(each -> numbers.getOrDefault(each.getKey(), -1L) == Math.max(-1, each.getValue()));
        if (isAsExpected) {
            set(bookmarks);
        }
        return CompletableFuture.completedStage(isAsExpected);
    }

    private void set(Map<String, Long> bookmarks) {
        numbers.putAll(bookmarks);
        numbers.values().removeIf(value -> value < 0);
    }

    @Override
    public void join(String name, Duty duty) {}

    @Override
    public void ready() {}
}
