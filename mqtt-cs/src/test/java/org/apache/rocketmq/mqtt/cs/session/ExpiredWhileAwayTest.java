// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A broker deletes messages between two connections of a stored session. */
final class ExpiredWhileAwayTest {

    private static final TopicFilter FILTER = new TopicFilter("a/+");

    private final List<ClientEvent.Change> reported = new ArrayList<>();
    private final FakePorts fakes = new FakePorts(1, 1);
    private final TestGateway gateway = gateway();

    private TestGateway gateway() {
        fakes.events = new ClientEvents() {
            @Override
            public boolean areUsed() {
                return true;
            }

            @Override
            public void add(ClientEvent event) {
                assertThat(event.change()).as("published events").isNotInstanceOf(MessagesExpired.class);
            }

            @Override
            public void messagesExpired(ClientEvent event) {
                assertThat(event.client().value()).isEqualTo("c");
                reported.add(event.change());
            }
        };
        return new TestGateway(fakes, TestSettings.defaults());
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private TestClient connect(String id) {
        TestClient client = gateway.open();
        client.send(Bytes5.resume(id, Bytes5.sessionExpiry(60)));
        return client;
    }

    private TestClient subscribe(String id, int qos) {
        TestClient client = connect(id);
        client.send(Bytes5.subscribe(1, FILTER.value(), qos));
        return client;
    }

    private void store(int count) {
        for (int i = 0; i < count; i++) {
            gateway.store("a/1", "x", 1);
        }
    }

    private void expireBefore(long offset) {
        fakes.store.queue(fakes.store.queueOf(FILTER)).expireBefore(offset);
        fakes.store.queue(fakes.store.queueOf(FILTER)).forgetRead();
    }

    private void assertMissed(long messages) {
        assertThat(reported).containsExactly(new MessagesExpired(FILTER, "broker-0", messages));
        assertThat(fakes.meters.discarded("expired_at_broker")).isEqualTo(messages);
    }

    private void assertMissedNothing() {
        assertThat(reported).isEmpty();
        assertThat(fakes.meters.discarded("expired_at_broker")).isZero();
    }

    @Test
    void countsForASessionThatNeverGotAMessage() {
        subscribe("c", 1).drop();
        store(5);
        expireBefore(3);
        connect("c");
        assertMissed(3);
    }

    @Test
    void countsOnlyWhatTheSessionDidNotGet() {
        TestClient client = subscribe("c", 1);
        store(2);
        client.send(pubAck(1), pubAck(2));
        client.drop();
        store(4);
        expireBefore(5);
        connect("c");
        assertMissed(3);
    }

    @Test
    void countsOnceIfNoMessageIsLeft() {
        subscribe("c", 1).drop();
        store(5);
        expireBefore(5);
        connect("c").drop();
        connect("c");
        assertMissed(5);
    }

    @Test
    void countsOnceIfTheSessionIsTakenOver() {
        subscribe("c", 1).drop();
        store(5);
        expireBefore(5);
        connect("c");
        gateway.pass(Duration.ofSeconds(2));
        connect("c");
        gateway.pass(Duration.ofSeconds(2));
        assertMissed(5);
    }

    @Test
    void countsAfterAConnectionWithoutMessages() {
        subscribe("c", 1).drop();
        connect("c").drop();
        store(2);
        expireBefore(2);
        connect("c");
        assertMissed(2);
    }

    @Test
    void reportsNothingIfTheSessionGotAllMessages() {
        TestClient client = subscribe("c", 1);
        store(2);
        client.send(pubAck(1), pubAck(2));
        client.drop();
        store(1);
        expireBefore(2);
        connect("c");
        assertMissedNothing();
    }

    @Test
    void reportsNothingAboutMessagesFromBeforeTheSubscription() {
        subscribe("other", 1).drop();
        store(5);
        subscribe("c", 1).drop();
        expireBefore(5);
        connect("c");
        assertMissedNothing();
    }

    @Test
    void reportsNothingForASubscriptionWithQos0() {
        subscribe("c", 0).drop();
        store(5);
        expireBefore(5);
        connect("c");
        assertMissedNothing();
    }
}
