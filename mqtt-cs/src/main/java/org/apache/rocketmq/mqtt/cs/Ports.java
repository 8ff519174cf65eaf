// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;

/**
 * The interfaces through which the MQTT server reaches RocketMQ, the metadata and the other nodes.
 *
 * @param retained what subscribers read; writes go through {@code retainedOrder}
 * @param memory shared with {@code queues}
 * @param pauses detects pauses of this process; the MQTT server calls its {@code tick}
 */
public record Ports(
        MessageStore store,
        LightQueues queues,
        RouteTable routes,
        SessionStore sessions,
        WillStore wills,
        RetainedStore retained,
        RetainedOrder retainedOrder,
        RetryStore retries,
        Authenticator authenticator,
        Authorizer authorizer,
        MemoryBudget memory,
        Meters meters,
        Peers peers,
        Nodes nodes,
        PauseDetector pauses,
        ClientEvents events,
        Tracer tracer) {}
