// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Change;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Successor;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.cs.Gauge;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.event.ClientAddresses;
import org.apache.rocketmq.mqtt.cs.event.DeadLetterReporter;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;
import org.apache.rocketmq.mqtt.cs.session.connection.Ticket;

/** Numbers the events of the clients of this node, and finds the address of a client's next connection. Thread-safe. */
final class NodeEvents {

    private final Host host;
    /** Connections with a stored session. */
    final Gauge stored;

    private final ClientEvents events;
    private final ConnectionRegistry registry;
    private final ClientAddresses addresses;
    private final AtomicLong sequence = new AtomicLong();

    NodeEvents(Host host, Ports ports, ConnectionRegistry registry) {
        this.host = host;
        this.stored = new Gauge(ports.meters(), "mqtt_connections_stored");
        this.events = ports.events();
        this.registry = registry;
        this.addresses = new ClientAddresses(ports.peers(), this::addressOf);
    }

    private String addressOf(ClientId client) {
        ConnectionSlot slot = registry.find(client);
        return slot == null ? "" : slot.address();
    }

    /** Creates the next event. */
    ClientEvent event(ConnectionSlot slot, Change change) {
        return new ClientEvent(
                slot.claim().client(), slot.firstEpoch, sequence.incrementAndGet(), host.millis(), change);
    }

    Ticket.Events soFar(ConnectionSlot slot) {
        return new Ticket.Events(slot.firstEpoch, slot.connectedAtMillis, sequence.get());
    }

    void continueAfter(Ticket.Events earlier, ConnectionSlot slot) {
        slot.firstEpoch = earlier.epoch();
        slot.connectedAtMillis = earlier.connectedAtMillis();
        sequence.accumulateAndGet(earlier.sequence(), Math::max);
    }

    /** Reports a disconnect when the gateway of the next connection has told its address. */
    void addWithAddress(ClientEvent event, String gateway) {
        Disconnected change = (Disconnected) event.change();
        CompletionStage<Void> _ = addresses
                .find(event.client(), gateway)
                .thenAccept(address -> events.add(new ClientEvent(
                        event.client(),
                        event.epoch(),
                        event.sequence(),
                        event.atMillis(),
                        new Disconnected(
                                change.connection(),
                                change.reason(),
                                change.detail(),
                                new Successor(gateway, address)))));
    }

    /** The same store, which also reports dead letters. */
    RetryStore reporting(RetryStore store) {
        return new DeadLetterReporter(store, (client, letter) -> {
            ConnectionSlot slot = events.areUsed() ? registry.find(client) : null;
            if (slot != null) {
                events.add(event(slot, letter));
            }
        });
    }
}
