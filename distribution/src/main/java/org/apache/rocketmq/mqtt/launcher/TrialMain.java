// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.ds.broker.memory.MemoryRocketMq;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.warmup.WarmUp;

/**
 * Starts a cluster of one node on free ports of 127.0.0.1, sends messages through it, and ends. The JVM then writes the archive of
 * loaded classes. The arguments are a new folder for the metadata, and the name server of a trial RocketMQ. Without the
 * second, the gateway uses a RocketMQ in memory.
 */
final class TrialMain {

    /** The archive also has the profiles of the methods that ran often. */
    private static final int EXCHANGES = 75;

    private static final int ROUNDS = 32;

    private TrialMain() {}

    /** Always ends the process, which threads of libraries would keep running. */
    public static void main(String[] args) {
        int code = 1;
        try {
            run(args);
            code = 0;
        } catch (IOException | RuntimeException e) {
            System.err.println("the trial run failed: " + e);
        } finally {
            System.exit(code);
        }
    }

    private static void run(String[] args) throws IOException {
        Path home = Launch.Arguments.parse("--home", args[0]).folders.home; // loads the classes of the parser too
        try (MemoryRocketMq rocketMq = new MemoryRocketMq(Host.system())) {
            Settings settings = Settings.load(
                    home,
                    home,
                    Map.of(
                            "MQTT_NAMESRV_ADDR", args.length > 1 ? args[1] : rocketMq.address(),
                            "MQTT_AUTH", "anonymous",
                            "MQTT_BIND_ADDRESS", "127.0.0.1",
                            "MQTT_MQTT_PORT", "0",
                            "MQTT_EXPORTER_PORT", "0",
                            "MQTT_CLUSTER_NODES", "127.0.0.1:" + freePort(),
                            "MQTT_CLUSTER_SECRET", newSecret(),
                            "MQTT_PEER_BIND_ADDRESS", "127.0.0.1",
                            "MQTT_CS_RPC_PORT", "0"));
            try (Gateway gateway = Gateway.start(settings, WarmUp.begin())) {
                for (int i = 0; i < EXCHANGES; i++) {
                    WarmUp.exchange(gateway.mqttAddress(), ROUNDS);
                }
            }
        }
    }

    private static String newSecret() {
        byte[] secret = new byte[32];
        Host.system().secrets().nextBytes(secret);
        return HexFormat.of().formatHex(secret);
    }

    /** The list of nodes needs the port before the member listens. */
    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
