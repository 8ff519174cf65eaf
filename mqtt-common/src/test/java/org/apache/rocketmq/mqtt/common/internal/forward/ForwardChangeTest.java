// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.forward;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule.Verdict;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRun;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A message is dropped if the count of a change takes it. */
final class ForwardChangeTest {
    private static final URI URL = URI.create("http://receiver.invalid/");
    private static final ClientId DEVICE = new ClientId("device");

    private static Forward forward(String... filters) {
        return new Forward(
                "f", URL, Stream.of(filters).map(TopicFilter::new).toList(), 1, "", "", 0, Forward.Mode.BINARY, 1);
    }

    private static Forward bridge(boolean queuesQos0, boolean relays) {
        Bridge bridge = new Bridge(
                List.of(),
                List.of(),
                "",
                "",
                Qos.AT_LEAST_ONCE,
                true,
                DEVICE,
                Bridge.Credentials.NONE,
                queuesQos0,
                relays);
        return Forward.ofBridge("f", URL, List.of(new TopicFilter("a/#")), 0, bridge);
    }

    private static Verdict verdict(ForwardChange change, @Nullable String source, String topic) {
        return verdict(
                change, source, new Message(new TopicName(topic), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, DEVICE));
    }

    private static Verdict verdict(ForwardChange change, @Nullable String source, Message message) {
        return change.droppedIn(source == null ? null : new TopicFilter(source))
                .map(rule -> rule.test("b", MessageRun.of(message, 1, 1)))
                .orElse(Verdict.OMITTED);
    }

    @Test
    void widerFiltersNeedNoCount() {
        assertThat(new ForwardChange(forward("a/+", "b"), forward("b", "a/#"), false).mayDrop())
                .isFalse();
        assertThat(new ForwardChange(bridge(false, false), bridge(true, true), false).mayDrop())
                .isFalse();
    }

    @Test
    void narrowerFiltersDropWhatTheyDoNotMatchAlsoAmongRedeliveredDeadLetters() {
        ForwardChange change = new ForwardChange(forward("a/#", "b"), forward("a/+"), false);

        assertThat(change.mayDrop()).isTrue();
        assertThat(verdict(change, "a/#", "a/1")).isEqualTo(Verdict.OMITTED);
        assertThat(verdict(change, "a/#", "a/1/2")).isEqualTo(Verdict.TAKEN);
        assertThat(verdict(change, "b", "b")).isEqualTo(Verdict.TAKEN);
        assertThat(verdict(change, null, "a/1")).isEqualTo(Verdict.OMITTED);
        assertThat(verdict(change, null, "b")).isEqualTo(Verdict.TAKEN);
    }

    @Test
    void whatAnEarlierChangeHasDroppedDoesNotCountAgain() {
        ForwardChange change = new ForwardChange(forward("a/+"), forward("a/1"), false);

        assertThat(verdict(change, "a/#", "a/1/2")).isEqualTo(Verdict.OMITTED);
        assertThat(verdict(change, "a/#", "a/2")).isEqualTo(Verdict.TAKEN);
    }

    @Test
    void duringAnUpgradeEachRemovedFilterMayLoseItsMessages() {
        assertThat(verdict(new ForwardChange(forward("a/+"), forward("a/#"), true), "a/+", "a/1"))
                .isEqualTo(Verdict.DOUBTFUL);
        assertThat(new ForwardChange(forward("a/+"), forward("a/+", "b"), true).mayDrop())
                .isFalse();
    }

    @Test
    void aBridgeThatStopsRelayingDropsTheMessagesOfOtherBridges() {
        ForwardChange change = new ForwardChange(bridge(true, true), bridge(true, false), false);
        Message brought =
                new Message(new TopicName("a/1"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, Forward.sessionOf("other"));

        assertThat(verdict(change, "a/#", brought)).isEqualTo(Verdict.TAKEN);
        assertThat(verdict(change, "a/#", "a/1")).isEqualTo(Verdict.OMITTED);
    }

    @Test
    void aBridgeThatStopsQueuingQos0MayDropSuchMessages() {
        ForwardChange change = new ForwardChange(bridge(true, false), bridge(false, false), false);

        assertThat(verdict(
                        change,
                        "a/#",
                        new Message(new TopicName("a/1"), Payload.EMPTY, Qos.AT_MOST_ONCE, false, DEVICE)))
                .isEqualTo(Verdict.DOUBTFUL);
        assertThat(verdict(change, "a/#", "a/1")).isEqualTo(Verdict.OMITTED);
    }
}
