// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for messages in the subscribed queues that no gateway announced. Checks all queues when arrivals may have been
 * lost: after a link was restored, a gateway died, or others may have declared this one dead. Checks quiet queues at
 * active brokers in a slow, continuous round, where it should find none. Never creates a queue. One round runs at a
 * time, with a limited number of requests. Owned by the scheduler's thread.
 */
public final class MissedMessageSweep implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MissedMessageSweep.class);
    private static final int MAX_REQUESTS = 64;
    private static final long PAUSE_MILLIS = 20;
    private static final long LEASE_MILLIS = 500;

    /** An arrival may be announced this long after the message was stored. */
    private static final long GRACE_MILLIS = 3_000;

    private final SubscribedQueues queues;
    private final Cluster cluster;
    private final Scheduler scheduler;
    private final Meters.Counter checks;
    private final Meters.Counter found;
    private final CommitLogGrowth growth = new CommitLogGrowth();
    private volatile List<RepeatingTask> tasks = List.of();
    private boolean running;
    private boolean fullRoundDue; // after the running one
    private List<Node> knownNodes = List.of();
    private boolean leaseWasSure = true;

    public MissedMessageSweep(SubscribedQueues queues, Cluster cluster, Scheduler scheduler, Meters meters) {
        this.queues = queues;
        this.cluster = cluster;
        this.scheduler = scheduler;
        this.checks = meters.counter("mqtt_sweep_looks");
        this.found = meters.counter("mqtt_sweep_found");
    }

    /** One pass over the subscribed queues at some brokers. A full one also checks queues with announced arrivals. */
    private record Round(
            Collection<Broker> brokers, boolean full, Iterator<SubscribedQueue> queues, Queue<Suspect> suspects) {}

    /** Had messages that were not announced when it was checked. */
    private record Suspect(SubscribedQueue queue, Broker broker) {}

    public void start(Nodes nodes, Peers peers, long everyMillis) {
        tasks = List.of(
                scheduler.every(everyMillis, this::startQuietRound),
                scheduler.every(LEASE_MILLIS, () -> onLease(nodes.isLeaseSure())));
        peers.onLink(node -> scheduler.after(0, this::startFullRound));
        nodes.listen(() -> scheduler.after(0, () -> onNodes(nodes.living())));
    }

    /** A node that died may not have announced its last messages. */
    private void onNodes(List<Node> living) {
        boolean isAnyGone = !living.containsAll(knownNodes);
        knownNodes = List.copyOf(living);
        if (isAnyGone) {
            startFullRound();
        }
    }

    /** While the lease was not sure, other nodes may have stopped announcing messages to this one. */
    private void onLease(boolean isSure) {
        boolean isBack = isSure && !leaseWasSure;
        leaseWasSure = isSure;
        if (isBack) {
            startFullRound();
        }
    }

    private void startFullRound() {
        fullRoundDue = running;
        if (!running) {
            startRound(cluster.brokers(), true);
        }
    }

    private void startQuietRound() {
        List<Broker> grown = running ? List.of() : growth.sinceLastCheck(cluster.brokers());
        if (!grown.isEmpty()) {
            startRound(grown, false);
        }
    }

    private void startRound(Collection<Broker> brokers, boolean full) {
        running = true;
        continueRound(new Round(brokers, full, queues.all(), new ConcurrentLinkedQueue<>()));
    }

    private void continueRound(Round round) {
        List<CompletionStage<Void>> requests = new ArrayList<>();
        while (requests.size() < MAX_REQUESTS && round.queues().hasNext()) {
            SubscribedQueue queue = round.queues().next();
            for (Broker broker : round.brokers()) {
                SharedQueueReader reader = queue.readers().get(broker);
                boolean isQuiet = reader == null || !reader.takeHadArrival();
                if (broker.isKnown() && (round.full() || isQuiet)) {
                    requests.add(check(queue, broker, round));
                } else {
                    growth.checkAgain(broker);
                }
            }
        }
        Runnable next = round.queues().hasNext() ? () -> continueRound(round) : () -> endRound(round);
        Stages.all(requests).whenComplete((done, fault) -> scheduler.after(PAUSE_MILLIS, next));
    }

    private CompletionStage<Void> check(SubscribedQueue queue, Broker broker, Round round) {
        checks.increment();
        return cluster.calls()
                .maxOffsetIfExists(
                        QueueAddress.ofLightQueue(broker, queue.name().value()))
                .thenAccept(end -> {
                    SharedQueueReader reader = queue.readers().get(broker);
                    if (end.orElse(0L) > 0 && (reader == null || reader.isBehind(end.get()))) {
                        queue.check(broker); // all messages may be older than the subscribers
                        round.suspects().add(new Suspect(queue, broker));
                    }
                })
                .exceptionally(fault -> {
                    growth.checkAgain(broker);
                    LOG.debug("queue={} broker={} check failed: {}", queue.name(), broker, fault.toString());
                    return null;
                });
    }

    private void endRound(Round round) {
        if (!round.full() && !round.suspects().isEmpty()) {
            scheduler.after(GRACE_MILLIS, () -> {
                round.suspects().forEach(this::countIfMissed);
                endRound();
            });
        } else {
            endRound();
        }
    }

    private void endRound() {
        running = false;
        if (fullRoundDue) {
            startFullRound();
        }
    }

    /** Counts a suspect if its messages were read and are still not announced. */
    private void countIfMissed(Suspect suspect) {
        SharedQueueReader reader = suspect.queue().readers().get(suspect.broker());
        if (reader != null && reader.hasReadMessages() && !reader.takeHadArrival()) {
            found.increment();
            LOG.warn(
                    "queue={} broker={} had messages that were not announced",
                    suspect.queue().name(),
                    suspect.broker());
        }
    }

    @Override
    public void close() {
        tasks.forEach(RepeatingTask::stop);
    }

    /** Tells which brokers stored messages since their queues were last checked. Guarded by this. */
    static final class CommitLogGrowth {

        private final Map<Broker, Long> checkedUpTo = new HashMap<>();

        /** The brokers that stored messages since the last call, and those that {@link #checkAgain} named. */
        synchronized List<Broker> sinceLastCheck(Collection<Broker> brokers) {
            List<Broker> grown = new ArrayList<>();
            for (Broker broker : brokers) {
                Long before = checkedUpTo.put(broker, broker.mark());
                if (before == null || before != broker.mark()) {
                    grown.add(broker);
                }
            }
            return grown;
        }

        /** A queue of the broker was not checked: the next call returns the broker in any case. */
        synchronized void checkAgain(Broker broker) {
            checkedUpTo.remove(broker);
        }
    }
}
