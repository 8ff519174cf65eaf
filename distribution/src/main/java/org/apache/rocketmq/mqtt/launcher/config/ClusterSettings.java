// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.apache.rocketmq.mqtt.cs.peer.PeerSettings;

/** Reads how this gateway and the other gateways of its cluster reach each other. */
final class ClusterSettings {

    private ClusterSettings() {}

    /** Empty if this gateway is alone. */
    static Optional<PeerSettings> of(Validation checked) {
        ClusterTls.Choice tls = ClusterTls.ofPeers(checked);
        List<String> members = members(checked);
        if (members.isEmpty()) {
            return Optional.empty();
        }
        String secret = secret(checked);
        if (!tls.accepted().equals(AlsoAccepted.NOTHING)) {
            checked.warn(
                    "otherClusterSecret or clusterTlsOptional is set (expected: only until all nodes have the new settings)");
        }
        Optional<String> advertised = advertised(checked, members);
        return secret.isEmpty() || advertised.isEmpty()
                ? Optional.empty()
                : Optional.of(new PeerSettings(
                                checked.get(ClusterKeys.PEER_BIND_ADDRESS),
                                checked.get(ClusterKeys.PEER_PORT),
                                advertised.get(),
                                secret,
                                tls.used().orElse(null))
                        .with(tls.accepted())
                        .withLease(checked.get(MetaKeys.NODE_LEASE)));
    }

    /** The addresses of the metadata members; empty if this gateway is alone. */
    static List<String> members(Validation checked) {
        return checked.get(membersKey(checked));
    }

    private static Key<List<String>> membersKey(Validation checked) {
        return checked.get(ClusterKeys.NODES).isEmpty() ? ClusterKeys.META_MEMBERS : ClusterKeys.NODES;
    }

    /** It is a fault if it is empty, or too short for nodes. */
    static String secret(Validation checked) {
        String secret = checked.get(ClusterKeys.SECRET);
        int least =
                checked.get(ClusterKeys.NODES).isEmpty() ? ClusterKeys.SECRET_LENGTH : ClusterKeys.NODE_SECRET_LENGTH;
        String expected = "at least " + least + " characters, the same for all gateways, because "
                + membersKey(checked).name() + " is set";
        if (secret.isEmpty()) {
            checked.fault(ClusterKeys.SECRET, "not set (expected: " + expected + "). " + ClusterSecret.LINE_TO_ADD);
        } else if (secret.length() < least) {
            checked.fault(ClusterKeys.SECRET, "(secret)", expected);
        }
        if (checked.find(ClusterKeys.OTHER_SECRET)
                .filter(other -> other.length() < least)
                .isPresent()) {
            checked.fault(ClusterKeys.OTHER_SECRET, "(secret)", expected);
        }
        return secret;
    }

    /** Where others reach this gateway: {@code host:port}, or {@code host} for the port on which it listens. */
    private static Optional<String> advertised(Validation checked, List<String> members) {
        Optional<InetAddress> bound = checked.address(ClusterKeys.PEER_BIND_ADDRESS);
        HostAndPort set = checked.get(ClusterKeys.PEER_ADDRESS);
        if (!set.host().isEmpty()) {
            return Optional.of(set.port() > 0 ? set.host() + ":" + set.port() : set.host());
        }
        Optional<String> found = bound.flatMap(address -> OwnAddress.find(address, members));
        if (bound.isPresent() && found.isEmpty()) {
            checked.fault(
                    ClusterKeys.PEER_ADDRESS,
                    "not set, and this host has only loopback addresses",
                    "host or host:port, as the other gateways reach this one");
        }
        return found.map(host -> checked.instead(ClusterKeys.PEER_ADDRESS, host, "it faces the metadata members"));
    }
}
