// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.ds.broker.log.MasterTerm;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a controller has elected the same master again, which closes no connection. Otherwise the next failover
 * would count from the start of that epoch, and all messages since would be delivered again. Runs on its owner.
 */
final class EpochWatch {

    private static final Logger LOG = LoggerFactory.getLogger(EpochWatch.class);

    private final BrokerAdmin admin;
    private final CommitLogTracker commitLogs;
    private final Executor owner;
    private final Set<Broker> asked = new HashSet<>(); // with an open request
    private final Map<Broker, Long> confirmedMarks = new HashMap<>();

    EpochWatch(BrokerAdmin admin, CommitLogTracker commitLogs, Executor owner) {
        this.owner = owner;
        this.admin = admin;
        this.commitLogs = commitLogs;
    }

    /** Asks a master in controller mode for its epochs, if its log has grown and it has answered the poll of this time. */
    void afterPoll(Broker broker, long polledNanos) {
        long mark = broker.mark();
        if (!broker.hasController()
                || broker.isSuspect()
                || broker.logEndSince(polledNanos) == StartPoint.UNKNOWN
                || confirmedMarks.getOrDefault(broker, -1L) == mark
                || !asked.add(broker)) {
            return;
        }
        admin.epochs(broker)
                .whenCompleteAsync(
                        (epochs, fault) -> {
                            long known = broker.logState().term().epoch();
                            if (fault != null) {
                                LOG.debug("broker={} does not report its epochs: {}", broker, fault.toString());
                            } else if (MasterTerm.latestEpoch(epochs) > known) {
                                broker.wasAway();
                                CompletionStage<Void> unused = commitLogs.refreshMark(broker);
                            } else {
                                confirmedMarks.put(broker, mark);
                            }
                            asked.remove(broker);
                        },
                        owner);
    }
}
