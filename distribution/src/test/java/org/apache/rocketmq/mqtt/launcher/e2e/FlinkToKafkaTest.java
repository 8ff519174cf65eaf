// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The job of {@code mqtt-example/flink} in a local Flink cluster, between the gateway and a Kafka server. */
@Tag("slow")
final class FlinkToKafkaTest extends AmqpFixture {

    private static final Duration PATIENCE = Duration.ofSeconds(150);
    private static final String KAFKA = "mqtt-embedded/kafka";

    /** More than a consumer can have unacknowledged, so the job only gets them all if its checkpoints acknowledge. */
    private static final int BACKLOG = 2_500;

    /** A line of the console consumer: headers, key and value. */
    private static final Pattern RECORD = Pattern.compile("mqttTopic:(\\S+),messageId:(\\S+)\t(\\S+)\t(\\d+)\n");

    private final List<ModuleProcess> processes = new ArrayList<>();

    @TempDir
    private Path home;

    @AfterEach
    void stop() {
        processes.forEach(ModuleProcess::close);
    }

    @Test
    void messagesReachKafkaWithTheirTopicAndInOrderAlthoughTheJobIsKilled() throws Exception {
        int port = FreePorts.one();
        String servers = "127.0.0.1:" + port;
        ModuleProcess job = startJob(servers);
        startKafka(port);
        ModuleProcess consumer = startConsumer(servers);
        awaitOutput(job, "ready queue=");

        device.publishNumbers(this::topicOf, 0, 500).join();
        awaitOutput(consumer, "\t" + deviceId + "\t0\n");
        var duringTheKill = device.publishNumbers(this::topicOf, 500, 1_000);
        job.close();
        duringTheKill.join();
        int count = 1_000 + BACKLOG;
        device.publishNumbers(this::topicOf, 1_000, count).join();
        startJob(servers);
        awaitOutput(consumer, "\t" + deviceId + "\t" + (count - 1) + "\n");

        List<MatchResult> records = RECORD.matcher(consumer.output()).results().toList();
        assertThat(records.stream()
                        .map(record -> record.group(3) + " " + record.group(1) + " " + record.group(4))
                        .distinct()
                        .toList())
                .isEqualTo(IntStream.range(0, count)
                        .mapToObj(number -> deviceId + " " + topicOf(number) + " " + number)
                        .toList());
        assertThat(records.stream().map(record -> record.group(2)).distinct().count())
                .as("message IDs, which duplicates share")
                .isEqualTo(count);
    }

    /** With a dot, which separates the levels of a routing key. */
    private String topicOf(int number) {
        return first + "/v1.0/" + number % 3;
    }

    private ModuleProcess startJob(String servers) throws Exception {
        String password = URLEncoder.encode(factory().getPassword(), UTF_8);
        String uri =
                "amqp://" + USER + ":" + password + "@127.0.0.1:" + factory().getPort();
        return start(
                "mqtt-example/flink",
                "org.apache.rocketmq.mqtt.example.FlinkToKafka",
                uri,
                first + "/#",
                servers,
                first);
    }

    private void startKafka(int port) throws IOException {
        String settings = Files.writeString(
                        home.resolve("kafka.properties"), """
                        process.roles=broker,controller
                        node.id=1
                        listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
                        controller.listener.names=CONTROLLER
                        controller.quorum.voters=1@127.0.0.1:%2$d
                        log.dirs=%3$s
                        log.cleaner.enable=false
                        num.partitions=3
                        offsets.topic.num.partitions=1
                        offsets.topic.replication.factor=1
                        group.initial.rebalance.delay.ms=0
                        """.formatted(port, FreePorts.one(), home.resolve("kafka")))
                .toString();
        ModuleProcess format =
                start(KAFKA, "kafka.tools.StorageTool", "format", "-t", "bXF0dC10by1rYWZrYS0wMQ", "-c", settings);
        assertThat(format.process().onExit().join().exitValue())
                .as(format.output())
                .isZero();
        awaitOutput(start(KAFKA, "kafka.Kafka", settings), "Kafka Server started");
    }

    private ModuleProcess startConsumer(String servers) throws IOException {
        return start(
                KAFKA,
                "org.apache.kafka.tools.consumer.ConsoleConsumer",
                "--bootstrap-server=" + servers,
                "--topic=" + first,
                "--from-beginning",
                "--property=print.headers=true",
                "--property=print.key=true");
    }

    private ModuleProcess start(String module, String main, String... arguments) throws IOException {
        ModuleProcess started = ModuleProcess.start(module, home, main, arguments);
        processes.add(started);
        return started;
    }

    private static void awaitOutput(ModuleProcess program, String text) {
        await().atMost(PATIENCE)
                .failFast(() -> assertThat(program.process().isAlive())
                        .as(program.output())
                        .isTrue())
                .untilAsserted(() -> assertThat(program.output()).contains(text));
    }
}
