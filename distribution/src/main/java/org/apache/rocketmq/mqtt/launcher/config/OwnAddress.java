// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the address of this host for the other gateways. */
final class OwnAddress {

    private static final Logger LOG = LoggerFactory.getLogger(OwnAddress.class);

    private OwnAddress() {}

    /** The bound address, or the one on the route to a metadata member, or the first that is not loopback. */
    static Optional<String> find(InetAddress bound, List<String> members) {
        if (!bound.isAnyLocalAddress()) {
            return Optional.of(text(bound));
        }
        List<InetAddress> routes = members.stream().flatMap(OwnAddress::facing).toList();
        // Debian maps the name of this host to 127.0.1.1, which says nothing about members with unresolved names.
        boolean isComplete = routes.size() == members.size()
                || !members.stream().map(MetaSettings::host).allMatch(MetaSettings::isName);
        return routes.stream()
                .filter(address -> !address.isLoopbackAddress())
                .findFirst()
                .or(() -> routes.stream().findFirst().filter(loopback -> isComplete))
                .or(OwnAddress::firstOfAll)
                .or(() -> routes.stream().findFirst())
                .map(OwnAddress::text);
    }

    /** The local address on the route to a member. A datagram socket finds it without sending anything. */
    private static Stream<InetAddress> facing(String member) {
        try (DatagramSocket socket = new DatagramSocket()) {
            InetAddress there = InetAddress.getByName(MetaSettings.host(member));
            socket.connect(new InetSocketAddress(there, MetaSettings.port(member)));
            InetAddress here = socket.getLocalAddress();
            return here.isAnyLocalAddress() ? Stream.empty() : Stream.of(here);
        } catch (IOException e) {
            LOG.debug("no route to member={}", member, e);
            return Stream.empty();
        }
    }

    private static Optional<InetAddress> firstOfAll() {
        try {
            return NetworkInterface.networkInterfaces()
                    .filter(OwnAddress::isUp)
                    .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                    .min(Comparator.comparing(Inet6Address.class::isInstance));
        } catch (SocketException e) {
            LOG.debug("cannot read the addresses of this host", e);
            return Optional.empty();
        }
    }

    private static boolean isUp(NetworkInterface network) {
        try {
            return network.isUp() && !network.isLoopback();
        } catch (SocketException e) {
            LOG.debug("cannot read the state of interface={}", network.getName(), e);
            return false;
        }
    }

    /** With brackets for IPv6. */
    private static String text(InetAddress address) {
        String text = address.getHostAddress();
        return text.contains(":") ? "[" + text + "]" : text;
    }
}
