// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Runs a gateway or a metadata member as a process, until SIGTERM. Exit codes: 2 wrong configuration, 3 port in use, 4
 * name server or metadata not reachable, 5 data folder not usable, 1 other errors.
 */
public final class Launch {

    private static final Logger LOG = LoggerFactory.getLogger(Launch.class);

    private static volatile boolean ownsProcess;
    private static volatile @Nullable Path readyFile;
    private static volatile @Nullable Runnable closing;
    private static volatile Consumer<Throwable> brokenListener =
            fault -> LOG.error("the process has to end; start it again", fault);

    private Launch() {}

    /** The gateway or member that runs. Another thread than the one that started it closes it, once. */
    public interface Part extends AutoCloseable {

        String summary();

        List<String> details();

        @Override
        void close();
    }

    /** The command line. */
    public static final class Arguments {

        @Mixin
        public final Folders folders = new Folders();

        /** File to write when the process is ready; null: none. */
        @Option(names = "--ready-file")
        @Nullable
        Path readyFile;

        public static Arguments parse(String... args) {
            Arguments line = new Arguments();
            try {
                Commands.parser(line).parseArgs(args);
            } catch (ParameterException e) {
                throw new ConfigurationException(
                        e.getMessage() + " (expected: --conf FOLDER, --home FOLDER or --ready-file FILE)");
            }
            return line;
        }
    }

    /** Returns only when the process ends. */
    public static void run(String name, String[] args, Function<Folders, Part> start) throws InterruptedException {
        ownsProcess = true;
        NameCache.shorten();
        long begin = System.nanoTime();
        CountDownLatch stopped = new CountDownLatch(1);
        try {
            Arguments line = Arguments.parse(args);
            readyFile = line.readyFile;
            PrivateFolder.LOGS.restrict(line.folders.home.resolve("logs"));
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(stopped), name + "-stop"));
            Part part = start.apply(line.folders);
            closeAtEnd(part::close);
            List<String> lines = readyLines(part, begin);
            LOG.info(lines.get(0));
            lines.forEach(System.out::println);
            if (line.readyFile != null) {
                writeReadyFile(line.readyFile, lines);
            }
        } catch (ConfigurationException e) {
            end("cannot start", 2, e.getMessage());
        } catch (StartException e) {
            LOG.error("cannot start", e);
            end("cannot start", e.exitStatus(), e.getMessage());
        } catch (IOException e) {
            end("cannot start", 1, "ready file: " + e);
        }
        stopped.await();
    }

    /** @param begin of the start, by {@link System#nanoTime} */
    public static List<String> readyLines(Part part, long begin) {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(Locale.ROOT, "ready: %s (%.1f s)", part.summary(), (System.nanoTime() - begin) / 1e9));
        lines.addAll(part.details());
        return lines;
    }

    /** Scripts that wait for the file never read a part of it. It need not survive a power failure, as the process does not. */
    public static void writeReadyFile(Path file, List<String> lines) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".part");
        Files.write(unfinished, lines);
        try { // It has no secret, and mqttctl takes the address from it, also for another user with an own token.
            Files.setPosixFilePermissions(unfinished, PosixFilePermissions.fromString("rw-r--r--"));
        } catch (FileSystemException e) {
            LOG.info("{} keeps the mode of its mount, so other users may need MQTT_ADMIN_URL: {}", file, e.toString());
        }
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Sets what SIGTERM closes. A start that may take long calls this for the parts that already run. */
    public static void closeAtEnd(Runnable close) {
        closing = close;
    }

    /** Lets the start script print these lines and return, although the start goes on. */
    public static void waiting(List<String> lines) {
        Path file = readyFile;
        try {
            if (file != null) {
                writeReadyFile(file, lines);
            }
        } catch (IOException e) {
            LOG.error("{}: cannot be written", file, e);
        }
    }

    /** Blocks the start before it tries something again. */
    public static void pause(Host host, Duration time) {
        try {
            host.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw StartException.unreachable("the start was interrupted", e);
        }
    }

    /** Prints what the start waits for next. The scripts show the last of these lines if the start takes too long. */
    public static void step(String waitingFor) {
        if (ownsProcess) {
            System.out.println("starting: " + waitingFor);
        }
    }

    /**
     * Ends the process at once, after a failure that only a new start can correct. To close the failed part could take
     * forever, and all stored data is safe without that. Inside another program, this only reports the fault.
     */
    public static void broken(Throwable fault) {
        brokenListener.accept(fault);
        if (ownsProcess) {
            Runtime.getRuntime().halt(1);
        }
    }

    /** For a gateway with a class loader of its own: the listener replaces the log line of {@link #broken}. */
    public static void onBroken(Consumer<Throwable> listener) {
        brokenListener = listener;
    }

    private static void stop(CountDownLatch stopped) {
        Runnable close = closing;
        if (close != null) {
            LOG.info("stopping");
            close.run();
            LOG.info("stopped");
        }
        stopped.countDown();
    }

    private static void end(String what, int status, @Nullable String reason) {
        System.err.println(what + ": " + reason);
        System.exit(status);
    }
}
