// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.admin;

import io.netty.channel.ChannelPipeline;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.http.HttpServer;
import org.apache.rocketmq.mqtt.api.http.MonitoringPages;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.tls.TlsIdentity;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.launcher.config.AdminSettings;

/** The {@link HttpServer} of this process, with the settings of its configuration. */
public final class AdminServer implements AutoCloseable {

    private static final Duration LIFE = Duration.ofSeconds(15);

    private final HttpServer server;

    /** Create the text of each page, for each request. */
    public record Pages(Supplier<String> metrics, Supplier<Readiness> readiness, Supplier<String> status) {

        private MonitoringPages.State state() {
            Readiness now = readiness.get();
            return new MonitoringPages.State(now.ready(), now.reason());
        }
    }

    private AdminServer(HttpServer server) {
        this.server = server;
    }

    /** @throws BindException if the port is in use, or a {@link GatewayException} if a file for TLS is wrong */
    public static AdminServer open(AdminSettings settings, Pages pages, Meters meters) throws IOException {
        return open(settings, pages, connection -> {}, meters);
    }

    /**
     * Like the other method, with the REST API on the same port.
     *
     * @param api called for each new connection; passes it to {@code Api.addTo}
     */
    public static AdminServer open(AdminSettings settings, Pages pages, Consumer<ChannelPipeline> api, Meters meters)
            throws IOException {
        Optional<HttpServer.Tls> tls = settings.tls()
                .map(files -> new HttpServer.Tls(TlsIdentity.of(files), TlsSettings.PROTOCOLS, TlsSettings.CIPHERS));
        return new AdminServer(HttpServer.open(
                new HttpServer.Settings(settings.address(), settings.token(), tls, LIFE),
                new MonitoringPages(pages.metrics, pages::state, pages.status),
                api,
                meters));
    }

    public InetSocketAddress address() {
        return server.address();
    }

    @Override
    public void close() {
        server.close();
    }
}
