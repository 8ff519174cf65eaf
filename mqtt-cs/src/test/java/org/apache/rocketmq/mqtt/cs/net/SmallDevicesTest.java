// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.front.Front;
import org.apache.rocketmq.mqtt.cs.front.FrontSettings;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a device gets that has little memory and does not say so, or that sends an unusual server name. */
final class SmallDevicesTest extends TlsTestBase {

    /** With the nonce and the tag of its encryption. */
    private static final int LARGEST_RECORD = 1_024 + 24;

    @ParameterizedTest
    @CsvSource({"TLSv1.2, false", "TLSv1.3, false", "TLSv1.2, true", "TLSv1.3, true"})
    void allRecordsAreSmall(String protocol, boolean hasFront) throws Exception {
        TlsFiles files = authority.server("first").write(folder, "server");
        Listener listener = listener(SmallDevices.mutual(files, authority, library));
        LinkSecurity secret = new LinkSecurity("a secret of the fronts", null, AlsoAccepted.NOTHING);
        ConnectSettings ofFront = TestSettings.defaults()
                .with(s -> s.listeners = List.of(listener))
                .build();
        try (ServerUnderTest server = new ServerUnderTest(listener, Listener.tcp("tcp", "127.0.0.1", 0));
                Front front = Servers.startFront(
                        new FrontSettings(
                                ofFront,
                                List.of("127.0.0.1:"
                                        + server.acceptFronts(secret).getPort()),
                                secret),
                        new CountingMeters());
                TappedSocket tap = new TappedSocket(
                        hasFront ? front.addresses().values().iterator().next() : server.address("tls"))) {
            SmallDevices.retainMessages(server.address("tcp"));
            // BoringSSL's tickets of TLS 1.3 hold the client's own certificate, twice in a record
            boolean hasLargeTickets = library == TlsSettings.Library.BORINGSSL;
            String name = hasLargeTickets ? "d" : "d".repeat(1_000);
            SSLSocket device = tap.encrypt(authority.trusting(authority.client(name)), protocol);

            device.getOutputStream().write(connect("d"));
            device.getOutputStream().write(subscribe(1, "t/#", 0));

            assertThat(device.getInputStream().readNBytes(SmallDevices.ANSWER_BYTES))
                    .hasSize(SmallDevices.ANSWER_BYTES);
            assertThat(tap.recordSizes())
                    .filteredOn(size -> size > LARGEST_RECORD)
                    .hasSizeLessThanOrEqualTo(hasLargeTickets && protocol.equals("TLSv1.3") ? 1 : 0)
                    .allMatch(size -> size < 2 * LARGEST_RECORD);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aSessionIsResumedWithoutCertificates(String protocol) throws Exception {
        SSLContext context = authority.trusting(authority.client("d"));
        List<Integer> sent = new ArrayList<>();
        try (ServerUnderTest server =
                new ServerUnderTest(listener(with(new TlsSettings.Clients(authority.file(), true, null))))) {
            for (int i = 0; i < 2; i++) {
                try (TappedSocket tap = new TappedSocket(server.address("tls"))) {
                    SSLSocket device = tap.encrypt(context, protocol);
                    device.getOutputStream().write(connect("d" + i));
                    assertThat(device.getInputStream().readNBytes(4)).containsExactly(0x20, 2, 0, 0);
                    sent.add(tap.received.size());
                }
            }
            assertThat(sent.get(1)).isLessThan(sent.get(0) - 300);
            assertThat(server.seen).hasSize(2).allMatch(each -> each.certificate() != null);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void acceptsAndKeepsEachServerName(String protocol) throws Exception {
        SSLContext context = authority.trusting(authority.client("d"));
        List<String> names = List.of(
                "a.example",
                "mqtt_broker",
                "a.example.",
                "a.example:8883",
                "::1",
                "b\u00FCcher.example",
                "a\0b",
                "",
                "x".repeat(300));
        try (ServerUnderTest server =
                new ServerUnderTest(listener(with(new TlsSettings.Clients(authority.file(), true, null))))) {
            for (String name : names) {
                SSLSocket device = server.with(new TappedSocket(server.address("tls")).encrypt(context, protocol));
                SSLParameters parameters = device.getSSLParameters();
                parameters.setServerNames(List.of(new SNIServerName(0, utf8(name)) {}));
                device.setSSLParameters(parameters);

                device.getOutputStream().write(connect("d" + names.indexOf(name)));

                assertThat(device.getInputStream().readNBytes(4)).as(name).containsExactly(0x20, 2, 0, 0);
                device.getSession().invalidate(); // a resumed session would repeat its name
            }
            assertThat(server.channels())
                    .extracting(each -> ConnectionOrigin.of(each).serverName())
                    .containsExactlyInAnyOrderElementsOf(names.stream()
                            .map(each -> each.length() > 255 ? "" : each)
                            .toList());
        }
    }

    /** Keeps the encrypted bytes that it receives. */
    private static final class TappedSocket extends Socket {
        final ByteArrayOutputStream received = new ByteArrayOutputStream();

        TappedSocket(InetSocketAddress server) throws IOException {
            super(server.getAddress(), server.getPort());
            setSoTimeout(20_000);
        }

        SSLSocket encrypt(SSLContext context, String protocol) throws IOException {
            SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(this, "localhost", getPort(), true);
            socket.setEnabledProtocols(new String[] {protocol});
            return socket;
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return new FilterInputStream(super.getInputStream()) {
                @Override
                public int read(byte[] bytes, int offset, int most) throws IOException {
                    int count = super.read(bytes, offset, most);
                    received.write(bytes, offset, Math.max(count, 0));
                    return count;
                }
            };
        }

        List<Integer> recordSizes() {
            List<Integer> sizes = new ArrayList<>();
            ByteBuffer all = ByteBuffer.wrap(received.toByteArray());
            for (int at = 0; at < all.limit(); at += 5 + all.getChar(at + 3)) {
                sizes.add((int) all.getChar(at + 3));
            }
            return sizes;
        }
    }
}
