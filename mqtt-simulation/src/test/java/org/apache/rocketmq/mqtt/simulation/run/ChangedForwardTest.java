// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.NetworkFault;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.StorageFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.apache.rocketmq.mqtt.simulation.run.ForwardReceiver.Habits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The filters of a forward change while its receiver is down and messages wait. */
final class ChangedForwardTest {
    private static final Duration CHANGE = Duration.ofSeconds(15);
    private static final Duration OUTAGE_AT = Duration.ofSeconds(9).minus(Plans.BEGIN);
    private static final Step FORWARD = new AddForward(
            Plans.BEGIN,
            1,
            8,
            new Habits(Duration.ZERO, OUTAGE_AT, Duration.ofSeconds(25), Habits.DOWN, 0, Habits.INVALID));

    private final List<Step> steps = new ArrayList<>();
    private int published;

    private void publishUntil(int lastSecond) {
        for (int device = 0; device < 2; device++) {
            Profile writer = Profile.of("writer" + device, Profile.Protocol.MQTT5, device, 0);
            for (int second = 10; second <= lastSecond; second++, published++) {
                steps.add(new ClientStep(
                        Duration.ofSeconds(second), new Action.Publish(writer, Content.of("a/x/" + device, 1))));
            }
        }
    }

    private void assertSendsEachOnceAndInOrder(long changes) {
        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts()).containsEntry("changes of the forward", changes);
        assertThat(outcome.counts().get("forward-lost judged")).isGreaterThanOrEqualTo(published);
        assertThat(outcome.counts().keySet())
                .noneMatch(key -> key.matches("forward-(lost|repeated|out-of).* excused.*"));
    }

    @Test
    void keepsTheMessagesThroughSeveralChangesAndBack() {
        publishUntil(40);
        steps.add(FORWARD);
        steps.add(new ChangeForward(CHANGE, 0, "a/x/0", "a/x/1"));
        steps.add(new ChangeForward(CHANGE.plusSeconds(5), 1, "+/x/+"));
        steps.add(new ChangeForward(CHANGE.plusSeconds(10), 2, "a/x/#"));
        steps.add(new ChangeForward(CHANGE.plusSeconds(22), 0, "a/#"));

        assertSendsEachOnceAndInOrder(4);
    }

    /** All gateways end, so the one with the forward does. */
    @ParameterizedTest
    @CsvSource({"CRASH, 40", "CRASH, 3000", "STOP, 40", "STOP, 20000"})
    void keepsTheMessagesIfItsGatewayEndsAfterTheChange(ServerFault.How how, long millis) {
        publishUntil(14);
        steps.add(FORWARD);
        steps.add(new ChangeForward(CHANGE, 0, "a/x/+"));
        for (int gateway = 0; gateway < 3; gateway++) {
            steps.add(new ServerFault(CHANGE.plusMillis(millis), Target.gateway(gateway), how, Duration.ofSeconds(1)));
        }

        assertSendsEachOnceAndInOrder(1);
    }

    @Test
    void keepsTheMessagesOfABrokerThatIsAwayDuringTheChange() {
        publishUntil(12);
        steps.add(FORWARD);
        steps.add(new StorageFault(
                CHANGE.minusSeconds(1), Target.master(0), BrokerFault.RESTART, Duration.ofSeconds(40)));
        steps.add(new ChangeForward(CHANGE, 0, "a/x/+"));

        assertSendsEachOnceAndInOrder(1);
    }

    @Test
    void keepsAMessageThatIsOnItsWayToTheBrokerDuringTheChange() {
        Profile writer = Profile.of("writer", Profile.Protocol.MQTT5, 1, 0);
        Habits reliable = new Habits(Duration.ZERO, Duration.ZERO, Duration.ZERO, Habits.DOWN, 0, Habits.INVALID);
        steps.add(new AddForward(Plans.BEGIN, 1, 8, reliable));
        steps.add(new ClientStep(CHANGE.minusSeconds(3), new Action.Publish(writer, Content.of("a/x/0", 2))));
        steps.add(new NetworkFault(
                CHANGE.minusMillis(100),
                Target.gateway(1),
                List.of(Target.master(0)),
                NetworkFault.How.MUTE,
                Duration.ofMillis(2_500)));
        steps.add(new ClientStep(CHANGE.minusMillis(50), new Action.Publish(writer, Content.of("a/x/0", 2))));
        steps.add(new ChangeForward(CHANGE, 0, "a/x/+"));
        published = 2;

        assertSendsEachOnceAndInOrder(1);
    }

    @Test
    void keepsTheMessagesThatArriveWhileAFormerFilterEnds() {
        publishUntil(85);
        steps.add(FORWARD);
        steps.add(new ChangeForward(CHANGE, 0, "a/x/+"));

        assertSendsEachOnceAndInOrder(1);
    }

    @Test
    void aBridgeKeepsTheMessagesToo() {
        publishUntil(20);
        AddBridge.Outage outage = new AddBridge.Outage(OUTAGE_AT, AddBridge.How.SERVER_KILLED, Duration.ofSeconds(15));
        steps.add(new AddBridge(Plans.BEGIN, Duration.ZERO, List.of(outage)));
        steps.add(new ChangeForward(CHANGE, 0, "a/x/+"));

        assertSendsEachOnceAndInOrder(1);
    }
}
