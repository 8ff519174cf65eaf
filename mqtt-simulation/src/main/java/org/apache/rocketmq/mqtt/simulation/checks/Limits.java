// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import java.time.Duration;
import java.util.Set;
import org.apache.rocketmq.mqtt.simulation.history.Profile;

/**
 * The settings on which the guarantees depend.
 *
 * @param brokerBy the values that this key has during the run
 * @param keepsAcknowledged whether acknowledgements wait for a slave, and no broker loses power
 * @param isUpgrading whether the gateways keep to the format of the last release
 */
public record Limits(
        Duration lease,
        Duration commitInterval,
        Duration retryInterval,
        Duration drainWillDelay,
        int gateways,
        int brokers,
        Set<String> brokerBy,
        int maxInflight,
        int maxBeforeFirstAnswer,
        boolean keepsAcknowledged,
        boolean isUpgrading) {
    /** How many messages of QoS 1 and 2 a client may have in flight. */
    int window(Profile client) {
        return client.isMqtt5() ? Math.min(client.window(), maxInflight) : maxInflight;
    }
}
