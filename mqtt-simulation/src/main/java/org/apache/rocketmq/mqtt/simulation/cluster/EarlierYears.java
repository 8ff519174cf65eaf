// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.cluster;

import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogBookmarks;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState;
import org.apache.rocketmq.mqtt.ds.broker.log.MasterTerm;
import org.apache.rocketmq.mqtt.simulation.meta.MetaAge;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerAge;

/** What the years before a run have left on the disks, according to each {@link Age} of the variant. */
record EarlierYears(Variant variant, long startMillis) {
    private static final long DAY_MILLIS = 86_400_000;

    // Bookmarks of BucketUse and BoundaryAgreement.
    private static final String USE_OF_BUCKETS = "buckets/use";
    private static final long KNOWN_TO_ALL = 2;
    private static final String BOUNDARY = USE_OF_BUCKETS + "/boundary/";

    BrokerAge ofBroker(int index) {
        return new BrokerAge(
                logOffsetOf(index),
                Age.QUEUE_OFFSET.in(variant),
                Age.BUCKET_OFFSET.in(variant),
                hasBoundary(index) ? Age.WIDE_BUCKET_OFFSET.in(variant) : 0,
                Math.toIntExact(Age.CONTROLLER_EPOCH.in(variant)));
    }

    private long logOffsetOf(int broker) {
        return (broker == 0 ? Age.LOG_OFFSET : Age.OTHER_LOG_OFFSET).in(variant);
    }

    private boolean hasBoundary(int broker) {
        return Age.WIDE_BUCKET_OFFSET.in(variant) > 0
                && broker < variant.brokers().size()
                && variant.brokers().get(broker).rocksDb()
                && logOffsetOf(broker) > 0;
    }

    MetaAge ofRoot() {
        Map<String, Long> bookmarks = new TreeMap<>();
        for (int i = 0; i < variant.brokers().size(); i++) {
            String broker = Cluster.brokerName(i);
            CommitLogState log = stateOfLog(i);
            if (log.generation() > 0 || hasBoundary(i)) {
                bookmarks.putAll(new CommitLogBookmarks(broker).write(log, true));
            }
            if (hasBoundary(i)) {
                bookmarks.put(BOUNDARY + broker, log.positionOf(logOffsetOf(i) - 1));
                bookmarks.put(BOUNDARY + broker + "/buckets", (long) LmqNames.FEWEST_WIDE_BUCKETS);
            }
        }
        if (Age.BUCKET_OFFSET.in(variant) > 0) {
            bookmarks.put(USE_OF_BUCKETS, KNOWN_TO_ALL);
        }
        bookmarks.values().removeIf(value -> value == CommitLogBookmarks.ABSENT);
        return ofGroup(Age.CLAIM_EPOCH.in(variant), bookmarks);
    }

    /** A further group takes its epochs from the clock. */
    MetaAge ofFurtherGroup() {
        return ofGroup(0, Map.of());
    }

    private MetaAge ofGroup(long epoch, Map<String, Long> bookmarks) {
        return new MetaAge(
                Age.RAFT_TERM.in(variant),
                Age.RAFT_INDEX.in(variant),
                epoch,
                Age.ROUTE_REVISION.in(variant),
                Age.CLUSTER_REVISION.in(variant),
                bookmarks);
    }

    /** As gateways have stored it yesterday, after failovers at equal distances in the log. */
    private CommitLogState stateOfLog(int broker) {
        BrokerAge age = ofBroker(broker);
        long generations = Age.LOG_GENERATION.in(variant);
        long yesterday = startMillis - DAY_MILLIS;
        CommitLogState state = CommitLogState.UNKNOWN.reaching(0, yesterday);
        for (long generation = 1; generation <= generations; generation++) {
            long start = age.logOffset() / (generations + 1) * generation;
            state = state.nextGeneration(start, start, yesterday);
        }
        long epoch = variant.brokers().get(broker).replication().hasController() ? age.epoch() : 0;
        return state.reaching(age.logOffset(), yesterday).inTerm(new MasterTerm(yesterday, epoch), yesterday);
    }
}
