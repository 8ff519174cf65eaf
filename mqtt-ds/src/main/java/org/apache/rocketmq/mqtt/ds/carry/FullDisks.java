// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerAdmin;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RuntimeInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the brokers that will soon delete messages of any age. The deletion keeps their disks near 85 %, so they refuse nothing, and no
 * backlog gets old enough for a {@link Pass}.
 */
final class FullDisks {
    static final int ALERT_PERCENT = 80;

    private static final Logger LOG = LoggerFactory.getLogger(FullDisks.class);

    /** A broker never deletes its last file, so a short log is safe on a disk that other programs have filled. */
    private static final long SHORTEST_LOG = 100 << 20;

    private FullDisks() {}

    /** Never fails. A broker that does not answer has its own alert. */
    static CompletionStage<Risks> among(Collection<Broker> brokers, BrokerAdmin admin) {
        return Stages.found(
                        brokers.stream().map(each -> nameIfFull(each, admin)).toList())
                .thenApply(names -> {
                    Risks risks = new Risks();
                    names.forEach(name -> risks.add(Risks.Reason.DISK_FILLING, name));
                    return risks;
                });
    }

    private static CompletionStage<Optional<String>> nameIfFull(Broker broker, BrokerAdmin admin) {
        return admin.runtimeInfo(broker)
                .thenApply(figures -> Optional.of(broker.name()).filter(name -> isFull(figures)))
                .exceptionally(fault -> {
                    LOG.debug("broker={} does not tell how full its disk is: {}", broker, fault.toString());
                    return Optional.empty();
                });
    }

    private static boolean isFull(Map<String, String> figures) {
        return 100 * RuntimeInfo.usedShareOfDisk(figures) >= ALERT_PERCENT
                && RuntimeInfo.logEnd(figures) - RuntimeInfo.logStart(figures) >= SHORTEST_LOG;
    }
}
