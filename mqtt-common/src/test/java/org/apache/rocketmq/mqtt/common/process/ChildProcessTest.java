// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChildProcessTest {

    /** The shell then waits for input that never comes. */
    private static final String STAY = "; read line";

    @TempDir
    Path home;

    private ChildProcess shell(String script, int startSeconds, int stopSeconds) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", script)
                .directory(home.toFile())
                .redirectOutput(home.resolve("out").toFile());
        return new ChildProcess("shell", builder, startSeconds, stopSeconds);
    }

    @Test
    void startsAgainAfterAStopAndAfterAKillUntilItIsClosed() throws IOException {
        ChildProcess shell = shell("echo run >> runs; echo ready > ready" + STAY, 60, 60);
        try (shell) {
            shell.readyWhenWritten(home.resolve("ready"), "ready").start();
            shell.pause();
            shell.resume();
            shell.stop();
            shell.start();
            shell.kill();
            shell.start();

            assertThat(Files.readAllLines(home.resolve("runs"))).hasSize(3);
        }
        assertThat(shell.isAlive()).isFalse();
        assertThatIOException().isThrownBy(shell::start).withMessage("shell is closed");
    }

    @Test
    void tellsTheOutputOfAFailedStart() {
        try (ChildProcess shell = shell("echo no port >&2; exit 3", 60, 60).readyWhenPrinted("boot success")) {
            assertThatIOException().isThrownBy(shell::start).havingCause().withMessage("exit code 3: no port\n");
            assertThatIOException().isThrownBy(shell::stop).withMessageContaining("it ended by itself");
        }
    }

    @Test
    void reportsAProcessThatDoesNotStop() throws IOException {
        try (ChildProcess shell = shell("trap '' TERM; echo up" + STAY, 60, 1).readyWhenPrinted("up")) {
            shell.start();

            assertThatIOException().isThrownBy(shell::stop).withMessage("shell did not stop within 1 s");
        }
    }
}
