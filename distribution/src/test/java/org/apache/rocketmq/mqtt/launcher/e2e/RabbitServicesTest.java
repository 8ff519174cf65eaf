// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Delivery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The services of {@code mqtt-example/rabbit}, in one process with their own libraries. */
@Tag("slow")
final class RabbitServicesTest extends AmqpFixture {

    private static ModuleProcess services;

    @BeforeAll
    static void startServices(@TempDir Path home) throws Exception {
        services = ModuleProcess.start(
                "mqtt-example/rabbit",
                home,
                "org.apache.rocketmq.mqtt.example.RabbitServices",
                "--spring.rabbitmq.host=127.0.0.1",
                "--spring.rabbitmq.port=" + factory().getPort(),
                "--spring.rabbitmq.username=" + USER,
                "--spring.rabbitmq.password=" + factory().getPassword());
        await().atMost(Duration.ofSeconds(150))
                .failFast(() -> assertThat(services.process().isAlive())
                        .as(services.output())
                        .isTrue())
                .untilAsserted(() -> assertThat(services.output()).contains("Started RabbitServices"));
    }

    @AfterAll
    static void stopServices() {
        services.close();
    }

    @Test
    void springAmqpRetriesThroughDeadLetters() throws Exception {
        send("", "payments", "nothing");
        send("", "payments", "12");

        assertThat(textOf(next(consume("payments.booked", Map.of())))).isEqualTo("paid 12");
        assertThat(textOf(next(consume("payments.parked", Map.of())))).isEqualTo("nothing after 2 rounds");
        assertThat(drain("payments.waiting")).isEmpty();
    }

    @Test
    void springCloudStreamKeepsTheOrderAndRepublishesFailures() throws Exception {
        List<String> amounts =
                IntStream.range(0, 20).mapToObj(Integer::toString).toList();
        send("sales", "any", "nothing");
        for (String amount : amounts) {
            send("sales", "any", amount);
        }

        BlockingQueue<Delivery> invoices = consume("invoices.archive", Map.of());
        for (String amount : amounts) {
            assertThat(textOf(next(invoices))).isEqualTo("invoice over " + amount);
        }
        Delivery failed = next(consume("sales.billing.dlq", Map.of()));
        assertThat(textOf(failed)).isEqualTo("nothing");
        assertThat(headersOf(failed).get("x-exception-stacktrace")).contains("NumberFormatException");
    }

    @Test
    void camelAsksAServiceAndTellsADevice() throws Exception {
        device.subscribe("shipping/quotes");

        send("shipping", "parcel", "heavy");
        send("shipping", "parcel", "4");

        assertThat(Device.payloadOf(device.next())).isEqualTo("8 euros");
        Delivery failed = next(consume("shipping.failed", Map.of()));
        assertThat(textOf(failed)).isEqualTo("heavy");
        assertThat(headersOf(failed)).containsEntry("x-first-death-reason", "rejected");
    }

    private void send(String exchange, String key, String text) throws Exception {
        publish(exchange, key, properties().contentType("text/plain"), text);
    }

    private static String textOf(Delivery delivery) {
        return new String(delivery.getBody(), UTF_8);
    }
}
