// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Runs the commands with which the user lets a scenario stop and start the server. */
public final class Shell {

    private Shell() {}

    /** @throws IOException with the output of the command, if it fails */
    public static void run(String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("/bin/sh", "-c", command)
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("exit code " + process.exitValue() + " of: " + command + ": " + output.strip());
        }
    }
}
