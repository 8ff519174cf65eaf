// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Connection.End;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.junit.jupiter.api.Test;

class CauseCheckTest {
    private final Story story = new Story();

    @Test
    void findsASubscriberThatKeepsTheValueOfAClearedTopic() {
        Connection subscriber = story.subscriber("a/+", 1);
        story.deliver(retain(), subscriber);
        retain().empty = true;
        story.pass(2);
        story.subscriber("a/+", 1);
        story.pass(2);
        assertThat(story.findings()).contains("retained-differs");

        subscriber.cleared.put("a/1", story.history.now());
        assertThat(story.findings()).doesNotContain("retained-differs");
    }

    @Test
    void findsASubscriberThatLacksTheValueOfATopic() {
        Connection subscriber = story.subscriber("a/+", 1);
        retain().empty = true;
        Message value = retain();
        story.deliver(value, subscriber);
        story.pass(2);
        story.deliver(value, story.subscriber("a/+", 1)).retained = true;
        assertThat(story.findings()).doesNotContain("retained-differs");

        subscriber.cleared.put("a/1", story.history.now());
        assertThat(story.findings()).contains("retained-differs");
    }

    @Test
    void findsAnAnswerBeforeTheWaitingCommandOfAService() {
        Connection before = story.subscriber("a/+", 1);
        Message command = story.history.newMessage(Message.Origin.SERVICE, "service", "a/1", 1);
        command.sent = story.history.now();
        story.history.listed(command.payload());
        Connection resumed = story.reconnect(before, End.CLOSED, 1);
        resumed.ask("PUBLISH", false, story.history.now()).answer(story.history.now());
        story.deliver(command, resumed);
        assertThat(story.findings()).contains("answer-before-backlog");

        story.history.listed(command.payload());
        assertThat(story.findings()).doesNotContain("answer-before-backlog");
    }

    private Message retain() {
        Message message = story.publish("a/1", 1);
        message.retain = true;
        story.history.storedAt("broker-a", message.payload());
        return message;
    }
}
