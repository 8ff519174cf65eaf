// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.apache.rocketmq.mqtt.ds.internal.LightQueueBudget.UNLIMITED;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.EffectiveNameBudget.Risk;
import org.apache.rocketmq.mqtt.ds.broker.health.BrokerFactsCalls;
import org.apache.rocketmq.mqtt.ds.broker.queue.LightQueueCensus;
import org.apache.rocketmq.mqtt.ds.broker.queue.LightQueueUse;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem.Cause;
import org.apache.rocketmq.mqtt.ds.internal.BrokerState;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueBudget;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueRoom;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the light queues in use with the budget of each broker. The census follows each send at once, and brokers
 * that tell their count correct it. Thread-safe; one update runs at a time.
 */
final class LightQueueBudgets {

    private static final Logger LOG = LoggerFactory.getLogger(LightQueueBudgets.class);

    /** While queues are created, other gateways learn of them after this time. */
    private static final long UPDATE_MILLIS = 250;

    /** Longer than messages wait for a broker by default. */
    private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** Between counts while gateways create no queues. */
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Host host;
    private final BrokerTable brokers;
    private final BrokerFactsCalls calls;
    private final LightQueueCensus census;
    private final int maxInFiles;
    private final EffectiveNameBudget nameBudget;
    private final Scheduler scheduler;
    private final AtomicBoolean isUpdating = new AtomicBoolean(true); // until the start
    private volatile boolean hasNews;
    private volatile boolean closed;
    private long lastOwn; // owned by the update, like the next fields
    private long grewAtNanos;
    private long countedAtNanos;

    LightQueueBudgets(
            BrokerTable brokers,
            BrokerFactsCalls calls,
            LightQueueCensus census,
            int maxInFiles,
            EffectiveNameBudget nameBudget,
            Scheduler scheduler,
            Meters meters) {
        this.brokers = brokers;
        this.calls = calls;
        this.host = calls.client().host();
        this.grewAtNanos = host.nanos() - SETTLED_NANOS;
        this.census = census;
        this.maxInFiles = maxInFiles;
        this.nameBudget = nameBudget;
        this.scheduler = scheduler;
        meters.gauge("mqtt_light_queues_used", () -> {
            Broker broker = tightest();
            return (broker == null ? census.own() : usedAt(broker)) + census.shared();
        });
        meters.gauge("mqtt_light_queues_budget", () -> {
            Broker broker = tightest();
            return broker == null ? 0 : budgetOf(broker);
        });
    }

    /** @param hadEarlierRun whether the metadata is older than this start. If it has no census, that is from before
     * the first release that stored one */
    CompletionStage<Void> start(RouteTable routes, boolean hadEarlierRun) {
        return census.load()
                .thenCompose(isStored -> {
                    if (hadEarlierRun && !isStored && brokers.all().stream().anyMatch(this::needsCensus)) {
                        addSubscribedFilters(routes);
                    }
                    lastOwn = census.own();
                    return askForCounts(true);
                })
                .thenRun(() -> {
                    isUpdating.set(false);
                    planUpdate();
                });
    }

    private boolean needsCensus(Broker broker) {
        LightQueueBudget budget = broker.lightQueues.budget();
        return isLimited(broker) && (budget == null || !budget.tellsCount());
    }

    /** Any filter that is subscribed now may have a queue. */
    private void addSubscribedFilters(RouteTable routes) {
        AtomicBoolean isListing = new AtomicBoolean(true);
        routes.listen(new RouteTable.RouteListener() {
            @Override
            public void added(TopicFilter filter) {
                if (isListing.get()) {
                    onUse(LmqNames.of(filter).value());
                }
            }

            @Override
            public void removed(TopicFilter filter) {}
        });
        isListing.set(false);
    }

    /** Raises the census to where buckets begin, unless the broker tells its count. All gateways add the same names. */
    void assumeScarceRoom(Broker broker) {
        for (int i = 0; needsCensus(broker) && LightQueueRoom.of(freeAt(broker)) == LightQueueRoom.AMPLE; i++) {
            onUse("uncounted-" + i);
        }
    }

    void onUse(String queue) {
        if (census.add(queue)) {
            hasNews = true;
            if (tightest() != null) { // otherwise the next poll is early enough
                planUpdate();
            }
        }
    }

    void onRequest(String queue) {
        if (nameBudget.wanted() > 0 && census.addAsked(queue)) {
            hasNews = true;
        }
    }

    /** See {@link LightQueueBudget#wideBucketsDue}. */
    int wideBucketsDue(Broker broker) {
        LightQueueBudget budget = broker.lightQueues.budget();
        int names = nameBudget.names();
        return budget == null || names == 0 ? 0 : budget.wideBucketsDue(names, namesAt(broker));
    }

    private long namesAt(Broker broker) {
        return Math.max(census.ownOrAsked(), usedAt(broker));
    }

    /** Warns from half of the way on: a boundary cannot be undone. */
    private Optional<BrokerProblem> comingBoundary(Broker broker, LightQueueBudget budget) {
        int wanted = nameBudget.wanted();
        if (wanted == 0 || !broker.mayGetBoundary()) {
            return Optional.empty();
        }
        if (nameBudget.isHeldBack()) {
            return budget.nearsBoundary(wanted, namesAt(broker))
                    ? Optional.of(new BrokerProblem(broker.name(), broker.address(), Cause.NO_NAME_BUDGET, ""))
                    : Optional.empty();
        }
        return budget.wideBucketsDue(wanted, 2 * namesAt(broker)) == 0
                ? Optional.empty()
                : Optional.of(new BrokerProblem(
                        broker.name(), broker.address(), Cause.BOUNDARY_AHEAD, NameBudget.KEY + "=" + wanted));
    }

    /** What the default budget would mean for a broker. One that has not told its settings may have RocksDB. */
    private Risk riskOfDefault(Broker broker) {
        LightQueueBudget budget = broker.lightQueues.budget();
        int wanted = nameBudget.wanted();
        if (budget == null || broker.hidesConfiguration) {
            return broker.isForgotten() ? Risk.NONE : namesAt(broker) < wanted / 4 ? Risk.LOW : Risk.HIGH;
        }
        if (!broker.mayGetBoundary()) {
            return Risk.NONE;
        }
        // If the site has set this number before, it has had its warning, and keeps its budget.
        boolean isNear = broker.boundaryState().firstBudget() == wanted
                ? namesAt(broker) >= budget.namesAtBoundary(wanted)
                : budget.nearsBoundary(wanted, namesAt(broker));
        return isNear ? Risk.HIGH : Risk.LOW;
    }

    LightQueueRoom room() {
        Broker broker = tightest();
        return broker == null ? LightQueueRoom.AMPLE : LightQueueRoom.of(freeAt(broker));
    }

    /** Null if no broker has a limit. */
    private @Nullable Broker tightest() {
        Broker tightest = null;
        for (Broker broker : brokers.all()) { // not a stream: this runs for each stored message
            if (isLimited(broker) && (tightest == null || freeAt(broker) < freeAt(tightest))) {
                tightest = broker;
            }
        }
        return tightest;
    }

    /** A new broker gets no message before its first mark, and tells its settings before that. */
    private boolean isLimited(Broker broker) {
        return broker.hasFirstMark()
                && !broker.isRemoved()
                && (broker.lightQueues.hasReachedQuota()
                        || (broker.capabilities().hasLightQueues()
                                && broker.boundary() == null
                                && capacityOf(broker) != UNLIMITED));
    }

    private long freeAt(Broker broker) {
        return broker.lightQueues.hasReachedQuota() ? 0 : capacityOf(broker) - census.own();
    }

    /** The census at which the budget is used up. The stored one applies until the broker has answered. */
    private long capacityOf(Broker broker) {
        LightQueueBudget budget = broker.lightQueues.budget();
        if (budget == null) {
            return Objects.requireNonNullElse(census.storedCapacity(broker.name()), (long) maxInFiles);
        }
        long queues = budget.queues(maxInFiles);
        if (queues == UNLIMITED || !budget.tellsCount()) {
            return queues;
        }
        Long correction = broker.lightQueues.correction();
        return correction == null
                ? Math.min(queues, Objects.requireNonNullElse(census.storedCapacity(broker.name()), queues))
                : Math.max(0, queues - correction);
    }

    private long budgetOf(Broker broker) {
        LightQueueBudget budget = broker.lightQueues.budget();
        return budget == null ? maxInFiles : budget.queues(maxInFiles);
    }

    /** Without the buckets. */
    private long usedAt(Broker broker) {
        return Math.max(0, census.own() + Objects.requireNonNullElse(broker.lightQueues.correction(), 0L));
    }

    /** Null if the broker has no limit. */
    BrokerState.@Nullable QueueUse useAt(Broker broker) {
        if (isLimited(broker)) {
            return new BrokerState.QueueUse(usedAt(broker) + census.shared(), budgetOf(broker));
        }
        int names = nameBudget.names();
        return names > 0 && broker.mayGetBoundary() ? new BrokerState.QueueUse(namesAt(broker), names) : null;
    }

    /** The text has no count, so that it is the same on all gateways. */
    Optional<BrokerProblem> problemOf(Broker broker) {
        LightQueueBudget budget = broker.lightQueues.budget();
        if (budget == null) {
            return Optional.empty();
        }
        return shortage(broker, budget).or(() -> comingBoundary(broker, budget));
    }

    private Optional<BrokerProblem> shortage(Broker broker, LightQueueBudget budget) {
        if (!isLimited(broker)) {
            return Optional.empty();
        }
        if (broker.lightQueues.hasReachedQuota()) {
            return Optional.of(new BrokerProblem(broker.name(), broker.address(), Cause.LIGHT_QUEUE_QUOTA, ""));
        }
        if (!LightQueueRoom.isRunningOut(usedAt(broker), budgetOf(broker))) {
            return Optional.empty();
        }
        String detail = budget.describe(maxInFiles) + "; " + LightQueueRoom.outlook(usedAt(broker), budgetOf(broker));
        return Optional.of(new BrokerProblem(broker.name(), broker.address(), Cause.FEW_LIGHT_QUEUES, detail));
    }

    /** To be called regularly: other gateways and services create queues too. */
    void poll() {
        if (nameBudget.isHeldBack()) {
            nameBudget.poll(brokers.all().stream()
                    .map(this::riskOfDefault)
                    .max(Comparator.naturalOrder())
                    .orElse(Risk.HIGH));
        }
        if (nameBudget.isHeldBack()
                || hasNews
                || tightest() != null
                || brokers.all().stream().anyMatch(this::hasLostItsLimit)) {
            planUpdate();
        }
    }

    private boolean hasLostItsLimit(Broker broker) {
        return broker.lightQueues.budget() != null
                && capacityOf(broker) == UNLIMITED
                && !Long.valueOf(UNLIMITED).equals(census.storedCapacity(broker.name()));
    }

    /** A broker may have a new light queue. */
    void updateSoon() {
        hasNews = true;
        planUpdate();
    }

    private void planUpdate() {
        if (!closed && !isUpdating.get() && isUpdating.compareAndSet(false, true)) {
            scheduler.after(UPDATE_MILLIS, this::update);
        }
    }

    private void update() {
        if (closed) {
            return;
        }
        boolean hadNews = hasNews;
        hasNews = false;
        askForCounts(hadNews)
                .thenCompose(counted -> census.exchange(capacities()))
                .whenComplete((done, fault) -> {
                    isUpdating.set(false);
                    if (fault != null) {
                        hasNews = true; // for the next poll
                        LOG.debug("the number of light queues cannot be stored: {}", fault.toString());
                    } else if (hasNews && tightest() != null) {
                        planUpdate();
                    }
                });
    }

    private Map<String, Long> capacities() {
        Map<String, Long> capacities = new HashMap<>();
        for (Broker broker : brokers.all()) {
            if (broker.lightQueues.budget() != null) {
                capacities.put(broker.name(), capacityOf(broker));
            }
        }
        return capacities;
    }

    /** Never fails. */
    private CompletionStage<Void> askForCounts(boolean isUrgent) {
        long now = host.nanos();
        long own = census.own();
        if (own != lastOwn) {
            lastOwn = own;
            grewAtNanos = now;
        }
        boolean isSettled = now - grewAtNanos >= SETTLED_NANOS;
        boolean isDue = isUrgent || countedAtNanos - grewAtNanos < SETTLED_NANOS || now - countedAtNanos > IDLE_NANOS;
        if (isDue) {
            countedAtNanos = now;
        }
        List<CompletionStage<Void>> answers = brokers.all().stream()
                .filter(broker ->
                        isDue || broker.lightQueues.correction() == null || broker.lightQueues.hasReachedQuota())
                .map(broker -> askForCount(broker, own, census.shared(), isSettled))
                .toList();
        return Stages.all(answers);
    }

    private CompletionStage<Void> askForCount(Broker broker, long own, long shared, boolean isSettled) {
        LightQueueUse use = broker.lightQueues;
        LightQueueBudget budget = use.budget();
        if (budget == null || !budget.tellsCount() || !broker.answers() || !isLimited(broker)) {
            return CompletableFuture.completedStage(null);
        }
        return calls.lightQueueCount(broker.address()).handle((answer, fault) -> {
            if (fault != null) {
                LOG.debug("broker={} does not tell the number of its light queues: {}", broker, fault.toString());
            } else if (answer.isEmpty()) {
                use.notCounted();
            } else {
                use.counted(answer.get().queues(), own, shared, isSettled && !broker.index.isStalled());
                if (answer.get().queues() < answer.get().quota()) {
                    use.fellBelowQuota();
                } else if (budget.quota() != UNLIMITED) {
                    use.reachedQuota(host.nanos());
                }
            }
            return null;
        });
    }

    void close() {
        closed = true;
    }
}
