// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import java.time.Duration;

/**
 * The settings on which the guarantees depend.
 *
 * @param routeRequests whether other gateways copy the messages of a gateway without metadata
 * @param keepsAcknowledged whether acknowledgements wait for a slave, and no broker loses power
 */
public record Limits(
        Duration lease,
        Duration commitInterval,
        Duration retryInterval,
        int brokers,
        boolean routeRequests,
        boolean keepsAcknowledged) {}
