// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.launcher.ColdGatewayMain;

/** A gateway in its own process, for tests that kill, pause or stop it. For one thread. */
final class GatewayProcess implements AutoCloseable {

    private final int port;
    private final int adminPort;
    private final PartProcess process;

    /** A gateway with its own metadata. */
    GatewayProcess(Path home, String nameServer) throws IOException {
        this(home, nameServer, Map.of());
    }

    /** @param more more keys, as environment variables, such as those of {@link MemberProcesses#keys} */
    GatewayProcess(Path home, String nameServer, Map<String, String> more) throws IOException {
        this.port = FreePorts.one();
        this.adminPort = FreePorts.one();
        Map<String, String> environment = new HashMap<>(Map.of(
                "MQTT_NAMESRV_ADDR",
                nameServer,
                "MQTT_AUTH",
                "anonymous",
                "MQTT_BIND_ADDRESS",
                "127.0.0.1",
                "MQTT_MQTT_PORT",
                Integer.toString(port),
                "MQTT_EXPORTER_PORT",
                Integer.toString(adminPort)));
        environment.putAll(RocketMqUnderTest.gatewayKeys());
        environment.putAll(more);
        this.process = new PartProcess(ColdGatewayMain.class, home, environment);
    }

    int port() {
        return port;
    }

    /** Returns a monitoring page, such as {@code /status}. */
    AdminPage page(String path) throws IOException, InterruptedException {
        return AdminPage.get(adminPort, path);
    }

    /** Starts the process, and waits until it is ready. */
    void start() throws IOException {
        process.start();
    }

    /** Sends SIGKILL, and returns when the process has ended. */
    void kill() {
        process.kill();
    }

    /** Sends SIGTERM, and returns when the process has ended. */
    void stop() {
        process.stop();
    }

    /** Suspends the process until {@link #resume}. */
    void pause() throws IOException {
        process.pause();
    }

    void resume() throws IOException {
        process.resume();
    }

    @Override
    public void close() {
        process.close();
    }
}
