// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one member of a partition of the metadata.
 *
 * @param self address of this member, {@code host:port}. Empty for a single member inside a gateway, which opens no
 *     port
 * @param members addresses of all members, including this one; empty for a single member inside a gateway
 * @param directory folder for the Raft log, the state and snapshots of this member only
 * @param timing lease, expiry and snapshot intervals
 * @param tls certificate of this member and the trusted authorities; null for connections without TLS or authentication
 * @param listenHost host on which the member listens; empty for that of {@code self}
 * @param isOfNode whether {@code members} are the nodes of a cluster, which complete their partition without an operator
 */
public record MetaSettings(
        String self,
        List<String> members,
        Path directory,
        Timing timing,
        @Nullable TlsFiles tls,
        String listenHost,
        boolean isOfNode) {

    public MetaSettings {
        members = List.copyOf(members);
        if (members.isEmpty() != self.isEmpty()) {
            throw new IllegalArgumentException(
                    "self: \"" + self + "\", members: " + members + " (expected: both or none of them)");
        }
        checkMembers(members);
        if (!self.isEmpty() && !members.contains(self)) {
            throw new IllegalArgumentException("self: " + self + " (expected: one of the members " + members + ")");
        }
    }

    /** Creates settings for a separate member. */
    public MetaSettings(String self, List<String> members, Path directory, Timing timing, @Nullable TlsFiles tls) {
        this(self, members, directory, timing, tls, "", false);
    }

    /** Creates settings for a single member inside a gateway, without a port. */
    public static MetaSettings alone(Path directory) {
        return new MetaSettings("", List.of(), directory, Timing.DEFAULT, null);
    }

    /** A copy with other intervals. */
    public MetaSettings with(Timing changed) {
        return new MetaSettings(self, members, directory, changed, tls, listenHost, isOfNode);
    }

    /** A copy with other files for TLS. */
    public MetaSettings withTls(@Nullable TlsFiles changed) {
        return new MetaSettings(self, members, directory, timing, changed, listenHost, isOfNode);
    }

    /** The host on which the member listens. Not for a member that is alone. */
    public String boundHost() {
        return listenHost.isEmpty() ? host(self) : listenHost;
    }

    /** The configuration key that lists the members, for messages. */
    public String listKey() {
        return isOfNode ? "clusterNodes" : "membersAddress";
    }

    /** Whether this is a single member that only its own process uses. */
    public boolean isAlone() {
        return members.isEmpty();
    }

    /** @throws IllegalArgumentException if an address is not {@code host:port}, or occurs twice */
    public static void checkMembers(List<String> members) {
        members.forEach(MetaSettings::port);
        if (Set.copyOf(members).size() != members.size()) {
            throw new IllegalArgumentException("members: " + members + " (expected: each once)");
        }
    }

    /** @throws IllegalArgumentException if the address is not {@code host:port} */
    public static String host(String address) {
        int colon = address.lastIndexOf(':');
        if (colon < 1) {
            throw new IllegalArgumentException("member address: \"" + address + "\" (expected: host:port)");
        }
        return address.substring(0, colon);
    }

    /** Whether a host is given by its name, and not by an IP address. */
    public static boolean isName(String host) {
        return !host.startsWith("[") && !host.matches("[0-9]+(\\.[0-9]+){3}");
    }

    /** @throws IllegalArgumentException if the address is not {@code host:port} */
    public static int port(String address) {
        String digits = address.substring(host(address).length() + 1);
        if (!digits.matches("[0-9]{1,5}") || Integer.parseInt(digits) < 1 || Integer.parseInt(digits) > 65_535) {
            throw new IllegalArgumentException(
                    "member address: \"" + address + "\" (expected: host:port, with a port of 1..65535)");
        }
        return Integer.parseInt(digits);
    }

    /**
     * The intervals for leases, expiry and snapshots.
     *
     * @param sessionExpiry time after which a stored session without a connection is deleted
     * @param nodeLease time after which a node that does not renew its lease is dead
     * @param routeGrace time for which a filter without subscribers on a node keeps its route
     * @param snapshotEvery minimum number of log entries between two snapshots
     */
    public record Timing(Duration sessionExpiry, Duration nodeLease, Duration routeGrace, long snapshotEvery) {

        public static final Timing DEFAULT =
                new Timing(Duration.ofDays(7), Duration.ofSeconds(10), Duration.ofSeconds(5), 10_000);

        public Timing {
            atLeast("sessionExpiry", sessionExpiry, Duration.ofSeconds(1));
            atLeast("nodeLease", nodeLease, Duration.ofMillis(100));
            atLeast("routeGrace", routeGrace, Duration.ZERO);
            if (snapshotEvery < 1) {
                throw new IllegalArgumentException("snapshotEvery: " + snapshotEvery + " (expected: >= 1)");
            }
        }

        private static void atLeast(String name, Duration value, Duration least) {
            if (value.compareTo(least) < 0) {
                throw new IllegalArgumentException(
                        name + ": " + value.toMillis() + " ms (expected: >= " + least.toMillis() + " ms)");
            }
        }
    }
}
