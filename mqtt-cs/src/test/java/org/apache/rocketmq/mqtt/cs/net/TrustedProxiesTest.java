// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.ProxyTrust;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.front.Front;
import org.apache.rocketmq.mqtt.cs.front.FrontSettings;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Behind a trusted proxy, a client has its own address and name, at a gateway and at a front. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
final class TrustedProxiesTest {

    private static final List<Network> HERE = List.of(Network.parse("127.0.0.1"));
    private static final Listener TCP = Listener.tcp("only", "127.0.0.1", 0);
    private static final Listener WS = TCP.withWebSocket("/mqtt");
    private static final Listener NAMED = TCP.withBalancers(HERE).with(new ProxyTrust(List.of(), true));

    // the flags of a header's field for TLS
    private static final int TLS = 1;
    private static final int SHOWN_NOW = 2;
    private static final int SHOWN_IN_SESSION = 4;

    @Parameter
    boolean hasFront;

    private final TestSettings settings = TestSettings.defaults();
    private ServerUnderTest server;
    private Front front;
    private InetSocketAddress address;

    private void start(Listener listener) {
        server = new ServerUnderTest(settings, listener);
        LinkSecurity secret = new LinkSecurity("a secret of the fronts", null, AlsoAccepted.NOTHING);
        List<String> gateways =
                List.of("127.0.0.1:" + server.acceptFronts(secret).getPort());
        front = Servers.startFront(new FrontSettings(settings.build(), gateways, secret), new CountingMeters());
        address = hasFront ? front.addresses().values().iterator().next() : server.address("only");
    }

    @AfterEach
    void stop() throws IOException {
        front.close();
        server.close();
    }

    private RawClient send(byte[]... bytes) throws IOException {
        RawClient client = server.with(new RawClient(address));
        client.send(bytes);
        return client;
    }

    private static byte[] request(String forwardedFor) {
        return RawWebSocket.request("/mqtt", "Sec-WebSocket-Protocol: mqtt", "X-Forwarded-For: " + forwardedFor);
    }

    private String addressOfBrowser(RawClient browser) throws IOException {
        assertThat(RawWebSocket.receiveResponse(browser)).startsWith("HTTP/1.1 101 ");
        browser.send(RawWebSocket.frame(RawWebSocket.LAST | RawWebSocket.BINARY, connect("c" + server.seen.size())));
        assertThat(browser.receive(6)).isEqualTo("820420020000");
        return server.seen.get(server.seen.size() - 1).remoteAddress();
    }

    /** A header of version 2 for 203.0.113.9 that names the certificate {@code pump}. */
    private static byte[] header(int flags, int verifyResult) {
        byte[] field = joined(bytes(flags, 0, 0, 0, verifyResult, 0x22), number(4), utf8("pump"));
        byte[] body = joined(HexFormat.of().parseHex("cb007109c0000201c350075b20"), number(field.length), field);
        return joined(HexFormat.of().parseHex("0d0a0d0a000d0a515549540a2111"), number(body.length), body);
    }

    private Credentials loginOf(RawClient client) throws IOException {
        client.send(connect("c" + server.seen.size()));
        assertThat(client.receive(4)).isEqualTo("20020000");
        return server.seen.get(server.seen.size() - 1);
    }

    @Test
    void theLimitsOfAnAddressApplyToEachBrowser() throws IOException {
        ConnectionLimits usual = TestSettings.CONNECTION_LIMITS;
        settings.connectionLimits = new ConnectionLimits(
                0, 0, new ConnectionLimits.PerAddress(1, 0, 0), usual.flapping(), usual.failures());
        start(WS.with(new ProxyTrust(HERE, false)));

        assertThat(addressOfBrowser(send(request("192.0.2.1, 203.0.113.9")))).isEqualTo("203.0.113.9");
        assertThat(addressOfBrowser(send(request("127.0.0.8")))).isEqualTo("forwarded:127.0.0.8");
        assertThat(send(request("203.0.113.9")).isClosed()).isTrue();
    }

    @Test
    void ignoresTheHeaderOfAnotherHost() throws IOException {
        start(WS.with(new ProxyTrust(List.of(Network.parse("10.0.0.1")), false)));

        assertThat(addressOfBrowser(send(request("203.0.113.9")))).isEqualTo("127.0.0.1");
    }

    @Test
    void aLoadBalancerAloneIsBelievedOnlyItsAddress() throws IOException {
        start(WS.withBalancers(HERE));

        assertThat(addressOfBrowser(send(header(TLS | SHOWN_NOW, 0), request("192.0.2.1"))))
                .isEqualTo("203.0.113.9");
        assertThat(server.seen.get(0).certificateName()).isNull();
    }

    @Test
    void takesOnlyTheNameOfAVerifiedCertificate() throws IOException {
        start(NAMED);

        assertThat(loginOf(send(header(TLS | SHOWN_NOW | SHOWN_IN_SESSION, 0))).certificateName())
                .isEqualTo("pump");
        assertThat(loginOf(send(header(TLS | SHOWN_IN_SESSION, 0))).certificateName())
                .isEqualTo("pump");
        assertThat(loginOf(send(header(TLS | SHOWN_NOW, 21))).certificateName()).isNull();
        assertThat(loginOf(send(header(TLS, 0))).certificateName()).isNull();
        assertThat(loginOf(send(header(SHOWN_NOW, 0))).certificateName()).isNull();
    }

    @Test
    void theNameReplacesTheCertificateOfABalancerThatEncryptsAgain(@TempDir Path folder) throws IOException {
        TestAuthority authority = TestAuthority.in(folder, "root");
        TlsFiles files = authority.server("gateway").write(folder, "gateway");
        start(NAMED.with(TestSettings.tls(
                files.certificate(),
                files.key(),
                new TlsSettings.Clients(authority.file(), true, null),
                TlsSettings.Library.AUTO,
                TestSettings.TLS_RELOAD)));

        Credentials login = loginOf(
                send(header(TLS | SHOWN_NOW, 0)).encrypt(address, authority.trusting(authority.client("balancer"))));

        assertThat(login.certificateName()).isEqualTo("pump");
        assertThat(login.certificate()).isNull();

        Credentials unverified = loginOf(
                send(header(TLS | SHOWN_NOW, 1)).encrypt(address, authority.trusting(authority.client("balancer"))));

        assertThat(unverified.certificateName()).isNull();
        assertThat(unverified.certificate())
                .as("the certificate of the balancer")
                .isNull();
    }
}
