// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.MemberFault;
import org.apache.rocketmq.mqtt.simulation.faults.NetworkFault;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A process is killed or slow while publishers have reserved packet ids, and messages of a backlog are recorded ahead. */
final class ExactlyOnceTest {

    private static final Duration FAULT_AT = Duration.ofSeconds(8);
    private static final Duration DOWN = Duration.ofSeconds(3);
    private static final int PUBLISHERS = 6;
    private static final int BACKLOG = 60;

    @ParameterizedTest
    @ValueSource(ints = {0, 7, 14})
    void aGatewayIsKilled(int millis) {
        assertEachArrivesOnce(
                new ServerFault(FAULT_AT.plusMillis(millis), Target.gateway(0), ServerFault.How.CRASH, DOWN));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7})
    void theLeadingMemberIsKilled(int millis) {
        assertEachArrivesOnce(new MemberFault(FAULT_AT.plusMillis(millis), Target.LEADER, MemberFault.How.CRASH, DOWN));
    }

    /** The first gateway still gets its answer, after the next one has stored the repetition. */
    @Test
    void aLateFirstCopyDoesNotComeFromMemory() {
        Profile reader = Profile.of("reader", Profile.Protocol.MQTT5, 2, Profile.LASTING);
        Profile writer = Profile.of("writer", Profile.Protocol.MQTT5, 0, Profile.LASTING);
        Action publish = new Action.Publish(writer, Content.of("a/x", 2));
        Target first = Target.gateway(0);
        Duration late = Duration.ofSeconds(3);

        Outcome outcome = Run.of(new Plan<>(
                1,
                Variant.plain(),
                List.of(
                        new ClientStep(Plans.BEGIN, new Action.Subscribe(reader, "a/x", 2, List.of())),
                        new ClientStep(FAULT_AT.minusSeconds(3), publish),
                        new ClientStep(FAULT_AT.minusSeconds(2), publish),
                        new ClientStep(FAULT_AT.minusSeconds(1), publish),
                        // The feed pauses now, so it cannot be faster than the notification.
                        new ClientStep(FAULT_AT.minusMillis(980), publish),
                        new NetworkFault(
                                FAULT_AT, first, List.of(Target.master(0)), NetworkFault.How.LATE_REQUESTS, late),
                        new NetworkFault(FAULT_AT, Target.gateway(1), List.of(first), NetworkFault.How.PARTITION, late),
                        new NetworkFault(
                                FAULT_AT.plusMillis(1),
                                Target.gateway(1),
                                List.of(first),
                                NetworkFault.How.RESET,
                                Duration.ofMillis(1)),
                        new ClientStep(FAULT_AT.plusMillis(10), publish),
                        new ClientStep(
                                FAULT_AT.plusMillis(50), new Action.Leave(writer, Connection.End.CLOSED, 0, 1)))));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("qos2-twice excused"));
        assertThat(outcome.counts()).containsKeys("mqtt_deliver_from_memory", "stored-twice excused: LATE_SEND");
    }

    @Test
    void aFullWindowWaitsForOneSlowWrite() {
        int windows = 10;
        Profile reader = Profile.of("reader", Profile.Protocol.MQTT5, 0, Profile.LASTING);
        Action publish = new Action.Publish(Profile.of("other", Profile.Protocol.MQTT5, 1, 0), Content.of("a/x", 2));
        List<Step> steps = new ArrayList<>();
        steps.add(new ClientStep(Plans.BEGIN, new Action.Subscribe(reader, "a/x", 2, List.of())));
        for (int i = 0; i < windows; i++) {
            steps.add(new ClientStep(FAULT_AT, new Action.Together(Collections.nCopies(reader.window(), publish))));
        }
        for (int i = 0; i < 15; i++) { // a sync takes 140 ms
            steps.add(new MemberFault(
                    FAULT_AT.plusMillis(421L * i), Target.MEMBERS, MemberFault.How.SLOW_DISK, Duration.ofMillis(560)));
        }

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().get("mqtt_meta_commands kind WriteProgress"))
                .isLessThanOrEqualTo(windows + 5L);
        assertThat(outcome.counts()).doesNotContainKey("mqtt_meta_commands kind WriteSession");
    }

    private static void assertEachArrivesOnce(Step fault) {
        List<Step> steps = new ArrayList<>();
        Profile reader = new Profile("reader", Profile.Protocol.MQTT5, 0, Profile.LASTING, 10, 3, 0, 0);
        steps.add(new ClientStep(Plans.BEGIN, new Action.Subscribe(reader, "a/x", 2, List.of())));
        Action other = new Action.Publish(Profile.of("other", Profile.Protocol.MQTT5, 1, 0), Content.of("a/x", 2));
        steps.add(new ClientStep(FAULT_AT.minusSeconds(1), other));
        steps.add(new ClientStep(FAULT_AT.minusMillis(100), new Action.Together(Collections.nCopies(BACKLOG, other))));
        for (int i = 0; i < PUBLISHERS; i++) { // the fault finds each at another step of its third message
            Profile writer = Profile.of("writer" + i, Profile.Protocol.MQTT5, 0, Profile.LASTING);
            for (int second = -2; second <= 1; second++) {
                steps.add(new ClientStep(
                        FAULT_AT.plusSeconds(second).minusMillis(2L * i),
                        new Action.Publish(writer, Content.of("a/x", 2))));
            }
        }
        steps.add(fault);

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.matches("(lost|.*twice) excused.*"));
        assertThat(outcome.counts()).containsEntry("qos2-twice judged", 1L + BACKLOG + 4 * PUBLISHERS);
        assertThat(outcome.counts()).containsKey("mqtt_deliver_from_memory");
    }
}
