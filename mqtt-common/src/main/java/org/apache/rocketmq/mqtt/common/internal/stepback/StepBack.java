// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.stepback;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.BrokerProbe;
import org.apache.rocketmq.mqtt.common.internal.stepback.Witnesses.Comparison;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up the work of a gateway while a majority of the gateways reach a broker that this one does not reach, and takes it up
 * again. The scheduler's thread owns the state.
 */
public final class StepBack implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StepBack.class);

    private static final long CHECK_MILLIS = 500;

    /** A gateway with quiet clients only holds pulls, and would notice a silent broker after 25 s. */
    private static final long PING_MILLIS = 1_000;

    /** A link that comes and goes must not move the clients each time. */
    private static final long BETWEEN_DRAINS_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A connection that was only reset, or a route that changes, works again sooner. */
    private static final long BEFORE_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);

    /** After the last client was sent away: for its last acknowledgements and the write of its session. */
    private static final long LAST_WRITES_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The gateway returns after so many checks in a row in which no other was better. One lost answer is no reason. */
    private static final int CHECKS_TO_RETURN = 4;

    /** What a gateway gives up. The methods do not block. */
    public interface Work {

        /** Completes when the duties are released. None is taken until {@link #takeDuties}. */
        CompletionStage<Void> releaseDuties(String reason);

        void takeDuties();

        /** False while it starts or stops. */
        boolean isRunning();

        /** Whether it accepts clients. */
        boolean isServing();

        /** Whether a connection or a group is left. */
        boolean hasSessions();

        /** The clients that have not been sent away. */
        long stayingClients();

        /** For how many further connections it has room. */
        long room();

        /** Refuses and disconnects clients until {@link #admitClients}. */
        void sendClientsAway();

        void admitClients();

        /** Ends the lease, and joins again. The others then get the groups, queues and due wills, as after a stop. */
        void startNewRun();
    }

    private enum Phase {
        SERVING,
        /** Its clients stay, because the others have no room, or have just had to take them. */
        WITHOUT_DUTIES,
        DRAINING,
        EMPTY
    }

    private final Host host;
    private final Scheduler scheduler;
    private final BrokerProbe brokers;
    private final Work work;
    private final Witnesses witnesses;
    private final Scheduler.RepeatingTask checking;
    private final Scheduler.RepeatingTask pinging;

    private volatile Phase phase = Phase.SERVING;
    private volatile boolean isClosed;
    private boolean isComparing;
    private int checksAsGood;
    /** When the first of the comparisons began that a majority has won in a row. */
    private @Nullable Long worseSinceNanos;

    private CompletableFuture<Void> dutiesReleased = CompletableFuture.completedFuture(null);
    private @Nullable Long drainedAtNanos;
    /** Whether this step back has begun a drain, which goes on when the others have room again. */
    private boolean hasDrained;

    private long stayingClients;
    private long emptyByNanos;

    public StepBack(
            Host host, Scheduler scheduler, Nodes nodes, Peers peers, BrokerProbe brokers, Work work, Meters meters) {
        this.host = host;
        this.scheduler = scheduler;
        this.brokers = brokers;
        this.work = work;
        this.witnesses = new Witnesses(
                host,
                nodes,
                peers,
                brokers,
                () -> !hasSteppedBack() && work.isServing() ? work.room() : Witnesses.NOT_SERVING);
        meters.gauge("mqtt_stepped_back", () -> hasSteppedBack() ? 1 : 0);
        this.checking = scheduler.every(CHECK_MILLIS, this::check);
        this.pinging = scheduler.every(PING_MILLIS, () -> {
            if (work.isRunning() && nodes.living().size() > 1) {
                brokers.ping();
            }
        });
    }

    /** Any thread. */
    public boolean hasSteppedBack() {
        return phase != Phase.SERVING;
    }

    private void check() {
        if (!work.isRunning()) {
            return;
        }
        if (phase == Phase.DRAINING && isDrained() && dutiesReleased.isDone()) {
            phase = Phase.EMPTY;
            work.startNewRun();
        }
        if (isComparing) {
            return;
        }
        List<String> unreached = brokers.unreached();
        if (unreached.isEmpty()) {
            decide(unreached, Comparison.NO_BETTER, host.nanos());
            return;
        }
        isComparing = true;
        long askedAtNanos = host.nanos();
        CompletionStage<Void> _ = witnesses
                .compare(unreached)
                .thenAccept(found -> scheduler.after(0, () -> {
                    isComparing = false;
                    decide(unreached, found, askedAtNanos);
                }));
    }

    /**
     * Follows the progress of the drain, because a front moves its clients at a pace of its own. A connection that waits for the
     * broker must not hold up the groups and wills, so the end of the lease closes it.
     */
    private boolean isDrained() {
        long now = host.nanos();
        boolean isOver = now - emptyByNanos >= 0;
        long staying = work.stayingClients();
        if (staying < stayingClients) {
            stayingClients = staying;
            emptyByNanos = now + LAST_WRITES_NANOS;
            isOver = false;
        }
        if (!work.hasSessions()) {
            emptyByNanos = now; // the end of the last claim is written until the next check
        }
        return isOver;
    }

    private void decide(List<String> unreached, Comparison found, long askedAtNanos) {
        if (isClosed || !work.isRunning()) {
            return;
        }
        if (!found.areMajority()) {
            worseSinceNanos = null;
        } else if (worseSinceNanos == null) {
            worseSinceNanos = askedAtNanos;
        }
        boolean staysWorse = worseSinceNanos != null && host.nanos() - worseSinceNanos >= BEFORE_STEP_NANOS;
        // It stays back also for fewer gateways, so that the restart of another one changes nothing.
        if (hasSteppedBack() ? found.better() > 0 : staysWorse) {
            checksAsGood = 0;
            giveUp(
                    "stepped back: it does not reach " + String.join(", ", unreached)
                            + ", but other gateways do. Check the network of this host",
                    found);
        } else if (hasSteppedBack() && ++checksAsGood >= CHECKS_TO_RETURN) {
            LOG.info("this gateway takes up its work again: no other one reaches more brokers");
            phase = Phase.SERVING;
            work.takeDuties();
            admitClients();
        }
    }

    private void giveUp(String reason, Comparison found) {
        long now = host.nanos();
        if (phase == Phase.SERVING) {
            LOG.warn("this gateway has {}. It returns by itself", reason);
            phase = Phase.WITHOUT_DUTIES;
            hasDrained = false;
            dutiesReleased = work.releaseDuties(reason).toCompletableFuture();
        }
        if (phase == Phase.EMPTY) {
            return;
        }
        long staying = work.stayingClients();
        boolean haveRoom = found.room() >= staying;
        boolean isDue =
                hasDrained || staying == 0 || drainedAtNanos == null || now - drainedAtNanos >= BETWEEN_DRAINS_NANOS;
        if (phase == Phase.DRAINING && !haveRoom) {
            phase = Phase.WITHOUT_DUTIES;
            admitClients();
        } else if (phase == Phase.WITHOUT_DUTIES && haveRoom && isDue) {
            phase = Phase.DRAINING;
            hasDrained = true;
            if (staying > 0) {
                drainedAtNanos = now;
            }
            stayingClients = staying;
            emptyByNanos = now + LAST_WRITES_NANOS;
            work.sendClientsAway();
            // Other gateways wait for these messages: to release a duty, to take over a session, and to retain a later
            // message.
            brokers.giveUpMessages(true);
        }
    }

    private void admitClients() {
        brokers.giveUpMessages(false);
        work.admitClients();
    }

    @Override
    public void close() {
        isClosed = true;
        checking.stop();
        pinging.stop();
    }
}
