// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import org.apache.rocketmq.mqtt.common.process.Outcome;

/** Runs the commands with which the user lets a scenario stop and start the server. */
public final class Shell {

    private Shell() {}

    /** @throws IOException with the output of the command, if it fails */
    public static void run(String command) throws IOException, InterruptedException {
        Outcome outcome = Outcome.of("/bin/sh", "-c", command);
        if (outcome.exitCode() != 0) {
            throw new IOException("exit code " + outcome.exitCode() + " of: " + command + ": "
                    + outcome.output().strip());
        }
    }
}
