// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import java.time.Duration;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;

/**
 * The settings on which the guarantees depend.
 *
 * @param isByDevice whether the second level of a topic chooses its broker, and not the first
 * @param features those that {@code compatibleWith} allows
 * @param keepsAcknowledged whether acknowledgements wait for a slave, and no broker loses power
 */
public record Limits(
        Duration lease,
        Duration commitInterval,
        Duration retryInterval,
        int brokers,
        boolean isByDevice,
        int maxInflight,
        Set<Feature> features,
        boolean keepsAcknowledged) {}
