// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.jspecify.annotations.Nullable;

/**
 * A gateway or metadata member in its own process. After it ended, {@link #start} uses the same data and ports.
 * {@link #close} kills it. For one thread.
 */
final class PartProcess implements AutoCloseable {

    private static final int PATIENCE_SECONDS = 90;

    private final String main;
    private final Path home;
    private final Map<String, String> environment;
    private @Nullable Process process;

    /**
     * @param home folder for data and the log {@code process.log} of this process
     * @param environment all its variables that begin with {@code MQTT_}
     */
    PartProcess(Class<?> main, Path home, Map<String, String> environment) throws IOException {
        this.main = main.getName();
        this.home = Files.createDirectories(home);
        this.environment = Map.copyOf(environment);
    }

    /** Starts the process, and waits until it is ready. */
    void start() throws IOException {
        begin();
        awaitReady();
    }

    /** Starts the process without waiting. */
    void begin() throws IOException {
        Files.deleteIfExists(readyFile());
        ProcessBuilder builder = new ProcessBuilder(command())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        builder.environment().keySet().removeIf(name -> name.startsWith("MQTT_"));
        builder.environment().putAll(environment);
        process = builder.start();
    }

    void awaitReady() throws IOException {
        Process started = running();
        await().atMost(PATIENCE_SECONDS, SECONDS).until(() -> Files.exists(readyFile()) || !started.isAlive());
        if (!started.isAlive()) {
            throw new IllegalStateException(home + " did not start: " + Files.readString(log()));
        }
    }

    private Path readyFile() {
        return home.resolve("ready");
    }

    private Path log() {
        return home.resolve("process.log");
    }

    private List<String> command() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-Xmx256m");
        command.addAll(EmbeddedProcess.SHORT_LIVED);
        if (Runtime.version().feature() >= 24) {
            command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        }
        command.addAll(List.of(
                "-Dlogback.configurationFile="
                        + Path.of("../conf/logback.xml").toAbsolutePath().normalize(),
                "-Dmqtt.logs=" + home,
                "-cp",
                System.getProperty("java.class.path"),
                main,
                "--conf",
                home.resolve("no-conf").toString(),
                "--home",
                home.toString(),
                "--ready-file",
                readyFile().toString()));
        return command;
    }

    private Process running() {
        return Optional.ofNullable(process).orElseThrow(() -> new IllegalStateException(home + " does not run"));
    }

    /** Sends SIGKILL, and returns when the process has ended. */
    void kill() {
        Process ending = process;
        process = null;
        if (ending != null) {
            ending.destroyForcibly();
            ending.onExit().join();
        }
    }

    /** Sends SIGTERM, and returns when the process has ended. */
    void stop() {
        Process ending = running();
        process = null;
        ending.destroy();
        try {
            assertThat(ending.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS))
                    .as("%s ends", home)
                    .isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + home + " stopped", e);
        } finally {
            ending.destroyForcibly();
        }
    }

    /** Suspends the process until {@link #resume}. Its connections stay open. */
    void pause() throws IOException {
        signal("STOP");
    }

    void resume() throws IOException {
        signal("CONT");
    }

    private void signal(String name) throws IOException {
        String pid = Long.toString(running().pid());
        assertThat(new ProcessBuilder("kill", "-" + name, pid)
                        .start()
                        .onExit()
                        .join()
                        .exitValue())
                .as("kill -%s %s", name, pid)
                .isZero();
    }

    @Override
    public void close() {
        kill();
    }
}
