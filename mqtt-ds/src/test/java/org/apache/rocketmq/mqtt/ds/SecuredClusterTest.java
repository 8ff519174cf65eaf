// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess.Tls;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A name server and a broker that require TLS with client certificates, and access keys. */
@Tag("slow")
final class SecuredClusterTest {

    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final InMemoryMetadata metadata = new InMemoryMetadata(routes);

    @RegisterExtension
    final CloseAfterEach open = new CloseAfterEach();

    @TempDir
    private Path folder;

    @Test
    void requiresATrustedServerAClientCertificateAndTheSecretKey() throws Exception {
        TlsFiles ours = TestAuthority.in(folder, "ours").issue("node");
        TlsFiles others = TestAuthority.in(folder, "others").issue("other");
        EmbeddedProcess cluster = secured(ours);
        cluster.start();
        Tls tls = new Tls(
                true,
                ours.trust().toString(),
                ours.certificate().toString(),
                ours.key().toString());
        Tls stranger = new Tls(
                true,
                others.trust().toString(),
                others.certificate().toString(),
                others.key().toString());

        DataServer server = server(cluster, new ClusterAccess("", "gateway", "gateway-secret", tls));
        server.start(Duration.ofSeconds(20));
        Subscriber subscriber = open.add(Subscriber.to("secured/x", routes, server));
        server.store().append(message()).toCompletableFuture().get(20, SECONDS);
        await().atMost(20, SECONDS).until(() -> subscriber.payloads().contains("hello"));
        storesOnAnEventLoop(server);

        DataServer unknown = server(cluster, new ClusterAccess("", "gateway", "wrong", tls));
        unknown.start(Duration.ofSeconds(20));
        assertThatThrownBy(() ->
                        unknown.store().append(message()).toCompletableFuture().get(20, SECONDS))
                .hasCauseInstanceOf(GatewayException.class);
        assertThatThrownBy(() -> server(cluster, new ClusterAccess("", "gateway", "gateway-secret", stranger))
                        .start(Duration.ofSeconds(1)))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining("does not answer");
        assertThatThrownBy(() -> server(cluster, new ClusterAccess("", "gateway", "gateway-secret", Tls.NONE))
                        .start(Duration.ofSeconds(1)))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining("does not answer");
        assertThat(new ClusterAccess("", "gateway", "gateway-secret", tls).toString())
                .doesNotContain("gateway-secret");
        assertThat(System.getProperty("io.netty.handler.ssl.defaultEndpointVerificationAlgorithm"))
                .as("no need to switch off Netty's check of host names, which applies to the whole JVM")
                .isNull();
    }

    /** An answer reaches the loop only on a connection of its own. */
    private static void storesOnAnEventLoop(DataServer server) {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        EventLoop loop = group.next();
        server.eventLoops().use(group, NioSocketChannel::new);
        try {
            await().atMost(20, SECONDS)
                    .until(() -> CompletableFuture.completedFuture(message())
                            .thenComposeAsync(
                                    each -> server.store().append(each).thenApply(stored -> loop.inEventLoop()), loop)
                            .join());
        } finally {
            group.shutdownGracefully(0, 5, SECONDS).syncUninterruptibly();
        }
    }

    private EmbeddedProcess secured(TlsFiles certificates) {
        EmbeddedProcess process = open.add(new EmbeddedProcess(
                folder.resolve("cluster"),
                "authenticationEnabled=true",
                "authenticationProvider=org.apache.rocketmq.auth.authentication.provider.DefaultAuthenticationProvider",
                "authenticationMetadataProvider="
                        + "org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider",
                "initAuthenticationUser={\"username\":\"gateway\",\"password\":\"gateway-secret\"}",
                "innerClientAuthenticationCredentials={\"accessKey\":\"gateway\",\"secretKey\":\"gateway-secret\"}"));
        for (String side : List.of("server", "client")) {
            process.withJvmOption("-Dtls." + side + ".certPath=" + certificates.certificate());
            process.withJvmOption("-Dtls." + side + ".keyPath=" + certificates.key());
            process.withJvmOption("-Dtls." + side + ".trustCertPath=" + certificates.trust());
        }
        return process.withJvmOption("-Dtls.server.mode=enforcing")
                .withJvmOption("-Dtls.server.need.client.auth=require")
                .withJvmOption("-Dtls.server.authClient=true")
                .withJvmOption("-Dtls.client.authServer=true")
                .withJvmOption("-Dtls.enable=true")
                .withJvmOption("-Dio.netty.handler.ssl.defaultEndpointVerificationAlgorithm=NONE");
    }

    private static Message message() {
        return new Message(
                new TopicName("secured/x"), Payload.ofUtf8("hello"), Qos.AT_LEAST_ONCE, false, new ClientId("device"));
    }

    private DataServer server(EmbeddedProcess cluster, ClusterAccess access) {
        return open.add(new DataServer(
                new TestSettings(cluster.namesrvAddr()).access(access).build(),
                TestSettings.singleNode(routes, metadata, metadata),
                open.scheduler(),
                new PauseDetector(),
                Tracer.NONE,
                new CountingMeters()));
    }
}
