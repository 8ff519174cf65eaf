// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.compat;

import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.Ports;

/**
 * What sessions and groups may use, given the oldest release that can run in the cluster. No other class of the
 * protocols knows a {@link Feature}. An answer can only turn to the present format. Safe for any thread; cheap.
 */
public record UsableFeatures(Nodes nodes) {
    /** Why something is refused. */
    public static final String NOT_YET = Feature.NOT_YET;

    private static final long SEARCH_NANOS = TimeUnit.SECONDS.toNanos(4);

    public static UsableFeatures of(Ports ports) {
        return new UsableFeatures(ports.nodes());
    }

    public boolean hasNamedQueues() {
        return nodes.allSupport(Feature.NAMED_QUEUES);
    }

    /** Whether each holder of a queue knows dead letters, limits and priorities. */
    public boolean hasQueuePolicies() {
        return nodes.allSupport(Feature.FLEETS);
    }

    /** Whether all gateways know conditions of bindings, links of exchanges, and further routing keys of a message. */
    public boolean hasConditions() {
        return nodes.allSupport(Feature.FLEETS);
    }

    /** Whether a stored session may refer to a retained message in place of a copy. */
    public boolean hasRetainedReferences() {
        return nodes.allSupport(Feature.FLEETS);
    }

    /** Whether the next gateway of a session completes a key that was reserved for a message of QoS 2. */
    public boolean hasReservedKeys() {
        return nodes.allSupport(Feature.FLEETS);
    }

    /** Whether the next gateway of a session knows a packet id that was reserved for a message to the client. */
    public boolean hasReservedIds() {
        return nodes.allSupport(Feature.FORMAT_5);
    }

    /** Whether the next gateway of a session leaves a packet id unused whose PUBREL was given up. */
    public boolean hasRetiredIds() {
        return nodes.allSupport(Feature.FORMAT_6);
    }

    /** Earlier releases forget in a crash that they have sent a message of QoS 2 from memory. */
    public boolean sendsQos2FromMemory() {
        return nodes.allSupport(Feature.FLEETS);
    }

    /** The stamp of a login that moves; 0 if the next gateway may not read it. */
    public long stampOf(Person person) {
        return nodes.allSupport(Feature.FLEETS) ? person.stamp() : 0;
    }

    /** The time for a gateway that does not say that it still searches for the holder of a group. */
    public long silentSearchNanos() {
        return nodes.allSupport(Feature.FLEETS) ? 0 : SEARCH_NANOS;
    }

    /** Whether another gateway may have refused a question because it does not know it. */
    public boolean isUnknownQuestion(Throwable fault) {
        return GatewayException.of(fault).isRemoteRefusal() && !nodes.allSupport(Feature.FLEETS);
    }
}
