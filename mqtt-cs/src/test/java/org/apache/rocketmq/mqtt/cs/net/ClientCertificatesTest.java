// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import javax.net.ssl.SSLContext;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TestIdentity;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings.Clients;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which certificates of clients a listener accepts. */
final class ClientCertificatesTest extends TlsTestBase {
    @ParameterizedTest
    @CsvSource({"true, TLSv1.3", "true, TLSv1.2", "false, TLSv1.3"})
    void readsTheCertificateOfTheClient(boolean required, String protocol) throws Exception {
        TlsSettings mutual = with(new Clients(authority.file(), required, null));
        try (ServerUnderTest server = new ServerUnderTest(listener(mutual))) {
            SSLContext context = authority.trusting(authority.client("device-1"));
            RawClient client = server.with(RawClient.encrypted(server.address("tls"), context, 0, protocol));
            client.send(connect("c"));
            assertThat(client.receive(4)).isEqualTo("20020000");
            X509Certificate shown = server.seen.get(0).certificate();
            assertThat(shown).isNotNull();
            assertThat(shown.getSubjectX500Principal().getName()).isEqualTo("CN=device-1");
            assertThat(server.seen.get(0).remoteAddress()).isEqualTo("127.0.0.1");
        }
    }

    @Test
    void acceptsAMissingOptionalCertificate() throws Exception {
        TlsSettings mutual = with(new Clients(authority.file(), false, null));
        try (ServerUnderTest server = new ServerUnderTest(listener(mutual))) {
            RawClient client = encrypted(server, authority.trusting(null));
            client.send(connect("c"));
            assertThat(client.receive(4)).isEqualTo("20020000");
            assertThat(server.seen.get(0).certificate()).isNull();
        }
    }

    @ParameterizedTest
    @CsvSource({"true, TLSv1.3", "true, TLSv1.2", "false, TLSv1.3", "false, TLSv1.2"})
    void refusesACertificateOfAnotherAuthority(boolean required, String protocol) throws Exception {
        TestIdentity foreign =
                TestAuthority.in(folder.resolve("foreign"), "root").client("device-1"); // with the same name
        TlsSettings mutual = with(new Clients(authority.file(), required, null));
        try (ServerUnderTest server = new ServerUnderTest(listener(mutual))) {
            refuses(server, authority.trusting(foreign), protocol);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void refusesAClientWithoutTheRequiredCertificate(String protocol) throws Exception {
        TlsSettings mutual = with(new Clients(authority.file(), true, null));
        try (ServerUnderTest server = new ServerUnderTest(listener(mutual))) {
            refuses(server, authority.trusting(null), protocol);
        }
    }

    private static void refuses(ServerUnderTest server, SSLContext context, String protocol) {
        refusesWith(server, context, protocol);
        assertThat(server.faults("tls")).isEqualTo(1);
        assertThat(server.connects("protocol_error")).isEqualTo(1);
        assertThat(server.seen).isEmpty();
    }

    /** In TLS 1.3, the client notices the refusal when it reads. */
    private static void refusesWith(ServerUnderTest server, SSLContext context, String protocol) {
        long before = server.faults("tls");
        assertThatThrownBy(() -> {
                    RawClient client = server.with(RawClient.encrypted(server.address("tls"), context, 0, protocol));
                    client.send(connect("c"));
                    client.receiveByte();
                })
                .isInstanceOf(IOException.class);
        await().until(() -> server.faults("tls") == before + 1);
    }

    @ParameterizedTest
    @CsvSource({"true, TLSv1.3", "true, TLSv1.2", "false, TLSv1.3"})
    void refusesARevokedCertificate(boolean required, String protocol) throws Exception {
        TestIdentity good = authority.client("good");
        TestIdentity bad = authority.client("bad");
        Clients clients = new Clients(authority.file(), required, authority.revoke("root", bad));
        try (ServerUnderTest server = new ServerUnderTest(listener(with(clients)))) {
            refuses(server, authority.trusting(bad), protocol);
            RawClient client =
                    server.with(RawClient.encrypted(server.address("tls"), authority.trusting(good), 0, protocol));
            client.send(connect("c"));
            assertThat(client.receive(4)).isEqualTo("20020000");
            assertThat(server.fakes.meters.gauge("mqtt_tls_crl_seconds_left", "listener", "tls"))
                    .isBetween(80_000L, 86_400L);
        }
    }

    @Test
    void aNewListEndsTheConnectionsOfItsCertificates() throws Exception {
        TestIdentity lost = authority.client("lost");
        TlsSettings mutual = with(new Clients(authority.file(), true, authority.revoke("root")));
        try (ServerUnderTest server = new ServerUnderTest(listener(mutual))) {
            RawClient thief = encrypted(server, authority.trusting(lost));
            thief.send(connect("thief"));
            assertThat(thief.receive(4)).isEqualTo("20020000");
            RawClient device = encrypted(server, authority.trusting(authority.client("device")));
            device.send(connect("device"));
            assertThat(device.receive(4)).isEqualTo("20020000");

            authority.revoke("root", lost);

            assertThat(thief.isClosed()).isTrue();
            device.ping();
            assertThat(server.faults("tls"))
                    .as("a session ends as not authorized")
                    .isZero();
        }
    }

    /** Resumed TLS sessions are refused too. */
    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void reloadsTheRevocationListUnlessItIsInvalid(String protocol) throws Exception {
        SSLContext device = authority.trusting(authority.client("first"));
        TestIdentity lost = authority.client("lost");
        SSLContext thief = authority.trusting(lost);
        Path list = authority.revoke("root");
        TlsSettings mutual = with(new Clients(authority.file(), true, list));
        try (ServerUnderTest server = new ServerUnderTest(listener(mutual))) {
            isAccepted(server, thief, protocol);
            authority.revoke("root", lost);
            await().until(() -> server.fakes.meters.count("mqtt_tls_reloads", "result", "done") == 1);
            refusesWith(server, thief, protocol);
            authority.revoke("root", Instant.now().minusSeconds(1));
            await().until(() -> server.fakes.meters.count("mqtt_tls_reloads", "result", "failed") == 1);
            refusesWith(server, thief, protocol);
            isAccepted(server, device, protocol);
            authority.revoke("root");
            await().until(() -> server.fakes.meters.count("mqtt_tls_reloads", "result", "done") == 2);
            isAccepted(server, thief, protocol);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void startsWithAnExpiredListAndRefusesItsDevices(String protocol) throws Exception {
        SSLContext device = authority.trusting(authority.client("device"));
        Path list = authority.revoke("root", Instant.now().minusSeconds(2));
        try (ServerUnderTest server = new ServerUnderTest(listener(with(new Clients(authority.file(), true, list))))) {
            refuses(server, device, protocol);
            await().until(() -> !server.refused.isEmpty());
            assertThat(server.refused)
                    .singleElement()
                    .extracting(each -> each.detail())
                    .asString()
                    .contains("the revocation list of CN=root expired at");

            terms(authority.server("renewed"));
            await().until(() -> server.fakes.meters.count("mqtt_tls_reloads", "result", "done") == 1);
            authority.revoke("root");
            await().until(() -> server.fakes.meters.count("mqtt_tls_reloads", "result", "done") == 2);
            isAccepted(server, device, protocol);
        }
    }

    private static void isAccepted(ServerUnderTest server, SSLContext context, String protocol) throws IOException {
        RawClient client = server.with(RawClient.encrypted(server.address("tls"), context, 0, protocol));
        client.send(connect("c"));
        assertThat(client.receive(4)).isEqualTo("20020000");
        client.close();
    }

    /** TLS does not check the dates of a certificate when a session is resumed. */
    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    @Tag("slow")
    void refusesAResumedSessionWithAnExpiredCertificate(String protocol) throws Exception {
        TlsSettings mutual = with(new Clients(authority.file(), true, null));
        try (ServerUnderTest server = new ServerUnderTest(listener(mutual))) {
            SSLContext context = withExpiredSession(server, protocol, Duration.ofSeconds(2));
            refusesWith(server, context, protocol);
            assertThat(server.seen).hasSize(1);
        }
    }

    /** The JDK reads the real clock. So if a certificate expires before its first handshake, the next one lives longer. */
    private SSLContext withExpiredSession(ServerUnderTest server, String protocol, Duration life) throws Exception {
        Instant until = Instant.now().plus(life).truncatedTo(ChronoUnit.SECONDS);
        SSLContext context = authority.trusting(authority.client("device", until));
        try {
            isAccepted(server, context, protocol);
        } catch (IOException | AssertionError refusal) { // after the handshake, the listener refuses it by closing
            if (Instant.now().isBefore(until)) {
                throw refusal;
            }
            return withExpiredSession(server, protocol, life.multipliedBy(2));
        }
        await().until(() -> Instant.now().isAfter(until.plusSeconds(1)));
        return context;
    }
}
