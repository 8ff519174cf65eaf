// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.SERVICE;

import java.util.List;
import java.util.OptionalInt;

/** How fronts and gateways work together. A front also reads the keys for listeners, connection limits and monitoring. */
final class FrontKeys {
    private FrontKeys() {}

    static final KeySection FRONTS = new KeySection(SERVICE, "Fronts");
    static final Key<OptionalInt> LINK_PORT = FRONTS.key("frontLinkPort", "off", Syntax.portOrOff())
            .describe("Port of the gateway for fronts, usually 7002; see docs/operation/front.md.");
    static final Key<String> LINK_ADDRESS = FRONTS.key("frontLinkAddress", "", Syntax.hostOrNone())
            .describe("Address on which `frontLinkPort` listens; empty: `bindAddress`.");
    static final Key<String> SECRET = FRONTS.secret("frontSecret", Syntax.longTextOrNone(16))
            .describe("Secret that all fronts and their gateways share, such as the output of `openssl rand -hex 32`.");
    static final Key<String> OTHER_SECRET = FRONTS.secret("otherFrontSecret", SECRET.syntax())
            .describe("Secret that gateways accept too while `frontSecret` changes.");
    static final Key<List<String>> GATEWAYS = FRONTS.key("frontGateways", "", Syntax.addressesOrNone())
            .describe(
                    "Gateways of the front, with their `frontLinkPort`; each address of a name counts. A gateway that reads this key leaves the ports for MQTT to the front.");
    static final Key<String> NAME = FRONTS.key("frontName", "", Syntax.nodeName())
            .describe("Unique name of this front in the status and in alerts; empty: its host and its first port.");
    static final Key<Integer> EXPORTER_PORT = FRONTS.key("frontExporterPort", "9092", Syntax.number(0, 65_535))
            .describe("HTTP port for the monitoring pages of the front, on `exporterAddress`; 0: any free port.");
    static final Key<Boolean> TLS = FRONTS.key("frontTls", "false", Syntax.flag())
            .describe(
                    "Whether TLS between fronts and gateways uses your certificates, instead of a key derived from `frontSecret`; the same for all.");
    static final Key<String> TLS_CERTIFICATE = FRONTS.key("frontTlsCertificate", "", Syntax.pathOrNone())
            .describe("PEM file of the certificate of this front or gateway.");
    static final Key<String> TLS_KEY = FRONTS.key("frontTlsKey", "", Syntax.pathOrNone())
            .describe("PEM file of the private key for that certificate: PKCS#8, without a password.");
    static final Key<String> TLS_TRUST = FRONTS.key("frontTlsTrust", "", Syntax.pathOrNone())
            .describe("PEM file of the authority that signs only certificates of fronts and gateways.");
}
