// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.util.Map;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RuntimeInfo;
import org.apache.rocketmq.mqtt.ds.capability.BrokerVersion;

/** The cheapest request for the end of a broker's log. For its runtime info, RocketMQ 5 reads a timer wheel of 38 MB. */
public enum LogEndRequest {
    /** RocketMQ 4.9, and a broker that has not answered yet. */
    RUNTIME_INFO,
    /** RocketMQ 5. */
    REPLICATION_STATUS,
    /** RocketMQ 5 without a replication status, as with DLedger. */
    COSTLY_RUNTIME_INFO;

    public static LogEndRequest of(Map<String, String> runtimeInfo) {
        boolean isVersion5 = BrokerVersion.parse(RuntimeInfo.version(runtimeInfo))
                .filter(version -> version.major() >= 5)
                .isPresent();
        return isVersion5 ? REPLICATION_STATUS : RUNTIME_INFO;
    }
}
