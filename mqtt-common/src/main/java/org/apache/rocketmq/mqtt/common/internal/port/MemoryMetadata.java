// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/** Metadata for the warm-up of a gateway. Keeps sessions, wills and bookmarks, and checks no claim. Assigns no duties. Safe for any thread. */
public final class MemoryMetadata implements SessionStore, WillStore, RetainedStore, Bookmarks, Duties {

    private final AtomicLong epochs = new AtomicLong();
    private final Map<ClientId, SessionState> sessions = new ConcurrentHashMap<>();
    private final Map<Claim, Will> wills = new ConcurrentHashMap<>();
    private final Map<String, Long> numbers = new TreeMap<>(); // guarded by this

    @Override
    public CompletionStage<Claimed> claim(ClaimRequest request) {
        Claim claim = new Claim(request.client(), epochs.incrementAndGet());
        if (request.will() != null) {
            wills.put(claim, request.will());
        }
        SessionState fresh = SessionState.EMPTY.withMissing(request.positions());
        SessionState stored = request.cleanStart() ? null : sessions.putIfAbsent(request.client(), fresh);
        return CompletableFuture.completedStage(
                new Claimed(claim, stored != null, stored == null ? fresh : stored, null, null, 0));
    }

    @Override
    public CompletionStage<Answer> claim(
            ClaimRequest request, Person holder, long approvedEpoch, BooleanSupplier isWanted) {
        return claim(request).thenApply(Granted::new);
    }

    @Override
    public CompletionStage<Claimed> claimForOperator(ClaimRequest request) {
        return claim(request);
    }

    @Override
    public CompletionStage<Void> claimsKnownToAll() {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> write(Claim claim, List<SessionChange> changes) {
        sessions.computeIfPresent(claim.client(), (client, state) -> state.after(changes));
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Set<Integer>> writeTaken(Claim claim, List<SessionChange> changes) {
        return write(claim, changes).thenApply(written -> Set.of());
    }

    @Override
    public Pack newPack() {
        return this::writeTaken;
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
    public CompletionStage<Optional<List<SessionChange>>> findLateEnd(Claim fenced) {
        return CompletableFuture.completedStage(Optional.empty());
    }

    @Override
    public CompletionStage<Void> delayWill(Claim claim, Duration delay) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> park(Claim claim, List<SessionChange> last, Payload seal, Duration patience) {
        return Stages.failed(Category.REFUSED, "connections of the warm-up do not move");
    }

    @Override
    public CompletionStage<Claimed> unpark(Claim parked, Payload seal) {
        return Stages.failed(Category.REFUSED, "connections of the warm-up do not move");
    }

    @Override
    public boolean keepsRoutes(Collection<TopicFilter> filters) {
        return false;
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
    public boolean takeFirstAttempt(DueWill will) {
        return false;
    }

    @Override
    public CompletionStage<Void> discard(Claim claim) {
        wills.remove(claim);
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Boolean> isDueHere(Claim claim) {
        return CompletableFuture.completedStage(true);
    }

    @Override
    public CompletionStage<Void> offerToClientsNode(Claim ended) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> whenNotDue(Claim ended) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Put> put(Message message, Origin origin, @Nullable Precedence precedence) {
        return CompletableFuture.completedStage(new Put(1, false));
    }

    @Override
    public int sequenceOf(TopicName topic) {
        return 0;
    }

    @Override
    public CompletionStage<Page> find(TopicFilter filter, @Nullable TopicName after, int maxBytes, long asOf) {
        return CompletableFuture.completedStage(new Page(List.of(), null, 0));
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
