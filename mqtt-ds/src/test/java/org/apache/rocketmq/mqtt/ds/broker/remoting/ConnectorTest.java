// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess.Tls;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConnectorTest {

    @Test
    void missingFileIsAnError(@TempDir Path folder) {
        String certificate = folder.resolve("gateway.pem").toString();
        Tls tls = new Tls(true, "", certificate, folder.resolve("gateway.key").toString());

        assertThatThrownBy(() -> new AsyncRemotingClient(
                        Host.system(),
                        Network.system(),
                        List.of("127.0.0.1:1"),
                        new ClusterAccess("", "", "", tls).credentials(),
                        address -> {}))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining(certificate);
    }

    @Test
    void comparesTheHostNameOnlyWithTheAuthoritiesOfTheJvm(@TempDir Path folder) throws Exception {
        SSLEngine ofJvm = engineWith("");
        SSLEngine ofOwn = engineWith(TestAuthority.in(folder, "rocketmq").file().toString());

        assertThat(ofJvm.getPeerHost()).isEqualTo("localhost");
        assertThat(ofJvm.getSSLParameters().getEndpointIdentificationAlgorithm())
                .isEqualTo("HTTPS");
        assertThat(ofOwn.getSSLParameters().getEndpointIdentificationAlgorithm())
                .isNullOrEmpty();
    }

    private static SSLEngine engineWith(String trust) throws Exception {
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return new Connector(new Credentials("", "", true, trust, "", ""))
                    .connect(
                            loops.next(),
                            NioSocketChannel::new,
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getLocalPort()),
                            new ChannelInboundHandlerAdapter())
                    .sync()
                    .channel()
                    .pipeline()
                    .get(SslHandler.class)
                    .engine();
        } finally {
            var _ = loops.shutdownGracefully(0, 5, TimeUnit.SECONDS);
        }
    }

    @Test
    void namesTlsIfTheServerHasNone() {
        String nameServer = SharedRocketMq.get().namesrvAddr();
        Credentials withTls = new ClusterAccess("", "", "", new Tls(true, "", "", "")).credentials();
        try (AsyncRemotingClient client =
                new AsyncRemotingClient(Host.system(), Network.system(), List.of(nameServer), withTls, address -> {})) {
            assertThat(client.call(null, RequestCode.GET_BROKER_CLUSTER_INFO, null, null, 20_000))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withMessageContaining("the TLS handshake failed");
        }
    }
}
