// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.jspecify.annotations.Nullable;

/** One process of the cluster, which can be ended and started again on its data. Safe for any thread. */
final class ClusterProcess {
    private static final int START_SECONDS = 120;

    /** Longer than a gateway waits for its clients and stores when it stops. */
    private static final int STOP_SECONDS = 60;

    private final Path home;
    private final BooleanSupplier ready;
    private ProcessBuilder builder;
    private volatile long readyNanos;
    private @Nullable Process process;
    private boolean over;

    ClusterProcess(Path home, ProcessBuilder builder, BooleanSupplier ready) {
        this.home = home;
        this.builder = builder;
        this.ready = ready;
    }

    Path home() {
        return home;
    }

    /** For the next start. */
    synchronized void use(ProcessBuilder next) {
        builder = next;
    }

    /** Starts it, or starts it again on its data. */
    synchronized void start() throws IOException {
        if (over) {
            throw new IOException("the cluster has ended");
        }
        Files.deleteIfExists(home.resolve("ready"));
        process = builder.start();
    }

    /** @throws IOException if the process ends before it is ready, or takes too long */
    void awaitReady() throws IOException {
        if (!Pacer.await(START_SECONDS, () -> !isAlive() || ready.getAsBoolean()) || !isAlive()) {
            throw new IOException(home.getFileName() + " did not start: see " + home);
        }
        readyNanos = System.nanoTime();
    }

    /** Returns when it has been ready for so long. */
    void awaitAge(Duration age) {
        Pacer.parkUntil(readyNanos + age.toNanos());
    }

    synchronized long pid() {
        return process == null ? 0 : process.pid();
    }

    synchronized boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Sends a signal, for example STOP. */
    void signal(String name) throws IOException {
        ProcessBuilder kill = new ProcessBuilder("kill", "-" + name, Long.toString(pid()));
        if (!isAlive() || kill.start().onExit().join().exitValue() != 0) {
            throw new IOException(home.getFileName() + " is not running: it ended by itself");
        }
    }

    /** Sends SIGTERM, and returns when the process has ended. */
    void stop() throws IOException {
        signal("TERM");
        awaitStopped();
    }

    void awaitStopped() throws IOException {
        if (!Pacer.await(STOP_SECONDS, () -> !isAlive())) {
            throw new IOException(home.getFileName() + " did not stop within " + STOP_SECONDS + " s");
        }
    }

    /** Returns when the process is dead. */
    synchronized void kill() {
        if (process != null) {
            process.destroyForcibly()
                    .onExit()
                    .orTimeout(STOP_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
    }

    /** Kills the process. It cannot be started again. */
    synchronized void end() {
        over = true;
        kill();
    }
}
