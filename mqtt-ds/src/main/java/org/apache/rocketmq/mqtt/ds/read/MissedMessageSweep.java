// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.read.QueueWindow.Start;
import org.apache.rocketmq.mqtt.ds.read.SweepPlan.Check;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for messages in the subscribed queues that are in no feed, and that no gateway has announced: see ADR 012. It
 * follows a {@link SweepPlan}, one round at a time and with a limited number of requests. Owned by the scheduler's thread.
 */
public final class MissedMessageSweep implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MissedMessageSweep.class);
    private static final int MAX_REQUESTS = 64;
    /** A regular round is spread over so many steps, because messages would wait behind its requests. */
    private static final int REGULAR_STEPS = 200;

    private static final int MIN_REQUESTS = 4;
    private static final long PAUSE_MILLIS = 20;
    private static final long LEASE_MILLIS = 500;

    /** An arrival may be announced this long after the message was stored. */
    private static final long GRACE_MILLIS = 3_000;

    private final SubscribedQueues queues;
    private final Cluster cluster;
    private final Scheduler scheduler;
    private final Meters.Counter checks;
    private final Meters.Counter found;
    private final SweepPlan plan;
    private volatile List<RepeatingTask> tasks = List.of();
    /** When there was last a reason to check all queues. */
    private volatile long suspectedAtNanos;

    /** Each reason from before this time has had its checks. */
    private volatile long settledBeforeNanos;

    private boolean running;
    private int requestsPerStep;
    private boolean isUrgentDue; // after the running round
    private List<Node> knownNodes = List.of();
    /** When all other gateways were last linked. One that has ended since has had its routes from about then. */
    private long allLinkedAtNanos;

    private boolean leaseWasSure = true;

    public MissedMessageSweep(SubscribedQueues queues, Cluster cluster, Scheduler scheduler, Meters meters) {
        this.queues = queues;
        this.cluster = cluster;
        this.scheduler = scheduler;
        this.plan = new SweepPlan(queues.all());
        this.suspectedAtNanos = cluster.host().nanos();
        this.settledBeforeNanos = suspectedAtNanos;
        this.checks = meters.counter("mqtt_sweep_looks");
        this.found = meters.counter("mqtt_sweep_found");
    }

    public void start(Nodes nodes, Peers peers, long everyMillis) {
        List<Broker> first = List.copyOf(cluster.brokers());
        scheduler.after(0, () -> plan.startWith(first));
        allLinkedAtNanos = cluster.host().nanos();
        tasks = List.of(
                scheduler.every(everyMillis, this::startRegularRound),
                scheduler.every(LEASE_MILLIS, () -> observe(nodes, peers)));
        queues.onGapInFeed(this::checkAll);
        nodes.listen(() -> scheduler.after(0, () -> onNodes(nodes.living())));
    }

    /** Notices of any queue may be lost. Any thread. */
    public void checkAll() {
        suspectedAtNanos = cluster.host().nanos();
        scheduler.after(0, () -> {
            plan.checkAllAt(cluster.brokers());
            startUrgentRound();
        });
    }

    /** Notices from just before recent subscriptions may be lost. Any thread. */
    public void checkNewSubscriptions() {
        long now = cluster.host().nanos();
        scheduler.after(0, () -> plan.checkSince(now));
    }

    /** Whether each message of a queue is announced or in a feed. Any thread. */
    public boolean isSettled(QueueName name) {
        long before = settledBeforeNanos;
        return suspectedAtNanos - before < 0 && queues.hasNoCheckSince(name, before);
    }

    /** A message for an old subscription may now depend on its sender's notice. Any thread. */
    public void onFeedLeftOut() {
        plan.onFeedLeftOut(cluster.host().nanos());
    }

    /** A gateway that has ended may not have announced its last messages. */
    private void onNodes(List<Node> living) {
        boolean hasEnded = !living.containsAll(knownNodes);
        knownNodes = List.copyOf(living);
        if (hasEnded) {
            suspectedAtNanos = cluster.host().nanos();
            plan.onGatewayEnd(allLinkedAtNanos, cluster.brokers());
            startUrgentRound();
        }
    }

    private void observe(Nodes nodes, Peers peers) {
        if (knownNodes.stream().map(Node::name).allMatch(name -> name.equals(nodes.self()) || peers.isLinked(name))) {
            allLinkedAtNanos = cluster.host().nanos();
        }
        // While the lease was not sure, other nodes may have stopped announcing messages to this one.
        boolean isSure = nodes.isLeaseSure();
        if (isSure && !leaseWasSure) {
            checkAll();
        }
        leaseWasSure = isSure;
    }

    private void startUrgentRound() {
        isUrgentDue = running;
        requestsPerStep = MAX_REQUESTS;
        if (!running) {
            run(plan.takeUrgent(cluster.brokers()).iterator(), settledBeforeNanos);
        }
    }

    private void startRegularRound() {
        queues.closeIdleReaders();
        if (!running) {
            long now = cluster.host().nanos();
            List<Check> round = plan.takeRegular(cluster.brokers(), now);
            requestsPerStep = Math.max(MIN_REQUESTS, Math.min(MAX_REQUESTS, round.size() / REGULAR_STEPS));
            run(round.iterator(), now - RecentArrivals.AGE_NANOS); // notices can follow a subscription so late
        }
    }

    private void run(Iterator<Check> round, long settlesBeforeNanos) {
        running = round.hasNext();
        if (running) {
            List<CompletionStage<Void>> requests = new ArrayList<>();
            while (requests.size() < requestsPerStep && round.hasNext()) {
                requests.add(check(round.next()));
            }
            Stages.all(requests)
                    .whenComplete((done, fault) -> scheduler.after(PAUSE_MILLIS, () -> run(round, settlesBeforeNanos)));
            return;
        }
        settledBeforeNanos = settlesBeforeNanos;
        if (isUrgentDue) {
            startUrgentRound();
        }
    }

    private CompletionStage<Void> check(Check check) {
        checks.increment();
        SubscribedQueue queue = check.queue();
        LightQueue atBroker = queues.reader(queue.name(), check.broker()).queue();
        return atBroker.end()
                .thenAccept(end -> {
                    SharedQueueReader reader = queue.readers().get(check.broker());
                    boolean hasUnread = reader == null
                            ? !queue.isEmptyAt(end, atBroker)
                                    && !endsAt(queue.restAt(check.broker()), check.broker(), end)
                            : reader.window.start() != null && reader.window.end() < end;
                    if (hasUnread) {
                        long before = reader == null ? -1 : reader.latestUnannounced();
                        queue.check(check.broker()); // all entries may be older than the subscribers, or for others
                        if (check.isSample()) {
                            scheduler.after(GRACE_MILLIS, () -> countIfMissed(check, before));
                        }
                    }
                })
                .exceptionally(fault -> {
                    scheduler.after(0, () -> plan.failed(check, cluster.host().nanos()));
                    LOG.debug("queue={} broker={} check failed: {}", queue.name(), check.broker(), fault.toString());
                    return null;
                });
    }

    /** A queue that has not grown since its last search needs neither a reader nor a second search. */
    private static boolean endsAt(@Nullable Start rest, Broker broker, long end) {
        return rest != null && rest.offset() == end && rest.offsetGeneration() == broker.offsetGeneration();
    }

    /** Counts a check if it made the reader find messages that are still not announced. */
    private void countIfMissed(Check check, long before) {
        SharedQueueReader reader = check.queue().readers().get(check.broker());
        if (reader != null && reader.latestUnannounced() > before) {
            found.increment();
            LOG.warn(
                    "queue={} broker={} had messages that were not announced",
                    check.queue().name(),
                    check.broker());
        }
    }

    @Override
    public void close() {
        tasks.forEach(RepeatingTask::stop);
    }
}
