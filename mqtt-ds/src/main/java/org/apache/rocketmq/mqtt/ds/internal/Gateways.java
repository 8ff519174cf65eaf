// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;

/** The gateway nodes: which are up, the connections to them, and the assignment of shared work. */
public record Gateways(Nodes nodes, Peers peers, Duties duties) {}
