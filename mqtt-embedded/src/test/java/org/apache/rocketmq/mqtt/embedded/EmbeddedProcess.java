// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An {@link EmbeddedRocketMqMain} in a JVM of its own, for tests that kill it and start it again on the same data and
 * ports. The first process has a name server, which the brokers of other processes join. Used by one thread.
 */
public final class EmbeddedProcess implements AutoCloseable {

    private static final long PATIENCE_SECONDS = 180;
    private static final String LOOPBACK = "127.0.0.1:";
    private static final int PORTS_BELOW_BROKER = 2;

    /** Options for a quick start of any JVM that a test starts: no optimizing compiler, no verification of classes. */
    public static final List<String> SHORT_LIVED = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:MetaspaceSize=256m", // otherwise loading classes causes several full collections
            "-XX:+IgnoreUnrecognizedVMOptions", // only Linux has the next one
            "-XX:+UseTransparentHugePages",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    private final Path folder;
    private final String nameServer;
    private final int brokerPort;
    private final List<String> arguments = new ArrayList<>();
    private final List<String> jvmOptions = new ArrayList<>();
    private @Nullable Process process;

    /**
     * A name server and a broker. The properties are {@code key=value}, as in {@code broker.conf}. Timed messages need
     * {@code timerWheelEnable=true}.
     */
    public EmbeddedProcess(Path folder, String... properties) {
        this(folder, FreePorts.address(), List.of(properties));
        arguments.addAll(List.of("--namesrv-port", nameServer.substring(LOOPBACK.length())));
    }

    private EmbeddedProcess(Path folder, String nameServer, List<String> properties) {
        this.folder = folder;
        this.nameServer = nameServer;
        this.brokerPort = FreePorts.last(1 + PORTS_BELOW_BROKER);
        arguments.addAll(List.of("--data", folder.resolve("data").toString()));
        arguments.addAll(List.of("--broker-port", Integer.toString(brokerPort)));
        arguments.addAll(List.of("--set", Settings.IN_ROCKSDB + "=" + SharedRocketMq.inRocksDb()));
        // The timer wheel costs a quarter of the start, and then a tenth of a core.
        arguments.addAll(List.of("--set", "timerWheelEnable=false"));
        arguments.addAll(List.of("--set", "flushDiskType=ASYNC_FLUSH")); // as the brokers of users have it
        properties.forEach(property -> arguments.addAll(List.of("--set", property)));
    }

    /** Another broker of the cluster: a slave with the properties {@code brokerRole=SLAVE} and {@code brokerId}. */
    public EmbeddedProcess joined(Path itsFolder, String brokerName, String... itsProperties) {
        EmbeddedProcess joined = new EmbeddedProcess(itsFolder, nameServer, List.of(itsProperties));
        joined.arguments.addAll(List.of("--namesrv-port", "0", "--broker-name", brokerName));
        joined.arguments.addAll(List.of("--set", "namesrvAddr=" + nameServer));
        return joined;
    }

    public void set(String property) {
        arguments.addAll(List.of("--set", property));
    }

    /** Has a timer wheel and keeps light queues in RocksDB instead of files, as {@code start --embedded} does. */
    public EmbeddedProcess withRocksDb() {
        set(Settings.IN_ROCKSDB + "=true");
        set("timerWheelEnable=true");
        return this;
    }

    /** Adds an option of the JVM, for example {@code -Dname=value}. */
    public EmbeddedProcess withJvmOption(String option) {
        jvmOptions.add(option);
        return this;
    }

    public String namesrvAddr() {
        return nameServer;
    }

    public String brokerAddr() {
        return LOOPBACK + brokerPort;
    }

    public void start() {
        begin();
        awaitReady();
    }

    /** Starts it without waiting; {@link #awaitReady} has to follow. */
    public void begin() {
        try {
            Files.createDirectories(folder);
            Files.deleteIfExists(ready());
            process = new ProcessBuilder(command(ready()))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void awaitReady() {
        Process started = Objects.requireNonNull(process);
        try {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
            while (!Files.exists(ready())) {
                if (started.waitFor(20, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
                    started.destroyForcibly();
                    throw new IllegalStateException("RocketMQ did not start: " + Files.readString(log()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while RocketMQ started", e);
        }
    }

    /** Waits for the end of the process. */
    int exitCode() {
        return Objects.requireNonNull(process).onExit().join().exitValue();
    }

    private Path ready() {
        return folder.resolve("ready");
    }

    private Path log() {
        return folder.resolve("process.log");
    }

    private List<String> command(Path ready) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(1, jvmOptions);
        command.addAll(1, SHORT_LIVED);
        command.addAll(1, List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        command.add(EmbeddedRocketMqMain.class.getName());
        command.addAll(arguments);
        command.addAll(List.of("--ready-file", ready.toString()));
        return command;
    }

    /** Suspends the process with SIGSTOP. Its connections stay open. */
    public void pause() {
        signal("-STOP");
    }

    /** SIGCONT. */
    public void resume() {
        signal("-CONT");
    }

    private void signal(String name) {
        long pid = Objects.requireNonNull(process).pid();
        try {
            int status =
                    new ProcessBuilder("kill", name, Long.toString(pid)).start().waitFor();
            if (status != 0) {
                throw new IllegalStateException("kill " + name + " " + pid + ": status " + status);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while sending a signal to " + pid, e);
        }
    }

    /** Ends the process with SIGTERM, so that it saves its state, and waits for its end. */
    public void stop() {
        signal("-TERM");
        exitCode();
        process = null;
    }

    /** Ends the process with {@code kill -9} and waits for its end. */
    public void kill() {
        Process running = process;
        process = null;
        if (running != null) {
            running.destroyForcibly();
            running.onExit().join();
        }
    }

    /** Deletes all data. Only while the process does not run. */
    public void forgetData() {
        try (Stream<Path> files = Files.walk(folder.resolve("data"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        kill();
    }
}
