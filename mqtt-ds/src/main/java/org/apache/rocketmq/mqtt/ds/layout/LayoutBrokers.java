// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.layout;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerProgress;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.Markers;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells which brokers this gateway wants in the layout, and where their logs end. Owned by the scheduler's thread. */
final class LayoutBrokers implements LayoutAgreement.Brokers {

    private static final Logger LOG = LoggerFactory.getLogger(LayoutBrokers.class);

    private final Cluster cluster;
    private final TopicDirectory topics;
    private final String ownTopic;
    private final long refreshMillis;
    private final Scheduler scheduler;

    /** Brokers outside the layout that have all topics, in the routes of this gateway too. */
    private final Set<Broker> prepared = new HashSet<>();

    private final Set<Broker> preparing = new HashSet<>();

    /** @param ownTopic one that each broker needs, and that shows whether it is read-only */
    LayoutBrokers(Cluster cluster, TopicDirectory topics, String ownTopic, long refreshMillis, Scheduler scheduler) {
        this.cluster = cluster;
        this.topics = topics;
        this.ownTopic = ownTopic;
        this.refreshMillis = refreshMillis;
        this.scheduler = scheduler;
        cluster.routes().findDrainsIn(ownTopic);
    }

    /** Those that the routes would choose, so that the first layout moves nothing. */
    @Override
    public Set<String> first() {
        return cluster.possible().stream()
                .filter(broker -> !isDrained(broker))
                .map(Broker::name)
                .collect(Collectors.toSet());
    }

    @Override
    public boolean isOnly(Set<String> present) {
        return present.size() == 1 && cluster.possible().stream().allMatch(broker -> present.contains(broker.name()));
    }

    /** A broker that has failed stays, until it counts as removed. */
    @Override
    public Set<String> wanted(Set<String> present) {
        Set<String> wanted = new TreeSet<>();
        for (Broker broker : cluster.possible()) {
            if (present.contains(broker.name()) || isDrained(broker) || !broker.answers()) {
                prepared.remove(broker);
            } else if (!prepared.contains(broker) && preparing.add(broker)) {
                prepare(broker);
            }
            if (prepared.contains(broker) || (present.contains(broker.name()) && !isDrained(broker))) {
                wanted.add(broker.name());
            }
        }
        return wanted.isEmpty() ? present : wanted;
    }

    private boolean isDrained(Broker broker) {
        TopicQueues queues = topics.known(ownTopic);
        return queues != null && queues.drained().contains(broker);
    }

    private void prepare(Broker broker) {
        CompletionStage<Boolean> _ = topics.prepare(broker)
                .whenComplete((hasAll, fault) -> scheduler.after(0, () -> {
                    TopicQueues own = topics.known(ownTopic);
                    if (fault == null && hasAll && own != null && own.queueAt(broker, 0) != null) {
                        prepared.add(broker);
                    } else {
                        LOG.debug("broker={} does not have all topics yet", broker, fault);
                    }
                    scheduler.after(refreshMillis, () -> preparing.remove(broker));
                }));
    }

    /** Messages or feeds that wait for a broker would make the gateways hold all others in vain. */
    @Override
    public boolean allAnswer() {
        return cluster.possible().stream().allMatch(broker -> broker.answers() && !broker.refusesPulls());
    }

    @Override
    public CompletionStage<StartPoint> ends() {
        CompletionStage<StartPoint> ends =
                CompletableFuture.completedStage(cluster.commitLogs().knownMarks());
        for (Broker broker : cluster.masters()) {
            if (broker.delivers() && broker.denial() == null) {
                ends = ends.thenCombine(endOf(broker), (others, end) -> others.with(broker.name(), end));
            }
        }
        return ends;
    }

    /** A gateway that has sent nothing to a broker learns only from the marker that it cannot store. */
    private CompletionStage<Long> endOf(Broker broker) {
        if (broker.indexesAfterPlugIn()) {
            return markerAt(broker); // it does not report how far it has indexed
        }
        return broker.takesMessages()
                ? markerAt(broker).exceptionallyCompose(refused -> logEndOf(broker))
                : logEndOf(broker);
    }

    /** Fails unless the broker has indexed its log, as far as its slaves let it: the feeds rely on that. */
    private CompletionStage<Long> logEndOf(Broker broker) {
        long sinceNanos = cluster.host().nanos();
        CompletionStage<Long> confirmed = broker.capabilities().indexesAfterSlaves()
                ? cluster.calls().admin().confirmedEnd(broker)
                : CompletableFuture.completedStage(Long.MAX_VALUE);
        return confirmed.thenCompose(confirmedEnd -> cluster.commitLogs()
                .refreshProgress(broker, ownTopic)
                .thenApply(asked -> {
                    BrokerProgress progress = broker.progress();
                    if (progress == null
                            || progress.askedAtNanos() - sinceNanos < 0
                            || progress.dispatchedTo() < progress.end()) {
                        throw new GatewayException(
                                Category.RETRY, broker + " has not shown that it has indexed its log");
                    }
                    return broker.positionOf(Math.min(progress.end(), confirmedEnd));
                }));
    }

    /** With RocksDB, only a second marker shows that all queues have the write batch that the first is in. */
    private CompletionStage<Long> markerAt(Broker broker) {
        Markers markers = cluster.calls().markers();
        CompletionStage<Long> end = markers.storeAndRead(broker).thenApply(broker::positionOf);
        return broker.fillsQueuesInOrder()
                ? end
                : end.thenCompose(first -> markers.storeAndRead(broker).thenApply(second -> first));
    }
}
