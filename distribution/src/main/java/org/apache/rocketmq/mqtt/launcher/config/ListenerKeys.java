// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.CONNECT;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TlsSettings;

/** Where and how clients connect. */
final class ListenerKeys {
    private ListenerKeys() {}

    static final KeySection PORTS = new KeySection(CONNECT, "Ports for clients");
    static final Key<OptionalInt> MQTT_PORT =
            PORTS.key("mqttPort", "1883", Syntax.portOrOff()).describe("Port for MQTT over TCP; 0: any free port.");
    static final Key<OptionalInt> MQTT_TLS_PORT =
            PORTS.key("mqttTlsPort", "off", Syntax.portOrOff()).describe("Port for MQTT over TLS, usually 8883.");
    static final Key<OptionalInt> MQTT_WS_PORT = PORTS.key("mqttWsPort", "off", Syntax.portOrOff())
            .describe(
                    "Port for MQTT over WebSocket, usually 8888; if it is not set, `--embedded` opens 8888 if that is free.");
    static final Key<OptionalInt> MQTT_WSS_PORT = PORTS.key("mqttWssPort", "off", Syntax.portOrOff())
            .describe("Port for MQTT over WebSocket and TLS, usually 8443.");
    static final Key<OptionalInt> MQTT_QUIC_PORT = PORTS.key("mqttQuicPort", "off", Syntax.portOrOff())
            .describe("UDP port for MQTT over QUIC, usually 14567.");
    static final Key<String> BIND_ADDRESS = PORTS.key("bindAddress", "0.0.0.0", Syntax.host())
            .describe(
                    "Address on which these ports listen; `127.0.0.1`: only for this host. With `--embedded`, that is the default, and another address needs a login.");
    static final Key<String> WEB_SOCKET_PATH = PORTS.key("webSocketPath", Listener.ANY_PATH, Syntax.webSocketPath())
            .describe("Path of the URL for WebSocket connections; `*`: any path.");
    static final Key<List<Network>> PROXY_FROM = PORTS.key("proxyFrom", "", Syntax.networks())
            .describe(
                    "Load balancers; connections from them must begin with a PROXY protocol header, all others must not.");
    static final Key<Boolean> PROXY_CERTIFICATE_NAMES = PORTS.key("proxyCertificateNames", "false", Syntax.flag())
            .describe(
                    "Whether `auth=x509` accepts the common name of a certificate that such a load balancer has verified.");
    static final Key<List<Network>> FORWARDED_FROM = PORTS.key("forwardedFrom", "", Syntax.networks())
            .describe("HTTP proxies whose header `X-Forwarded-For` names the client of a WebSocket.");
    static final Key<Duration> DRAIN_WILL_DELAY = PORTS.key("drainWillDelaySeconds", "60", Syntax.seconds(0, 86_400))
            .describe("How long the will of a client waits when a stopping gateway or front disconnects it.");
    static final Key<Duration> MOVE_TIMEOUT = PORTS.key("moveTimeoutSeconds", "180", Syntax.seconds(1, 86_400))
            .describe(
                    "How long a connection at a front waits for its next gateway. Then it is closed, and its will is published.");
    static final Key<Boolean> MOVE_AFTER_EACH_PACKET = PORTS.key("moveAfterEachPacket", "false", Syntax.flag())
            .describe("Only for tests: whether a connection at a front moves after each packet of its client.");
    static final Key<String> SERVER_REFERENCE = PORTS.key("serverReference", "", Syntax.anyText())
            .describe(
                    "Other gateways, `host:port` separated by spaces; when this gateway stops, it refers MQTT 5.0 clients to them.");
    static final Key<String> LISTENERS = PORTS.key("listeners", "", Syntax.listeners())
            .describe("More listeners, for example `plant=tls://10.0.0.1:8884?client=required`. `&` separates options, "
                    + "which are in docs/guides/tls.md.");

    static final KeySection TLS = new KeySection(CONNECT, "TLS for clients");
    static final Key<String> TLS_CERTIFICATE = TLS.key("tlsCertificate", "", Syntax.pathOrNone())
            .describe("PEM file of the gateway's certificate, with its intermediate certificates.");
    static final Key<String> TLS_KEY = TLS.key("tlsKey", "", Syntax.pathOrNone())
            .describe("PEM file of the private key for that certificate: PKCS#8, without a password.");
    static final Key<String> TLS_CLIENT_AUTH = TLS.key(
                    "tlsClientAuth", "none", Syntax.oneOf("none", "optional", "required"))
            .describe("Whether clients can or must have a certificate.");
    static final Key<String> TLS_CLIENT_CA = TLS.key("tlsClientCa", "", Syntax.pathOrNone())
            .describe("PEM file of the authorities that sign client certificates.");
    static final Key<Boolean> TLS_LIST_AUTHORITIES = TLS.key("tlsListAuthorities", "false", Syntax.flag())
            .describe("Whether the handshake names these authorities, which can be too much for a small device.");
    static final Key<String> TLS_CRL = TLS.key("tlsCrl", "", Syntax.pathOrNone())
            .describe("PEM or DER file with the revocation lists of these authorities; empty: no check.");
    static final Key<List<String>> TLS_PROTOCOLS = TLS.key(
                    "tlsProtocols", String.join(",", TlsSettings.PROTOCOLS), Syntax.someOf(TlsSettings.PROTOCOLS))
            .describe("Accepted versions of TLS.");
    static final Key<List<String>> TLS_CIPHERS = TLS.key(
                    "tlsCiphers", String.join(",", TlsSettings.CIPHERS), Syntax.ciphers())
            .describe("Accepted cipher suites, the preferred ones first.");
    static final Key<String> TLS_LIBRARY = TLS.key("tlsLibrary", "auto", Syntax.oneOf("auto", "boringssl", "jdk"))
            .describe(
                    "What encrypts connections; `auto`: BoringSSL, unless clients can have certificates; see docs/guides/tls.md.");
    static final Key<Duration> TLS_HANDSHAKE_TIMEOUT = TLS.key(
                    "tlsHandshakeTimeoutMs", "30000", Syntax.millis(0, 600_000))
            .describe(
                    "How long a handshake of TLS or QUIC may take, before `connectTimeoutMs` begins; 0: that time includes it.");
    static final Key<Duration> TLS_RELOAD = TLS.key("tlsReloadSeconds", "30", Syntax.seconds(0, 86_400))
            .describe("How often the gateway looks for changes in these files; 0: never.");
}
