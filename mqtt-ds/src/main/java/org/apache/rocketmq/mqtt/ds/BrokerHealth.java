// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCapabilities;
import org.apache.rocketmq.mqtt.ds.broker.BrokerListener;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem.Cause;
import org.apache.rocketmq.mqtt.ds.internal.BrokerState;

/** Tells operators and metrics what is wrong with brokers. Remembers their losses. Thread-safe. */
final class BrokerHealth implements BrokerListener {

    private static final long LOSS_SHOWN_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Cluster cluster;
    private final TopicDirectory topics;
    private final LongSupplier nanoClock;
    private final Map<Broker, Long> lostAtNanos = new ConcurrentHashMap<>();

    BrokerHealth(Cluster cluster, TopicDirectory topics, LongSupplier nanoClock, Meters meters) {
        this.cluster = cluster;
        this.topics = topics;
        this.nanoClock = nanoClock;
        meters.gauge("mqtt_brokers_storing", this::storing);
        for (Cause cause : Cause.values()) {
            meters.gauge("mqtt_broker_problems", () -> count(cause), "cause", cause.tag());
        }
    }

    @Override
    public void onAvailable(Broker broker) {
        if (topics.isReadOnly(broker)) { // it also looks so while only its slaves are up
            topics.refresh();
        } else {
            topics.onReturn(broker);
        }
    }

    @Override
    public void onLoss(Broker broker) {
        topics.onReturn(broker); // the broker has a new master, perhaps before any poll has missed the old master
        if (broker.beganGenerationWithLoss()) {
            lostAtNanos.put(broker, nanoClock.getAsLong());
        }
    }

    /** The number of brokers that store new messages, as far as is known. */
    long storing() {
        return topics.writableBrokers().size();
    }

    /** By the name of the broker. */
    List<BrokerProblem> problems() {
        List<BrokerProblem> problems = new ArrayList<>();
        for (Broker broker : cluster.expected()) {
            problems.addAll(broker.problems());
            cluster.lightQueueProblem(broker).ifPresent(problems::add);
            if (broker.takesMessages() && topics.isReadOnly(broker)) {
                problems.add(new BrokerProblem(broker.name(), broker.address(), Cause.READ_ONLY, ""));
            }
            Long lostAt = lostAtNanos.get(broker);
            if (lostAt != null && nanoClock.getAsLong() - lostAt < LOSS_SHOWN_NANOS) {
                problems.add(new BrokerProblem(broker.name(), broker.address(), Cause.LOST_MESSAGES, ""));
            }
        }
        problems.sort(Comparator.comparing(BrokerProblem::broker));
        return problems;
    }

    /** By name. */
    List<BrokerState> states() {
        return cluster.expected().stream()
                .sorted(Comparator.comparing(Broker::name))
                .map(broker -> new BrokerState(
                        broker.name(),
                        broker.address(),
                        broker.capabilities().version(),
                        capabilitiesOf(broker),
                        cluster.lightQueueUse(broker)))
                .toList();
    }

    private static List<String> capabilitiesOf(Broker broker) {
        BrokerCapabilities can = broker.capabilities();
        return Stream.of(
                        can.hasLightQueues() ? "lightQueues" : "",
                        can.filtersByProperty() ? "propertyFilter" : "",
                        can.sends().keepsOrder() ? "keepsOrder" : "",
                        can.indexesAfterFlush() ? "syncFlush" : "",
                        broker.hasSlave() ? "slave" : "",
                        can.waitsForSlave() || can.indexesAfterSlaves() ? "syncReplication" : "",
                        broker.hasController() ? "controller" : "")
                .filter(name -> !name.isEmpty())
                .toList();
    }

    private long count(Cause cause) {
        return problems().stream().filter(problem -> problem.cause() == cause).count();
    }
}
