// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.SERVICE;

import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.meta.command.Homes;

/** How several gateways work together. */
final class ClusterKeys {
    static final int SECRET_LENGTH = 16;

    /** Nodes derive a key from the secret, against which every host that reaches them can test guesses. */
    static final int NODE_SECRET_LENGTH = 32;

    private ClusterKeys() {}

    static final KeySection GATEWAYS = new KeySection(SERVICE, "Cluster of gateways");
    static final Key<List<String>> NODES = GATEWAYS.key("clusterNodes", "", Syntax.hostsOrNone(8081))
            .describe(
                    "The three nodes that contain the metadata, with port 8081 by default; the same on each host, also on further gateways; see docs/operation/cluster.md.");
    static final Key<List<String>> META_MEMBERS = GATEWAYS.key("metaAddr", "", Syntax.addressesOrNone())
            .describe(
                    "`selfAddress` of each separate metadata member, in place of `clusterNodes`; without both, the gateway is alone.");
    static final Key<List<List<String>>> META_GROUPS = GATEWAYS.key(
                    "metaGroups", "", Syntax.partitionsOrNone(Homes.MOST_PARTITIONS - 1))
            .describe(
                    "Members of further metadata groups, which share the sessions and retained messages; groups can be appended, but never removed; see docs/operation/metadata-groups.md.");
    static final Key<String> SECRET = GATEWAYS.secret(
                    "clusterSecret",
                    new Syntax<>(
                            "at least " + SECRET_LENGTH + " characters, or " + NODE_SECRET_LENGTH
                                    + " with clusterNodes",
                            Syntax.longTextOrNone(SECRET_LENGTH).parser()))
            .describe(
                    "Secret that all gateways and separate members share, such as the output of `openssl rand -hex 32`; needed with `metaAddr` or `clusterNodes`.");
    static final Key<String> OTHER_SECRET = GATEWAYS.secret("otherClusterSecret", SECRET.syntax())
            .describe("Secret that is accepted too while `clusterSecret` changes; see docs/operation/recovery.md.");
    static final Key<Boolean> TLS_OPTIONAL = GATEWAYS.key("clusterTlsOptional", "false", Syntax.flag())
            .describe(
                    "Whether others may connect with or without certificates while `metaTls`, `peerTls` or `frontTls` changes; see docs/operation/security.md.");
    static final Key<String> NODE_NAME = GATEWAYS.key("nodeName", "", Syntax.nodeName())
            .describe(
                    "Unique name of this gateway; empty: its entry in `clusterNodes`, or generated at the first start and kept in `nodeDirectory`.");
    static final Key<HostAndPort> PEER_ADDRESS = GATEWAYS.key("peerAddress", "", Syntax.hostAndPortOrNone())
            .describe(
                    "Where other gateways reach this one; empty: `csRpcPort` at the address that faces the metadata members.");
    static final Key<Integer> PEER_PORT = GATEWAYS.key("csRpcPort", "7001", Syntax.number(0, 65_535))
            .describe("Port for other gateways; 0: any free port.");
    static final Key<String> PEER_BIND_ADDRESS = GATEWAYS.key("peerBindAddress", "0.0.0.0", Syntax.host())
            .describe("Address on which `csRpcPort` listens, and from which this gateway connects to others.");
    static final Key<Duration> META_TIMEOUT = GATEWAYS.key("metaTimeoutMs", "30000", Syntax.millis(100, 600_000))
            .describe("How long the gateway waits at start for the metadata.");
    static final Key<Duration> SWEEP_INTERVAL = GATEWAYS.key(
                    "sweepIntervalMs", "30000", Syntax.millis(1_000, 3_600_000))
            .describe("How often the gateway looks for messages that no other gateway announced.");

    static final KeySection PEER_TLS_FILES = new KeySection(SERVICE, "TLS between gateways");
    static final Key<Boolean> PEER_TLS = PEER_TLS_FILES
            .key("peerTls", "false", Syntax.flag())
            .describe(
                    "Whether TLS between gateways uses your certificates, instead of a key derived from `clusterSecret`; the same for the whole cluster.");
    static final Key<String> PEER_TLS_CERTIFICATE = PEER_TLS_FILES
            .key("peerTlsCertificate", "", Syntax.pathOrNone())
            .describe("PEM file of this gateway's certificate; empty: `metaTlsCertificate`.");
    static final Key<String> PEER_TLS_KEY = PEER_TLS_FILES
            .key("peerTlsKey", "", Syntax.pathOrNone())
            .describe("PEM file of the private key for that certificate: PKCS#8; empty: `metaTlsKey`.");
    static final Key<String> PEER_TLS_TRUST = PEER_TLS_FILES
            .key("peerTlsTrust", "", Syntax.pathOrNone())
            .describe("PEM file of the authority that signs only certificates of gateways; empty: `metaTlsTrust`.");

    static final KeySection INSTALLATION = new KeySection(SERVICE, "Extensions and files");
    static final Key<String> EXTENSION = INSTALLATION
            .key("extension", "", Syntax.className())
            .describe(
                    "Spring configuration class with beans that replace parts of the gateway; see docs/start/installation.md.");
    static final Key<String> NODE_DIRECTORY = INSTALLATION
            .key("nodeDirectory", "data/node", Syntax.path())
            .describe("Folder for the name of this gateway, its audit log and its charts.");
    static final Key<String> COMPATIBLE_WITH = INSTALLATION
            .key("compatibleWith", "none", Syntax.format())
            .describe(
                    "Format to which you can go back after an upgrade: gateways write nothing newer; see docs/operation/upgrade.md.");
    static final Key<Boolean> SECRET_FILES_OPEN = INSTALLATION
            .key("secretFilesOpen", "false", Syntax.flag())
            .describe(
                    "Whether the gateway starts, with a warning, if all users of the host can read files with secrets.");
    static final Key<Boolean> REFUSE_EXAMPLE_SECRETS = INSTALLATION
            .key("refuseExampleSecrets", "true", Syntax.flag())
            .describe("Whether a secret from an example, such as `change-me`, stops the start.");
}
