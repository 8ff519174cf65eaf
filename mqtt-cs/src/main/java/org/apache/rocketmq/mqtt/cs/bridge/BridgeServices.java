// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.cs.ClientLimits;
import org.apache.rocketmq.mqtt.cs.Ports;

/**
 * What the bridges of a gateway share. Safe for any thread.
 *
 * @param clients of this cluster, among which a bridge must not find itself
 */
public record BridgeServices(
        Host host,
        Ports ports,
        PublishStore store,
        ClientLimits limits,
        ClientDirectory clients,
        RemoteClient remote,
        Counters counters) {

    /** The metrics of all bridges. */
    public record Counters(
            Meters.Counter stored,
            Meters.Counter deadLetters,
            Meters.Counter failures,
            Meters.Counter unwanted,
            Meters.Counter notStored,
            Meters.Counter expired,
            Meters.Counter ofOutage) {
        public Counters(Meters meters) {
            this(
                    meters.counter("mqtt_bridge_received", "result", "stored"),
                    meters.counter("mqtt_bridge_received", "result", "dead_letter"),
                    meters.counter("mqtt_bridge_failures"),
                    meters.discard("bridge_unwanted"),
                    meters.discard("bridge_not_stored"),
                    meters.discard("bridge_expired"),
                    meters.discard("bridge_outage"));
        }
    }
}
