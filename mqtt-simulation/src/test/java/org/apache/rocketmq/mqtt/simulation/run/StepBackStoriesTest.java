// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.NetworkFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

/** The work of a gateway that steps back passes to the others without needless waits. All times are simulated. */
final class StepBackStoriesTest {

    private static final Duration FAULT_AT = Duration.ofSeconds(12);

    private final List<Step> steps = new ArrayList<>();
    private final List<String> log = new ArrayList<>();

    /** The gateway that reads the service's topic has an unanswered send at one of two brokers when it steps back. */
    @ParameterizedTest
    @ValueSource(ints = {3_500, 4_500})
    void anUnansweredSendDoesNotProlongAStepBack(int sentAfterMillis) {
        Profile reader = Profile.of("reader", Profile.Protocol.MQTT5, 0, 0);
        Action send = new Action.Send(new Content(Collections.nCopies(8, "b/x"), 1, Content.Option.NONE, 0));
        at(Plans.BEGIN, new Action.Subscribe(reader, "+/x", 1, List.of()));
        at(Plans.BEGIN.plusSeconds(1), new Action.Publish(reader, Content.of("b/y", 1)));
        at(FAULT_AT.minusSeconds(2), send);
        cut(1, Target.master(1));
        at(FAULT_AT.plusMillis(sentAfterMillis), send);

        run(new Variant(
                        Collections.nCopies(2, new BrokerSetup(Flavour.V5, Replication.NONE, false, true, false)),
                        new TreeMap<>())
                .with("listeners", "acme=tcp://0.0.0.0:1884?tenant=acme"));

        assertThat(secondsAt("publisher=null not stored yet")).isGreaterThan((double) FAULT_AT.toSeconds());
        assertThat(secondsAt("gives up its lease") - secondsAt("has stepped back"))
                .isLessThan(4.25);
    }

    @ParameterizedTest
    @CsvSource({"MQTT5, 0", "MQTT5, 500", "AMQP, 0", "AMQP, 500"})
    void otherGatewaysTakeAGroupSoonAfterItsHolderHasGivenUpItsLease(Profile.Protocol protocol, int joinsAfterMillis) {
        String group = "$share/g/a/x";
        at(Plans.BEGIN, new Action.Subscribe(Profile.of("first", protocol, 1, 0), group, 1, List.of()));
        at(
                Plans.BEGIN.plusMillis(1_000 + joinsAfterMillis),
                new Action.Subscribe(Profile.of("second", protocol, 0, 0), group, 1, List.of()));
        cut(1, Target.BROKERS);

        run(Variant.plain());

        log.removeIf(line -> line.contains("[gateway-1/") && line.contains("held by this gateway"));
        assertThat(secondsAt("held by this gateway") - secondsAt("gives up its lease"))
                .isBetween(0.0, 0.55);
    }

    private void at(Duration time, Action action) {
        steps.add(new ClientStep(time, action));
    }

    private void cut(int gateway, Target from) {
        steps.add(new NetworkFault(
                FAULT_AT, Target.gateway(gateway), List.of(from), NetworkFault.How.PARTITION, Duration.ofSeconds(30)));
    }

    private void run(Variant variant) {
        Outcome outcome = Run.of(new Plan<>(1, variant, steps), world -> world.logTo(log::add, Level.DEBUG));
        assertThat(outcome.findings()).isEmpty();
    }

    private double secondsAt(String text) {
        String line =
                log.stream().filter(each -> each.contains(text)).findFirst().orElseThrow();
        return Double.parseDouble(line.substring(0, line.indexOf('[')));
    }
}
