// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The processes of a cluster and their addresses. A process listens on {@code 127.block.0.n}. The link from process m
 * to it listens on {@code 127.block.m.n}, with the same port. Each process has a hosts file of its own, in which the
 * names of the others lead to its links.
 *
 * @param block second byte of every address
 * @param furtherGroups of the metadata, beside the root
 * @param ports one for each {@link Port}, one for the replication of each broker and of the slave, and one for the
 *     controller
 */
record Layout(
        int block,
        int gateways,
        int brokers,
        int furtherGroups,
        Replication replication,
        Wiring wiring,
        List<Integer> ports) {
    static final int MEMBERS = 3;

    /** Where the links of the load program begin. */
    static final String CLIENTS = "clients";

    static final Node NAMES = new Node(Role.NAMES, 1);
    static final Node FRONT = new Node(Role.FRONT, 1);

    /** The broker that may have a slave. In controller mode, the names of the two do not tell which is the master. */
    static final Node REPLICATED = new Node(Role.BROKER, 1);

    /**
     * In the order in which they are started. The base is added to the number of a process, which gives the last byte of
     * its address.
     */
    enum Role {
        NAMES(50),
        BROKER(30),
        SLAVE(40),
        META(20),
        GATEWAY(10),
        FRONT(60);

        private final int base;

        Role(int base) {
            this.base = base;
        }
    }

    /** What a process listens for. All processes use the same ports, each on its own address. */
    enum Port {
        MQTT,
        PEERS,
        /** Status and metrics. */
        PAGES,
        /** Requests to a metadata member, a broker or the name server; links of the front to a gateway. */
        SERVICE,
        AMQP
    }

    /**
     * One process.
     *
     * @param number from 1
     */
    record Node(Role role, int number) {
        static Node named(String name) {
            String[] roleAndNumber = name.split("-", 2);
            Role role = Role.valueOf(roleAndNumber[0].toUpperCase(Locale.ROOT));
            return new Node(role, Integer.parseInt(roleAndNumber[1]));
        }

        /** The name in the hosts files. */
        String host() {
            return this + ".faults";
        }

        /** Of a broker or its slave. */
        String brokerName() {
            return new Node(Role.BROKER, number).toString();
        }

        private int octet() {
            return role.base + number;
        }

        /** For example "gateway-1". */
        @Override
        public String toString() {
            return role.name().toLowerCase(Locale.ROOT) + "-" + number;
        }
    }

    /** @param from name of a process, or {@link #CLIENTS} */
    record Link(String from, Node to) {}

    boolean proxied() {
        return wiring != Wiring.DIRECT;
    }

    boolean hasFront() {
        return wiring == Wiring.FRONT;
    }

    List<Node> nodes() {
        return Stream.of(Role.values()).flatMap(role -> nodes(role).stream()).toList();
    }

    List<Node> nodes(Role role) {
        int count = switch (role) {
            case GATEWAY -> gateways;
            case META -> MEMBERS * (1 + furtherGroups);
            case BROKER -> brokers;
            case SLAVE -> replication == Replication.NONE ? 0 : 1;
            case NAMES -> 1;
            case FRONT -> hasFront() ? 1 : 0;
        };
        return IntStream.rangeClosed(1, count).mapToObj(i -> new Node(role, i)).toList();
    }

    /** The members of each group of the metadata, beginning with the root. */
    List<List<Node>> groups() {
        return IntStream.rangeClosed(0, furtherGroups)
                .mapToObj(group -> nodes(Role.META).subList(group * MEMBERS, (group + 1) * MEMBERS))
                .toList();
    }

    List<Node> root() {
        return groups().get(0);
    }

    List<Node> groupOf(Node member) {
        return groups().get((member.number() - 1) / MEMBERS);
    }

    /** The first broker and its slave. */
    List<Node> replicas() {
        return Stream.concat(Stream.of(REPLICATED), nodes(Role.SLAVE).stream()).toList();
    }

    /** Clients and gateways reach all others through links, and members reach members. Brokers have none. */
    List<Link> links() {
        List<Link> links = new ArrayList<>();
        if (proxied()) {
            nodes(Role.GATEWAY).forEach(gateway -> links.add(new Link(CLIENTS, gateway)));
            nodes(Role.GATEWAY).forEach(from -> nodes().forEach(to -> links.add(new Link(from.toString(), to))));
            nodes(Role.META).forEach(from -> groupOf(from).forEach(to -> links.add(new Link(from.toString(), to))));
            links.removeIf(link ->
                    link.from().equals(link.to().toString()) || link.to().equals(FRONT));
        }
        return links;
    }

    @SuppressWarnings("EnumOrdinal") // the ports are in this order
    int port(Port port) {
        return ports.get(port.ordinal());
    }

    /** Each broker has another one, since RocketMQ listens for slaves on every address. */
    int replicationPort(Node broker) {
        int index = broker.role() == Role.SLAVE ? brokers : broker.number() - 1;
        return ports.get(Port.values().length + index);
    }

    /** Address and port of the controller, which is a part of the name server. */
    String controller() {
        return address(NAMES) + ":" + ports.get(Port.values().length + brokers + 1);
    }

    String address(Node node) {
        return "127." + block + ".0." + node.octet();
    }

    /** Where the proxy of a link listens. */
    InetSocketAddress entrance(Link link) {
        int from = link.from().equals(CLIENTS) ? 1 : Node.named(link.from()).octet();
        return new InetSocketAddress(
                "127." + block + "." + from + "." + link.to().octet(), port(link));
    }

    /** Where a link leads to. */
    InetSocketAddress exit(Link link) {
        return new InetSocketAddress(address(link.to()), port(link));
    }

    /** What a process or client connects to. */
    InetSocketAddress way(Link link) {
        return links().contains(link) ? entrance(link) : exit(link);
    }

    /** Where clients, or the front, reach the gateways. */
    List<InetSocketAddress> waysToGateways() {
        return nodes(Role.GATEWAY).stream()
                .map(gateway -> way(new Link(CLIENTS, gateway)))
                .toList();
    }

    /** The port for AMQP on the same address as this one for MQTT. */
    InetSocketAddress amqp(InetSocketAddress mqtt) {
        return new InetSocketAddress(mqtt.getAddress(), port(Port.AMQP));
    }

    private int port(Link link) {
        boolean gateway = link.to().role() == Role.GATEWAY;
        Port ofClients = hasFront() ? Port.SERVICE : Port.MQTT;
        return port(!gateway ? Port.SERVICE : link.from().equals(CLIENTS) ? ofClients : Port.PEERS);
    }

    /** The hosts file of one process. */
    String hosts(Node of) {
        StringBuilder file = new StringBuilder("127.0.0.1 localhost\n");
        for (Node node : nodes()) {
            InetSocketAddress way = way(new Link(of.toString(), node));
            file.append(way.getHostString()).append(' ').append(node.host()).append('\n');
        }
        return file.toString();
    }

    /** Host and port as other processes know them. */
    String name(Node node, Port port) {
        return node.host() + ":" + port(port);
    }
}
