// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.NoPeers;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.Stalls;

/**
 * The interfaces through which the MQTT server reaches RocketMQ, the metadata and the other nodes.
 *
 * @param pauses detects pauses of this process; the MQTT server calls its {@code tick}
 */
public record Ports(
        MessageStore store,
        LightQueues queues,
        RouteTable routes,
        SessionStore sessions,
        WillStore wills,
        RetainedStore retained,
        RetryStore retries,
        Authenticator authenticator,
        Authorizer authorizer,
        Meters meters,
        Peers peers,
        Nodes nodes,
        PauseDetector pauses,
        ClientEvents events,
        Tracer tracer) {

    /** Marks the ports that a deprecated constructor created. */
    private static final ClientEvents NOT_GIVEN = new ClientEvents() {
        @Override
        public boolean areUsed() {
            return false;
        }

        @Override
        public void add(ClientEvent event) {}
    };

    /** @deprecated use the constructor with all ports */
    @Deprecated
    public Ports(
            MessageStore store,
            LightQueues queues,
            RouteTable routes,
            SessionStore sessions,
            WillStore wills,
            RetainedStore retained,
            RetryStore retries,
            Authenticator authenticator,
            Authorizer authorizer,
            Meters meters,
            Peers peers,
            Nodes nodes,
            Stalls stalls) {
        this(
                store,
                queues,
                routes,
                sessions,
                wills,
                retained,
                retries,
                authenticator,
                authorizer,
                meters,
                peers,
                nodes,
                stalls,
                NOT_GIVEN,
                Tracer.NONE);
    }

    /** @deprecated use the constructor with all ports */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public Ports(
            MessageStore store,
            LightQueues queues,
            RouteTable routes,
            SessionStore sessions,
            WillStore wills,
            RetainedStore retained,
            RetryStore retries,
            Authenticator authenticator,
            Meters meters) {
        this(
                store,
                queues,
                routes,
                sessions,
                wills,
                retained,
                retries,
                authenticator,
                Authorizer.OPEN,
                meters,
                new NoPeers(),
                new SingleNode("this"),
                new Stalls());
    }

    /** @deprecated use {@link #pauses} */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public PauseDetector stalls() {
        return pauses;
    }

    /** Whether a deprecated constructor created these ports. Its caller knows no bans, events or traces. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isIncomplete() {
        return events == NOT_GIVEN;
    }
}
