// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The duty to copy the backlogs of absent clients before brokers delete them, and to report those that it cannot save. It stores
 * no progress: each {@link Pass} finds what is due. Owned by the scheduler's thread.
 */
public final class Carrier implements Duties.Duty {
    public static final String DUTY = "carry-backlogs";

    private static final Logger LOG = LoggerFactory.getLogger(Carrier.class);
    private static final long TICK_MILLIS = 5_000;
    private static final long DISK_CHECK_MILLIS = Duration.ofMinutes(1).toMillis();

    /** A gateway that has just started is busy with its clients. */
    private static final long FIRST_PASS_MILLIS = Duration.ofMinutes(1).toMillis();

    private static final long AFTER_FAILURE_MILLIS = Duration.ofMinutes(5).toMillis();

    /** So that an alert ends soon after its cause. */
    private static final long AFTER_RISK_MILLIS = Duration.ofMinutes(30).toMillis();

    /** Copies would overtake the older messages of a broker that is away. So passes wait for it, but only so long. */
    private static final long BROKER_WAIT_NANOS = Duration.ofMinutes(10).toNanos();

    private final CarryContext context;
    private final BooleanSupplier isUpgraded;
    private volatile @Nullable Term term; // null without the duty

    /** @param isUpgraded whether all gateways deliver copies */
    public Carrier(CarryContext context, BooleanSupplier isUpgraded) {
        this.context = context;
        this.isUpgraded = isUpgraded;
        context.checked().add(0);
        context.carried().add(0);
        context.copies().add(0);
        Discard.CARRIED_DISPLACED.counter(context.meters()).add(0);
        for (Risks.Reason reason : Risks.Reason.values()) {
            context.meters()
                    .gauge(
                            "mqtt_backlogs_at_risk",
                            () -> risks().mapToLong(each -> each.count(reason)).sum(),
                            "reason",
                            reason.name().toLowerCase(Locale.ROOT));
        }
    }

    @Override
    public void begin(BooleanSupplier sure) {
        Term begun = new Term(sure);
        term = begun;
        context.scheduler().after(TICK_MILLIS, begun::tick);
        context.scheduler().after(DISK_CHECK_MILLIS, begun::checkDisks);
    }

    /** The next holder need not wait: a session takes the copies of one run, and refuses those of another. */
    @Override
    public CompletionStage<Void> end() {
        Term ending = term;
        term = null;
        if (ending != null) {
            ending.isOver = true;
        }
        return CompletableFuture.completedStage(null);
    }

    /** A sentence for each kind of backlog that cannot be saved. Any thread. */
    public List<String> problems() {
        return risks().flatMap(each -> each.texts().stream()).toList();
    }

    private Stream<Risks> risks() {
        Term held = term;
        return held == null ? Stream.empty() : Stream.of(held.risks, held.disks);
    }

    /** Lives while this gateway holds the duty. */
    private final class Term {
        private final BooleanSupplier sure;
        private final Map<Broker, Long> awaySinceNanos = new HashMap<>();
        private long lastStartNanos = context.host().nanos();
        private long longestPauseMillis = FIRST_PASS_MILLIS;
        private volatile Risks risks = new Risks();
        private volatile Risks disks = new Risks();
        private volatile boolean isOver;

        Term(BooleanSupplier sure) {
            this.sure = sure;
        }

        void tick() {
            if (isOver) {
                return;
            }
            long now = context.host().nanos();
            List<Broker> brokers = readableBrokers(now);
            if (brokers.isEmpty() || !isDue(brokers, now) || !isUpgraded.getAsBoolean()) {
                context.scheduler().after(TICK_MILLIS, this::tick);
                return;
            }
            lastStartNanos = now;
            var _ = new Pass(context, brokers, () -> !isOver && sure.getAsBoolean())
                    .run()
                    .thenAccept(this::onEnd);
        }

        void checkDisks() {
            if (!isOver) {
                var _ = FullDisks.among(
                                context.cluster().answering(),
                                context.cluster().calls().admin())
                        .thenAccept(found -> {
                            warnOfChange(disks, found);
                            disks = found;
                            context.scheduler().after(DISK_CHECK_MILLIS, this::checkDisks);
                        });
            }
        }

        private boolean isDue(List<Broker> brokers, long now) {
            return TimeUnit.NANOSECONDS.toMillis(now - lastStartNanos)
                    >= Math.min(
                            longestPauseMillis, Retention.shortestOf(brokers).pauseMillis());
        }

        /** None while a broker may only be restarting. */
        private List<Broker> readableBrokers(long now) {
            List<Broker> all = context.cluster().expected().stream()
                    .filter(each -> each.capabilities().hasLightQueues())
                    .toList();
            List<Broker> away = all.stream().filter(each -> !each.answers()).toList();
            awaySinceNanos.keySet().retainAll(away);
            away.forEach(each -> awaySinceNanos.putIfAbsent(each, now));
            return awaySinceNanos.values().stream().anyMatch(since -> now - since < BROKER_WAIT_NANOS)
                    ? List.of()
                    : all.stream().filter(each -> !away.contains(each)).toList();
        }

        private void warnOfChange(Risks known, Risks found) {
            if (!isOver && !found.texts().equals(known.texts())) {
                found.texts().forEach(text -> LOG.warn("{}", text));
            }
        }

        private void onEnd(Risks found) {
            warnOfChange(risks, found);
            risks = found;
            longestPauseMillis = found.count(Risks.Reason.FAILED) > 0
                    ? AFTER_FAILURE_MILLIS
                    : found.isEmpty() ? Long.MAX_VALUE : AFTER_RISK_MILLIS;
            context.scheduler().after(TICK_MILLIS, this::tick);
        }
    }
}
