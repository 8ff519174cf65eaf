// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import java.time.Duration;
import org.apache.rocketmq.mqtt.common.kit.StoreContract.Subject;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;

/** A data server on the broker of the test JVM, with metadata in memory. */
final class TestDataServer implements AutoCloseable {

    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final InMemoryMetadata metadata = new InMemoryMetadata(routes);
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private DataServer server = start();

    private DataServer start() {
        DataServer started = new DataServer(
                new TestSettings(SharedRocketMq.get().namesrvAddr()).build(),
                TestSettings.singleNode(routes, metadata, metadata),
                scheduler,
                new PauseDetector(),
                Tracer.NONE,
                new CountingMeters());
        started.start(Duration.ofSeconds(20));
        return started;
    }

    void restart() {
        server.close();
        server = start();
    }

    DataServer data() {
        return server;
    }

    Subject subject() {
        return new Subject(server.store(), server.queues(), server.retries(), routes);
    }

    @Override
    public void close() {
        server.close();
        scheduler.close();
    }
}
