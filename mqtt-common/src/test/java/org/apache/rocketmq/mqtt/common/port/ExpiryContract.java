// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What ends with its connection or by time, for stores of MQTT 5.0. Each test uses its own client and topics. */
public abstract class ExpiryContract {

    private SessionStore sessions;
    private RouteTable routes;
    private RetainedStore retained;
    private ClientId client;
    private String topic;

    /** The stores to test. */
    public record Subject(SessionStore sessions, RouteTable routes, RetainedStore retained) {}

    /** Returns the implementation to test. Tests may share it. */
    protected abstract Subject subject() throws Exception;

    @BeforeEach
    final void chooseNames() throws Exception {
        Subject subject = subject();
        sessions = subject.sessions();
        routes = subject.routes();
        retained = subject.retained();
        String unique = UUID.randomUUID().toString();
        client = new ClientId("client-" + unique);
        topic = "topic-" + unique;
    }

    @Test
    void cleanStartDeletesTheStoredSessionAndStoresANewOne_MQTT5_3_1_2_4() {
        Claimed stored = claim(false);
        write(stored.claim(), subscribed(topic, "q1"));
        release(stored);

        Claimed fresh = claim(true, 100);
        assertThat(fresh.isPresent()).isFalse();
        assertThat(fresh.state()).isEqualTo(SessionState.EMPTY);
        Awaitility.await().untilAsserted(() -> assertThat(matches(topic)).isEmpty());
        write(fresh.claim(), new SessionChange.Received(1, "key"));
        release(fresh);

        Claimed resumed = claim(false, 100);
        assertThat(resumed.isPresent()).isTrue();
        assertThat(resumed.state().received()).containsExactly(Map.entry(1, "key"));
    }

    @Test
    void repeatedCleanStartHasTheSameResult_MQTT5_3_1_2_4() {
        write(claim(true, 100).claim(), subscribed(topic, "q1"));

        Claimed repeated = claim(true, 100);

        assertThat(repeated.isPresent()).isFalse();
        assertThat(repeated.state()).isEqualTo(SessionState.EMPTY);
    }

    @Test
    void sessionWithoutAnExpiryEndsWithItsConnection_MQTT5_3_1_2_23() {
        Claimed claimed = claim(false, 0);
        assertThat(claimed.isPresent()).isFalse();

        release(claimed);

        Awaitility.await().until(() -> !routes.hasPeer(client));
        assertThat(claim(false, 100).isPresent()).isFalse();
    }

    @Test
    void latestConnectDecidesAboutTheExpiry_MQTT5_3_1_2_23() {
        Claimed stored = claim(false);
        write(stored.claim(), subscribed(topic, "q1"));
        release(stored);

        Claimed resumed = claim(false, 0);
        assertThat(resumed.isPresent()).isTrue();
        assertThat(resumed.state().subscriptions()).containsOnlyKeys(new TopicFilter(topic));
        write(resumed.claim(), new SessionChange.Received(1, "key"));
        release(resumed);

        Awaitility.await().untilAsserted(() -> assertThat(matches(topic)).isEmpty());
        assertThat(claim(false).isPresent()).isFalse();
    }

    /** The client may be back before the gateway notices that its last connection is gone. */
    @Test
    void takeoverEndsASessionWithoutAnExpiry_MQTT5_4_1_0_2() {
        release(claim(false));
        Claimed resumed = claim(false, 0);
        assertThat(resumed.isPresent()).isTrue();
        write(resumed.claim(), subscribed(topic, "q1"));

        Claimed next = claim(false, 100);

        assertThat(next.isPresent()).isFalse();
        assertThat(next.state()).isEqualTo(SessionState.EMPTY);
        Awaitility.await().untilAsserted(() -> assertThat(matches(topic)).isEmpty());
    }

    @Test
    void disconnectChangesTheExpiry_MQTT5_3_1_2_23() {
        Claimed kept = claim(false, 100);
        done(sessions.release(
                kept.claim(), List.of(new SessionChange.Received(1, "key"), new SessionChange.ExpiresAfter(200))));
        Claimed ended = claim(false, 100);
        assertThat(ended.state().received()).containsExactly(Map.entry(1, "key"));

        done(sessions.release(ended.claim(), List.of(new SessionChange.ExpiresAfter(0))));

        assertThat(claim(false, 100).isPresent()).isFalse();
    }

    @Test
    void deletesAnExpiredRetainedMessage_MQTT5_3_3_2_5() {
        long now = System.currentTimeMillis();
        retain("early", 0, now - 1_000);
        assertThat(retained()).containsExactly("early");
        retain("brief", now + 1, now);

        Awaitility.await().untilAsserted(() -> assertThat(retained()).isEmpty());

        retain("early", 0, now - 1_000);
        assertThat(retained()).as("read again").isEmpty();
        retain("later", now + 3_600_000, now + 1);
        assertThat(retained()).containsExactly("later");
    }

    private void retain(String payload, long expiresAtMillis, long storedAtMillis) {
        Message message = new Message(new TopicName(topic), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, true, null)
                .with(PublishProperties.NONE.expiringAt(expiresAtMillis));
        done(retained.put(message, new Origin.Backend(storedAtMillis)));
    }

    private List<String> retained() {
        return done(retained.find(new TopicFilter(topic), null, 1)).messages().stream()
                .map(message -> message.payload().utf8())
                .toList();
    }

    /** Claims the client like MQTT 3.1.1. */
    private Claimed claim(boolean clean) {
        return done(sessions.claim(Claims.of(client, clean, null)));
    }

    private Claimed claim(boolean cleanStart, long expirySeconds) {
        return done(sessions.claim(new ClaimRequest(client, cleanStart, expirySeconds, null, Map.of())));
    }

    private void write(Claim claim, SessionChange... changes) {
        done(sessions.write(claim, List.of(changes)));
    }

    private void release(Claimed claimed) {
        done(sessions.release(claimed.claim(), List.of()));
    }

    private static SessionChange subscribed(String filter, String queue) {
        return new SessionChange.Subscribed(
                new TopicFilter(filter), Qos.AT_LEAST_ONCE, new QueueName(queue), new StartPoint(Map.of("b", 1L)));
    }

    private List<String> matches(String name) {
        List<String> found = new ArrayList<>();
        routes.match(new TopicName(name), filter -> found.add(filter.value()));
        return found;
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }
}
