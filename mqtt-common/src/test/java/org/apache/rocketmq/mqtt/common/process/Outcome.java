// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * The result of a process that has run to its end.
 *
 * @param output both standard output and standard error
 */
public record Outcome(int exitCode, String output) {

    public static Outcome of(String... command) throws IOException {
        return of(new ProcessBuilder(command));
    }

    /** Runs a process, and waits until it and its children have closed their output. */
    public static Outcome of(ProcessBuilder builder) throws IOException {
        Process process = builder.redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.onExit().join().exitValue(), output);
    }
}
