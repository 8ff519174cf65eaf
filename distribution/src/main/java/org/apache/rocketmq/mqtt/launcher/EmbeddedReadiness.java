// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.StartException;

/**
 * Waits for the embedded RocketMQ, which starts at the same time as the gateway. Before it is ready, its port may belong
 * to another RocketMQ.
 */
final class EmbeddedReadiness {

    private static final Duration PAUSE = Duration.ofMillis(5);

    private EmbeddedReadiness() {}

    /** @param file the embedded RocketMQ writes it when it is ready */
    static void await(Path file, Duration patience, Host host) {
        long deadline = host.nanos() + patience.toNanos();
        while (Files.notExists(file)) {
            if (host.nanos() - deadline > 0) {
                throw StartException.unreachable(
                        "the embedded RocketMQ was not ready after " + patience.toMillis()
                                + " ms (MQTT_NAME_SERVER_TIMEOUT_MS)",
                        null);
            }
            Launch.pause(host, PAUSE);
        }
    }
}
