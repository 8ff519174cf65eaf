// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.health.Failure;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState.Room;
import org.apache.rocketmq.mqtt.ds.broker.topology.Replica;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem.Cause;

/** Names the problems of a broker from its present state. */
final class BrokerDiagnosis {

    private BrokerDiagnosis() {}

    static List<BrokerProblem> of(Broker broker, long nowNanos) {
        List<BrokerProblem> problems = new ArrayList<>(0);
        Failure failure = broker.outage.get().failure();
        GatewayException denial = broker.denial;
        if (failure == null && denial != null) {
            failure = Failure.denied(String.valueOf(denial.getMessage()));
        }
        Broker.OutdatedMaster outdated = broker.outdatedMaster;
        if (!broker.hasMaster()) {
            problems.add(problem(broker, broker.isListed() ? Cause.NO_MASTER : Cause.AWAY, ""));
        } else if (broker.rebuildsQueues) {
            problems.add(problem(broker, Cause.SLOW, "it rebuilds its queues after a start"));
        } else if (outdated != null && broker.hasOutdatedMaster()) {
            problems.add(problem(broker, Cause.OUTDATED_MASTER, outdated.how()));
        } else if (failure != null) {
            problems.add(problem(broker, failure.cause(), failure.detail()));
        } else if (broker.symptoms.unreplicated().isLong(nowNanos)) {
            problems.add(problem(broker, Cause.TOO_FEW_REPLICAS, "only the master has the new messages"));
        } else if (broker.symptoms.lateSends().isLong(nowNanos)) {
            problems.add(problem(broker, Cause.SLOW, "it needs more than a second for each message"));
        }
        if (broker.answers() && broker.index.isStalled()) {
            problems.add(problem(broker, Cause.INDEX_STALLED, ""));
        } else if (broker.answers() && broker.index.isBehind()) {
            problems.add(problem(broker, Cause.INDEX_BEHIND, ""));
        }
        List<String> refused = broker.answers()
                ? broker.refusals.describe()
                : broker.refusalsOfSlaves.describe().stream()
                        .map(each -> "at a slave, " + each)
                        .toList();
        if (!refused.isEmpty()) {
            problems.add(problem(broker, Cause.REFUSES_READS, String.join("; ", refused)));
        }
        if (broker.logState().room() != Room.AMPLE) {
            problems.add(ofLog(broker));
        }
        List<Replica> slaves = broker.slaves();
        if (!broker.answers() && !slaves.isEmpty() && broker.replicas.willing(slaves) == null) {
            problems.add(problem(broker, Cause.SLAVE_REFUSES, ""));
        }
        return problems;
    }

    /** For a broker with little or no room in its log. */
    static BrokerProblem ofLog(Broker broker) {
        Cause cause = broker.logState().isExhausted() ? Cause.LOG_TOO_LONG : Cause.LOG_NEARS_LIMIT;
        return problem(broker, cause, "8,192 log generations");
    }

    private static BrokerProblem problem(Broker broker, Cause cause, String detail) {
        return new BrokerProblem(broker.name(), broker.address(), cause, detail);
    }
}
