// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.tls.Pem;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.apache.rocketmq.mqtt.cs.peer.PeerSettings;
import org.apache.rocketmq.mqtt.meta.member.SecretCertificate;

/**
 * The nodes of a cluster, each of which is a gateway that contains a metadata member.
 *
 * @param addresses {@code host:port} of each member
 * @param self the entry that this process is, if the list has it; empty: the process looks for its own addresses
 * @param directory folder for the metadata, if this process is a node
 * @param setting what to change for other addresses, for messages
 * @param hasPeerAddress whether {@code peerAddress} is set
 */
public record NodeList(
        List<String> addresses,
        Optional<String> self,
        String secret,
        Path directory,
        String setting,
        boolean hasPeerAddress,
        AlsoAccepted accepted) {

    /** Empty without {@code clusterNodes}. */
    static Optional<NodeList> of(Validation checked) {
        List<String> addresses = checked.get(ClusterKeys.NODES);
        if (addresses.isEmpty()) {
            return Optional.empty();
        }
        for (Key<List<String>> other : List.of(ClusterKeys.META_MEMBERS, MetaKeys.MEMBERS_ADDRESS)) {
            if (!checked.get(other).isEmpty()) {
                checked.fault(
                        other,
                        String.join(",", checked.get(other)),
                        "only one of the two: " + other.name() + " is for separate members, and nodes have "
                                + checked.setting(ClusterKeys.NODES));
            }
        }
        if (!checked.get(ClusterKeys.META_GROUPS).isEmpty() && !checked.get(MetaKeys.TLS)) {
            checked.fault(MetaKeys.TLS, "false", "true, because clusterNodes and metaGroups are set");
        }
        return Optional.of(new NodeList(
                addresses,
                checked.find(MetaKeys.SELF).map(address -> address.toLowerCase(Locale.ROOT)),
                ClusterSettings.secret(checked),
                checked.resolve(checked.get(MetaKeys.DIRECTORY)),
                checked.setting(ClusterKeys.NODES),
                !checked.get(ClusterKeys.PEER_ADDRESS).host().isEmpty(),
                ClusterTls.ofMetadata(checked).accepted()));
    }

    /**
     * The files for connections to and between the members. Writes those that derive from secrets to a folder.
     *
     * @param configured those of {@code metaTls}
     */
    public TlsFiles tls(Path folder, Optional<TlsFiles> configured) throws IOException {
        TlsFiles optional = accepted.optionalTls();
        if (configured.isPresent() && optional == null) {
            return configured.get();
        }
        TlsFiles derived = SecretCertificate.write(folder, secret, addresses);
        TlsFiles own = configured.orElse(derived);
        List<X509Certificate> authorities = optional == null ? List.of() : Pem.certificates(optional.trust());
        return new TlsFiles(
                own.certificate(),
                own.key(),
                SecretCertificate.trustAlso(derived, accepted.secret(), addresses, authorities));
    }

    /** Finds the own address again. A node may have read its settings before the names of the others had addresses. */
    public PeerSettings withCurrentAddress(PeerSettings peers) {
        if (hasPeerAddress) {
            return peers;
        }
        return Optional.ofNullable(new InetSocketAddress(peers.host(), 0).getAddress())
                .flatMap(bound -> OwnAddress.find(bound, addresses))
                .map(peers::withAdvertised)
                .orElse(peers);
    }

    /** Without the secret. */
    @Override
    public String toString() {
        return "NodeList" + addresses;
    }
}
