// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.peer.PeerSettings;
import org.apache.rocketmq.mqtt.meta.MetaSettings;

/** All addresses on which a process listens. If one cannot be bound, the message names the setting to change. */
public record ListenSettings(List<Entry> entries) {

    private static final int FIRST_PORT_WITHOUT_ROOT = 1_024;

    /**
     * An address on which the process listens.
     *
     * @param host where to set another host, for example {@code bindAddress in conf/connect.conf}
     * @param port where to set another port
     */
    record Entry(InetSocketAddress address, String host, String port) {

        private boolean overlaps(InetSocketAddress other) {
            return address.getPort() == other.getPort()
                    && (address.equals(other)
                            || address.getHostString().equals(other.getHostString())
                            || isAny(address)
                            || isAny(other));
        }

        private static boolean isAny(InetSocketAddress address) {
            return address.getAddress() != null && address.getAddress().isAnyLocalAddress();
        }
    }

    static ListenSettings ofGateway(
            Validation checked,
            List<Listener> listeners,
            AdminSettings admin,
            Optional<PeerSettings> peers,
            Optional<LinkSettings> fronts) {
        List<Entry> entries = entries(checked, listeners);
        fronts.ifPresent(link ->
                entries.add(entry(checked, link.address(), LinkSettings.hostKey(checked), FrontKeys.LINK_PORT)));
        entries.add(entry(checked, admin.address(), AdminKeys.ADDRESS, AdminKeys.PORT));
        peers.map(set -> new InetSocketAddress(set.host(), set.port()))
                .ifPresent(address ->
                        entries.add(entry(checked, address, ClusterKeys.PEER_BIND_ADDRESS, ClusterKeys.PEER_PORT)));
        return new ListenSettings(entries);
    }

    static ListenSettings ofMember(Validation checked, String self, AdminSettings admin) {
        InetSocketAddress address = new InetSocketAddress(MetaSettings.host(self), MetaSettings.port(self));
        return new ListenSettings(List.of(
                entry(checked, address, MetaKeys.SELF, MetaKeys.SELF),
                entry(checked, admin.address(), MetaKeys.EXPORTER_ADDRESS, MetaKeys.EXPORTER_PORT)));
    }

    static ListenSettings ofFront(Validation checked, List<Listener> listeners, AdminSettings admin) {
        List<Entry> entries = entries(checked, listeners);
        entries.add(entry(checked, admin.address(), AdminKeys.ADDRESS, FrontKeys.EXPORTER_PORT));
        return new ListenSettings(entries);
    }

    /** The member of a node, which learns its address only at the start. */
    public static ListenSettings ofNode(InetSocketAddress address, NodeList nodes) {
        return new ListenSettings(List.of(new Entry(address, nodes.setting(), nodes.setting())));
    }

    private static List<Entry> entries(Validation checked, List<Listener> listeners) {
        List<Entry> entries = new ArrayList<>();
        for (Listener each : listeners) {
            Key<?> port = ListenerSettings.keyOf(checked, each);
            Key<?> host = port.equals(ListenerKeys.LISTENERS) ? port : ListenerKeys.BIND_ADDRESS;
            entries.add(entry(checked, new InetSocketAddress(each.host(), each.port()), host, port));
        }
        return entries;
    }

    private static Entry entry(Validation checked, InetSocketAddress address, Key<?> host, Key<?> port) {
        return new Entry(address, checked.setting(host), checked.setting(port));
    }

    /**
     * Describes why an address of these settings cannot be bound.
     *
     * @param reason from the operating system
     */
    public String describe(InetSocketAddress address, String reason) {
        String host = address.getHostString();
        List<Entry> found =
                entries.stream().filter(entry -> entry.overlaps(address)).toList();
        String expected = found.isEmpty() ? "" : " (expected: " + expected(address, found) + ")";
        return "cannot listen on " + (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort() + ": "
                + reason + expected;
    }

    /** @param found the settings with this address; a name in them may have got another address since */
    private static String expected(InetSocketAddress address, List<Entry> found) {
        if (address.isUnresolved() || !isOfThisHost(address.getAddress())) {
            return "an address of this host; set " + found.get(0).host();
        }
        if (found.size() > 1) {
            return found.stream().map(Entry::port).collect(Collectors.joining("; ", "different ports; set ", ""));
        }
        String free =
                address.getPort() < FIRST_PORT_WITHOUT_ROOT ? "a free port, at least 1024 without root" : "a free port";
        return free + "; set " + found.get(0).port();
    }

    private static boolean isOfThisHost(InetAddress address) {
        try {
            return address.isAnyLocalAddress()
                    || address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return true; // not known, and a port in use is the usual reason
        }
    }
}
