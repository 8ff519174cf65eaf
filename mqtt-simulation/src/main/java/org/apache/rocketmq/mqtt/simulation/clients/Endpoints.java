// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.net.InetSocketAddress;
import java.util.List;
import org.apache.rocketmq.mqtt.simulation.history.Connection;

/** Where clients connect. Gateways and their AMQP listeners are in the order of their indexes. */
public record Endpoints(
        List<InetSocketAddress> gateways, List<InetSocketAddress> fronts, List<InetSocketAddress> amqp) {
    InetSocketAddress mqtt(int choice) {
        int index = choice % (gateways.size() + fronts.size());
        return index < gateways.size() ? gateways.get(index) : fronts.get(index - gateways.size());
    }

    int gateway(int choice) {
        int index = choice % (gateways.size() + fronts.size());
        return index < gateways.size() ? index : Connection.UNKNOWN_GATEWAY;
    }
}
