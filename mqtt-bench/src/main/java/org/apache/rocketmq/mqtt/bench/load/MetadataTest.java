// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.Metadata;

/** An embedded metadata member in this process, without a gateway and RocketMQ. */
public final class MetadataTest implements Scenario {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int MOST_CALLS = 10_000;

    @Override
    public void run(Options options, Report report) throws Exception {
        String kept = options.get("data");
        Path directory =
                kept.isEmpty() ? Files.createTempDirectory("mqtt-bench-meta") : Files.createDirectories(Path.of(kept));
        try (ThreadScheduler scheduler = new ThreadScheduler("bench-scheduler")) {
            try (Metadata metadata = open(directory, scheduler)) {
                int filters = options.number("filters");
                IntFunction<CompletionStage<Void>> store = i -> store(metadata.sessions(), i, filters);
                fill(report, "sessions_per_second", options.number("sessions"), store);
                Payload payload = Payload.of(new byte[options.number("size")]);
                IntFunction<CompletionStage<Void>> retain = i -> retain(metadata.retained(), i, payload);
                fill(report, "retained_per_second", options.number("topics"), retain);
            }
            long begin = System.nanoTime();
            try (Metadata metadata = open(directory, scheduler)) {
                report.put("start again", "ready_ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
                System.gc();
                long heap =
                        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
                report.put("idle", "heap_mb", heap >> 20);
                report.put("idle", "state", metadata.status());
            }
        } finally {
            long bytes = 0;
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    bytes += Files.isRegularFile(file) ? Files.size(file) : 0;
                    if (kept.isEmpty()) {
                        Files.delete(file);
                    }
                }
            }
            report.put("idle", "disk_mb", bytes >> 20);
        }
    }

    private static Metadata open(Path directory, ThreadScheduler scheduler) throws IOException, InterruptedException {
        Metadata metadata =
                Metadata.embedded(MetaSettings.alone(directory), "bench", "", new CountingMeters(), scheduler);
        metadata.start(PATIENCE);
        return metadata;
    }

    private static CompletionStage<Void> store(SessionStore store, int index, int filters) {
        List<SessionChange> changes = new ArrayList<>();
        for (int i = 0; i < filters; i++) {
            TopicFilter filter = new TopicFilter("site/" + index % 100 + "/device-" + index + "/" + i);
            QueueName queue = new QueueName("%LMQ%" + filter.value().replace('/', '%') + "%");
            StartPoint from = new StartPoint(Map.of("broker-a", 1_000_000L + index));
            changes.add(new SessionChange.Subscribed(filter, Qos.AT_LEAST_ONCE, queue, from));
        }
        return store.claim(new SessionStore.ClaimRequest(
                        new ClientId("device-" + index), false, SessionStore.ClaimRequest.LONGEST, null, Map.of()))
                .thenCompose(claimed -> store.release(claimed.claim(), changes));
    }

    private static CompletionStage<Void> retain(RetainedStore store, int index, Payload payload) {
        ClientId client = new ClientId("device-" + index);
        TopicName topic = new TopicName("retained/device-" + index + "/state");
        return store.put(
                        new Message(topic, payload, Qos.AT_LEAST_ONCE, true, client),
                        new RetainedStore.Origin.Backend(1))
                .thenAccept(revision -> {});
    }

    private static void fill(Report report, String name, int count, IntFunction<CompletionStage<Void>> call)
            throws InterruptedException {
        Semaphore room = new Semaphore(MOST_CALLS);
        AtomicLong failed = new AtomicLong();
        long begin = System.nanoTime();
        for (int i = 0; i < count; i++) {
            room.acquire();
            CompletionStage<Void> _ = call.apply(i).whenComplete((done, failure) -> {
                failed.addAndGet(failure == null ? 0 : 1);
                room.release();
            });
        }
        room.acquire(MOST_CALLS);
        report.put("fill", name, Math.round(count / ((System.nanoTime() - begin) / 1e9)));
        report.faultIf(failed.get(), "calls failed: " + name);
    }
}
