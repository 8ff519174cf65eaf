// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.host.HostName;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.NodeList;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.member.MemberFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this host is one of {@code clusterNodes}. Each search looks the names up again, and blocks.
 *
 * @param lookup the addresses of a name; empty if it has none yet
 * @param hostName the name that this host gives itself; empty if it is not known
 */
public record NodeSearch(
        NodeList nodes, Function<String, List<InetAddress>> lookup, Predicate<InetAddress> isLocal, String hostName) {

    private static final Logger LOG = LoggerFactory.getLogger(NodeSearch.class);

    private static final String ALL_ADDRESSES = "0.0.0.0";

    public NodeSearch(NodeList nodes) {
        this(nodes, HostName.Resolver.SYSTEM::addressesOf, NodeSearch::isOfThisHost, nameOfThisHost());
    }

    /** What this process is. */
    public sealed interface Role {
        /** For operators. */
        String text();
    }

    /** It contains the member {@code self}. */
    public record Node(String self, String listenHost) implements Role {
        @Override
        public String text() {
            return "this is the node " + self + " of clusterNodes";
        }
    }

    /** It is a gateway without a member, until a later search finds it in the list. */
    public record PlainGateway(String text) implements Role {}

    /** It must be a node, so it does not start before a search finds it. */
    public record Unknown(String text) implements Role {}

    /** @throws ConfigurationException if waiting would not help */
    public Role run() {
        return nodes.self().map(this::byEntry).orElseGet(this::byAddresses);
    }

    private Role byEntry(String self) {
        if (!nodes.addresses().contains(self)) {
            String text = "selfAddress " + self + " is none of clusterNodes";
            if (MemberFiles.hasMetadata(nodes.directory())) {
                throw new ConfigurationException(despiteMetadata(text));
            }
            return new PlainGateway(text + ", so this is a gateway without a member");
        }
        String host = MetaSettings.host(self);
        List<InetAddress> found = lookup.apply(host);
        if (found.stream().anyMatch(isLocal)) {
            return node(self, found);
        }
        if (!MetaSettings.isName(host)) {
            throw new ConfigurationException("selfAddress: " + self + " (expected: an address of this host)");
        }
        return new Unknown(leadsElsewhere(host, found) + " (expected: an address of this host)");
    }

    private static String leadsElsewhere(String host, List<InetAddress> found) {
        return "the name " + host + " of this node "
                + (found.isEmpty()
                        ? "has no address"
                        : "leads to " + found.get(0).getHostAddress());
    }

    private Role byAddresses() {
        Map<String, List<InetAddress>> own = new TreeMap<>();
        List<String> unresolved = new ArrayList<>();
        List<String> namesakes = new ArrayList<>();
        for (String entry : nodes.addresses()) {
            String host = MetaSettings.host(entry);
            List<InetAddress> found = lookup.apply(host);
            if (found.stream().anyMatch(isLocal)) {
                own.put(entry, found);
            } else if (isNameOfThisHost(host)) {
                namesakes.add(leadsElsewhere(host, found));
            } else if (found.isEmpty()) {
                unresolved.add(host);
            }
        }
        if (own.isEmpty() && !namesakes.isEmpty()) {
            return new Unknown(namesakes.get(0) + " (expected: an address of this host; or, for a gateway without a "
                    + "member, a selfAddress that is none of clusterNodes)");
        }
        if (own.size() > 1) {
            throw new ConfigurationException(
                    "clusterNodes: " + String.join(" and ", own.keySet())
                            + " lead to this host (expected: one entry for each host; or selfAddress with the entry of this node)");
        }
        String text = "none of clusterNodes leads to this host"
                + (unresolved.isEmpty() ? "" : " (no address yet: " + String.join(", ", unresolved) + ")");
        return own.entrySet().stream()
                .findFirst()
                .map(entry -> node(entry.getKey(), entry.getValue()))
                .orElseGet(() -> MemberFiles.hasMetadata(nodes.directory())
                        ? new Unknown(despiteMetadata(text))
                        : new PlainGateway(text + ", so this is a gateway without a member"));
    }

    /** Either name may lack its domain. */
    private boolean isNameOfThisHost(String host) {
        String listed = host.replaceFirst("\\.?$", ".");
        String own = hostName.toLowerCase(Locale.ROOT) + ".";
        return MetaSettings.isName(host) && (listed.startsWith(own) || own.startsWith(listed));
    }

    private String despiteMetadata(String text) {
        return text + ", but " + nodes.directory()
                + " has metadata (expected: this host in the list; or, for a gateway "
                + "without a member, move that folder away)";
    }

    /** Debian maps the name of a host to 127.0.1.1, while the other hosts reach it at an address that it cannot know. */
    private Role node(String self, List<InetAddress> found) {
        String host = MetaSettings.host(self);
        InetAddress address = found.stream().filter(isLocal).findFirst().orElseThrow();
        boolean isHidden = address.isLoopbackAddress()
                && MetaSettings.isName(host)
                && !host.equals("localhost")
                && nodes.addresses().stream()
                        .filter(entry -> !entry.equals(self))
                        .flatMap(entry -> lookup.apply(MetaSettings.host(entry)).stream())
                        .noneMatch(InetAddress::isLoopbackAddress);
        return new Node(self, isHidden ? ALL_ADDRESSES : address.getHostAddress());
    }

    /** The JDK tells the name only if it has an address. Linux always does. */
    private static String nameOfThisHost() {
        Path ofKernel = Path.of("/proc/sys/kernel/hostname");
        try {
            return Files.isReadable(ofKernel)
                    ? Files.readAllLines(ofKernel).stream().findFirst().orElse("")
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            LOG.debug("the name of this host is not known", e);
            return "";
        }
    }

    /** To bind the address would prove nothing: hosts with a floating address may bind every address. */
    static boolean isOfThisHost(InetAddress address) {
        try {
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            throw new ConfigurationException("the addresses of this host cannot be read: " + e);
        }
    }
}
