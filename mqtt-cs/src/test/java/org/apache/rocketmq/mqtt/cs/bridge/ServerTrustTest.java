// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TestIdentity;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServerTrustTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "mqtt_broker, x, mqtt_broker, true, accepted",
        "mqtt_1.site.test, x, *.site.test, true, accepted",
        "mqtt_broker, mqtt_broker, , true, accepted",
        "mqtt_broker, mqtt_broker, other, true, subjectAltName=DNS:mqtt_broker",
        "mqtt_broker, x, mqtt_broker, false, certification path",
        "broker.test, broker.test, , true, accepted",
        "broker.test, x, other.test, true, subjectAltName=DNS:broker.test",
        "broker.test, x, other.test, false, certification path",
        "127.0.0.1, 127.0.0.1, , true, subjectAltName=IP:127.0.0.1"
    })
    void checksTheChainAndTheName(String host, String commonName, String dnsName, boolean isTrusted, String result)
            throws Exception {
        TestAuthority authority = TestAuthority.in(folder, "own");
        TestIdentity shown = authority.serverNamed(commonName, dnsName);
        String trusted = Files.readString((isTrusted ? authority : TestAuthority.in(folder, "other")).file());
        EmbeddedChannel server = new EmbeddedChannel();
        server.pipeline()
                .addLast(SslContextBuilder.forServer(shown.key(), shown.certificate())
                        .sslProvider(SslProvider.JDK)
                        .build()
                        .newHandler(server.alloc()));
        SslHandler tls = ServerTrust.contextFor(host, new Bridge.Credentials("", "", trusted, "", ""))
                .newHandler(server.alloc(), host, 8883);
        EmbeddedChannel client = new EmbeddedChannel(tls);

        for (int flight = 0; flight < 4 && !tls.handshakeFuture().isDone(); flight++) {
            pass(client, server);
            pass(server, client);
        }

        assertThat(
                        tls.handshakeFuture().isSuccess()
                                ? "accepted"
                                : GatewayException.plainText(
                                        tls.handshakeFuture().cause()))
                .contains(result);
        client.releaseOutbound();
        server.releaseOutbound();
    }

    /** The future of the handshake has a failure; the pipeline need not throw it. */
    private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
        }
    }
}
