// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Page;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/**
 * SessionStore, wills, retained messages and bookmarks in memory. Adds the routes of stored sessions to the given table.
 * Answers immediately, except for the claim of a parked client. Safe for any thread.
 */
public final class InMemoryMetadata implements SessionStore, WillStore, RetainedStore, Bookmarks {

    private final InMemoryRoutes routes;
    private final Map<ClientId, InMemorySession> sessions = new HashMap<>();
    private final Map<ClientId, String> elsewhere = new HashMap<>();
    private final Map<String, DueWill> due = new TreeMap<>();
    private final TreeMap<String, Message> retained = new TreeMap<>();
    private final Map<String, Long> retainedAt = new HashMap<>();
    private final Map<String, Long> retainedUnder = new HashMap<>();
    private final TreeMap<String, Long> bookmarks = new TreeMap<>();
    private final Set<String> isElsewhere = new HashSet<>();
    private final List<Consumer<DueWill>> listeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> losses = new CopyOnWriteArrayList<>();
    private final List<Runnable> waitingClaims = new ArrayList<>();
    private final Map<ClientId, DueWill> drained = new HashMap<>();
    private final Map<Claim, List<SessionChange>> lateEnds = new HashMap<>();
    private final Map<Claim, CompletableFuture<Void>> awaitedWills = new HashMap<>();
    private long lastEpoch;
    private int writes;

    public InMemoryMetadata(InMemoryRoutes routes) {
        this.routes = routes;
    }

    /** See {@link Claims}. */
    public CompletionStage<Claimed> claim(ClientId client, boolean clean, @Nullable Will will) {
        return claim(Claims.of(client, clean, will));
    }

    @Override
    public synchronized CompletionStage<Claimed> claim(ClaimRequest request) {
        return afterMove(request.client()).thenApply(over -> claimNow(request, null, true));
    }

    @Override
    public synchronized CompletionStage<Answer> claim(
            ClaimRequest request, Person holder, long approvedEpoch, BooleanSupplier isWanted) {
        boolean waits = isParked(request.client());
        return afterMove(request.client()).thenApply(over -> {
            if (waits && !isWanted.getAsBoolean()) {
                throw new GatewayException(Category.RETRY, request.client() + " has given up");
            }
            InMemorySession before = sessions.get(request.client());
            boolean isApproved = before == null || approvedEpoch == ANY_EPOCH || approvedEpoch == before.claim.epoch();
            Occupied occupied = isApproved ? null : before.keptFrom(holder);
            if (occupied == null && approvedEpoch == OWN_SESSION && (before == null || before.holder == null)) {
                return Occupied.unused(request.client());
            }
            return occupied != null
                    ? occupied
                    : new Granted(claimNow(request, holder, true), dueEpochs(request.client()));
        });
    }

    @Override
    public synchronized CompletionStage<Claimed> claimForOperator(ClaimRequest request) {
        return isParked(request.client())
                ? CompletableFuture.failedStage(new GatewayException(Category.RETRY, request.client() + " is moving"))
                : CompletableFuture.completedStage(claimNow(request, null, false));
    }

    @Override
    public CompletionStage<Void> claimsKnownToAll() {
        return CompletableFuture.completedStage(null);
    }

    private CompletionStage<Void> afterMove(ClientId client) {
        if (!isParked(client)) {
            return CompletableFuture.completedStage(null);
        }
        CompletableFuture<Void> waited = new CompletableFuture<>();
        waitingClaims.add(() -> waited.complete(null));
        return waited;
    }

    private List<Long> dueEpochs(ClientId client) {
        return due.values().stream()
                .map(DueWill::claim)
                .filter(claim -> claim.client().equals(client))
                .map(Claim::epoch)
                .sorted()
                .toList();
    }

    /** @param hasReturned whether the claim cancels a will that a drain has delayed */
    private Claimed claimNow(ClaimRequest request, @Nullable Person holder, boolean hasReturned) {
        ClientId client = request.client();
        InMemorySession before = sessions.get(client);
        Claim claim = new Claim(client, ++lastEpoch);
        boolean present = before != null && !before.clean && before.expirySeconds != 0 && !request.cleanStart();
        DueWill delayed = drained.remove(client);
        DueWill overtaken = hasReturned ? null : delayed;
        if (before != null
                && before.will != null
                && (before.isDrained ? !hasReturned : !(present && before.delaysWill()))) {
            overtaken = before.dueWill();
        }
        if (overtaken != null) {
            due.put(overtaken.key(), overtaken);
        }
        InMemorySession now = new InMemorySession(claim);
        now.expirySeconds = request.expirySeconds();
        now.clean = request.expirySeconds() == 0 && !present;
        now.will = request.will();
        now.holder = holder == null && before != null && present ? before.holder : holder;
        if (before != null && present) {
            now.state = before.state;
        } else if (before != null) {
            forget(before);
        }
        if (!now.clean) {
            now.state = now.state.withMissing(request.positions());
        }
        if (before == null) {
            routes.addPeer(client);
        }
        sessions.put(client, now);
        long fenced = before == null || before.released || before.seal != null ? 0 : before.claim.epoch();
        return new Claimed(claim, present, now.state, overtaken, previousNode(client), fenced);
    }

    private @Nullable String previousNode(ClientId client) {
        return elsewhere.remove(client);
    }

    /** Simulates a connection of the client to another node until its next claim. */
    public synchronized void claimedElsewhere(ClientId client, String node) {
        elsewhere.put(client, node);
    }

    private void forget(InMemorySession entry) {
        entry.state.subscriptions().keySet().forEach(routes::remove);
    }

    @Override
    public CompletionStage<Void> write(Claim claim, List<SessionChange> changes) {
        return writeTaken(claim, changes).thenApply(notTaken -> null);
    }

    @Override
    public synchronized CompletionStage<Set<Integer>> writeTaken(Claim claim, List<SessionChange> changes) {
        InMemorySession entry = sessions.get(claim.client());
        if (entry == null || !isLive(claim)) {
            return CompletableFuture.failedStage(
                    new GatewayException(Category.REFUSED, claim + " is fenced (expected: the client's latest claim)"));
        }
        writes++;
        Set<Integer> notTaken = new HashSet<>();
        List<SessionChange> possible = new ArrayList<>(changes);
        possible.removeIf(change -> change instanceof SessionChange.Taken taken
                && !(entry.has(taken) || InMemorySession.give(sessions.get(taken.group()), taken))
                && notTaken.add(taken.delivery().packetId()));
        entry.apply(possible, routes);
        return CompletableFuture.completedStage(notTaken);
    }

    @Override
    public Pack newPack() {
        return this::writeTaken;
    }

    @Override
    public synchronized CompletionStage<Void> release(Claim claim, List<SessionChange> last) {
        InMemorySession entry = sessions.get(claim.client());
        if (entry != null && isLive(claim)) {
            entry.will = null;
            finish(entry, last);
        } else if (entry != null && entry.claim.equals(claim) && !entry.clean && entry.seal == null) {
            entry.apply(last, routes);
        } else {
            keepIfFenced(claim, last);
        }
        return CompletableFuture.completedStage(null);
    }

    private void keepIfFenced(Claim ended, List<SessionChange> last) {
        InMemorySession next = sessions.get(ended.client());
        if (next != null && next.claim.epoch() > ended.epoch() && !next.clean) {
            lateEnds.put(ended, last);
        }
    }

    @Override
    public synchronized CompletionStage<Optional<List<SessionChange>>> findLateEnd(Claim fenced) {
        return CompletableFuture.completedStage(Optional.ofNullable(lateEnds.get(fenced)));
    }

    private void finish(InMemorySession entry, List<SessionChange> last) {
        entry.setExpiry(last);
        if (!entry.clean) {
            entry.apply(last, routes);
        }
        if (QueueIds.isSession(entry.claim.client())) {
            entry.expirySeconds = QueueDefinition.keptSeconds(entry.state);
        }
        entry.released = true;
        if (entry.clean || entry.expirySeconds == 0) {
            expire(entry);
        }
    }

    private void expire(InMemorySession entry) {
        forget(entry);
        sessions.remove(entry.claim.client());
        routes.removePeer(entry.claim.client());
    }

    @Override
    public synchronized CompletionStage<Optional<DueWill>> end(Claim claim, List<SessionChange> last) {
        InMemorySession entry = sessions.get(claim.client());
        if (entry != null && isLive(claim)) {
            entry.setExpiry(last);
            holdDrainedWill(entry);
            if (entry.will != null && !entry.delaysWill()) {
                makeDue(entry);
            }
            finish(entry, last);
        } else {
            keepIfFenced(claim, last);
        }
        return CompletableFuture.completedStage(
                due.values().stream().filter(each -> each.claim().equals(claim)).findFirst());
    }

    @Override
    public synchronized CompletionStage<Void> park(
            Claim claim, List<SessionChange> last, Payload seal, Duration patience) {
        InMemorySession entry = sessions.get(claim.client());
        if (entry != null && isLive(claim)) {
            entry.apply(last, routes);
            entry.seal = seal;
        } else if (!isParked(claim, seal)) {
            return CompletableFuture.failedStage(new GatewayException(Category.REFUSED, claim + " is fenced"));
        }
        return CompletableFuture.completedStage(null);
    }

    @Override
    public boolean keepsRoutes(Collection<TopicFilter> filters) {
        return false;
    }

    @Override
    public synchronized CompletionStage<Claimed> unpark(Claim parked, Payload seal) {
        InMemorySession before = sessions.get(parked.client());
        if (before == null || !isParked(parked, seal)) {
            return CompletableFuture.failedStage(new GatewayException(Category.REFUSED, parked + " is not parked"));
        }
        InMemorySession now = new InMemorySession(new Claim(parked.client(), ++lastEpoch));
        now.clean = before.clean;
        now.expirySeconds = before.expirySeconds;
        now.will = before.will;
        now.holder = before.holder;
        if (now.clean) {
            forget(before);
        } else {
            now.state = before.state;
        }
        sessions.put(parked.client(), now);
        return CompletableFuture.completedStage(new Claimed(now.claim, true, before.state, null, null, 0));
    }

    private boolean isParked(Claim claim, Payload seal) {
        InMemorySession entry = sessions.get(claim.client());
        return entry != null
                && entry.claim.equals(claim)
                && entry.seal != null
                && Arrays.equals(seal.bytes(), entry.seal.bytes());
    }

    public synchronized boolean isParked(ClientId client) {
        InMemorySession entry = sessions.get(client);
        return entry != null && entry.seal != null;
    }

    /** Lets the claims go on that have met a parked client, whether it is still parked or not. */
    public synchronized void claimsStopWaiting() {
        List<Runnable> now = List.copyOf(waitingClaims);
        waitingClaims.clear();
        now.forEach(Runnable::run);
    }

    /** Simulates that the connection of a parked client was not continued in time. */
    public synchronized void patiencePasses(ClientId client) {
        InMemorySession entry = sessions.get(client);
        if (entry != null && entry.seal != null) {
            entry.seal = null;
            Optional<DueWill> will =
                    end(entry.claim, List.of()).toCompletableFuture().join();
            listeners.forEach(will::ifPresent);
        }
    }

    @Override
    public synchronized CompletionStage<Void> delayWill(Claim claim, Duration delay) {
        if (isLive(claim)) {
            Objects.requireNonNull(sessions.get(claim.client())).isDrained = true;
        }
        return CompletableFuture.completedStage(null);
    }

    private void holdDrainedWill(InMemorySession entry) {
        if (entry.isDrained && entry.will != null && !entry.delaysWill()) {
            drained.put(entry.claim.client(), entry.dueWill());
            entry.will = null;
        }
    }

    /** Simulates that a drained client has not returned in time. */
    public synchronized void drainDelayPasses(ClientId client) {
        DueWill now = drained.remove(client);
        if (now != null) {
            due.put(now.key(), now);
            listeners.forEach(listener -> listener.accept(now));
        }
    }

    private DueWill makeDue(InMemorySession entry) {
        DueWill now = entry.dueWill();
        due.put(now.key(), now);
        entry.will = null;
        return now;
    }

    /** Simulates that the delay of a disconnected client's will has passed. */
    public void willDelayPasses(ClientId client) {
        DueWill now;
        synchronized (this) {
            InMemorySession entry = sessions.get(client);
            if (entry == null || !entry.released || entry.will == null) {
                return;
            }
            now = makeDue(entry);
        }
        listeners.forEach(listener -> listener.accept(now));
    }

    @Override
    public synchronized void onLoss(Runnable listener) {
        losses.add(listener);
    }

    /** Simulates the loss of this node's lease: its claims end, and listeners are called. */
    public void takenForDead() {
        nodeDied();
        losses.forEach(Runnable::run);
    }

    /** Simulates the death of the node: all claims end, and their wills are due unless they are delayed. */
    public synchronized void nodeDied() {
        List<DueWill> now = new ArrayList<>();
        for (InMemorySession entry : List.copyOf(sessions.values())) {
            if (isLive(entry.claim)) {
                holdDrainedWill(entry);
                if (entry.will != null && !entry.delaysWill()) {
                    now.add(makeDue(entry));
                }
                finish(entry, List.of());
            }
        }
        listeners.forEach(now::forEach);
    }

    /** Deletes the stored sessions without a claim, except for queues without an expiry. Their delayed wills are due. */
    public synchronized void expireAll() {
        List<DueWill> now = new ArrayList<>();
        for (InMemorySession entry : List.copyOf(sessions.values())) {
            boolean isKept = QueueIds.isSession(entry.claim.client()) && entry.expirySeconds == ClaimRequest.LONGEST;
            if (entry.released && !isKept) {
                if (entry.will != null) {
                    now.add(makeDue(entry));
                }
                expire(entry);
            }
        }
        listeners.forEach(now::forEach);
    }

    /** The state of a stored session. */
    public synchronized SessionState state(ClientId client) {
        InMemorySession entry = sessions.get(client);
        return entry == null ? SessionState.EMPTY : entry.state;
    }

    /** How long a stored session is kept without a connection; 0 if there is none. */
    public synchronized long expirySeconds(ClientId client) {
        InMemorySession entry = sessions.get(client);
        return entry == null ? 0 : entry.expirySeconds;
    }

    /** The number of clients with a claim or a stored session. */
    public synchronized int size() {
        return sessions.size();
    }

    /** The number of successful writes. */
    public synchronized int writes() {
        return writes;
    }

    /** Wills that are due and not published. */
    public synchronized List<DueWill> due() {
        return List.copyOf(due.values());
    }

    @Override
    public synchronized void listen(Consumer<DueWill> listener) {
        listeners.add(listener);
        due.values().forEach(listener);
    }

    @Override
    public CompletionStage<Void> published(DueWill will) {
        return removeDue(will.claim());
    }

    /** It does not record attempts, so each will may have had one. */
    @Override
    public boolean takeFirstAttempt(DueWill will) {
        return false;
    }

    @Override
    public CompletionStage<Void> discard(Claim claim) {
        synchronized (this) {
            InMemorySession entry = sessions.get(claim.client());
            if (entry != null && entry.claim.equals(claim)) {
                entry.will = null;
            }
            drained.values().removeIf(will -> will.claim().equals(claim));
        }
        return removeDue(claim);
    }

    @Override
    public synchronized CompletionStage<Boolean> isDueHere(Claim claim) {
        return CompletableFuture.completedStage(isDue(claim));
    }

    @Override
    public CompletionStage<Void> offerToClientsNode(Claim ended) {
        return CompletableFuture.completedStage(null); // all wills are due to one node
    }

    @Override
    public synchronized CompletionStage<Void> whenNotDue(Claim ended) {
        return isDue(ended)
                ? awaitedWills.computeIfAbsent(ended, first -> new CompletableFuture<>())
                : CompletableFuture.completedStage(null);
    }

    private boolean isDue(Claim claim) {
        return due.values().stream().anyMatch(each -> each.claim().equals(claim));
    }

    private CompletionStage<Void> removeDue(Claim claim) {
        CompletableFuture<Void> awaited;
        synchronized (this) {
            due.values().removeIf(each -> each.claim().equals(claim));
            awaited = awaitedWills.remove(claim);
        }
        if (awaited != null) {
            awaited.complete(null);
        }
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Put> put(Message message, Origin origin, @Nullable Precedence precedence) {
        return putNow(message, origin).thenApply(revision -> new Put(revision, false));
    }

    @Override
    public int sequenceOf(TopicName topic) {
        return 0;
    }

    private synchronized CompletionStage<Long> putNow(Message message, Origin origin) {
        String topic = message.topic().value();
        long last = retainedAt.getOrDefault(topic, Long.MIN_VALUE);
        if (origin instanceof Origin.Backend backend) {
            if (!backend.isStored()) {
                return replaceRetained(message, last, 0);
            }
            if (backend.storedAtMillis() >= last) {
                retainedAt.put(topic, backend.storedAtMillis());
                retain(message, 0);
            }
            return CompletableFuture.completedStage(0L);
        }
        if (!mayRetain(origin)) {
            return CompletableFuture.failedStage(new GatewayException(Category.REFUSED, origin + " is fenced"));
        }
        long epoch = origin instanceof Origin.OfWill will
                ? will.claim().epoch()
                : ((Origin.Published) origin).claim().epoch();
        Message present = retained.get(topic);
        if (origin instanceof Origin.OfWill
                && present != null
                && retainedUnder.getOrDefault(topic, 0L) > epoch
                && Objects.equals(present.publisher(), message.publisher())) {
            return CompletableFuture.completedStage(0L);
        }
        return replaceRetained(message, last, epoch);
    }

    private CompletionStage<Long> replaceRetained(Message message, long last, long epoch) {
        retainedAt.put(message.topic().value(), Math.max(last + 1, System.currentTimeMillis()));
        retain(message.withRevision(++lastEpoch), epoch);
        return CompletableFuture.completedStage(lastEpoch);
    }

    private void retain(Message message, long epoch) {
        String topic = message.topic().value();
        retainedUnder.put(topic, epoch);
        if (message.payload().isEmpty()) {
            retained.remove(topic);
        } else {
            retained.put(topic, message);
        }
    }

    private boolean mayRetain(Origin origin) {
        if (origin instanceof Origin.OfWill will) {
            return isLive(will.claim()) || isDue(will.claim());
        }
        return origin instanceof Origin.Published published && isLive(published.claim());
    }

    private boolean isLive(Claim claim) {
        InMemorySession entry = sessions.get(claim.client());
        return entry != null && entry.claim.equals(claim) && !entry.released && entry.seal == null;
    }

    @Override
    public synchronized CompletionStage<Page> find(
            TopicFilter filter, @Nullable TopicName after, int maxBytes, long asOf) {
        List<Message> found = new ArrayList<>();
        int bytes = 0;
        for (Message message : (after == null ? retained : retained.tailMap(after.value(), false)).values()) {
            if (filter.matches(message.topic()) && !message.properties().isExpired(System.currentTimeMillis())) {
                if (bytes >= maxBytes) {
                    return CompletableFuture.completedStage(
                            new Page(found, found.get(found.size() - 1).topic(), lastEpoch));
                }
                found.add(message);
                bytes += message.weight();
            }
        }
        return CompletableFuture.completedStage(new Page(found, null, lastEpoch));
    }

    @Override
    public synchronized CompletionStage<Map<String, Long>> load(String prefix) {
        Map<String, Long> found = new HashMap<>(bookmarks);
        found.keySet().removeIf(name -> !name.startsWith(prefix));
        return CompletableFuture.completedStage(found);
    }

    @Override
    public synchronized CompletionStage<Void> save(String duty, Map<String, Long> changed) {
        if (isElsewhere.contains(duty)) {
            return CompletableFuture.failedStage(new GatewayException(Category.REFUSED, duty + " is another node's"));
        }
        save(changed);
        return CompletableFuture.completedStage(null);
    }

    /** Gives a duty to another node. This node holds all other duties. */
    public synchronized void dutyIsElsewhere(String duty) {
        isElsewhere.add(duty);
    }

    private void save(Map<String, Long> changed) {
        changed.forEach((name, value) -> {
            if (value < 0) {
                bookmarks.remove(name);
            } else {
                bookmarks.put(name, value);
            }
        });
    }

    @Override
    public synchronized CompletionStage<Boolean> saveIf(Map<String, Long> expected, Map<String, Long> changed) {
        boolean isAsExpected = expected.entrySet().stream()
                .allMatch(each -> each.getValue() < 0
                        ? !bookmarks.containsKey(each.getKey())
                        : each.getValue().equals(bookmarks.get(each.getKey())));
        if (isAsExpected) {
            save(changed);
        }
        return CompletableFuture.completedStage(isAsExpected);
    }
}
