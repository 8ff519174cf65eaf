// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.junit.jupiter.api.Test;

class PacketOrderCheckTest {
    private final Story story = new Story();

    @Test
    void wantsQos2StoredBeforeALaterMessage() {
        Message first = story.publish("a/1", 2);
        first.stored.clear();
        story.publish("a/1", 1);
        story.store(first);
        assertThat(story.findings()).containsExactly("stored-out-of-order");
    }

    @Test
    void wantsOwnAndRetainedMessagesBeforeTheUnsuback() {
        story.publish("a/1", 1).retain = true;
        Subscription subscription = subscribe(story.publisher, "a/+");
        story.publish("a/2", 1);
        subscription.cancelRequested = story.history.now();
        subscription.cancelled = story.history.now();
        assertThat(story.findings()).containsExactly("answer-overtakes", "unsuback-overtakes");
    }

    @Test
    void wantsTheBacklogBeforeRetainedMessages() {
        Connection client = story.subscriber("a/+", 1);
        Message waiting = story.publish("a/1", 1);
        Message retained = story.publish("b/1", 1);
        retained.retain = true;
        Connection next = story.reconnect(client, Connection.End.CLOSED, 0);
        subscribe(next, "b/+");
        story.deliver(retained, next).retained = true;
        story.deliver(waiting, next);
        assertThat(story.findings()).containsExactly("retained-overtakes");
    }

    @Test
    void wantsASubscribeBeforeADisconnectToTakeEffect() {
        Connection client = story.subscriber("a/+", 1);
        Subscription subscription = subscribe(client, "b/+");
        story.reconnect(client, Connection.End.DISCONNECTED, 2);
        story.publish("b/1", 1);
        subscription.granted = story.history.now();
        assertThat(story.findings()).containsExactly("subscribe-ignored");
    }

    @Test
    void wantsAnUnsubscribeBeforeADisconnectToTakeEffect() {
        Connection client = story.subscriber("a/+", 1);
        Story.session(client).subscriptions.get(0).cancelRequested = story.history.now();
        Connection next = story.reconnect(client, Connection.End.DISCONNECTED, 2);
        story.deliver(story.publish("a/1", 1), next);
        assertThat(story.findings()).containsExactly("unsubscribe-ignored");
    }

    private Subscription subscribe(Connection connection, String filter) {
        Subscription subscription = Story.session(connection).subscribe(filter, 1, connection, story.history.now());
        subscription.granted = story.history.now();
        return subscription;
    }
}
