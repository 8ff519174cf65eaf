// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WebhookTest {

    private static final String EVENT = """
            {"id":"12-3","type":"connected","client":"c","epoch":12,"sequence":3,"time":"2026-12-23T23:31:22.123Z",\
            "gateway":"one"}""";

    private final ThreadScheduler scheduler = Host.system().newScheduler("test");
    private final CountingMeters meters = new CountingMeters();
    private final AtomicBoolean isWanted = new AtomicBoolean(true);
    private final BlockingQueue<Burial> burials = new LinkedBlockingQueue<>();
    private Receiver receiver;
    private Webhook webhook;

    @BeforeEach
    void start() throws IOException {
        receiver = new Receiver();
        webhook = webhook(false);
    }

    private Webhook webhook(boolean requiresPermission) {
        return new Webhook(
                new WebhookSettings(receiver.url(), "a secret of the test", requiresPermission, ""),
                this::bury,
                scheduler,
                meters,
                Host.system());
    }

    @AfterEach
    void stop() {
        webhook.close();
        receiver.close();
        scheduler.close();
    }

    private CompletableFuture<Void> send(String event) {
        return send(event, 1);
    }

    private CompletableFuture<Void> send(String event, long storedAtMillis) {
        MessageExt message = new MessageExt();
        message.setBody(event.getBytes(StandardCharsets.UTF_8));
        message.setStoreTimestamp(storedAtMillis);
        return webhook.handle("queue", message, isWanted::get).toCompletableFuture();
    }

    private record Burial(Payload event, String reason, CompletableFuture<Void> stored) {}

    private CompletableFuture<Void> bury(Tenant tenant, Payload event, String reason) {
        Burial burial = new Burial(event, reason, new CompletableFuture<>());
        burials.add(burial);
        return burial.stored;
    }

    private Burial nextBurial() {
        return await().atMost(Duration.ofSeconds(30)).until(burials::poll, Objects::nonNull);
    }

    private long requests(String result) {
        return meters.count("mqtt_webhook_requests", "result", result);
    }

    @Test
    void sendsCloudEvents() {
        assertThat(send(EVENT)).succeedsWithin(Duration.ofSeconds(30));
        Receiver.Received request = receiver.received().get(0);
        assertThat(request.header("Content-Type")).isEqualTo("application/cloudevents+json; charset=utf-8");
        JsonObject event = JsonParser.parseString(request.body()).getAsJsonObject();
        assertThat(event.remove("data")).isEqualTo(JsonParser.parseString(EVENT));
        assertThat(event).isEqualTo(JsonParser.parseString("""
                        {"specversion":"1.0","id":"12-3","source":"/gateways/one",
                        "type":"org.apache.rocketmq.mqtt.client.connected.v1","subject":"c",
                        "time":"2026-12-23T23:31:22.123Z","datacontenttype":"application/json",
                        "sequence":"0000000000000000012-0000000000000000003"}"""));
        assertThat(request.header("webhook-signature"))
                .isEqualTo(WebhookSignature.of("a secret of the test")
                        .sign(
                                request.header("webhook-id"),
                                Long.parseLong(request.header("webhook-timestamp")),
                                request.body().getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void theNamespaceDecidesOnTheTenant() {
        for (String topic : List.of("acme%EVENTS", "EVENTS")) {
            MessageExt message = new MessageExt();
            message.setTopic(topic);
            message.setBody(EVENT.replace("{", "{\"tenant\":\"other\",").getBytes(StandardCharsets.UTF_8));
            assertThat(webhook.handle("queue", message, isWanted::get)).succeedsWithin(Duration.ofSeconds(30));
        }

        JsonObject event =
                JsonParser.parseString(receiver.received().get(0).body()).getAsJsonObject();
        assertThat(event.get("tenant").getAsString()).isEqualTo("acme");
        assertThat(event.getAsJsonObject("data").get("tenant").getAsString()).isEqualTo("acme");
        assertThat(receiver.received().get(1).body()).doesNotContain("tenant");
    }

    @ParameterizedTest
    @ValueSource(strings = {"receipt", "clientReceipt"})
    void sendsReceipts(String type) {
        String receipt = """
                {"id":"t.1-a","type":"%s","result":"expired","message":"t.1","topic":"t/x","time":"2026-12-23T23:31:22Z","gateway":"one"}""".formatted(type);
        assertThat(send(receipt)).succeedsWithin(Duration.ofSeconds(30));

        JsonObject event =
                JsonParser.parseString(receiver.received().get(0).body()).getAsJsonObject();
        assertThat(event.get("type").getAsString()).isEqualTo("org.apache.rocketmq.mqtt." + type + ".v1");
        assertThat(event.get("data")).isEqualTo(JsonParser.parseString(receipt));
    }

    @Test
    void givesEventsOfTwoClustersDifferentIdsInTheHeader() {
        for (String event : List.of(EVENT, EVENT, EVENT.replace("22.123Z", "22.124Z"))) {
            assertThat(send(event)).succeedsWithin(Duration.ofSeconds(30));
        }
        List<String> ids = receiver.received().stream()
                .map(each -> each.header("webhook-id"))
                .toList();
        assertThat(ids.get(0)).startsWith("12-3-").isEqualTo(ids.get(1)).isNotEqualTo(ids.get(2));
    }

    @Test
    void sendsItsTokenWithEachRequest() {
        assertThat(send(EVENT)).succeedsWithin(Duration.ofSeconds(30));
        assertThat(receiver.received().get(0).headers()).doesNotContainKey("Authorization");
        webhook.close();
        WebhookSettings settings = new WebhookSettings(receiver.url(), "", false, "t0ken");
        webhook = new Webhook(settings, this::bury, scheduler, meters, Host.system());

        assertThat(send(EVENT)).succeedsWithin(Duration.ofSeconds(30));

        assertThat(receiver.questions().get(1).header("Authorization")).isEqualTo("Bearer t0ken");
        assertThat(receiver.received().get(1).header("Authorization")).isEqualTo("Bearer t0ken");
        assertThat(settings.toString()).doesNotContain("t0ken");
    }

    @Test
    void signsLikeTheExampleOfStandardWebhooks() {
        assertThat(WebhookSignature.of("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")
                        .sign(
                                "msg_p5jXN8AQM9LWM0D4loKWxJek",
                                1_614_265_330,
                                "{\"test\": 2432232314}".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
    }

    @Test
    void repeatsAnEventUntilItIsAcceptedAndFollowsNoRedirect() {
        receiver.answerWith(503);
        receiver.answerWith(new Receiver.Answer(
                307, "Location", receiver.url().resolve("/other").toString()));

        CompletableFuture<Void> first = send(EVENT);
        assertThat(send(EVENT.replace("12-3", "12-4"))).succeedsWithin(Duration.ofSeconds(30));

        assertThat(first).isCompleted();
        assertThat(receiver.received())
                .extracting(request -> request.header("webhook-id").substring(0, 4))
                .containsExactly("12-3", "12-3", "12-3", "12-4");
        assertThat(requests("failed")).isEqualTo(2);
        assertThat(requests("accepted")).isEqualTo(2);
        assertThat(meters.gauge("mqtt_webhook_lag_ms")).isZero();
    }

    @Test
    void sendsNothingMoreToAReceiverThatHasEndedAndLeavesItsEventsToAnotherGateway() {
        receiver.answerWith(410);
        CompletableFuture<Void> sent = send(EVENT);
        await().atMost(Duration.ofSeconds(30)).until(() -> webhook.problem() != null);
        assertThat(meters.gauge("mqtt_webhook_lag_ms"))
                .isGreaterThan(Duration.ofDays(1).toMillis());

        isWanted.set(false);
        await().atMost(Duration.ofSeconds(30)).until(sent::isCompletedExceptionally);
        isWanted.set(true);
        CompletableFuture<Void> later = send(EVENT);

        await().atMost(Duration.ofSeconds(30)).until(() -> webhook.problem() != null);
        assertThat(later).isNotDone();
        assertThat(receiver.received()).hasSize(1);
    }

    @Test
    void asksForPermissionOnce() {
        receiver.permit("*");
        assertThat(send(EVENT)).succeedsWithin(Duration.ofSeconds(30));
        assertThat(send(EVENT)).succeedsWithin(Duration.ofSeconds(30));
        assertThat(receiver.questions())
                .singleElement()
                .extracting(question -> question.header(WebhookClient.REQUEST_ORIGIN))
                .isEqualTo(WebhookClient.ORIGIN);
        assertThat(receiver.received())
                .extracting(request -> request.header(WebhookClient.REQUEST_ORIGIN))
                .containsExactly(WebhookClient.ORIGIN, WebhookClient.ORIGIN);
    }

    @Test
    void waitsForPermissionIfItIsRequired() {
        webhook.close();
        webhook = webhook(true);
        receiver.permit("another.example");
        CompletableFuture<Void> sent = send(EVENT);
        await().atMost(Duration.ofSeconds(30)).until(() -> webhook.problem() != null);
        assertThat(receiver.received()).isEmpty();

        receiver.permit(WebhookClient.ORIGIN);
        assertThat(sent).succeedsWithin(Duration.ofSeconds(30));
    }

    @Test
    void anInvalidEventIsDoneWhenItsDeadLetterIsStored() {
        receiver.answerWith(422);
        CompletableFuture<Void> sent = send(EVENT);

        nextBurial().stored.completeExceptionally(new GatewayException(Category.RETRY, "no broker"));
        Burial second = nextBurial();
        assertThat(sent).isNotDone();
        second.stored.complete(null);

        assertThat(sent).succeedsWithin(Duration.ofSeconds(30));
        assertThat(second.event.bytes()).asString(StandardCharsets.UTF_8).isEqualTo(EVENT);
        assertThat(second.reason).contains("422");
        assertThat(requests("refused")).isEqualTo(1);
    }

    @Test
    void sendsNoEventThatAnotherGatewayHasTakenOver() {
        isWanted.set(false);
        CompletableFuture<Void> sent = send(EVENT);

        await().atMost(Duration.ofSeconds(30)).until(sent::isCompletedExceptionally);
        assertThat(receiver.received()).isEmpty();
    }

    @Test
    void refusesOtherMessages() {
        assertThatThrownBy(() -> send("hello"))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining("hello");
    }
}
