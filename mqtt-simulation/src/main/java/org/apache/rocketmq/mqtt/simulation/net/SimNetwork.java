// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.net;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;

/** Owns the links between the machines of a world. Each fault ends by itself, and faults may overlap. */
public final class SimNetwork {
    /** Bytes that a partition has held arrive within this time after its end. */
    public static final Duration MAX_RETRANSMISSION = Duration.ofSeconds(1);

    public record Traffic(long writes, long bytes) {}

    private record Direction(Machine from, Machine to) {}

    private final World world;
    private final Map<Direction, Link> links = new LinkedHashMap<>();
    private final Map<SimProcess, Sockets> sockets = new LinkedHashMap<>();
    private final Map<Machine, Ports> ports = new HashMap<>();

    public SimNetwork(World world) {
        this.world = world;
    }

    public World world() {
        return world;
    }

    public Sockets of(SimProcess process) {
        return sockets.computeIfAbsent(process, key -> new Sockets(this, key));
    }

    /** A message of a model, in order and with the delays of TCP. It runs on {@link SimProcess#loop} of the receiver. */
    public void send(SimProcess from, SimProcess to, Runnable onArrival) {
        of(from).send(to, onArrival);
    }

    /** Holds the packets of one direction. Connections stay open, and new ones hang. */
    public void block(Machine from, Machine to, Duration time) {
        link(from, to).block(time);
    }

    public void partition(Machine one, Machine other, Duration time) {
        block(one, other, time);
        block(other, one, time);
    }

    public void isolate(Machine machine, Duration time) {
        world.machines().stream()
                .filter(other -> !other.equals(machine))
                .forEach(other -> partition(machine, other, time));
    }

    /** Packets that are sent within {@code time} arrive later by {@code extra}, even if the sender gives up. */
    public void delay(Machine from, Machine to, Duration extra, Duration time) {
        link(from, to).delay(extra, time);
    }

    /** Resets the connections between two machines, and loses the bytes on their way. */
    public void reset(Machine one, Machine other) {
        for (Sockets each : sockets.values()) {
            each.sever(link(one, other));
            each.sever(link(other, one));
        }
    }

    /** Requests arrive, but a connection is reset when the server writes to it. */
    public void loseAnswers(Machine client, Machine server, Duration time) {
        link(server, client).resetAnswers(time);
    }

    /** For models without sockets, which must drop their answers themselves. */
    public boolean losesAnswers(Machine client, Machine server) {
        return link(server, client).resetsAnswers();
    }

    public boolean isReachable(Machine from, Machine to) {
        return !link(from, to).isBlocked();
    }

    public void heal() {
        links.values().forEach(Link::heal);
    }

    /** Counts the writes and bytes between machines. Both parameters are prefixes of machine names. */
    public Traffic traffic(String from, String to) {
        long writes = 0;
        long bytes = 0;
        for (Map.Entry<Direction, Link> each : links.entrySet()) {
            if (each.getKey().from.name().startsWith(from)
                    && each.getKey().to.name().startsWith(to)) {
                writes += each.getValue().writes;
                bytes += each.getValue().bytes;
            }
        }
        return new Traffic(writes, bytes);
    }

    Link link(Machine from, Machine to) {
        return links.computeIfAbsent(new Direction(from, to), key -> new Link(from, to));
    }

    Ports ports(Machine machine) {
        return ports.computeIfAbsent(machine, key -> new Ports());
    }
}
