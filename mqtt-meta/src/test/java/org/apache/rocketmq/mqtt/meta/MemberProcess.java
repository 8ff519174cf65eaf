// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;

/** A member in its own process, which can be killed and suspended. */
final class MemberProcess implements AutoCloseable {

    static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofSeconds(10), Duration.ZERO, 10_000);

    private final List<String> command;
    private final Path output;
    private Process process;

    MemberProcess(String self, List<String> members, Path directory) throws IOException {
        Files.createDirectories(directory);
        output = directory.resolve("output.txt");
        command = List.of(
                System.getProperty("java.home") + File.separator + "bin" + File.separator + "java",
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:MetaspaceSize=256m", // otherwise loading classes causes several full collections
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-cp",
                System.getProperty("java.class.path"),
                MemberProcess.class.getName(),
                self,
                String.join(",", members),
                directory.toString());
        process = begin();
    }

    private Process begin() throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(output.toFile()))
                .start();
    }

    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    void restart() throws IOException {
        process = begin();
    }

    /** @param signal {@code STOP} or {@code CONT} */
    void signal(String signal) throws IOException, InterruptedException {
        int result = new ProcessBuilder("kill", "-" + signal, String.valueOf(process.pid()))
                .start()
                .waitFor();
        if (result != 0) {
            throw new IOException("kill -" + signal + " failed: " + result);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        List<String> members = List.of(args[1].split(","));
        MetaMember member =
                new MetaMember(new MetaSettings(args[0], members, Path.of(args[2]), TIMING, null), Host.system());
        member.begin();
        new CountDownLatch(1).await(); // runs until the process is killed
    }
}
