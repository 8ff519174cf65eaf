// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.launcher.ColdGatewayMain;

/** A gateway in its own process, for tests that kill, pause or stop it.  */
final class GatewayProcess extends PartProcess {

    private final int port;

    /** A gateway with its own metadata. */
    GatewayProcess(Path home, String nameServer) throws IOException {
        this(home, nameServer, Map.of());
    }

    /** @param more more keys, as environment variables, such as those of {@link MemberProcesses#keys} */
    GatewayProcess(Path home, String nameServer, Map<String, String> more) throws IOException {
        this(home, nameServer, more, FreePorts.one(), FreePorts.one());
    }

    private GatewayProcess(Path home, String nameServer, Map<String, String> more, int port, int adminPort)
            throws IOException {
        super(ColdGatewayMain.class, home, adminPort, keys(nameServer, more, port, adminPort));
        this.port = port;
    }

    private static Map<String, String> keys(String nameServer, Map<String, String> more, int port, int adminPort) {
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
        return environment;
    }

    int port() {
        return port;
    }
}
