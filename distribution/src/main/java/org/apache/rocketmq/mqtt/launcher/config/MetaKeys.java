// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.META;

import java.time.Duration;
import java.util.List;

/** The metadata: sessions, retained messages, wills and subscriptions. */
final class MetaKeys {
    private MetaKeys() {}

    static final KeySection METADATA = new KeySection(META, "Metadata");
    static final Key<Duration> SESSION_EXPIRY = METADATA.key(
                    "sessionExpirySeconds", "604800", Syntax.seconds(1, Integer.MAX_VALUE))
            .describe(
                    "How long a session is kept while its client is not connected; the same for all members and gateways.");
    static final Key<String> DIRECTORY = METADATA.key("metaDirectory", "data/meta", Syntax.path())
            .describe("Folder for the metadata of one gateway or member.");
    static final Key<Duration> NODE_LEASE = METADATA.key("nodeLeaseMs", "10000", Syntax.millis(1_000, 600_000))
            .describe(
                    "How long a gateway may be silent before others publish its wills; the same for all members and gateways.");
    static final Key<Duration> ROUTE_GRACE = METADATA.key("routeGraceMs", "5000", Syntax.millis(0, 3_600_000))
            .describe("How long a gateway keeps a topic filter after its last subscriber left.");
    static final Key<Integer> SNAPSHOT_ENTRIES = METADATA.key(
                    "snapshotEntries", "10000", Syntax.number(100, 100_000_000))
            .describe(
                    "Raft log entries between two snapshots, or up to five times as many within a minute; fewer if they exceed 256 MB.");

    static final KeySection MEMBER = new KeySection(META, "Separate metadata member (`bin/meta.sh`)");
    static final Key<String> SELF = MEMBER.key("selfAddress", "", Syntax.addressOrNone())
            .describe(
                    "Address on which this member listens, and where members and gateways reach it; on a node, its entry of `clusterNodes`, if it cannot find that by its addresses.");
    static final Key<List<String>> MEMBERS_ADDRESS = MEMBER.key("membersAddress", "", Syntax.addressesOrNone())
            .describe("`selfAddress` of all members of a new group; `bin/meta.sh members` changes an existing group.");
    static final Key<Integer> EXPORTER_PORT = MEMBER.key("metaExporterPort", "9091", Syntax.number(0, 65_535))
            .describe("HTTP port for `/metrics`, `/status`, `/healthz` and `/readyz` of the member; 0: any free port.");
    static final Key<String> EXPORTER_ADDRESS = MEMBER.key("metaExporterAddress", "127.0.0.1", Syntax.host())
            .describe(
                    "Address on which `metaExporterPort` listens; if other hosts can reach it, set `adminToken` too.");

    static final KeySection META_TLS_FILES = new KeySection(META, "TLS to metadata members");
    static final Key<Boolean> TLS = META_TLS_FILES
            .key("metaTls", "false", Syntax.flag())
            .describe(
                    "Whether TLS to members uses your certificates, instead of a key derived from `clusterSecret`; the same for all members and gateways.");
    static final Key<String> TLS_CERTIFICATE = META_TLS_FILES
            .key("metaTlsCertificate", "", Syntax.pathOrNone())
            .describe("PEM file of the certificate of this gateway, or of this member for the host in `selfAddress`.");
    static final Key<String> TLS_KEY = META_TLS_FILES
            .key("metaTlsKey", "", Syntax.pathOrNone())
            .describe("PEM file of the private key for that certificate: PKCS#8.");
    static final Key<String> TLS_TRUST = META_TLS_FILES
            .key("metaTlsTrust", "", Syntax.pathOrNone())
            .describe("PEM file of the authority that signs only certificates of members and gateways.");
}
