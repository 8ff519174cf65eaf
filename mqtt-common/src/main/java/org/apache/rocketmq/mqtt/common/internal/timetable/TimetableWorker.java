// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.timetable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.FairShares;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Entry;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Page;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Selection;
import org.apache.rocketmq.mqtt.common.internal.timetable.TimetableOrder.Batch;
import org.apache.rocketmq.mqtt.common.internal.timetable.TimetableOrder.Turn;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Duties.Duty;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the work for each entry of a timetable at its time, on one node. An entry is marked before its work and removed
 * after it, so the next node knows which ones may be done. Asks the metadata nothing while the timetable is empty. The
 * scheduler's thread owns the state.
 */
public final class TimetableWorker implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(TimetableWorker.class);

    /** The timetable announces entries that are due before the next look. */
    public static final long LOOK_MILLIS = 500;

    private static final int PAGE = 500;

    /** In {@linkplain Entry#units units}. Stuck entries delay no others of their tenant below its share, at most half. */
    private static final int ROOM = 8_000;

    private static final Backoff RETRIES = new Backoff(100, 2_000);

    private final Host host;
    private final Timetable timetable;
    private final Work work;
    private final Tenants tenants;
    private final Scheduler scheduler;
    private final Executor owner;
    private final Meters.Counter refused;
    private final Meters.Timer lateness;
    private final LogThrottle log;
    private volatile long total;
    private volatile @Nullable Assignment run; // null unless this node holds the duty

    @FunctionalInterface
    public interface Work {
        /**
         * Starts the work for the entries in their order. Those that fail with RETRY or UNWANTED come again.
         *
         * @param sure whether no other node can have taken the entries over
         * @return a stage for each entry
         */
        List<CompletionStage<Void>> start(List<Entry> entries, BooleanSupplier sure);
    }

    public TimetableWorker(
            Timetable timetable, Work work, Tenants tenants, Scheduler scheduler, Meters meters, Host host) {
        this.host = host;
        this.timetable = timetable;
        this.work = work;
        this.tenants = tenants;
        this.log = LogThrottle.everyTenSeconds(host::nanos);
        this.scheduler = scheduler;
        this.owner = task -> scheduler.after(0, task);
        this.refused = meters.discard("timetable_refused");
        this.lateness = meters.timer("mqtt_timetable_lateness", "timetable", timetable.name());
        meters.gauge("mqtt_timetable_entries", () -> run == null ? 0 : total, "timetable", timetable.name());
        timetable.listen(() -> {
            Assignment present = run;
            if (present != null) {
                owner.execute(present::look);
            }
        });
    }

    @Override
    public void begin(BooleanSupplier sure) {
        owner.execute(() -> {
            Assignment started = new Assignment(sure);
            run = started;
            started.look();
        });
    }

    @Override
    public CompletionStage<Void> end() {
        return Stages.start(
                () -> {
                    Assignment ending = run;
                    run = null;
                    return ending == null ? CompletableFuture.completedStage(null) : ending.end();
                },
                owner);
    }

    private void warn(String what, Throwable fault) {
        if (log.isDue()) {
            LOG.warn("timetable={} {}: {}", timetable.name(), what, GatewayException.plainText(fault));
        }
    }

    /** One assignment of the duty to this node. */
    private final class Assignment {
        private final BooleanSupplier sure;
        private final Set<String> inProgress = new HashSet<>();
        private final TimetableOrder order = new TimetableOrder();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private final FairShares units = new FairShares(ROOM);

        /** Tenants whose work has failed since they last had none. Others do not wait for them. */
        private final Set<Tenant> failing = new HashSet<>();

        /** Failing tenants that have exceeded their share. Their due entries are only marked, and recovered later. */
        private final Set<Tenant> deferred = new LinkedHashSet<>();

        /** The tenant whose entries are being recovered; null for all. */
        private @Nullable Tenant resumed;

        /** Whether entries may be marked that this run does not work on. */
        private boolean isRecovering = true;

        private @Nullable String recoveredTo;
        private boolean isLooking;
        private boolean mustLookAgain;
        private boolean isStartScheduled;
        private boolean isOver;

        /** Only the latest timer counts. */
        private long timers;

        Assignment(BooleanSupplier sure) {
            this.sure = sure;
        }

        void look() {
            mustLookAgain = isLooking || isFull();
            if (mustLookAgain || isOver) {
                return;
            }
            isLooking = true;
            resumeDeferred();
            CompletionStage<Long> next = isRecovering
                    ? recover()
                    : timetable
                            .list(Selection.dueUntil(host.millis() + 2 * LOOK_MILLIS), null, PAGE)
                            .thenComposeAsync(this::take, owner);
            CompletionStage<Long> _ = next.whenCompleteAsync(this::looked, owner);
        }

        /** A tenant can exceed its share by a page before it fails, so the sum has a limit too. */
        private boolean isFull() {
            return units.total() >= 2 * ROOM
                    || units.holders().stream().anyMatch(each -> !units.hasRoom(each) && !failing.contains(each));
        }

        private void resumeDeferred() {
            if (!isRecovering) {
                resumed = deferred.stream()
                        .filter(each ->
                                units.of(each) == 0 || FairShares.hasRoom(units.of(each) + PAGE, units.total(), ROOM))
                        .findFirst()
                        .orElse(null);
                isRecovering = resumed != null && deferred.remove(resumed);
                recoveredTo = null;
            }
        }

        /** @return when to look again */
        private CompletionStage<Long> recover() {
            Set<String> known = Set.copyOf(inProgress); // they may be finished before the page arrives
            Selection begun =
                    resumed == null ? Selection.BEGUN : new Selection(true, Long.MAX_VALUE, null, resumed.prefix());
            return timetable
                    .list(begun, recoveredTo, PAGE)
                    .thenApplyAsync(
                            page -> {
                                start(page.entries().stream()
                                        .filter(entry -> !known.contains(entry.id()))
                                        .map(Entry::perhapsDone)
                                        .toList());
                                isRecovering = page.next() != null && (resumed == null || !deferred.contains(resumed));
                                recoveredTo = page.next();
                                return 0L;
                            },
                            owner);
        }

        private CompletionStage<Long> take(Page page) {
            total = page.total();
            long now = host.millis();
            List<Entry> due = page.entries().stream()
                    .takeWhile(entry -> entry.dueAtMillis() <= now)
                    .toList();
            if (due.isEmpty() || isOver) {
                long first = page.entries().isEmpty()
                        ? Long.MAX_VALUE
                        : page.entries().get(0).dueAtMillis();
                return CompletableFuture.completedStage(total == 0 ? first : Math.min(first, now + LOOK_MILLIS));
            }
            return timetable
                    .begin(due.stream().map(Entry::id).toList())
                    .thenApplyAsync(
                            gone -> {
                                start(due.stream()
                                        .filter(entry -> !gone.contains(entry.id()))
                                        .toList());
                                return 0L;
                            },
                            owner);
        }

        private void looked(@Nullable Long nextMillis, @Nullable Throwable fault) {
            isLooking = false;
            if (fault != null) {
                warn("is not read", fault);
                resumed = null;
                isRecovering = true;
                recoveredTo = null;
                lookAfter(LOOK_MILLIS);
            } else if (mustLookAgain) {
                look();
            } else if (nextMillis != null && nextMillis != Long.MAX_VALUE) {
                lookAfter(Math.max(0, nextMillis - host.millis()));
            }
            endIfIdle();
        }

        private void lookAfter(long millis) {
            long timer = ++timers;
            scheduler.after(millis, () -> {
                if (timer == timers) {
                    look();
                }
            });
        }

        private void start(List<Entry> entries) {
            for (Entry entry : entries) {
                Tenant tenant = entry.tenant();
                if (failing.contains(tenant) && !units.hasRoom(tenant)) {
                    deferred.add(tenant);
                }
                if (!deferred.contains(tenant) && inProgress.add(entry.id())) {
                    units.add(tenant, entry.units());
                    order.add(entry);
                }
            }
            startBatches();
        }

        /** Many batches end at the same time; one search for the next ones serves them all. */
        private void startBatchesSoon() {
            if (!isStartScheduled) {
                isStartScheduled = true;
                owner.execute(() -> {
                    isStartScheduled = false;
                    startBatches();
                });
            }
        }

        /** Starts them together, in the order of the timetable. */
        private void startBatches() {
            if (isOver) { // they are marked, so the next node finds them
                order.clear().forEach(this::forget);
                return;
            }
            List<Batch> batches = order.takeBatches();
            if (batches.isEmpty()) {
                return;
            }
            List<Entry> entries = batches.stream()
                    .flatMap(batch -> batch.turns.stream())
                    .sorted(Comparator.comparingLong(Turn::number))
                    .map(Turn::entry)
                    .toList();
            List<CompletionStage<Void>> results = work.start(entries, sure);
            Map<String, CompletableFuture<Boolean>> done = new HashMap<>();
            for (int i = 0; i < entries.size(); i++) {
                Entry entry = entries.get(i);
                done.put(
                        entry.id(),
                        results.get(i)
                                .handle((nothing, fault) -> isDone(entry, fault))
                                .toCompletableFuture());
            }
            batches.forEach(batch -> awaitBatch(
                    batch,
                    batch.turns.stream()
                            .map(turn -> done.get(turn.entry().id()))
                            .toList()));
        }

        private void awaitBatch(Batch batch, List<CompletableFuture<Boolean>> done) {
            CompletionStage<Void> _ = Stages.all(done)
                    .thenRunAsync(
                            () -> ended(
                                    batch,
                                    IntStream.range(0, done.size())
                                            .filter(i -> !done.get(i).join())
                                            .mapToObj(batch.turns::get)
                                            .toList()),
                            owner);
        }

        private void ended(Batch batch, List<Turn> failed) {
            int failures = order.ended(batch, failed);
            if (failures == 0) {
                order.release(batch);
            } else {
                if (!tenants.all().isEmpty()
                        && failing.add(failed.get(0).entry().tenant())
                        && mustLookAgain) {
                    look();
                }
                scheduler.after(RETRIES.pauseMillis(failures - 1), () -> {
                    order.release(batch);
                    startBatchesSoon();
                });
            }
            startBatchesSoon();
        }

        /** Any thread. */
        private boolean isDone(Entry entry, @Nullable Throwable fault) {
            if (fault == null) {
                lateness.recordNanos(Math.max(0, host.millis() - entry.dueAtMillis()) * 1_000_000);
            } else if (GatewayException.of(fault).category() == Category.REFUSED) {
                refused.increment();
                warn("drops " + entry.id(), fault);
            } else {
                warn("repeats " + entry.id(), fault);
                return false;
            }
            finish(entry);
            return true;
        }

        private void finish(Entry entry) {
            CompletionStage<Void> _ = timetable
                    .finish(entry.id())
                    .whenCompleteAsync(
                            (done, fault) -> {
                                if (fault == null || isOver) {
                                    forget(entry);
                                } else {
                                    warn("has not removed " + entry.id(), fault);
                                    scheduler.after(LOOK_MILLIS, () -> finish(entry));
                                }
                            },
                            owner);
        }

        private void forget(Entry entry) {
            inProgress.remove(entry.id());
            units.add(entry.tenant(), -entry.units());
            if (units.of(entry.tenant()) == 0) {
                failing.remove(entry.tenant());
            }
            if (mustLookAgain && !isLooking) {
                look();
            }
            endIfIdle();
        }

        CompletionStage<Void> end() {
            isOver = true;
            endIfIdle();
            return ended;
        }

        private void endIfIdle() {
            if (isOver && !isLooking && inProgress.isEmpty()) {
                ended.complete(null);
            }
        }
    }
}
