// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.mqtt.ds.capability.BrokerVersion;
import org.apache.rocketmq.mqtt.ds.capability.Finding;
import org.apache.rocketmq.mqtt.ds.capability.Requirement;
import org.apache.rocketmq.mqtt.ds.capability.SendSupport;

/**
 * What the master of a broker supports. Immutable.
 *
 * @param indexesAfterFlush queues only get flushed messages
 * @param indexesAfterSlaves queues only get messages that all slaves in sync have
 * @param waitsForSlave a send is answered with success only if a slave has the message
 * @param retention how long the broker keeps messages, unless its disk is full
 */
public record BrokerCapabilities(
        String version,
        List<Finding> findings,
        boolean hasLightQueues,
        boolean filtersByProperty,
        boolean indexesAfterFlush,
        SendSupport sends,
        boolean indexesAfterSlaves,
        boolean waitsForSlave,
        Duration retention) {

    /** Until a broker is asked, it is assumed to meet all requirements. */
    public static final BrokerCapabilities UNKNOWN =
            new BrokerCapabilities("unknown version", List.of(), true, true, false, SendSupport.UNKNOWN);

    /** For a master that does not depend on slaves. */
    public BrokerCapabilities(
            String version,
            List<Finding> findings,
            boolean hasLightQueues,
            boolean filtersByProperty,
            boolean indexesAfterFlush,
            SendSupport sends) {
        this(
                version,
                findings,
                hasLightQueues,
                filtersByProperty,
                indexesAfterFlush,
                sends,
                false,
                false,
                BrokerFacts.DEFAULT_RETENTION);
    }

    static BrokerCapabilities of(BrokerFacts facts) {
        List<Finding> findings = Requirement.checkAll(facts);
        return new BrokerCapabilities(
                facts.versionText(),
                findings,
                Finding.allowDelivery(findings),
                !facts.hasConfiguration() || facts.isOn("enablePropertyFilter"),
                facts.setting("flushDiskType").map("SYNC_FLUSH"::equals).orElse(false),
                SendSupport.of(facts),
                facts.isOn("enableControllerMode") && facts.isOn("allAckInSyncStateSet"),
                facts.waitsForSlave(),
                facts.retention());
    }

    public boolean hasTieredStorage() {
        return findings.stream().anyMatch(finding -> finding.key().equals(Finding.TIERED_STORAGE));
    }

    /** Whether the broker may tell its replication status. */
    boolean tellsLogEnd() {
        return BrokerVersion.parse(version)
                .filter(known -> !known.isBefore(5, 0, 0))
                .isPresent();
    }

    boolean knowsRecalls() {
        return BrokerVersion.parse(version)
                .filter(known -> !known.isBefore(5, 3, 2))
                .isPresent();
    }

    /** Whether the request for the end of a queue creates it, so that it counts against a limit. */
    boolean createsQueuesWhenAsked() {
        return BrokerVersion.parse(version)
                .filter(known -> known.isBefore(5, 5, 0))
                .isPresent();
    }

    /** Whether one request tells the ends of many light queues, and creates none. */
    boolean tellsManyEnds() {
        return BrokerVersion.parse(version)
                .filter(known -> !known.isBefore(5, 5, 0))
                .isPresent();
    }

    public BrokerCapabilities withoutPropertyFilter() {
        return new BrokerCapabilities(
                version,
                findings,
                hasLightQueues,
                false,
                indexesAfterFlush,
                sends,
                indexesAfterSlaves,
                waitsForSlave,
                retention);
    }
}
