// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A server of a test or benchmark. It can be ended and started again on its data, until it is closed. Safe for any
 * thread.
 */
public class ChildProcess implements AutoCloseable {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final String name;
    private final int startSeconds;
    private final int stopSeconds;
    private volatile ProcessBuilder builder;
    private volatile BooleanSupplier ready = () -> true;
    private volatile @Nullable Path readyFile;
    private volatile long readyNanos;
    private @Nullable Process process;
    private boolean isClosed;

    /** @param builder redirects the output to a file, which also gets the errors */
    public ChildProcess(String name, ProcessBuilder builder, int startSeconds, int stopSeconds) {
        this.name = name;
        this.builder = builder;
        this.startSeconds = startSeconds;
        this.stopSeconds = stopSeconds;
    }

    public final ChildProcess readyWhen(BooleanSupplier condition) {
        ready = condition;
        return this;
    }

    /** Each start deletes the file first. */
    public final ChildProcess readyWhenWritten(Path file, String beginning) {
        readyFile = file;
        return readyWhen(() -> Files.exists(file) && read(file).startsWith(beginning));
    }

    /** Only for an output file that each start replaces. */
    public final ChildProcess readyWhenPrinted(String text) {
        return readyWhen(() -> output().contains(text));
    }

    /** For the next start. */
    public final void use(ProcessBuilder next) {
        builder = next;
    }

    /** Returns when it is ready. */
    public final void start() throws IOException {
        begin();
        awaitReady();
    }

    /** Starts it without waiting. */
    public final synchronized void begin() throws IOException {
        if (isClosed) {
            throw new IOException(name + " is closed");
        }
        Path file = readyFile;
        if (file != null) {
            Files.deleteIfExists(file);
        }
        process = builder.redirectErrorStream(true).start();
    }

    /** @throws IOException if it ends before it is ready, or takes too long. The cause has its output */
    public final void awaitReady() throws IOException {
        if (!await(startSeconds, () -> !isAlive() || saysReady()) || !isAlive()) {
            String end = isAlive() ? "still running" : "exit code " + process().exitValue();
            throw new IOException(name + " did not start: see " + outputFile(), new IOException(end + ": " + output()));
        }
        readyNanos = System.nanoTime();
    }

    public final boolean saysReady() {
        return ready.getAsBoolean();
    }

    /** When it was last found ready, by {@link System#nanoTime()}. */
    public final long readyNanos() {
        return readyNanos;
    }

    /** Of the latest start. */
    public final synchronized Process process() {
        if (process == null) {
            throw new IllegalStateException(name + " was never started");
        }
        return process;
    }

    public final long pid() {
        return process().pid();
    }

    public final synchronized boolean isAlive() {
        return process != null && process.isAlive();
    }

    public final String output() {
        return read(outputFile());
    }

    private Path outputFile() {
        return builder.redirectOutput().file().toPath();
    }

    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Suspends it until {@link #resume}. Its connections stay open. */
    public final void pause() throws IOException {
        signal("STOP");
    }

    public final void resume() throws IOException {
        signal("CONT");
    }

    /** Sends SIGTERM, and returns when it has ended. */
    public final void stop() throws IOException {
        beginStop();
        awaitStopped();
    }

    /** Sends SIGTERM without waiting. */
    public final void beginStop() throws IOException {
        signal("TERM");
    }

    public final void awaitStopped() throws IOException {
        if (!await(stopSeconds, () -> !isAlive())) {
            throw new IOException(name + " did not stop within " + stopSeconds + " s");
        }
    }

    /** Uses the shell's own command, because small images have no program {@code kill}. */
    private void signal(String signal) throws IOException {
        if (!isAlive()
                || Outcome.of("sh", "-c", "kill -" + signal + " " + pid()).exitCode() != 0) {
            throw new IOException(name + " is not running: it ended by itself");
        }
    }

    /** Sends SIGKILL, and returns when it has ended. */
    public final synchronized void kill() {
        if (process != null) {
            process.destroyForcibly()
                    .onExit()
                    .orTimeout(stopSeconds, TimeUnit.SECONDS)
                    .join();
        }
    }

    /** Kills it. */
    @Override
    public final synchronized void close() {
        isClosed = true;
        kill();
    }

    private static boolean await(int seconds, BooleanSupplier done) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (!done.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }
}
