// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.cs.TestSettings.tls;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.ProxyTrust;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ListenerSettingsTest {

    private static final Map<String, String> TLS =
            Map.of("MQTT_TLS_CERTIFICATE", "server.pem", "MQTT_TLS_KEY", "server.key");

    @TempDir
    Path home = Path.of("");

    @BeforeEach
    void makeFiles() throws IOException {
        for (String name : List.of("server.pem", "server.key", "ca.pem", "list.crl", "other.pem")) {
            Files.createFile(home.resolve(name));
        }
    }

    private TlsSettings usualTls() {
        return tls(home.resolve("server.pem"), home.resolve("server.key"));
    }

    @Test
    void plainTcpIsTheDefault() {
        assertThat(listeners(Map.of())).containsExactly(Listener.tcp("mqtt", "0.0.0.0", 1_883));
    }

    @Test
    void aListenerCanBeReservedForATenant() {
        assertThat(listeners(Map.of("MQTT_LISTENERS", "plant=tcp://127.0.0.1:1884?tenant=acme")))
                .extracting(Listener::tenant)
                .containsExactly(Tenant.DEFAULT, new Tenant("acme"));
        assertThat(faults(Map.of("MQTT_LISTENERS", "plant=tcp://127.0.0.1:1884?tenant=Acme"), Map.of()))
                .singleElement()
                .asString()
                .contains("plant: tenant: not a name");
    }

    @Test
    void eachKindOfTrustInProxiesHasItsOwnSetting() {
        Map<String, String> balanced =
                Map.of("MQTT_PROXY_FROM", "10.0.0.1", "MQTT_MQTT_WS_PORT", "8888", "MQTT_AUTH", "x509");
        assertThat(listeners(balanced)).extracting(Listener::proxyTrust).containsOnly(ProxyTrust.NONE);

        assertThat(
                        listeners(
                                balanced,
                                Map.of(
                                        "MQTT_FORWARDED_FROM",
                                        "10.0.0.2",
                                        "MQTT_PROXY_CERTIFICATE_NAMES",
                                        "true",
                                        "MQTT_LISTENERS",
                                        "a=ws://127.0.0.1:1?forwarded=none&certname=false,b=ws://127.0.0.1:2?forwarded=10.0.0.3&proxy=none")))
                .extracting(Listener::proxyTrust)
                .containsExactly(
                        new ProxyTrust(List.of(), true),
                        new ProxyTrust(List.of(Network.parse("10.0.0.2")), true),
                        ProxyTrust.NONE,
                        new ProxyTrust(List.of(Network.parse("10.0.0.3")), false));
    }

    @Test
    void refusesNamesFromALoadBalancerIfLoginsNeedMore() {
        Map<String, String> named =
                Map.of("MQTT_PROXY_FROM", "10.0.0.1", "MQTT_PROXY_CERTIFICATE_NAMES", "true", "MQTT_AUTH", "x509");
        for (Map<String, String> more : List.of(
                Map.of("MQTT_X509_NAME", "dns"), Map.of("MQTT_X509_TENANT", "ou"), Map.of("MQTT_AUTH", "anonymous"))) {
            assertThat(faults(named, more)).singleElement().asString().contains("passes on only the common name");
        }
    }

    @Test
    void eachPortIsAListener() {
        List<Listener> listeners = listeners(
                Map.of(
                        "MQTT_BIND_ADDRESS", "127.0.0.1",
                        "MQTT_MQTT_TLS_PORT", "8883",
                        "MQTT_MQTT_WS_PORT", "8888",
                        "MQTT_MQTT_WSS_PORT", "8443",
                        "MQTT_PROXY_FROM", "10.0.0.0/28, 10.0.1.7"),
                TLS);

        assertThat(listeners).extracting(Listener::scheme).containsExactly("tcp", "tls", "ws", "wss");
        assertThat(listeners).extracting(Listener::port).containsExactly(1_883, 8_883, 8_888, 8_443);
        assertThat(listeners).extracting(Listener::host).containsOnly("127.0.0.1");
        assertThat(listeners)
                .allSatisfy(each -> assertThat(each.balancers())
                        .containsExactly(Network.parse("10.0.0.0/28"), Network.parse("10.0.1.7")));
        assertThat(listeners.get(3).webSocketPath()).isEqualTo(Listener.ANY_PATH);
        assertThat(listeners.get(1).tls()).isEqualTo(usualTls());
    }

    @Test
    void amqpListenersShareTheKeysOfTheOthers() {
        Settings settings = load(
                Map.of(
                        "MQTT_BIND_ADDRESS",
                        "127.0.0.1",
                        "MQTT_AMQP_PORT",
                        "5672",
                        "MQTT_AMQP_TLS_PORT",
                        "5671",
                        "MQTT_PROXY_FROM",
                        "10.0.1.7",
                        "MQTT_LISTENERS",
                        "office=amqp://127.0.0.1:5673?proxy=none"),
                TLS);
        List<Network> balancers = List.of(Network.parse("10.0.1.7"));

        assertThat(settings.connect().listeners()).extracting(Listener::name).containsExactly("mqtt");
        assertThat(settings.amqp().listeners())
                .containsExactly(
                        Listener.tcp("amqp", "127.0.0.1", 5_672).withBalancers(balancers),
                        Listener.tcp("amqps", "127.0.0.1", 5_671)
                                .withBalancers(balancers)
                                .with(usualTls()),
                        Listener.tcp("office", "127.0.0.1", 5_673));
    }

    @Test
    void onlyATrialHasAmqpByDefault() {
        Map<String, String> trial = Map.of("MQTT_EMBEDDED", "yes");

        assertThat(load(Map.of(), Map.of()).amqp().listeners()).isEmpty();
        assertThat(load(trial, Map.of()).amqp().listeners())
                .containsExactly(Listener.tcp("amqp", "127.0.0.1", 5_672).optional());
        assertThat(load(trial, Map.of()).amqp().isOptional()).isTrue();
        assertThat(load(trial, Map.of("MQTT_AMQP_PORT", "5672")).amqp().isOptional())
                .isFalse();
        assertThat(load(trial, Map.of("MQTT_AMQP_PORT", "off")).amqp().listeners())
                .isEmpty();
        assertThat(load(trial, Map.of("MQTT_MQTT_PORT", "5672")).amqp().listeners())
                .isEmpty();
    }

    @Test
    void trialThatAsksForCertificatesGetsNoPlainAmqp() {
        Map<String, String> trial = Map.of(
                "MQTT_EMBEDDED",
                "yes",
                "MQTT_MQTT_PORT",
                "off",
                "MQTT_MQTT_TLS_PORT",
                "8883",
                "MQTT_TLS_CLIENT_AUTH",
                "required",
                "MQTT_TLS_CLIENT_CA",
                "ca.pem");

        assertThat(load(trial, TLS).amqp().listeners()).isEmpty();
    }

    @Test
    void namedListenersHaveTheirOwnOptions() {
        List<Listener> listeners = listeners(
                Map.of(
                        "MQTT_MQTT_PORT",
                        "off",
                        "MQTT_PROXY_FROM",
                        "10.0.0.1",
                        "MQTT_TLS_RELOAD_SECONDS",
                        "5",
                        "MQTT_LISTENERS",
                        "plant=tls://127.0.0.1:0?client=required&ca=ca.pem&cert=other.pem&proxy=none, "
                                + "web=ws://[::1]:81/chat?proxy=10.0.0.0/8;::1"),
                TLS);

        Listener plant = listeners.get(0);
        TlsSettings tls = Objects.requireNonNull(plant.tls());
        assertThat(plant.name()).isEqualTo("plant");
        assertThat(plant.port()).isZero();
        assertThat(plant.balancers()).isEmpty();
        assertThat(tls.certificate()).isEqualTo(home.resolve("other.pem"));
        assertThat(tls.key()).isEqualTo(home.resolve("server.key"));
        assertThat(tls.clients()).isEqualTo(new TlsSettings.Clients(home.resolve("ca.pem"), true, null));
        assertThat(tls.reload()).isEqualTo(Duration.ofSeconds(5));
        assertThat(listeners.get(1))
                .isEqualTo(Listener.tcp("web", "::1", 81)
                        .withWebSocket("/chat")
                        .withBalancers(List.of(Network.parse("10.0.0.0/8"), Network.parse("::1"))));
    }

    @ParameterizedTest
    @CsvSource({"required, true", "optional, false"})
    void clientCertificatesCanBeOptionalOrRequired(String word, boolean required) {
        List<Listener> listeners = listeners(
                Map.of("MQTT_MQTT_TLS_PORT", "0", "MQTT_TLS_CLIENT_CA", "ca.pem", "MQTT_TLS_CLIENT_AUTH", word), TLS);

        assertThat(Objects.requireNonNull(listeners.get(1).tls()).clients())
                .isEqualTo(new TlsSettings.Clients(home.resolve("ca.pem"), required, null));
    }

    @Test
    void revocationListsCanDifferBetweenListeners() {
        List<Listener> listeners = listeners(
                Map.of(
                        "MQTT_MQTT_TLS_PORT", "0",
                        "MQTT_TLS_CLIENT_CA", "ca.pem",
                        "MQTT_TLS_CLIENT_AUTH", "required",
                        "MQTT_TLS_CRL", "list.crl",
                        "MQTT_LISTENERS", "a=tls://127.0.0.1:0?crl=other.pem,b=tls://127.0.0.1:0?client=none"),
                TLS);

        assertThat(listeners.subList(1, 4))
                .extracting(each -> Objects.requireNonNull(each.tls()).revoked())
                .containsExactly(home.resolve("list.crl"), home.resolve("other.pem"), null);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "plant|MQTT_LISTENERS: plant (expected: name=tcp",
                "=tcp://127.0.0.1:1|MQTT_LISTENERS: =tcp://127.0.0.1:1 (expected: name=tcp",
                "a b=tcp://127.0.0.1:1|(expected: name=tcp",
                "a=udp://127.0.0.1:1|(expected: name=tcp",
                "a=tcp://127.0.0.1|(expected: name=tcp",
                "a=tcp://127.0.0.1:70000|(expected: name=tcp",
                "a=tcp://:1|(expected: name=tcp",
                "a=tcp://no.such.host.invalid:1|not no.such.host.invalid",
                "mqtt=tcp://127.0.0.1:1|a name of its own, not mqtt once more",
                "a=tcp://127.0.0.1:1/mqtt|no path without a WebSocket, not /mqtt",
                "a=tcp://127.0.0.1:1?x=y|of ca, cert, certname, client, crl, forwarded, key, proxy, tenant, not x=y",
                "a=tcp://127.0.0.1:1?proxy=none&proxy=none|not proxy=none",
                "a=tcp://127.0.0.1:1?proxy=10.0.0.1/8|MQTT_LISTENERS: a: proxy: network: 10.0.0.1/8 (expected: no bit set",
                "a=tls://127.0.0.1:1?client=perhaps|client: perhaps (expected: none or optional or required)",
                "a=tls://127.0.0.1:1?client=required|tlsClientCa: not set (expected: a file, because of listeners: a)",
                "a=tls://127.0.0.1:1?cert=gone.pem|a: cert: HOME/gone.pem (expected: a file that exists; to create it, see docs/guides/tls.md)",
                "a=tls://127.0.0.1:1?crl=list.crl|client: none (expected: optional or required, because ca or crl is set)",
                "a=tls://127.0.0.1:1?client=required&ca=ca.pem&crl=gone|a: crl: HOME/gone (expected: a file that exists; to create it, see docs/guides/tls.md)"
            })
    void faultOfANamedListenerIsExplained(String listeners, String fault) {
        assertThat(faults(Map.of("MQTT_LISTENERS", listeners), TLS))
                .singleElement()
                .asString()
                .contains(fault.replace("HOME", home.toString()));
    }

    @Test
    void tlsNeedsItsFiles() {
        assertThat(faults(Map.of("MQTT_MQTT_TLS_PORT", "0"), Map.of()))
                .hasSize(2)
                .anySatisfy(fault -> assertThat(fault)
                        .endsWith("tlsCertificate: not set (expected: a file, because of mqttTlsPort)"))
                .anySatisfy(fault ->
                        assertThat(fault).endsWith("tlsKey: not set (expected: a file, because of mqttTlsPort)"));
    }

    @Test
    void oneListenerIsRequired() {
        assertThat(faults(Map.of("MQTT_MQTT_PORT", "off"), Map.of()))
                .singleElement()
                .asString()
                .endsWith("MQTT_MQTT_PORT: off (expected: a port, because there is no other listener for MQTT)");
    }

    @Test
    void tlsKeysWithoutAListenerAreAFault() {
        assertThat(faults(Map.of(), TLS))
                .singleElement()
                .asString()
                .contains("MQTT_TLS_CERTIFICATE: server.pem (expected: not set");
        assertThat(faults(Map.of("MQTT_MQTT_TLS_PORT", "0", "MQTT_TLS_CLIENT_CA", "ca.pem"), TLS))
                .singleElement()
                .asString()
                .endsWith("tlsClientAuth: none (expected: optional or required, because tlsClientCa is set)");
        assertThat(faults(Map.of("MQTT_MQTT_TLS_PORT", "0", "MQTT_TLS_CRL", "list.crl"), TLS))
                .singleElement()
                .asString()
                .endsWith(
                        "MQTT_TLS_CRL: list.crl (expected: not set, or a listener that asks for certificates: tlsClientAuth)");
    }

    @ParameterizedTest
    @CsvSource({
        "MQTT_TLS_PROTOCOLS, TLSv1.1",
        "MQTT_TLS_PROTOCOLS, 'TLSv1.2,,TLSv1.3'",
        "MQTT_TLS_CIPHERS, TLS_RSA_WITH_3DES_EDE_CBC_SHA",
        "MQTT_PROXY_FROM, 10.0.0.1/8",
        "MQTT_WEB_SOCKET_PATH, mqtt",
        "MQTT_MQTT_WS_PORT, 70000"
    })
    void weakTlsAndInvalidValuesAreRefused(String variable, String value) {
        assertThat(faults(Map.of(variable, value), Map.of()))
                .singleElement()
                .asString()
                .contains(variable + ": " + value);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void quicUsesTheCertificatesButNoBalancers() {
        TlsSettings tls = usualTls();

        assertThat(listeners(
                        Map.of(
                                "MQTT_MQTT_PORT",
                                "off",
                                "MQTT_MQTT_QUIC_PORT",
                                "14567",
                                "MQTT_PROXY_FROM",
                                "10.0.0.0/28",
                                "MQTT_LISTENERS",
                                "cars=quic://127.0.0.1:443?tenant=acme"),
                        TLS))
                .containsExactly(
                        Listener.quic("mqtt-quic", "0.0.0.0", 14_567, tls),
                        Listener.quic("cars", "127.0.0.1", 443, tls).with(new Tenant("acme")));
    }

    @Test
    void quicRefusesWhatItLacks() {
        assertThat(faults(Map.of("MQTT_LISTENERS", "cars=quic://127.0.0.1:443?proxy=10.0.0.0/8"), TLS))
                .singleElement()
                .asString()
                .contains("QUIC has no PROXY protocol");
        assertThat(faults(Map.of("MQTT_MQTT_QUIC_PORT", "14567", "MQTT_TLS_PROTOCOLS", "TLSv1.2"), TLS))
                .singleElement()
                .asString()
                .contains("also TLSv1.3, because of mqttQuicPort");
    }

    @Test
    void cbcSuitesCanFollowTheDefaultOnes() {
        assertThat(ListenerKeys.TLS_CIPHERS
                        .syntax()
                        .parse("default, TLS_RSA_WITH_AES_128_CBC_SHA")
                        .orElseThrow())
                .containsSequence(TlsSettings.CIPHERS)
                .endsWith("TLS_RSA_WITH_AES_128_CBC_SHA");
    }

    private List<Listener> listeners(Map<String, String> environment) {
        return listeners(environment, Map.of());
    }

    private List<Listener> listeners(Map<String, String> environment, Map<String, String> more) {
        return load(environment, more).connect().listeners();
    }

    private List<String> faults(Map<String, String> environment, Map<String, String> more) {
        return TestSettings.faults(() -> load(environment, more));
    }

    private Settings load(Map<String, String> environment, Map<String, String> more) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(more);
        return TestSettings.load(home, all);
    }
}
