// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.NetworkFault;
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

/** Clients get messages before their entries are stored. Times are in milliseconds. */
final class OffersTest {

    private static final String OFFERED = "mqtt_deliver_before_entry";
    private static final String SENDS = "mqtt_broker_requests kind send";
    private static final Profile READER = client("reader", 0);
    private static final Profile WRITER = client("writer", 0);

    private final List<Step> steps = new ArrayList<>();
    private final SortedMap<String, String> keys = new TreeMap<>();

    @Test
    void quietPublishersShareRequestsWhileTheirSubscribersDoNotWait() {
        int devices = 250;
        keys.put("maxConn", "1000");
        for (int i = 0; i < devices; i++) {
            Profile device = client("d" + i, 0);
            // another client, because a message to a publisher waits for its PUBACK
            at(4_000 + i, new Action.Subscribe(client("s" + i, 0), "a/x/" + i, 1, List.of()));
            for (int round = 0; round < 6; round++) {
                at(8_000 + round * 300 + i, new Action.Publish(device, Content.of("a/x/" + i, 1)));
            }
        }

        Map<String, Long> counts = run();

        assertThat(counts.get(OFFERED)).isGreaterThan(1_200);
        assertThat(counts.get(SENDS)).isLessThan(800);
    }

    @Test
    void messagesOfAServiceShareEntriesWhileTheirSubscribersDoNotWait() {
        sendToEachGateway(false);

        Map<String, Long> counts = run();

        assertThat(counts.get(OFFERED)).isGreaterThan(200);
        assertThat(counts.get(SENDS))
                .as("those for the other two gateways go at once")
                .isLessThan(2 * 240 + 60);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aReaderThatHandsOverFinishesTheMessagesThatItHasOffered(int gateway) {
        sendToEachGateway(true);
        steps.add(new ServerFault(
                Duration.ofMillis(9_100), Target.gateway(gateway), ServerFault.How.STOP, Duration.ofSeconds(10)));

        assertThat(run().keySet()).noneMatch(key -> key.startsWith("repeated excused"));
    }

    @Test
    void aMessageThatGetsALateCopyForItsMaximumAgeComesOnce() {
        int gateway = 2; // it reads the topic
        keys.put("backlogMaxAge", "#:1h");
        at(4_000, new Action.Subscribe(client("r", gateway), "a/x", 1, List.of()));
        for (int millis = 8_900; millis < 9_100; millis += 7) {
            at(millis, new Action.Send(Content.of("a/x", 1)));
        }
        steps.add(new NetworkFault(
                Duration.ofMillis(9_000),
                Target.gateway(gateway),
                List.of(Target.master(0)),
                NetworkFault.How.LATE_REQUESTS,
                Duration.ofMillis(4_600)));

        Map<String, Long> counts = run();

        assertThat(counts.keySet()).noneMatch(key -> key.startsWith("repeated excused"));
        assertThat(counts).containsKey(OFFERED);
    }

    /** One of the gateways reads the topic. */
    private void sendToEachGateway(boolean isMixed) {
        IntStream.range(0, 3)
                .forEach(i -> at(4_000, new Action.Subscribe(client("r" + i, i), "a/x/" + i, 1, List.of())));
        for (int gateway = 0; gateway < 3; gateway++) {
            for (int i = 0; i < 240; i++) {
                long millis = isMixed ? 8_900 + 3 * i + gateway : 8_000 + 1_000 * gateway + 2 * i;
                at(millis, new Action.Send(Content.of("a/x/" + gateway, 1)));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"CLOSED, 0", "CLOSED, 1", "SILENT, 0", "SILENT, 1", "DISCONNECTED, 1"})
    void theNextConnectionKnowsAMessageWhoseEntryCameLater(Connection.End end, int move) {
        publishWithALateEntry();
        at(9_100, new Action.Leave(READER, end, 0, move));

        assertOfferedOnce(run());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theNextConnectionWaitsForABrokerThatIsSlow(int move) {
        publishTwice();
        slowDown(NetworkFault.How.LATE_REQUESTS, 2_500);
        at(9_100, new Action.Leave(READER, Connection.End.CLOSED, 0, move));

        assertOfferedOnce(run());
    }

    @Test
    void aMessageThatWasNotAcknowledgedComesAgain_MQTT_4_4_0_1() {
        at(8_900, new Action.Stall(READER, Action.Stall.Way.DOES_NOT_READ, 2_000));
        publishWithALateEntry();
        at(9_100, new Action.Leave(READER, Connection.End.SILENT, 0, 1));

        assertOfferedOnce(run());
    }

    @Test
    void aMessageOfAReferenceThatWasNotAcknowledgedComesAgain_MQTT_4_4_0_1() {
        sendToEachGateway(false);
        for (int i = 0; i < 3; i++) {
            at(8_200 + 1_000 * i, new Action.Stall(client("r" + i, i), Action.Stall.Way.DOES_NOT_READ, 2_000));
            at(8_300 + 1_000 * i, new Action.Leave(client("r" + i, i), Connection.End.SILENT, 0, 1));
        }

        assertThat(run().get(OFFERED)).isGreaterThan(90);
    }

    @Test
    void aSubscriptionThatBeginsAgainDoesNotGetTheMessageAgain() {
        publishWithALateEntry();
        at(9_050, new Action.Unsubscribe(READER, "a/x"));
        at(9_100, new Action.Subscribe(READER, "a/x", 1, List.of()));

        assertOfferedOnce(run());
    }

    @Test
    void theEntryMayComeBeforeTheAnswerOfTheBroker() {
        publishTwice();
        slowDown(NetworkFault.How.LATE_ANSWERS, 800);
        at(9_010, new Action.Publish(client("other", 1), Content.of("a/x", 1)));

        assertOfferedOnce(run());
    }

    @Test
    void aGatewayWhoseLeaseIsInDoubtOffersNothingAndRepeatsNothing() {
        keys.put("nodeLeaseMs", "4000");
        at(4_000, new Action.Subscribe(READER, "a/x", 1, List.of()));
        at(6_000, new Action.Publish(client("other", 1), Content.of("a/x", 1)));
        at(7_000, new Action.Publish(WRITER, Content.of("a/x", 1)));
        for (int gateway = 0; gateway < 3; gateway++) {
            steps.add(new NetworkFault(
                    Duration.ofSeconds(8),
                    Target.gateway(gateway),
                    List.of(Target.MEMBERS),
                    NetworkFault.How.PARTITION,
                    Duration.ofSeconds(14)));
        }
        steps.add(new NetworkFault(
                Duration.ofMillis(14_900),
                Target.gateway(0),
                List.of(Target.master(0)),
                NetworkFault.How.LATE_REQUESTS,
                Duration.ofMillis(4_600)));
        at(15_000, new Action.Publish(WRITER, Content.of("a/x", 1)));
        at(15_200, new Action.Publish(client("other", 1), Content.of("a/x", 1)));

        Map<String, Long> counts = run();

        assertThat(counts.keySet()).noneMatch(key -> key.startsWith("repeated excused"));
        assertThat(counts.getOrDefault(OFFERED, 0L)).isZero();
    }

    private void publishWithALateEntry() {
        publishTwice();
        slowDown(NetworkFault.How.LATE_REQUESTS, 800);
    }

    private void publishTwice() {
        at(4_000, new Action.Subscribe(READER, "a/x", 1, List.of()));
        at(7_000, new Action.Publish(WRITER, Content.of("a/x", 1)));
        at(9_000, new Action.Publish(WRITER, Content.of("a/x", 1)));
    }

    private void slowDown(NetworkFault.How how, long millis) {
        steps.add(new NetworkFault(
                Duration.ofMillis(8_990),
                Target.gateway(0),
                List.of(Target.master(0)),
                how,
                Duration.ofMillis(millis)));
    }

    private static void assertOfferedOnce(Map<String, Long> counts) {
        assertThat(counts.get(OFFERED)).isOne();
        assertThat(counts.keySet()).noneMatch(key -> key.matches("(repeated|lost|out-of-order) excused.*"));
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }

    private Map<String, Long> run() {
        Outcome outcome = Run.of(new Plan<>(1, new Variant(Variant.plain().brokers(), keys), steps));
        assertThat(outcome.findings()).isEmpty();
        return outcome.counts();
    }

    private static Profile client(String name, int gateway) {
        return Profile.of(name, Profile.Protocol.MQTT5, gateway, Profile.LASTING);
    }
}
