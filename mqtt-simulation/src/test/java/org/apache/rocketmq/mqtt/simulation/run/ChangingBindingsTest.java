// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.NetworkFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Parcel;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One service changes bindings while others publish. Each message must reach exactly one destination. */
final class ChangingBindingsTest {
    private static final Profile OWNER = Profile.of("parcels0", Profile.Protocol.AMQP, 0, 0);
    private static final Profile NEAR = Profile.of("parcels1", Profile.Protocol.AMQP, 0, 0);
    private static final Profile FAR = Profile.of("parcels-tx", Profile.Protocol.AMQP, 1, 0);

    /** The owner comes first, so its gateway holds the queues. */
    private final List<Step> steps = new ArrayList<>(List.of(
            at(5_000, new Action.Connect(OWNER)),
            at(5_500, new Action.Connect(NEAR)),
            at(5_500, new Action.Connect(FAR))));

    @ParameterizedTest
    @EnumSource
    void messagesFlowWhileTheirWayIsAddedAndRemoved(Parcel.Way way) {
        for (int round = 0; round < 2; round++) {
            int begin = 7_000 + 1_000 * round;
            for (Parcel.Part part : way.needs) {
                Profile service = part == Parcel.Part.INNER_BINDING ? NEAR : OWNER;
                steps.add(at(begin, new Action.Rebind(service, part, round == 0 || part == Parcel.Part.QUEUE)));
            }
            for (int millis = -10; millis < 90; millis++) {
                steps.add(at(
                        begin + millis,
                        new Action.PublishParcels(millis % 2 == 0 ? NEAR : FAR, way, 1, millis % 10 != 1)));
            }
        }

        assertThat(run()).containsEntry("parcel-lost judged", 182L).containsEntry("parcel-rolled-back judged", 18L);
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "LINKED", "CHAINED", "MANDATORY"})
    void aRemovalWaitsForTheSlowMessagesOfAnotherGateway(Parcel.Way way) {
        way.needs.forEach(part -> steps.add(at(6_000, new Action.Rebind(OWNER, part, true))));
        slowDown(1, Duration.ofSeconds(8));
        steps.add(at(8_010, new Action.PublishParcels(FAR, way, 3, true)));
        steps.add(at(8_020, new Action.Rebind(OWNER, way.needs.get(0), false)));

        assertThat(run()).containsEntry("parcel-lost judged", 3L);
    }

    /** The gateways have given their connection up, but both reach the metadata. */
    @Test
    void aRemovalWaitsOnlyForTheMessagesOfAGatewayThatItDoesNotReach() {
        Parcel.Way way = Parcel.Way.DIRECT;
        way.needs.forEach(part -> steps.add(at(6_000, new Action.Rebind(OWNER, part, true))));
        steps.add(new NetworkFault(
                Duration.ofSeconds(7),
                Target.gateway(1),
                List.of(Target.gateway(0), Target.gateway(2)),
                NetworkFault.How.PARTITION,
                Duration.ofSeconds(40)));
        slowDown(1, Duration.ofSeconds(25));
        steps.add(at(25_010, new Action.PublishParcels(FAR, way, 3, true)));
        steps.add(at(25_020, new Action.Rebind(OWNER, way.needs.get(0), false)));

        assertThat(run()).containsEntry("parcel-lost judged", 3L);
    }

    private void slowDown(int gateway, Duration from) {
        steps.add(new NetworkFault(
                from,
                Target.gateway(gateway),
                List.of(Target.master(0)),
                NetworkFault.How.LATE_REQUESTS,
                Duration.ofMillis(800)));
    }

    private static Step at(int millis, Action action) {
        return new ClientStep(Duration.ofMillis(millis), action);
    }

    private Map<String, Long> run() {
        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));
        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("parcel") && key.contains("excused"));
        return outcome.counts();
    }
}
