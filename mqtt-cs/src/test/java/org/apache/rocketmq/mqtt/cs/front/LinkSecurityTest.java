// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.cs.ObservedNetwork;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;
import org.apache.rocketmq.mqtt.cs.net.RawClient;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which links a front and a gateway accept. */
final class LinkSecurityTest extends FrontTestBase {
    private static long failures(CountingMeters side, String reason) {
        return side.count("mqtt_link_failures", "reason", reason);
    }

    @Test
    void encryptsWithoutCertificates() throws Exception {
        ObservedNetwork observed = ObservedNetwork.withTls();
        network = observed;
        EchoGateway gateway = gateway();
        gateway.fronts.acceptPlainWhile(() -> true);
        RawClient client = client(front(gateway));

        byte[] password = "the password of a device".getBytes(UTF_8);
        client.send(password);

        until(() -> gateway.bytesRead.get() > password.length);
        assertThat(observed.written()).isNotEmpty().doesNotContain("password");
    }

    @Test
    void acceptsTheOtherSecretDuringAChange() throws Exception {
        EchoGateway gateway = with(
                new EchoGateway(new LinkSecurity("the new secret", null, new AlsoAccepted(SECRET.secret(), null))));

        assertEcho(client(front(gateway)));
    }

    @Test
    void aFrontLinksToAFormerGateway() throws Exception {
        EchoGateway former = with(new EchoGateway(ObservedNetwork.ofFormerRelease(), SECRET, FreePorts.one()));

        assertEcho(client(front(former)));
    }

    @Test
    void acceptsAFormerFrontOnlyWhileItIsExpected() throws Exception {
        network = ObservedNetwork.ofFormerRelease();
        EchoGateway gateway = gateway();
        Front former = front(gateway);
        until(() -> failures(gateway.meters, "tls") > 0);
        assertThat(former.readyGateways()).isZero();

        gateway.fronts.acceptPlainWhile(() -> true);

        assertEcho(client(former));
    }

    @Test
    void neverLinksWithoutTlsIfBothSidesHaveIt() throws Exception {
        ObservedNetwork observed = ObservedNetwork.withTls();
        observed.closesTls = true;
        network = observed;
        EchoGateway gateway = gateway();
        gateway.fronts.acceptPlainWhile(() -> true);
        Front front = front(gateway);
        until(() -> failures(gateway.meters, "tls") > 0);
        assertThat(front.readyGateways()).isZero();

        observed.closesTls = false;

        assertEcho(client(front));
    }

    @Test
    void bothSidesReportAnotherSecret() {
        EchoGateway gateway = with(new EchoGateway(new LinkSecurity("another secret", null, AlsoAccepted.NOTHING)));

        Front front = front(gateway);

        until(() -> failures(meters, "secret") > 0 && failures(gateway.meters, "secret") > 0);
        assertThat(front.readyGateways()).isZero();
        assertThat(front.status())
                .anyMatch(line -> line.endsWith("it has another frontSecret"))
                .startsWith(
                        "connections=0 waiting=0",
                        "gateway=127.0.0.1:" + gateway.address.getPort() + " state=unreachable connections=0");
    }

    @Test
    void acceptsOnlyCertificatesOfItsAuthority(@TempDir Path folder) throws Exception {
        TestAuthority own = TestAuthority.in(folder, "own");
        TestAuthority other = TestAuthority.in(folder.resolve("other"), "other");
        EchoGateway trusted =
                with(new EchoGateway(new LinkSecurity("secret", own.issue("gateway"), AlsoAccepted.NOTHING)));
        EchoGateway foreign =
                with(new EchoGateway(new LinkSecurity("secret", other.issue("gateway"), AlsoAccepted.NOTHING)));

        Front front = front(
                new LinkSecurity("secret", own.issue("front"), AlsoAccepted.NOTHING),
                List.of(trusted.address.getPort(), foreign.address.getPort()));

        assertEcho(client(front));
        until(() -> failures(meters, "tls") > 0);
        assertThat(front.readyGateways()).isEqualTo(1);
        assertThat(trusted.streams).hasSize(1);
    }

    /** A CONNECT, an empty frame, and data before the handshake. */
    @ParameterizedTest
    @ValueSource(strings = {"100c00044d5154540402003c0000", "00000000", "00000006000000010500"})
    void closesALinkThatDoesNotBeginWithTheHandshake(String bytes) throws Exception {
        EchoGateway gateway = gateway();
        gateway.fronts.acceptPlainWhile(() -> true);
        RawClient stranger = with(new RawClient(gateway.address));

        stranger.send(HexFormat.of().parseHex(bytes));

        assertThat(stranger.isClosed()).isTrue();
        assertThat(failures(gateway.meters, "protocol")).isEqualTo(1);
    }
}
