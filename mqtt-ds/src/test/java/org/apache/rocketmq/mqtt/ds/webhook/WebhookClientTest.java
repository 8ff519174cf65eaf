// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer.Kind;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the answers of a receiver mean. */
final class WebhookClientTest {
    private Receiver receiver;
    private WebhookClient client;

    @BeforeEach
    void start() throws IOException {
        receiver = new Receiver();
        client = new WebhookClient(
                new WebhookSettings(receiver.url(), "", false, ""),
                new WebhookClient.Purpose("test", result -> new CountingMeters().counter(result), "now", "all"),
                Host.system());
    }

    @AfterEach
    void stop() {
        client.close();
        receiver.close();
    }

    private Answer send() {
        CloudEvent event = new CloudEvent("1", "1", 0, "text/plain", Map.of(), new byte[] {'a'});
        return client.send(() -> event, Duration.ofSeconds(30)).join().answer();
    }

    private void permitRate(String rate) {
        receiver.answerQuestionWith(
                new Receiver.Answer(200, WebhookClient.ALLOWED_ORIGIN, "*", WebhookClient.ALLOWED_RATE, rate));
    }

    @ParameterizedTest
    @CsvSource({"204,ACCEPTED", "400,REFUSED", "404,FAILED", "415,FAILED", "500,FAILED", "503,UNAVAILABLE"})
    void tellsWhetherTheMessageCanBeTheCause(int status, Kind kind) {
        receiver.answerWith(status);

        assertThat(send().kind()).isEqualTo(kind);
    }

    @Test
    void aMissingConnectionSaysNothingAboutTheMessage() {
        receiver.close();

        assertThat(send()).isEqualTo(Answer.unavailable("no connection to the receiver"));
    }

    @Test
    void pausesAsTheAllowedRateDemands() {
        permitRate("1");

        assertThat(send().pause()).isBetween(Duration.ofSeconds(30), Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "0", "fast"})
    void sendsAtAnyRateWithoutAValidLimit(String rate) {
        permitRate(rate);

        assertThat(send()).isEqualTo(Answer.ACCEPTED);
    }

    @Test
    void pausesAsABusyReceiverAsksAlsoAfterTheQuestion() {
        receiver.answerQuestionWith(new Receiver.Answer(429, RetryAfter.HEADER, "120"));
        receiver.answerWith(new Receiver.Answer(503, RetryAfter.HEADER, "7"));

        assertThat(send()).isEqualTo(Answer.unavailable("status 429", Duration.ofMinutes(2)));
        assertThat(receiver.received()).isEmpty();
        assertThat(send()).isEqualTo(Answer.unavailable("status 503", Duration.ofSeconds(7)));
    }

    @Test
    void sendsNothingToAReceiverThatPermitsOnlyOthers() {
        receiver.permit("another.example");

        assertThat(send().kind()).isEqualTo(Kind.UNAVAILABLE);
        assertThat(receiver.received()).isEmpty();
    }

    @Test
    void sendsNothingToAReceiverThatAnswersTheQuestionWithGone() {
        receiver.answerQuestionWith(new Receiver.Answer(410));

        assertThat(send().pause()).isGreaterThan(Duration.ofDays(365));
        assertThat(send().reason()).contains("410");
        assertThat(receiver.received()).isEmpty();
        assertThat(receiver.questions()).hasSize(1);
    }
}
