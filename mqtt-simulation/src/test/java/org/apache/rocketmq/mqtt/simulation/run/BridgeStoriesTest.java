// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class BridgeStoriesTest {
    private static final Profile WRITER = Profile.of("writer", Profile.Protocol.MQTT5, 0, Profile.LASTING);
    private static final int MESSAGES = 100;

    /** A client publishes for as long as the other server's device does. */
    private static void assertCarriesAll(AddBridge bridge, List<Step> faults) {
        List<Step> steps = new ArrayList<>(faults);
        steps.add(bridge);
        Duration first = bridge.at().plusSeconds(3);
        for (int i = 0; i < MESSAGES; i++) {
            Duration at = first.plus(bridge.end().minus(first).multipliedBy(i).dividedBy(MESSAGES));
            steps.add(new ClientStep(at, new Action.Publish(WRITER, Content.of("a/x/0", 1))));
        }

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().get("forward-lost judged")).isGreaterThanOrEqualTo(MESSAGES);
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("forward-lost excused"));
        assertThat(outcome.counts().get("inbound messages of the bridge")).isGreaterThan(MESSAGES);
    }

    @Test
    void losesNothingIfTheLinkIsCutForTenMinutes() {
        AddBridge.Outage cut =
                new AddBridge.Outage(Duration.ofSeconds(20), AddBridge.How.LINK_CUT, Duration.ofMinutes(10));
        assertCarriesAll(new AddBridge(Plans.BEGIN, Duration.ZERO, List.of(cut)), List.of());
    }

    /** A cut link holds the message after it has left the gateway. Without a server, the gateway holds and drops it. */
    @ParameterizedTest
    @CsvSource({"LINK_CUT, true", "SERVER_KILLED, false"})
    void anExpiredMessageArrivesOnlyIfItHasLeftInTime(AddBridge.How how, boolean arrives) {
        AddBridge.Outage outage = new AddBridge.Outage(Duration.ofSeconds(5), how, Duration.ofSeconds(20));
        Content expiring = new Content(List.of("a/x/0"), 1, Content.Option.EXPIRY, 4);
        List<Step> steps = List.of(
                new AddBridge(Plans.BEGIN, Duration.ZERO, List.of(outage)),
                new ClientStep(Plans.BEGIN.plusSeconds(6), new Action.Publish(WRITER, expiring)));

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().containsKey("expired judged")).isEqualTo(arrives);
    }

    @ParameterizedTest
    @EnumSource(names = {"CRASH", "PAUSE", "STOP"})
    void movesToAnotherGateway(ServerFault.How how) {
        List<Step> faults = IntStream.range(0, 3)
                .<Step>mapToObj(gateway -> new ServerFault(
                        Duration.ofSeconds(10 + 16L * gateway), Target.gateway(gateway), how, Duration.ofSeconds(13)))
                .toList();
        assertCarriesAll(new AddBridge(Plans.BEGIN, Duration.ofSeconds(55), List.of()), faults);
    }
}
