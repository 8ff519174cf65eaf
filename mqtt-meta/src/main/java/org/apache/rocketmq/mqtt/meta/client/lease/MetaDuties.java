// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.Duties.Duty;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The duties of this node. The node takes part in the distribution after {@link #ready}. Other nodes see this because
 * it then holds a special duty that only it can hold. All ready nodes must register the same duties. Otherwise a node
 * could be chosen for a duty that it does not have, and no node would perform it.
 *
 * <p>Everything runs on the scheduler's thread, including callbacks: after each change of the cluster state, and every
 * second.
 */
public final class MetaDuties implements Duties, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MetaDuties.class);

    private static final long UPDATE_MILLIS = 1_000;
    private static final Backoff PAUSES = new Backoff(500, 500);

    private final MetaClient client;
    private final List<MetaClient> furtherPartitions;
    private final NodeLease lease;
    private final String node;
    private final String readyDuty;
    private final Scheduler scheduler;
    private final Scheduler.RepeatingTask updating;
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    // used by the scheduler's thread only
    private final TreeMap<String, LocalDuty> localDuties = new TreeMap<>();
    private final List<CompletableFuture<Void>> awaitingRelease = new ArrayList<>();
    private ClusterState clusterState = ClusterState.UNKNOWN;
    private boolean isLeaving;
    private boolean isResting;

    private volatile boolean closed;

    /** @param clients by the number of their partition; the root has the duties */
    public MetaDuties(List<MetaClient> clients, NodeLease lease, String node, Scheduler scheduler) {
        this.client = clients.get(Homes.ROOT);
        this.furtherPartitions = clients.subList(1, clients.size());
        this.lease = lease;
        this.node = node;
        this.readyDuty = ClusterState.readiness(node);
        this.scheduler = scheduler;
        this.updating = scheduler.every(UPDATE_MILLIS, this::update);
    }

    @Override
    public void join(String name, Duty duty) {
        if (name.isEmpty() || ClusterState.isReadiness(name) || !names.add(name)) {
            throw new IllegalArgumentException("duty: \"" + name + "\" (expected: a name, each once)");
        }
        later(() -> localDuties.put(name, new LocalDuty(name, duty)));
    }

    @Override
    public void ready() {
        later(() -> localDuties.putIfAbsent(readyDuty, new LocalDuty(readyDuty, new Ready())));
    }

    /** The special duty that marks this node as ready. Each partition gives due wills only to nodes that have the mark there. */
    private final class Ready implements Duty {

        private volatile @Nullable Command latest;

        @Override
        public void begin(BooleanSupplier sure) {
            tellFurtherPartitions(new Command.TakeDuty(node, lease.incarnation(), readyDuty));
        }

        @Override
        public CompletionStage<Void> end() {
            tellFurtherPartitions(new Command.ReleaseDuty(node, lease.incarnation(), readyDuty));
            return CompletableFuture.completedStage(null);
        }

        @SuppressWarnings("ReferenceEquality") // an equal command may follow its opposite
        private void tellFurtherPartitions(Command command) {
            latest = command;
            Retry retry = new Retry(PAUSES, scheduler::after, () -> !closed && latest == command);
            for (MetaClient partition : furtherPartitions) {
                CompletionStage<Outcome> _ = retry.run(failures ->
                        latest == command ? partition.send(command) : CompletableFuture.<Outcome>completedStage(null));
            }
        }
    }

    void changed(ClusterState latest) {
        later(() -> clusterState = latest);
    }

    /** This node has lost its lease, so other nodes may take over its duties. */
    public void lost() {
        scheduler.after(0, () -> localDuties.values().forEach(LocalDuty::lost));
    }

    /** Completes when this node has released all duties. It does not take any again. */
    CompletionStage<Void> endAll() {
        return releaseAfter(() -> isLeaving = true);
    }

    /** Completes when this node has released all duties. It takes none until {@link #resume}, and then the stage may never complete. */
    public CompletionStage<Void> rest() {
        return releaseAfter(() -> isResting = true);
    }

    public void resume() {
        later(() -> {
            isResting = false;
            if (!isLeaving) {
                awaitingRelease.clear();
            }
        });
    }

    private CompletionStage<Void> releaseAfter(Runnable change) {
        CompletableFuture<Void> released = new CompletableFuture<>();
        later(() -> {
            change.run();
            awaitingRelease.add(released);
        });
        return released;
    }

    /** Changes something on the scheduler's thread, and then updates all duties. */
    private void later(Runnable change) {
        scheduler.after(0, () -> {
            change.run();
            update();
        });
    }

    private void update() {
        localDuties.values().forEach(LocalDuty::update);
        if (!awaitingRelease.isEmpty()
                && localDuties.values().stream().allMatch(duty -> duty.phase == Phase.NOT_HELD)) {
            awaitingRelease.forEach(released -> released.complete(null));
            awaitingRelease.clear();
        }
    }

    @Override
    public void close() {
        closed = true;
        updating.stop();
    }

    private enum Phase {
        NOT_HELD,
        HELD,
        /** The duty was requested, or is ending. */
        CHANGING
    }

    /** The state of one duty on this node. */
    private final class LocalDuty {

        private final String name;
        private final Duty duty;
        private Phase phase = Phase.NOT_HELD;

        /** The run of the node in which the duty was requested or held. */
        private long incarnation;

        LocalDuty(String name, Duty duty) {
            this.name = name;
            this.duty = duty;
        }

        /** Starts the next step, if there is one. */
        void update() {
            boolean isFree = node.equals(clusterState.duties().getOrDefault(name, node));
            if (phase == Phase.NOT_HELD && isFree && isAssigned()) {
                take();
            } else if (phase == Phase.HELD && !isAssigned()) {
                end();
            }
        }

        /** Whether this node should hold the duty. */
        private boolean isAssigned() {
            return !isLeaving
                    && !isResting
                    && clusterState.lives(node, lease.incarnation())
                    && (name.equals(readyDuty) || node.equals(DutyAssignment.of(name, clusterState.ready())));
        }

        private void take() {
            phase = Phase.CHANGING;
            incarnation = lease.incarnation();
            CompletionStage<Outcome> _ = client.send(new Command.TakeDuty(node, incarnation, name))
                    .whenComplete((outcome, fault) -> later(() -> taken(outcome, fault)));
        }

        private void taken(@Nullable Outcome outcome, @Nullable Throwable fault) {
            if (outcome == null || !(outcome.result() instanceof Result.Done)) {
                LOG.debug("duty not taken, will be retried duty={} outcome={}", name, outcome, fault);
                phase = Phase.NOT_HELD;
            } else if (lease.incarnation() != incarnation) { // the duty ended with the earlier run of the node
                phase = Phase.NOT_HELD;
            } else if (!isAssigned()) {
                release();
            } else {
                phase = Phase.HELD;
                LOG.debug("duty begins duty={}", name);
                begin();
            }
        }

        private void begin() {
            long run = incarnation;
            try {
                // in this order, because the lease becomes valid only after the incarnation has changed
                duty.begin(() -> lease.isSureWithRoutes() && lease.incarnation() == run);
            } catch (RuntimeException e) { // other duties must continue
                LOG.error("duty failed to begin duty={}", name, e);
            }
        }

        void lost() {
            if (phase == Phase.HELD) {
                end();
            }
        }

        private void end() {
            phase = Phase.CHANGING;
            LOG.debug("duty ends duty={}", name);
            CompletionStage<Void> ended = Stages.invoke(duty::end);
            CompletionStage<Void> _ = ended.whenComplete((done, fault) -> later(() -> {
                if (fault != null) {
                    LOG.error("duty failed to end duty={}", name, fault);
                }
                release();
            }));
        }

        /** Releases the duty, so that another node can begin. Repeated until it succeeds or the run is over. */
        private void release() {
            Command release = new Command.ReleaseDuty(node, incarnation, name);
            long run = incarnation;
            CompletionStage<Outcome> _ = new Retry(
                            PAUSES, scheduler::after, () -> !closed && lease.incarnation() == run)
                    .run(failures -> client.send(release).whenComplete((outcome, fault) -> {
                        if (fault != null && !closed && lease.incarnation() == run) {
                            LOG.warn("duty not released duty={}", name, fault);
                        }
                    }))
                    .whenComplete((outcome, fault) -> later(() -> phase = Phase.NOT_HELD));
        }
    }
}
