// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.NetworkFault;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.StorageFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.faults.UseUpNames;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

/**
 * A broker with RocksDB gets its boundary. The checks of a run find a message that is lost, repeated or late. Times are in
 * milliseconds.
 */
final class BoundaryTest {

    private static final BrokerSetup BROKER = new BrokerSetup(Flavour.V5, Replication.NONE, false, true, true);
    private static final BrokerSetup WITH_SLAVE =
            new BrokerSetup(Flavour.V5, Replication.SYNC_SLAVE, false, true, true);
    private static final List<String> TOPICS = List.of("a/1/x", "a/2/x", "a/3/x");
    private static final Profile WRITER = profile("writer", 0);
    private static final Profile READER = profile("reader", 1);
    private static final Profile ABSENT = profile("absent", 2);
    private static final String HASHED = "a/1/" + "x".repeat(300);
    private static final String IN_BUCKETS = "mqtt_store_bucket_entries";

    private final List<Step> steps = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private final Map<String, String> keys = new TreeMap<>(Map.of("nodeLeaseMs", "4000"));

    private static Profile profile(String name, int gateway) {
        return new Profile(name, Profile.Protocol.MQTT5, gateway, Profile.LASTING, 60, 20, 0, 0);
    }

    @BeforeEach
    void subscribe() {
        TOPICS.forEach(topic -> at(5_000, new Action.Subscribe(READER, topic, 2, List.of())));
        at(5_000, new Action.Subscribe(ABSENT, "a/+/x", 2, List.of()));
        at(8_000, new Action.Leave(ABSENT, Connection.End.DISCONNECTED, 14_000, 0));
    }

    /** A broker with files makes the filters share the other buckets before. */
    @ParameterizedTest
    @CsvSource({"0, false", "2, false", "1, true"})
    void aHealthyClusterKeepsAllGuarantees(int qos, boolean hasBrokerWithFiles) {
        publish(9_000, 13_000, 100, qos);
        useUpNames(10_000);
        at(15_000, new Action.Subscribe(profile("new", 2), "a/+/x", 2, List.of())); // the absent one joins its reader
        publish(16_000, 17_000, 500, qos);
        if (hasBrokerWithFiles) {
            keys.putAll(Map.of("maxFileLightQueues", "4", "brokerBy", "device"));
        }

        Outcome outcome = run(hasBrokerWithFiles ? List.of(BROKER, BrokerSetup.plain(Flavour.V5)) : List.of(BROKER));

        assertThat(outcome.counts().get(IN_BUCKETS)).isPositive();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.contains("excused"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aSenderWithoutLeaseLosesNothing(int qos) {
        publish(9_000, 20_000, 500, qos);
        steps.add(cut(9_000, 0, Target.MEMBERS, NetworkFault.How.PARTITION, 10_000));
        useUpNames(10_000);

        assertThat(run(List.of(BROKER)).counts().get(IN_BUCKETS)).isPositive();
    }

    @Test
    void aServiceNamesAFilterThatBeginsWithAWildcard() {
        at(5_000, new Action.Subscribe(READER, "+/1/x", 2, List.of()));
        at(5_000, new Action.Subscribe(profile("wild", 2), "+/1/x", 2, List.of()));
        useUpNames(10_000);
        for (long millis = 13_000; millis < 15_000; millis += 100) {
            at(millis, new Action.Send(new Content(List.of("a/1/x"), 2, Content.Option.NAMED_QUEUES, 0)));
            at(millis, new Action.Send(Content.of("a/1/x", 2)));
        }

        assertThat(run(List.of(BROKER)).counts().keySet()).noneMatch(key -> key.contains("excused"));
    }

    /** The first level of one filter is not the RocketMQ topic, and the other filter makes the gateways read that topic. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneCopyServesAllFiltersThatAServiceNamesInAnotherTopic(boolean isHashed) {
        String topic = isHashed ? HASHED : "a/y/1";
        Profile both = new Profile("both", Profile.Protocol.MQTT3, 2, Profile.LASTING, 60, 20, 0, 0);
        at(5_000, new Action.Subscribe(both, topic, 2, List.of()));
        at(5_000, new Action.Subscribe(both, isHashed ? "+/1/+" : "+/y/1", 2, List.of()));
        at(6_000, new Action.Publish(WRITER, Content.of("b/creates/its/topic", 1)));
        useUpNames(10_000);
        for (long millis = 13_000; millis < 14_000; millis += 100) {
            at(millis, new Action.Send(new Content(List.of(topic), 2, Content.Option.NAMED_QUEUES, 1)));
        }

        assertThat(run(List.of(BROKER)).counts().keySet()).noneMatch(key -> key.contains("excused"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "STOP", "CRASH"})
    void messagesOfBothReadersKeepTheirOrder(String restart) {
        at(5_000, new Action.Subscribe(READER, HASHED, 2, List.of()));
        useUpNames(10_000);
        for (int gateway = 0; gateway < 3; gateway++) {
            long begin = 13_000 + 8_000L * gateway;
            for (long millis = begin; millis < begin + 300; millis += 20) {
                at(millis, new Action.Send(Content.of("a/1/x", 2)));
                at(millis, new Action.Send(new Content(List.of(HASHED, HASHED), 2, Content.Option.NAMED_QUEUE, 0)));
                at(millis, new Action.Send(new Content(List.of("a/2/x"), 2, Content.Option.NAMED_QUEUE, 0)));
                at(millis, new Action.Send(new Content(List.of("a/2/x"), 2, Content.Option.NAMED_OTHER_QUEUE, 0)));
            }
            if (!restart.isEmpty()) {
                steps.add(new ServerFault(
                        Duration.ofMillis(begin + 150),
                        Target.gateway(gateway),
                        ServerFault.How.valueOf(restart),
                        Duration.ofSeconds(1)));
            }
        }

        Outcome outcome = run(List.of(BROKER));

        assertThat(outcome.counts().keySet()).noneMatch(key -> restart.isEmpty() && key.contains("excused"));
    }

    /** The checks do not know that a service can name such a filter, so they report each of its copies. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNamedFilterThatDoesNotMatchGetsOneCopy(boolean hasBoundary) {
        at(5_000, new Action.Subscribe(READER, Content.OTHER_FILTER, 2, List.of()));
        if (hasBoundary) {
            useUpNames(10_000);
        }
        at(13_000, new Action.Send(new Content(TOPICS, 2, Content.Option.NAMED_OTHER_QUEUE, 0)));

        Outcome outcome = Run.of(new Plan<>(1, new Variant(List.of(BROKER), new TreeMap<>(keys)), steps));

        assertThat(outcome.findings())
                .hasSameSizeAs(TOPICS)
                .allMatch(each -> each.kind().equals("not-subscribed"));
    }

    @Test
    void theSlaveIsReadIfTheMasterFailsMeanwhile() {
        publish(8_500, 9_000, 500, 1);
        steps.add(new StorageFault(
                Duration.ofMillis(9_900), Target.master(0), BrokerFault.RESTART, Duration.ofSeconds(25)));
        useUpNames(10_000);
        publish(45_000, 46_000, 500, 1);

        Outcome outcome = run(List.of(WITH_SLAVE));

        assertThat(log.stream().takeWhile(line -> !line.contains("healed: Disturbance[kind=BROKER_FAILED")))
                .anyMatch(line -> line.contains("absent gets PUBLISH"));
        assertThat(outcome.counts().get(IN_BUCKETS)).isPositive();
    }

    @Test
    void aReaderWithoutLeaseMissesNothing() {
        publish(9_000, 20_000, 500, 1);
        steps.add(cut(9_000, 1, Target.MEMBERS, NetworkFault.How.PARTITION, 10_000));
        useUpNames(10_000);

        assertThat(run(List.of(BROKER)).counts().get(IN_BUCKETS)).isPositive();
    }

    /** The notice of the end of its lease is in its feed, behind more entries than one pull returns. */
    @Test
    void aGatewayThatIsCutOffMeanwhileClosesItsClients() {
        publish(9_000, 13_000, 100, 1);
        steps.add(new NetworkFault(
                Duration.ofSeconds(9),
                Target.gateway(1),
                List.of(Target.MEMBERS, Target.gateway(0), Target.gateway(2)),
                NetworkFault.How.PARTITION,
                Duration.ofSeconds(40)));
        useUpNames(11_000);

        run(List.of(BROKER));

        assertThat(log.stream().takeWhile(line -> !line.contains("healed: Disturbance[kind=META_CUT")))
                .anyMatch(line -> line.contains("report that its lease has ended"));
    }

    @Test
    void aGatewayIsKilledMeanwhile() {
        publish(9_000, 18_000, 300, 2);
        useUpNames(10_000);
        steps.add(new ServerFault(
                Duration.ofMillis(10_050), Target.gateway(0), ServerFault.How.CRASH, Duration.ofSeconds(2)));

        assertThat(run(List.of(BROKER)).counts().get(IN_BUCKETS)).isPositive();
    }

    /** No subscription makes the gateways read the other RocketMQ topic. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aServiceNamesTheQueue(int isInOtherTopic) {
        Profile late = profile("late", 2);
        at(6_000, new Action.Publish(WRITER, Content.of("b/creates/its/topic", 1)));
        useUpNames(10_000);
        at(13_000, new Action.Subscribe(late, "a/y/1", 2, List.of()));
        at(15_000, new Action.Leave(late, Connection.End.DISCONNECTED, 3_000, 1));
        at(5_000, new Action.Subscribe(READER, "a/y/1", 2, List.of()));
        for (long millis = isInOtherTopic == 0 ? 9_000 : 13_000; millis < 20_000; millis += 250) {
            at(millis, new Action.Send(new Content(List.of("a/y/1"), 2, Content.Option.NAMED_QUEUE, isInOtherTopic)));
        }

        Outcome outcome = run(List.of(BROKER));

        assertThat(outcome.counts().get(IN_BUCKETS)).isPositive();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.contains("excused"));
    }

    @ParameterizedTest
    @CsvSource({"4, true", "1000, false"})
    void onlyAUsedBudgetStartsIt(String budget, boolean hasBoundary) {
        keys.put("maxRocksDbLightQueues", budget);
        publish(7_000, 15_000, 500, 1);

        assertThat(run(List.of(BROKER)).counts().getOrDefault(IN_BUCKETS, 0L) > 0)
                .isEqualTo(hasBoundary);
    }

    private static NetworkFault cut(long millis, int gateway, Target from, NetworkFault.How how, long lasts) {
        return new NetworkFault(
                Duration.ofMillis(millis), Target.gateway(gateway), List.of(from), how, Duration.ofMillis(lasts));
    }

    private void useUpNames(long millis) {
        steps.add(new UseUpNames(Duration.ofMillis(millis), 0, 16, Duration.ofSeconds(3)));
    }

    private void publish(long from, long to, long pause, int qos) {
        for (long millis = from; millis < to; millis += pause) {
            at(millis, new Action.Publish(WRITER, new Content(TOPICS, qos, Content.Option.NONE, 0)));
        }
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }

    private Outcome run(List<BrokerSetup> brokers) {
        Outcome outcome = Run.of(
                new Plan<>(1, new Variant(brokers, new TreeMap<>(keys)), steps),
                world -> world.logTo(log::add, Level.WARN));
        assertThat(outcome.findings()).isEmpty();
        return outcome;
    }
}
