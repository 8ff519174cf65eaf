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
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.LayoutChange;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Short stories about topics that begin with a slash. Times are in milliseconds. */
final class LeadingSlashStoriesTest {
    private static final Profile WRITER = client("writer", 0);
    private static final Profile READER = client("reader", 1);
    private static final String IN_B = Run.WITH_SLASH_IN + "b";
    private static final String IN_DEFAULT = Run.WITH_SLASH_IN + "MQTT_DEFAULT";

    private final List<Step> steps = new ArrayList<>();
    private final SortedMap<String, String> keys = new TreeMap<>();

    @ParameterizedTest
    @ValueSource(strings = {"/b/x/+", "/+/x/0", "/#", "$s/earliest//b/#", "$s/earliest//#"})
    void devicesAndServicesMeetInTheTopicOfTheFirstName(String filter) {
        at(5_000, new Action.Subscribe(READER, filter, 1, List.of()));
        at(5_000, new Action.Connect(client("car", 2)));
        Content content = content(1, "/b/x/0", "/b/p2p/car");
        at(6_000, new Action.Publish(WRITER, content));
        at(7_000, new Action.Send(content));

        assertThat(countsOfRun(1)).containsEntry(IN_B, 4L).doesNotContainKey(IN_DEFAULT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"compatibleWith=6", "skipLeadingSlash=false"})
    void theMessagesStayInTheDefaultTopic(String setting) {
        keys.put(setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
        at(5_000, new Action.Subscribe(READER, "/b/#", 2, List.of()));
        at(6_000, new Action.Publish(WRITER, content(2, "/b/x/0")));

        assertThat(countsOfRun(1)).containsEntry(IN_DEFAULT, 1L).doesNotContainKey(IN_B);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aServiceReachesAFilterThatOtherGatewaysKnowOnlyByItsShape(int gateway) {
        keys.put(Variant.MOST_ROUTES, "0");
        at(5_000, new Action.Subscribe(WRITER, "/a/x/0", 1, List.of()));
        Action command = new Action.Send(content(1, "/b/x/0"));
        at(8_000, new Action.Subscribe(client("reader", gateway), "/b/#", 1, List.of(command)));

        assertThat(countsOfRun(1)).containsEntry(IN_B, 1L);
    }

    /** Only one broker has the topic, so with one of the two, the messages move to another broker. */
    @ParameterizedTest
    @ValueSource(strings = {"0", "1"})
    void theOrderOutlastsTheEndOfAnUpgrade(String brokerOfTopic) {
        keys.put(Variant.ONLY_BROKER_OF_B, brokerOfTopic);
        endUpgrade();
        Profile absent = client("absent", 2);
        at(5_000, new Action.Subscribe(READER, "/#", 2, List.of()));
        at(5_000, new Action.Subscribe(absent, "/b/x/0", 2, List.of()));
        at(6_000, new Action.Leave(absent, Connection.End.DISCONNECTED, 13_000, 1));
        for (int millis = 6_500; millis < 18_000; millis += 40) {
            at(millis, new Action.Publish(WRITER, content(2, "/b/x/0")));
        }
        at(18_000, new Action.Send(content(1, "/b/x/0")));

        Map<String, Long> counts = countsOfRun(2);

        assertThat(counts).containsKeys(IN_DEFAULT, IN_B);
        assertThat(counts.keySet()).noneMatch(name -> name.contains("out-of-order") && name.contains("excused"));
    }

    @Test
    void theMessagesThatAreHeldAtTheEndOfAnUpgradeGoToTheTopicOfTheirFirstName() {
        try (CountedCluster run = new CountedCluster(2, 1, 1, Map.of(Variant.COMPATIBLE_WITH, "6"))) {
            Cluster cluster = run.cluster;
            cluster.endUpgrade();
            cluster.gateway(0).stop(Duration.ZERO);
            run.runUntil(() -> cluster.isReady(0));
            run.clients.perform(new Action.Subscribe(WRITER, "/b/x/0", 1, List.of()));
            run.world.runFor(Duration.ofSeconds(1));
            BooleanSupplier hasChanged = () -> cluster.counts().all().containsKey("mqtt_layout_changes result done");
            List<String> storedAfterTheChange = new ArrayList<>();
            cluster.rocketMq().onStored(message -> {
                if ("/b/x/0".equals(message.properties().get("originMqttTopic")) && hasChanged.getAsBoolean()) {
                    storedAfterTheChange.add(message.topic());
                }
            });

            cluster.gateway(1).stop(Duration.ZERO);
            run.runUntil(() -> {
                run.clients.perform(new Action.Publish(WRITER, content(1, "/b/x/0")));
                run.world.runFor(Duration.ofMillis(10));
                return hasChanged.getAsBoolean();
            });
            run.runUntilDelivered();

            // At most one message was published after the change, so the others were held.
            assertThat(storedAfterTheChange).hasSizeGreaterThan(1).containsOnly("b");
        }
    }

    /** Before the upgrade ends, only its subscription gets such messages to the car. */
    @Test
    void aDeviceThatSubscribesToItsAddressGetsEachMessageOnceAtTheEndOfAnUpgrade() {
        endUpgrade();
        Profile car = new Profile("car", Profile.Protocol.MQTT3, 1, Profile.LASTING, 60, 20, 0, 0);
        at(5_000, new Action.Subscribe(car, "/b/p2p/car", 2, List.of()));
        for (int millis = 6_500; millis < 18_000; millis += 100) {
            at(millis, new Action.Publish(WRITER, content(2, "/b/p2p/car")));
            at(millis, new Action.Send(new Content(List.of("/b/p2p/car"), 2, Content.Option.IN_DEFAULT_TOPIC, 0)));
        }

        assertThat(countsOfRun(1)).containsKeys(IN_DEFAULT, IN_B);
    }

    private void endUpgrade() {
        keys.put(Variant.COMPATIBLE_WITH, "6");
        steps.add(new LayoutChange(Duration.ofSeconds(7), LayoutChange.How.END_UPGRADE, Duration.ZERO));
        for (int i = 0; i < Cluster.GATEWAYS; i++) {
            steps.add(new ServerFault(
                    Duration.ofSeconds(8 + 3L * i), Target.gateway(i), ServerFault.How.STOP, Duration.ofMillis(200)));
        }
    }

    private static Content content(int qos, String... topics) {
        return new Content(List.of(topics), qos, Content.Option.NONE, 0);
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }

    private Map<String, Long> countsOfRun(int brokers) {
        Variant variant = new Variant(Collections.nCopies(brokers, BrokerSetup.plain(Flavour.V5)), keys);
        Outcome outcome = Run.of(new Plan<>(1, variant, steps));
        assertThat(outcome.findings()).isEmpty();
        return outcome.counts();
    }

    private static Profile client(String name, int gateway) {
        return new Profile(name, Profile.Protocol.MQTT5, gateway, Profile.LASTING, 60, 20, 0, 0);
    }
}
