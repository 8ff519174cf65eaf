// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a gateway in the process of a broker, which it never ends. The thread of {@link #begin} starts and closes the
 * gateway, and owns its files in {@code run/}. Any thread may call the other methods.
 */
final class HostedLaunch {

    private static final Logger LOG = LoggerFactory.getLogger(HostedLaunch.class);

    private final Path folder;
    private final Path readyFile;

    /** Has the process id and main class of the broker. It is not {@code gateway.pid}, whose process scripts may kill. */
    private final Path brokerFile;

    private final Duration retryPause;
    private final Consumer<String> info;
    private final Consumer<String> error;
    private final AtomicBoolean hasFailed = new AtomicBoolean();
    private final CountDownLatch endWanted = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean isGivenUp;

    HostedLaunch(Path folder, Duration retryPause, Consumer<String> info, Consumer<String> error) {
        this.folder = folder;
        this.readyFile = folder.resolve("gateway.ready");
        this.brokerFile = folder.resolve("gateway.broker");
        this.retryPause = retryPause;
        this.info = info;
        this.error = error;
    }

    /** The returned thread ends when the gateway cannot start, or is closed. */
    Thread begin(Supplier<Launch.Part> start) {
        Thread thread = new Thread(new GatewayThreads(), () -> run(start), "mqtt-gateway");
        thread.start();
        return thread;
    }

    /** The threads of the gateway inherit this group, so their exceptions reach no handler or output of the broker. */
    private static final class GatewayThreads extends ThreadGroup {

        GatewayThreads() {
            super("mqtt");
        }

        @Override
        public void uncaughtException(Thread thread, Throwable fault) {
            LOG.error("thread={} has ended with an exception", thread.getName(), fault);
        }
    }

    private void run(Supplier<Launch.Part> start) {
        long begin = System.nanoTime();
        try {
            Files.createDirectories(folder);
            Optional<Launch.Part> started = startWhenReachable(start);
            if (started.isPresent()) {
                serve(started.get(), begin);
            }
        } catch (ConfigurationException | StartException e) {
            report("cannot start: " + e.getMessage(), e);
        } catch (IOException e) {
            report("cannot write to " + folder + ": " + e, e);
        } catch (InterruptedException e) {
            report("was interrupted, and has stopped", e);
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            report("has failed: " + e, e);
        } finally {
            ended.countDown();
        }
    }

    /** A broker may start before its name servers, and no service manager would start the gateway again. */
    private Optional<Launch.Part> startWhenReachable(Supplier<Launch.Part> start) throws InterruptedException {
        boolean isReported = false;
        do {
            try {
                return Optional.of(start.get());
            } catch (StartException e) {
                if (!e.isUnreachable()) {
                    throw e;
                }
                String line = "cannot start yet, and keeps trying: " + e.getMessage();
                LOG.warn(line);
                if (!isReported && endWanted.getCount() > 0) {
                    error.accept(line);
                }
                isReported = true;
            }
        } while (!endWanted.await(retryPause.toMillis(), TimeUnit.MILLISECONDS));
        return Optional.empty();
    }

    private void serve(Launch.Part gateway, long begin) throws IOException, InterruptedException {
        try (gateway) {
            try {
                if (endWanted.getCount() > 0) {
                    announce(Launch.readyLines(gateway, begin));
                }
                endWanted.await();
                LOG.info("stopping");
            } finally { // while the data folder is locked, the files cannot be those of another gateway
                Files.deleteIfExists(brokerFile);
                Files.deleteIfExists(readyFile);
            }
        }
        LOG.info("stopped");
    }

    private void announce(List<String> ready) throws IOException {
        String main = System.getProperty("sun.java.command", "").split(" ", 2)[0];
        Launch.writeReadyFile(brokerFile, List.of(ProcessHandle.current().pid() + " " + main));
        Launch.writeReadyFile(readyFile, ready);
        LOG.info(ready.get(0));
        info.accept(ready.get(0));
    }

    /** Has the gateway closed, after a fault that only a new start can correct. Does not wait. */
    void fail(Throwable fault) {
        report("has failed, and stays off until the broker starts again: " + fault, fault);
        endWanted.countDown();
    }

    /** Has the gateway closed. A gateway that hangs delays the end of the broker by at most {@code patience}. */
    void stop(Duration patience) {
        endWanted.countDown();
        try {
            if (!isGivenUp && !ended.await(patience.toMillis(), TimeUnit.MILLISECONDS)) {
                isGivenUp = true;
                error.accept("did not stop within " + patience.toSeconds() + " s, and ends with the broker");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The broker's log gets only the first fault; later ones follow from it. */
    private void report(String line, Throwable fault) {
        LOG.error(line, fault);
        if (hasFailed.compareAndSet(false, true)) {
            error.accept(line);
        }
    }
}
