// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.NetworkFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts what a service's command to a connected device costs. Times are in milliseconds. */
final class CommandCostTest {
    private static final String REQUESTS = "mqtt_broker_requests kind ";
    private static final String FROM_MEMORY = "mqtt_deliver_from_memory";
    private static final String REFERENCES = "mqtt_store_references";
    private static final int READER = 2; // the gateway that reads the topic
    private static final int OTHER = 0;
    private static final int DEVICES = 30;

    /** A sweep has checked the subscriptions of the start. */
    private static final int SETTLED = 70_000;

    private final List<Step> steps = new ArrayList<>();
    private final Map<String, String> keys = new HashMap<>();

    @ParameterizedTest
    @CsvSource({READER + ", 1.2", OTHER + ", 2.6"})
    void aThousandCommandsASecondCostFewRequests(int gateway, double most) {
        subscribe(gateway);
        send(8_000, 1, 1_000);
        long before = requests(run());
        send(9_000, 1, 2_000);

        assertThat((requests(run()) - before) / 2_000.0).isPositive().isLessThan(most);
    }

    @ParameterizedTest
    @ValueSource(ints = {READER, OTHER})
    void aLoneCommandCostsAPullAProofOfItsOrderAnEntryAndAReadOfTheFeed(int gateway) {
        subscribe(gateway);
        send(8_000, 20, DEVICES);
        long before = requests(run());
        send(9_000, 100, 60);

        // The periodic requests of the two runs differ by about ten.
        assertThat((requests(run()) - before) / 60.0).isBetween(3.0, 4.3);
    }

    /** With room for few light queues, buckets are used. The first command of all proves that the feed has no earlier one. */
    @ParameterizedTest
    @CsvSource({READER + ", 10000, false", OTHER + ", 10000, false", OTHER + ", 4, false", OTHER + ", 4, true"})
    void theFirstCommandToADeviceNeedsNoSecondRead(int gateway, String maxLightQueues, boolean resumes) {
        keys.put("maxFileLightQueues", maxLightQueues);
        subscribe(gateway);
        for (int i = 0; i < DEVICES && resumes; i++) {
            at(6_000, new Action.Leave(device(i, gateway), Connection.End.CLOSED, 100, 0));
        }
        send(SETTLED, 20, DEVICES);

        assertThat(run().get(FROM_MEMORY)).isBetween(DEVICES - 2L, DEVICES - 1L);
    }

    /** A reader may have stored a command before it knew the route, and its notice may still be on the way. */
    @Test
    void aDeviceThatHasJustComeReadsItsQueueFirst_MQTT_4_6_0_5() {
        for (int i = 0; i < DEVICES; i++) {
            at(SETTLED - 2_000, new Action.Subscribe(device(i, OTHER), "a/x/" + i, 1, List.of()));
        }
        send(SETTLED, 20, DEVICES);

        assertThat(run()).doesNotContainKey(FROM_MEMORY);
    }

    /** The notices of the first commands are lost, and the feed that has them is slow. */
    @Test
    void aFirstCommandDoesNotOvertakeOneWhoseNoticeWasLost_MQTT_4_6_0_5() {
        subscribe(OTHER);
        disturb(Target.master(0), NetworkFault.How.LATE_ANSWERS, 4_000);
        disturb(Target.gateway(READER), NetworkFault.How.RESET, 100);
        send(SETTLED + 1, 1, DEVICES);
        send(SETTLED + 2_000, 20, DEVICES);

        assertThat(run().keySet()).noneMatch(key -> key.matches("(repeated|lost|out-of-order) excused.*"));
    }

    @ParameterizedTest
    @CsvSource({READER + ", 1", OTHER + ", 0"})
    void aLoneCommandIsNotStoredAgainForADeviceThatGetsItFromMemory(int gateway, long references) {
        subscribe(gateway);
        long before = run().getOrDefault(REFERENCES, 0L);
        at(9_000, new Action.Send(new Content(List.of("a/x/0"), 1, Content.Option.PADDING, 256)));

        assertThat(run().getOrDefault(REFERENCES, 0L) - before).isEqualTo(references);
    }

    private void disturb(Target target, NetworkFault.How how, long millis) {
        steps.add(new NetworkFault(
                Duration.ofMillis(SETTLED), Target.gateway(OTHER), List.of(target), how, Duration.ofMillis(millis)));
    }

    private void subscribe(int gateway) {
        for (int i = 0; i < DEVICES; i++) {
            at(4_000, new Action.Subscribe(device(i, gateway), "a/x/" + i, 1, List.of()));
        }
        at(16_000, new Action.Connect(device(DEVICES, gateway))); // so that all runs are equally long
    }

    private void send(long from, long pause, int commands) {
        for (int i = 0; i < commands; i++) {
            at(from + pause * i, new Action.Send(Content.of("a/x/" + i % DEVICES, 1)));
        }
    }

    private static long requests(Map<String, Long> counts) {
        return counts.get(REQUESTS + "send") + counts.get(REQUESTS + "pull") + counts.get(REQUESTS + "other");
    }

    private Map<String, Long> run() {
        Outcome outcome = Run.of(new Plan<>(1, new Variant(Variant.plain().brokers(), new TreeMap<>(keys)), steps));
        assertThat(outcome.findings()).isEmpty();
        return outcome.counts();
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }

    private static Profile device(int number, int gateway) {
        return Profile.of("device" + number, Profile.Protocol.MQTT5, gateway, Profile.LASTING);
    }
}
