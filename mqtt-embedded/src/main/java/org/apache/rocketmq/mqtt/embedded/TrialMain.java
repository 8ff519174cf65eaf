// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Runs a RocketMQ on free ports for the trial run of a gateway, until SIGTERM. The JVM then writes the archive of loaded
 * classes.
 */
final class TrialMain {

    /** It also ends if the script that started it was killed. */
    private static final Duration LIFETIME = Duration.ofMinutes(15);

    private TrialMain() {}

    /** The arguments are a new folder for the data, and a file that gets the address of the name server. */
    public static void main(String[] args) {
        try {
            EmbeddedOptions options = EmbeddedOptions.in(Path.of(args[0]));
            EmbeddedRocketMq running = EmbeddedRocketMq.start(options);
            var _ = WarmUp.begin(options, LIFETIME);
            EmbeddedRocketMqMain.writeWhole(Path.of(args[1]), running.namesrvAddr());
            Thread.sleep(LIFETIME.toMillis());
        } catch (IOException | InterruptedException | RuntimeException e) {
            System.err.println("the trial run failed: " + e);
        } finally {
            System.exit(1); // some threads of RocketMQ would keep the process running
        }
    }
}
