// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.hostile;

import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.transport.Boundaries;
import org.apache.rocketmq.mqtt.cs.transport.Transport;
import org.apache.rocketmq.mqtt.cs.transport.Transports;

/** The TLS settings of gateway and clients. All tests share them, so that clients can resume TLS sessions. Immutable. */
final class TlsPair {

    private static final TlsPair ONE = made();

    private final Transport gateway;
    private final SSLContext clients;

    private TlsPair(Transport gateway, SSLContext clients) {
        this.gateway = gateway;
        this.clients = clients;
    }

    /** Creates a certificate. Its files are deleted after they are read. */
    private static TlsPair made() {
        try {
            Path folder = Files.createTempDirectory("tls-ends");
            TestAuthority authority = TestAuthority.in(folder, "gateway");
            TlsFiles files = authority.server("gateway").write(folder, "gateway");
            TlsSettings terms = TestSettings.tls(files.certificate(), files.key());
            Listener listener = Listener.tcp("tls", "127.0.0.1", 0).with(terms);
            try (Transports transports =
                    new Transports(Host.system(), List.of(listener), 1 << 20, new CountingMeters())) {
                return new TlsPair(transports.of(listener), authority.trusting(null));
            } finally {
                remove(folder);
            }
        } catch (IOException e) {
            throw new IllegalStateException("no certificate", e);
        }
    }

    private static void remove(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path each : files.toList()) {
                Files.delete(each);
            }
        }
        Files.delete(folder);
    }

    /** Adds the handlers of the gateway to a pipeline. */
    static void ofGateway(ChannelPipeline pipeline, String next) {
        ONE.gateway.addHandlers(
                pipeline,
                next,
                new ConnectQueue(pipeline.channel().eventLoop(), change -> {}),
                Boundaries::ofMqtt,
                address -> true);
    }

    /** Creates the handler for one connection of a client. */
    static SslHandler ofClient(String protocol) {
        SSLEngine engine = ONE.clients.createSSLEngine("gateway", 8883); // sessions are cached by host and port
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(new String[] {protocol});
        return new SslHandler(engine);
    }
}
