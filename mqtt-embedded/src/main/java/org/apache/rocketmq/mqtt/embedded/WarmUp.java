// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.UtilAll;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages through a second broker in this process, so that the JVM has compiled their code when the first clients
 * come. The real broker receives nothing. Owns a thread, and the folder of the second broker, which it deletes.
 */
final class WarmUp implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

    private static final int ROUNDS = 300;

    private final EmbeddedOptions options;
    private final long deadline;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();
    private volatile boolean isClosed;

    private WarmUp(EmbeddedOptions options, Duration limit) {
        this.options = options;
        this.deadline = System.nanoTime() + limit.toNanos();
    }

    /**
     * The real broker must have started, because it prepares the JVM. A failure is only logged.
     *
     * @param limit it sends no messages after this time
     */
    static WarmUp begin(EmbeddedOptions real, Duration limit) {
        EmbeddedOptions own = EmbeddedOptions.in(real.dataFolder().resolve("warm-up"))
                .withBrokerName(real.brokerName())
                .withProperty(Settings.IN_ROCKSDB, real.properties().getOrDefault(Settings.IN_ROCKSDB, "true"))
                .withProperty("timerWheelEnable", "false");
        WarmUp warmUp = new WarmUp(own, limit);
        Thread thread = new Thread(() -> RocketMqLog.quietly(warmUp::run), "warm-up");
        thread.setDaemon(true);
        thread.start();
        return warmUp;
    }

    /** Completes when the folder is deleted, with whether all messages were stored and some were read. */
    CompletableFuture<Boolean> done() {
        return done;
    }

    private void run() {
        Path folder = options.dataFolder();
        boolean isComplete = false;
        UtilAll.deleteFile(folder.toFile()); // after a crash
        try (WarmUpBroker broker =
                new WarmUpBroker(new Settings(options.withProperty("flushDiskType", "ASYNC_FLUSH")))) {
            InetSocketAddress address =
                    broker.open(new TopicConfig(WarmUpClient.TOPIC, WarmUpClient.QUEUES, WarmUpClient.QUEUES));
            isComplete = WarmUpClient.exchange(address, ROUNDS, () -> isClosed || System.nanoTime() - deadline > 0);
        } catch (Exception e) {
            LOG.warn("the first messages may take longer, because the warm-up failed", e);
        } finally {
            UtilAll.deleteFile(folder.toFile());
            done.complete(isComplete);
        }
    }

    /** Ends the messages, and returns when the folder is deleted. */
    @Override
    public void close() {
        isClosed = true;
        done.join();
    }
}
