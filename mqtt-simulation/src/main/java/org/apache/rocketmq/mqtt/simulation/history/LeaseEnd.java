// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

/** When the metadata applied the last renewal of a gateway's lease, and when it ended that lease. */
public record LeaseEnd(String node, long renewed, long ended) {}
