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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WebhookTest {

    private static final String EVENT = """
            {"id":"12-3","type":"connected","client":"c","epoch":12,"sequence":3,"time":"2026-12-23T23:31:22.123Z",\
            "gateway":"one"}""";

    private final DelayedTasks scheduler = new DelayedTasks();
    private final CountingMeters meters = new CountingMeters();
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicBoolean isWanted = new AtomicBoolean(true);
    private Receiver receiver;
    private Webhook webhook;

    @BeforeEach
    void start() throws IOException {
        receiver = new Receiver();
        webhook = webhook(false);
    }

    private Webhook webhook(boolean requiresPermission) {
        return new Webhook(
                new WebhookSettings(receiver.url(), "a secret of the test", requiresPermission),
                scheduler,
                nanos::get,
                meters,
                Host.system());
    }

    @AfterEach
    void stop() {
        webhook.close();
        receiver.close();
    }

    private CompletableFuture<Void> send(String event) {
        return send(event, 1);
    }

    private CompletableFuture<Void> send(String event, long storedAtMillis) {
        MessageExt message = new MessageExt();
        message.setBody(event.getBytes(StandardCharsets.UTF_8));
        message.setStoreTimestamp(storedAtMillis);
        return webhook.handle(message, isWanted::get).toCompletableFuture();
    }

    private void awaitRetry() {
        await().atMost(Duration.ofSeconds(30)).until(() -> !scheduler.isEmpty());
    }

    /** Waits for the pause after an answer, and lets the time pass. */
    private void passPause(Duration time) {
        awaitRetry();
        nanos.addAndGet(time.toNanos());
        scheduler.run();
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
    void sendsReceipts() {
        String receipt = """
                {"id":"t.1-a","type":"receipt","result":"expired","message":"t.1","topic":"t/x","time":"2026-12-23T23:31:22Z","gateway":"one"}""";
        assertThat(send(receipt)).succeedsWithin(Duration.ofSeconds(30));

        JsonObject event =
                JsonParser.parseString(receiver.received().get(0).body()).getAsJsonObject();
        assertThat(event.get("type").getAsString()).isEqualTo("org.apache.rocketmq.mqtt.receipt.v1");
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
        webhook = new Webhook(settings, scheduler, nanos::get, meters, Host.system());

        assertThat(send(EVENT)).succeedsWithin(Duration.ofSeconds(30));

        assertThat(receiver.questions().get(1).header("Authorization")).isEqualTo("Bearer t0ken");
        assertThat(receiver.received().get(1).header("Authorization")).isEqualTo("Bearer t0ken");
        assertThat(settings.toString()).doesNotContain("t0ken");
    }

    private void permitRate(String rate) {
        receiver.answerQuestionWith(
                new Receiver.Answer(200, WebhookClient.ALLOWED_ORIGIN, "*", AllowedRate.HEADER, rate));
    }

    @Test
    void sendsNoMoreRequestsThanTheReceiverAllows() {
        permitRate("120");
        assertThat(send(EVENT)).succeedsWithin(Duration.ofSeconds(30));
        CompletableFuture<Void> second = send(EVENT);
        CompletableFuture<Void> third = send(EVENT);
        passPause(Duration.ofMillis(499));
        assertThat(receiver.received()).hasSize(1);

        passPause(Duration.ofMillis(1));
        assertThat(second).succeedsWithin(Duration.ofSeconds(30));
        awaitRetry();
        assertThat(receiver.received()).hasSize(2);

        passPause(Duration.ofMillis(500));
        assertThat(third).succeedsWithin(Duration.ofSeconds(30));
        assertThat(requests("failed")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "0", "fast"})
    void sendsAtAnyRateWithoutAValidLimit(String rate) {
        permitRate(rate);
        assertThat(send(EVENT)).succeedsWithin(Duration.ofSeconds(30));
        assertThat(send(EVENT)).succeedsWithin(Duration.ofSeconds(30));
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
    void repeatsAnEventUntilItIsAccepted() {
        receiver.answerWith(503, 302, 200);
        CompletableFuture<Void> sent = send(EVENT);
        awaitRetry();
        assertThat(meters.gauge("mqtt_webhook_lag_ms")).isPositive();
        assertThat(sent).isNotDone();
        passPause(Duration.ofSeconds(1));
        passPause(Duration.ofSeconds(2));
        assertThat(sent).succeedsWithin(Duration.ofSeconds(30));
        assertThat(receiver.received()).hasSize(3);
        assertThat(requests("failed")).isEqualTo(2);
        assertThat(requests("accepted")).isEqualTo(1);
        assertThat(meters.gauge("mqtt_webhook_lag_ms")).isZero();
    }

    @Test
    void showsTheAgeOfTheOldestWaitingEvent() {
        receiver.answerWith(500);
        CompletableFuture<Void> oldest = send(EVENT);
        awaitRetry();
        assertThat(send(EVENT, System.currentTimeMillis())).succeedsWithin(Duration.ofSeconds(30));

        assertThat(meters.gauge("mqtt_webhook_lag_ms"))
                .isGreaterThan(Duration.ofDays(1).toMillis());

        passPause(Duration.ofSeconds(1));
        assertThat(oldest).succeedsWithin(Duration.ofSeconds(30));
        assertThat(meters.gauge("mqtt_webhook_lag_ms")).isZero();
    }

    /** An event that the receiver has refused twice, and whose next request is due in more than a second. */
    private CompletableFuture<Void> refusedTwice() {
        receiver.answerWith(500, 500);
        CompletableFuture<Void> sent = send(EVENT);
        passPause(Duration.ofSeconds(1));
        awaitRetry();
        return sent;
    }

    @Test
    void repeatsAnEventAtOnceWhenTheReceiverAcceptsAnother() {
        CompletableFuture<Void> waiting = refusedTwice();
        assertThat(send(EVENT)).succeedsWithin(Duration.ofSeconds(30));

        scheduler.run();

        assertThat(waiting).succeedsWithin(Duration.ofSeconds(30));
    }

    @Test
    void keepsThePausesOfAnEventThatTheReceiverNeverAccepts() {
        CompletableFuture<Void> waiting = refusedTwice();
        assertThat(send(EVENT)).succeedsWithin(Duration.ofSeconds(30));
        receiver.answerWith(500);
        scheduler.run();
        awaitRetry();
        assertThat(send(EVENT)).succeedsWithin(Duration.ofSeconds(30));
        assertThat(receiver.received()).hasSize(5);

        scheduler.run();

        assertThat(scheduler.isEmpty()).as("it waits again").isFalse();
        assertThat(waiting).isNotDone();
    }

    @Test
    void doesNotFollowRedirects() {
        receiver.answerWith(new Receiver.Answer(
                307, "Location", receiver.url().resolve("/other").toString()));
        CompletableFuture<Void> sent = send(EVENT);
        awaitRetry();
        assertThat(receiver.received()).hasSize(1);
        assertThat(sent).isNotDone();
    }

    @Test
    void sendsNoEventBeforeTheReceiverIsReadyForIt() {
        receiver.answerWith(new Receiver.Answer(429, RetryAfter.HEADER, "120"));
        CompletableFuture<Void> first = send(EVENT);
        awaitRetry();
        CompletableFuture<Void> second = send(EVENT);
        passPause(Duration.ofSeconds(119));
        assertThat(receiver.received()).hasSize(1);

        passPause(Duration.ofSeconds(1));
        assertThat(first).succeedsWithin(Duration.ofSeconds(30));
        assertThat(second).succeedsWithin(Duration.ofSeconds(30));
        assertThat(receiver.received()).hasSize(3);
    }

    @Test
    void sendsNothingMoreToAReceiverThatHasEnded() {
        receiver.answerWith(410);
        CompletableFuture<Void> sent = send(EVENT);
        passPause(Duration.ofDays(2));
        assertThat(scheduler.isEmpty()).isFalse();
        assertThat(receiver.received()).hasSize(1);

        isWanted.set(false);
        scheduler.run();
        assertThat(sent).isCompletedExceptionally();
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
        awaitRetry();
        assertThat(receiver.questions()).hasSize(1);
        assertThat(receiver.received()).isEmpty();

        receiver.permit(WebhookClient.ORIGIN);
        passPause(Duration.ofSeconds(1));
        assertThat(sent).succeedsWithin(Duration.ofSeconds(30));
    }

    @Test
    void sendsNothingToAReceiverThatPermitsOnlyOthers() {
        receiver.permit("another.example");
        CompletableFuture<Void> sent = send(EVENT);
        awaitRetry();
        assertThat(receiver.received()).isEmpty();
        assertThat(sent).isNotDone();
    }

    @Test
    void waitsIfTheReceiverIsTooBusyForTheQuestion() {
        receiver.answerQuestionWith(new Receiver.Answer(429, RetryAfter.HEADER, "120"));
        CompletableFuture<Void> sent = send(EVENT);
        passPause(Duration.ofSeconds(119));
        assertThat(receiver.questions()).hasSize(1);
        assertThat(receiver.received()).isEmpty();

        passPause(Duration.ofSeconds(1));
        assertThat(sent).succeedsWithin(Duration.ofSeconds(30));
        assertThat(receiver.questions()).hasSize(2);
    }

    @Test
    void sendsNothingToAReceiverThatAnswersTheQuestionWithGone() {
        receiver.answerQuestionWith(new Receiver.Answer(410));
        CompletableFuture<Void> sent = send(EVENT);
        passPause(Duration.ofDays(2));
        assertThat(scheduler.isEmpty()).isFalse();
        assertThat(sent).isNotDone();
        assertThat(receiver.received()).isEmpty();
        assertThat(receiver.questions()).hasSize(1);
    }

    @Test
    void skipsAnEventThatTheReceiverCallsInvalid() {
        receiver.answerWith(422);
        assertThat(send(EVENT)).succeedsWithin(Duration.ofSeconds(30));
        assertThat(requests("refused")).isEqualTo(1);
    }

    @Test
    void leavesTheEventToAnotherGateway() {
        receiver.answerWith(503);
        CompletableFuture<Void> sent = send(EVENT);
        awaitRetry();
        isWanted.set(false);
        scheduler.run();
        assertThat(sent).isCompletedExceptionally();
        assertThat(receiver.received()).hasSize(1);
    }

    @Test
    void refusesOtherMessages() {
        assertThatThrownBy(() -> send("hello"))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining("hello");
    }
}
