// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient.Mqtt5Publishes;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An unmodified RocketMQ that has written petabytes. Its commit log begins with one empty file before a boundary. */
@Tag("slow")
final class OldLogTest {

    private static final String TOPIC = "old/data";
    private static final int FILE_BYTES = 4 << 20;
    private static final int BURST = 8;
    private static final String PADDING = " ".repeat(20_000);

    /** They fill more than the first file. */
    private static final int MESSAGES = 400;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"rocketmq-4.9, 1125899906842624", "proxy, 1125899906842624", "proxy, 4504699138998272"})
    void deliversMessagesThatWaitOrAreInFlightAcrossTheBoundary(String release, long boundary) throws Exception {
        try (RocketMqProcess rocketMq = startedBefore(boundary, release);
                GatewayUnderTest gateway = GatewayUnderTest.beside(rocketMq.nameServer())) {
            new Device(gateway, "absent", true).subscribe(TOPIC).close();
            try (Device publisher = new Device(gateway)) {
                Mqtt5BlockingClient silent = subscribedWithoutAcknowledgements(gateway);
                try (Mqtt5Publishes unanswered = silent.publishes(MqttGlobalPublishFilter.ALL, true)) {
                    for (int first = 0; first < MESSAGES; first += BURST) {
                        publishBurst(publisher, first);
                    }
                    assertThat(unanswered.receive(60, TimeUnit.SECONDS)).isPresent();
                    silent.disconnect();
                }
            }
            assertThat(folder.resolve("store/commitlog").resolve(fileAt(boundary)))
                    .exists();
            assertThat(gateway.metric("mqtt_store_references")).isPositive();

            for (String id : List.of("absent", "silent")) {
                try (Device returned = new Device(gateway, id, true)) {
                    assertThat(returned.next(MESSAGES))
                            .as(id)
                            .map(each -> Integer.valueOf(Device.payloadOf(each).strip()))
                            .isEqualTo(IntStream.range(0, MESSAGES).boxed().toList());
                }
            }
        }
    }

    private RocketMqProcess startedBefore(long boundary, String release) throws IOException {
        Path log = Files.createDirectories(folder.resolve("store/commitlog"));
        try (RandomAccessFile file =
                new RandomAccessFile(log.resolve(fileAt(boundary - FILE_BYTES)).toFile(), "rw")) {
            file.setLength(FILE_BYTES);
        }
        RocketMqProcess rocketMq = new RocketMqProcess(
                Path.of("../mqtt-embedded", release, "target/lib"), folder, "mappedFileSizeCommitLog=" + FILE_BYTES);
        try {
            rocketMq.start();
            return rocketMq;
        } catch (IOException | RuntimeException e) {
            rocketMq.close();
            throw e;
        }
    }

    private static String fileAt(long offset) {
        return "%020d".formatted(offset);
    }

    private static Mqtt5BlockingClient subscribedWithoutAcknowledgements(GatewayUnderTest gateway) {
        Mqtt5BlockingClient client = Mqtt5Client.builder()
                .identifier("silent")
                .serverAddress(gateway.address())
                .buildBlocking();
        client.connectWith().cleanStart(false).sessionExpiryInterval(600).send();
        client.subscribeWith().topicFilter(TOPIC).qos(MqttQos.AT_LEAST_ONCE).send();
        return client;
    }

    private static void publishBurst(Device publisher, int first) {
        List<? extends CompletableFuture<?>> answers = Stream.iterate(first, number -> number + 1)
                .limit(BURST)
                .map(number -> publisher
                        .client
                        .toAsync()
                        .publishWith()
                        .topic(TOPIC)
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .payload((number + PADDING).getBytes(UTF_8))
                        .send())
                .toList();
        answers.forEach(CompletableFuture::join);
    }
}
