// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each story marks the messages that no subscriber may get. All others must arrive. Times are in milliseconds. */
final class LimitedBacklogsTest {

    private static final Profile CAR = Profile.of("car", Profile.Protocol.MQTT3, 0, Profile.LASTING);
    private static final Profile WRITER = Profile.of("writer", Profile.Protocol.MQTT5, 1, 0);

    private final List<Step> steps = new ArrayList<>();
    private final SortedMap<String, String> keys = new TreeMap<>();

    @ParameterizedTest
    @CsvSource({"MQTT3, a/#, 1", "MQTT3, a/#, 2", "MQTT5, $share/g/a/#, 1", "AMQP, $share/q/a/#, 1"})
    void eachKindOfSessionReturnsToTheNewestMessagesOfEachLimit(Profile.Protocol protocol, String filter, int qos) {
        keys.put("backlogMaxAge", "a/door:5s");
        keys.put("backlogMaxMessages", "a/news:3");
        keys.put("backlogLatestOnly", "a/state/+");
        Profile reader = Profile.of("r", protocol, 0, protocol == Profile.Protocol.AMQP ? 0 : Profile.LASTING);
        at(4_000, new Action.Subscribe(reader, filter, qos, List.of()));
        at(6_000, new Action.Leave(reader, Connection.End.DISCONNECTED, 10_000, 1));
        publish(7_000, kept("a/free", 1, qos));
        publish(7_200, discarded("a/door", 2, qos));
        publish(7_400, discarded("a/news", 40, qos));
        publish(8_000, discarded("a/state/1", 5, qos));
        at(8_400, new Action.Send(discarded("a/door", 3, qos)));
        at(8_600, new Action.Send(discarded("a/state/2", 5, qos)));
        publish(9_000, kept("a/state/1", 1, qos));
        at(9_200, new Action.Send(kept("a/state/2", 1, qos)));
        publish(9_400, kept("a/news", 3, qos));
        publish(14_000, kept("a/door", 1, qos));
        publish(20_000, kept("a/state/1", 10, qos));

        assertDiscarded(run(), 5, 40, 10);
    }

    @Test
    void aForwardIsLimitedLikeAClientExceptForItsTwoBatches() {
        keys.put("backlogMaxAge", "a/x/door:5s");
        keys.put("backlogMaxMessages", "a/x/news:3");
        keys.put("backlogLatestOnly", "a/x/state");
        steps.add(new AddForward(Duration.ofSeconds(4), Duration.ofSeconds(12)));
        publish(6_500, kept("a/x/door", 1, 1)); // the receiver does not answer this batch
        publish(7_000, kept("a/x/door", 3, 1)); // fills the next one
        publish(7_200, discarded("a/x/door", 2, 1));
        publish(7_400, discarded("a/x/news", 40, 1));
        publish(8_000, discarded("a/x/state", 5, 0));
        at(8_400, new Action.Send(discarded("a/x/door", 3, 1)));
        publish(9_000, kept("a/x/state", 1, 0));
        publish(9_200, kept("a/x/free", 1, 1));
        publish(9_400, kept("a/x/news", 3, 1));
        publish(14_000, kept("a/x/door", 1, 1));
        publish(20_000, kept("a/x/state", 3, 1));

        assertDiscarded(run(), 5, 40, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLongBacklogIsSkipped(boolean hasBuckets) {
        keys.put("backlogMaxMessages", "a/#:50");
        if (hasBuckets) {
            keys.put("maxFileLightQueues", "4");
        }
        at(4_000, new Action.Subscribe(CAR, "a/x", 1, List.of()));
        at(6_000, new Action.Leave(CAR, Connection.End.DISCONNECTED, 10_000, 1));
        for (int i = 0; i < 650; i++) {
            publish(7_000 + 10 * i, i < 600 ? discarded("a/x", 1, 1) : kept("a/x", 1, 1));
        }

        assertDiscarded(run(), 0, 600, 0);
    }

    @Test
    void messagesToOneClientAreLimited() {
        keys.put("backlogMaxAge", "+/p2p/+:5s");
        at(4_000, new Action.Connect(CAR));
        at(6_000, new Action.Leave(CAR, Connection.End.DISCONNECTED, 10_000, 1));
        publish(7_000, discarded("a/p2p/car", 1, 1));
        at(7_000, new Action.Send(discarded("a/p2p/car", 1, 1)));
        at(14_000, new Action.Send(kept("a/p2p/car", 1, 1)));

        assertDiscarded(run(), 2, 0, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aMessageThatWasSentIntoADeadLinkDoesNotComeLater(int qos) {
        keys.put("backlogMaxAge", "a/door:5s");
        at(4_000, new Action.Subscribe(CAR, "a/#", qos, List.of()));
        at(6_000, new Action.Leave(CAR, Connection.End.SILENT, 10_000, 1));
        publish(7_000, discarded("a/door", 1, qos));
        publish(7_100, kept("a/free", 1, qos));
        publish(20_000, kept("a/door", 1, qos));

        assertDiscarded(run(), 1, 0, 0);
    }

    @Test
    void theAgeOfADelayedMessageBeginsWhenItIsDue() {
        keys.put("backlogMaxAge", "#:3s");
        at(4_000, new Action.Subscribe(CAR, "a/#", 1, List.of()));
        publish(6_000, new Content(List.of("a/door"), 1, Content.Option.DELAY, 6));

        assertDiscarded(run(), 0, 0, 0);
    }

    @Test
    void theMessageOfAServiceAgesWhileNoGatewayRuns() {
        keys.put("backlogMaxAge", "a/door:5s");
        at(4_000, new Action.Subscribe(CAR, "a/#", 1, List.of()));
        for (int gateway = 0; gateway < 3; gateway++) {
            steps.add(new ServerFault(
                    Duration.ofSeconds(7), Target.gateway(gateway), ServerFault.How.CRASH, Duration.ofSeconds(15)));
        }
        at(8_000, new Action.Send(discarded("a/door", 5, 1)));
        at(8_500, new Action.Send(kept("a/free", 2, 1)));

        assertThat(run()).containsEntry("mqtt_discard reason message_expired", 5L);
    }

    @Test
    void aNewSubscriptionGetsNoOldRetainedMessage() {
        keys.put("retainedMaxAge", "a/door:5s");
        publish(5_000, new Content(List.of("a/door"), 1, Content.Option.RETAIN_AND_DISCARD, 0));
        publish(5_000, new Content(List.of("a/free"), 1, Content.Option.RETAIN, 0));
        at(11_000, new Action.Subscribe(CAR, "a/#", 1, List.of()));

        assertDiscarded(run(), 0, 0, 0);
    }

    private static Content kept(String topic, int count, int qos) {
        return new Content(Collections.nCopies(count, topic), qos, Content.Option.NONE, 0);
    }

    private static Content discarded(String topic, int count, int qos) {
        return new Content(Collections.nCopies(count, topic), qos, Content.Option.DISCARD, 0);
    }

    private static void assertDiscarded(Map<String, Long> counts, long tooOld, long tooMany, long superseded) {
        assertThat(Stream.of("max_age", "max_messages", "latest_only")
                        .map(limit -> counts.getOrDefault("mqtt_discard reason backlog_" + limit, 0L)))
                .containsExactly(tooOld, tooMany, superseded);
    }

    private void publish(long millis, Content content) {
        at(millis, new Action.Publish(WRITER, content));
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }

    private Map<String, Long> run() {
        Outcome outcome = Run.of(new Plan<>(1, new Variant(Variant.plain().brokers(), keys), steps));
        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("lost excused"));
        return outcome.counts();
    }
}
