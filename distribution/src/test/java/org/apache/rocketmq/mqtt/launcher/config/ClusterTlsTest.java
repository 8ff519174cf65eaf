// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.tls.Pem;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterTlsTest {

    @TempDir
    private static Path made;

    @TempDir
    private Path home;

    private TlsFiles files;
    private final Map<String, String> environment = new HashMap<>(Map.of(
            "MQTT_AUTH", "anonymous",
            "MQTT_META_ADDR", "127.0.0.1:8081",
            "MQTT_CLUSTER_SECRET", "a secret of some length",
            "MQTT_SELF_ADDRESS", "127.0.0.1:8081"));

    @BeforeAll
    static void make() {
        TestAuthority.in(made, "cluster").issue("node");
    }

    @BeforeEach
    void install() throws IOException {
        files = new TlsFiles(home.resolve("node.pem"), home.resolve("node.key"), home.resolve("node-trust.pem"));
        for (Path file : List.of(files.certificate(), files.key(), files.trust())) {
            Files.copy(made.resolve(file.getFileName()), file);
        }
    }

    private void metadata() {
        environment.put("MQTT_META_TLS", "true");
        environment.put("MQTT_META_TLS_CERTIFICATE", "node.pem");
        environment.put("MQTT_META_TLS_KEY", "node.key");
        environment.put("MQTT_META_TLS_TRUST", "node-trust.pem");
    }

    private Settings gateway() {
        return Settings.load(home.resolve("conf"), home, environment);
    }

    private MemberSettings member() {
        return MemberSettings.load(home.resolve("conf"), home, environment);
    }

    private void assertRefused(String... words) {
        assertThatThrownBy(this::gateway)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(words);
        assertThatThrownBy(this::member)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(words);
    }

    @Test
    void isOffByDefault() {
        assertThat(gateway().metadata().tls()).isEmpty();
        assertThat(gateway().peers().orElseThrow().tls()).isNull();
        assertThat(member().member().tls()).isNull();
    }

    @Test
    void membersAndGatewaysHaveTheSameKeys() {
        metadata();

        assertThat(gateway().metadata().tls()).contains(files);
        assertThat(member().member().tls()).isEqualTo(files);
        assertThat(gateway().peers().orElseThrow().tls()).isNull();
    }

    @Test
    void peersUseTheMetadataFilesByDefault() {
        metadata();
        environment.put("MQTT_PEER_TLS", "true");
        assertThat(gateway().peers().orElseThrow().tls()).isEqualTo(files);

        TlsFiles others = TestAuthority.in(home, "gateways").issue("gateway");
        environment.put("MQTT_PEER_TLS_CERTIFICATE", "gateway.pem");
        environment.put("MQTT_PEER_TLS_KEY", "gateway.key");
        environment.put("MQTT_PEER_TLS_TRUST", "gateway-trust.pem");
        assertThat(gateway().peers().orElseThrow().tls()).isEqualTo(others);
        assertThat(gateway().metadata().tls()).contains(files);
    }

    @Test
    void nodesTrustTheSecretAndTheAuthorityOnlyDuringAChange() throws IOException {
        metadata();
        environment.remove("MQTT_META_ADDR");
        environment.putAll(Map.of(
                "MQTT_CLUSTER_NODES",
                "127.0.0.1,127.0.0.2,127.0.0.3",
                "MQTT_CLUSTER_SECRET",
                "a".repeat(32),
                "MQTT_CLUSTER_TLS_OPTIONAL",
                "true",
                "MQTT_META_TLS",
                "false"));
        assertThat(ofNode().key()).isNotEqualTo(files.key());
        assertThat(Pem.certificates(ofNode().trust())).hasSize(2);
        assertThat(gateway().peers().orElseThrow().accepted().optionalTls()).isEqualTo(files);

        environment.put("MQTT_META_TLS", "true");
        assertThat(ofNode().key()).isEqualTo(files.key());
        assertThat(Pem.certificates(ofNode().trust())).hasSize(2);

        environment.remove("MQTT_CLUSTER_TLS_OPTIONAL");
        environment.put("MQTT_OTHER_CLUSTER_SECRET", "b".repeat(32));
        assertThat(ofNode()).isEqualTo(files);
        assertThat(gateway().peers().orElseThrow().accepted()).isEqualTo(new AlsoAccepted("b".repeat(32), null));
    }

    private TlsFiles ofNode() throws IOException {
        return gateway()
                .metadata()
                .nodes()
                .orElseThrow()
                .tls(home.resolve("derived"), gateway().metadata().tls());
    }

    @Test
    void missingKeyIsNamed() {
        environment.put("MQTT_META_TLS", "true");

        assertRefused(
                "meta.conf: metaTlsCertificate: not set", "meta.conf: metaTlsKey: not set", "metaTlsTrust: not set");
        environment.put("MQTT_META_TLS", "false");
        environment.put("MQTT_PEER_TLS", "true");
        assertThatThrownBy(this::gateway).hasMessageContaining("service.conf: peerTlsKey: not set");
    }

    @Test
    void missingFileIsNamedWithItsKey() {
        metadata();
        environment.put("MQTT_META_TLS_CERTIFICATE", "none.pem");

        assertRefused("environment: MQTT_META_TLS_CERTIFICATE: " + home.resolve("none.pem")
                + " (expected: a file that exists; to create it, see docs/guides/tls.md)");
    }

    @Test
    void wrongFileIsNamedWithItsKey() throws IOException {
        metadata();
        Files.writeString(home.resolve("node-trust.pem"), "something else");
        environment.put("MQTT_META_TLS_KEY", "node.pem");

        assertRefused(
                "environment: MQTT_META_TLS_TRUST: " + files.trust() + ": contains no certificate",
                "environment: MQTT_META_TLS_KEY: " + files.certificate());
    }

    @Test
    void privateKeyMustFitTheCertificate() {
        metadata();
        TlsFiles other = TestAuthority.in(home, "elsewhere").issue("other");
        environment.put("MQTT_META_TLS_KEY", "other.key");

        assertRefused("environment: MQTT_META_TLS_KEY: " + other.key());
    }

    @Test
    void filesWithoutMetaTlsAreAFault() {
        metadata();
        environment.put("MQTT_META_TLS", "false");

        assertRefused("MQTT_META_TLS_CERTIFICATE: node.pem (expected: not set, or metaTls=true)");
    }
}
