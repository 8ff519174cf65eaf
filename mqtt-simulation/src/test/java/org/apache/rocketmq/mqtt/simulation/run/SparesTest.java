// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One failure of a broker with RocketMQ's defaults loses no acknowledged message. The model flushes every five seconds. */
final class SparesTest {
    private static final Profile WRITER = BrokerStory.client("writer", 0);
    private static final Profile READER = BrokerStory.client("reader", 1);
    private static final Profile ABSENT = BrokerStory.client("absent", 2);
    private static final String[] STRICT = {"lost", "not-stored", "qos2-twice", "repeated", "out-of-order", "not-resent"
    };

    private final BrokerStory story = new BrokerStory();

    SparesTest() {
        story.at(5_000, new Action.Subscribe(READER, "a/x/#", 2, List.of()));
        story.at(5_000, new Action.Subscribe(ABSENT, "a/+/0", 2, List.of()));
        story.at(6_000, publish(2, 1));
        story.at(6_500, new Action.Leave(ABSENT, Connection.End.DISCONNECTED, 25_000, 0));
    }

    @ParameterizedTest
    @CsvSource({"V5, NONE, POWER_LOSS", "V5, CONTROLLER_ASYNC, FAILOVER", "V4_9, ASYNC_SLAVE, FAILOVER"})
    void lostMessagesArriveOnceAndBeforeLaterOnes_MQTT_4_3_3_2(
            Flavour flavour, Replication replication, BrokerFault fault) {
        if (replication != Replication.NONE) {
            story.fault(10_400, 0, BrokerFault.REPLICATION_LAG, 2_000);
        }
        story.at(10_500, publish(2, 1));
        story.at(10_700, publish(2, 5));
        story.at(10_900, publish(1, 5));
        story.fault(11_200, 0, fault, 3_000);
        story.at(11_300, new Action.Leave(WRITER, Connection.End.DISCONNECTED, 100, 1));
        story.at(11_500, publish(1, 2));

        assertThat(restoredIn(flavour, replication)).isGreaterThanOrEqualTo(11);
    }

    /** The former master hears of the election four seconds late. The messages are large, so gateways ask it often. */
    @ParameterizedTest
    @ValueSource(ints = {9_000, 12_000, 13_500})
    void aListedSlaveThatHasLeftItsMasterMayBeTheNextOne(int electedAt) {
        story.set("pendingMemoryBytes", "400000");
        story.fault(electedAt, 0, BrokerFault.FAILOVER, 4_000);
        for (int millis = 0; millis < 3_000; millis += 300) {
            story.at(
                    electedAt + millis,
                    new Action.Publish(WRITER, new Content(List.of("a/x/0"), 1, Content.Option.PADDING, 30_000)));
        }

        assertThat(restoredIn(Flavour.NEXT, Replication.CONTROLLER_ASYNC)).isPositive();
    }

    @Test
    void aMasterThatTheNameServerHasDroppedMayHaveHadASuccessor() {
        story.set("pendingMemoryBytes", "400000");
        story.set("refreshIntervalMs", "1000");
        story.fault(8_000, 0, BrokerFault.REPLICATION_LAG, 8_000);
        for (int millis = 9_000; millis < 11_000; millis += 500) {
            story.at(
                    millis,
                    new Action.Publish(WRITER, new Content(List.of("a/x/0"), 1, Content.Option.PADDING, 30_000)));
        }
        story.fault(12_000, 0, BrokerFault.FAILOVER, 4_000);
        story.fault(12_200, 0, BrokerFault.RESTART, 8_000);

        assertThat(restoredIn(Flavour.NEXT, Replication.CONTROLLER_ASYNC)).isEqualTo(4);
    }

    @Test
    void aLostMessageThatWasInFlightOnADeadLinkIsSentAgain_MQTT_4_4_0_1() {
        story.at(10_300, new Action.Leave(READER, Connection.End.SILENT, 15_000, 1));
        story.at(10_500, publish(2, 1));
        story.at(10_700, publish(1, 3));
        story.fault(11_200, 0, BrokerFault.POWER_LOSS, 3_000);

        assertThat(restoredIn(Flavour.V5, Replication.NONE)).isEqualTo(4);
    }

    /** The lookup of a topic misses the broker while it is down, and the other broker would take the message. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLostMessageReturnsToItsOwnBrokerWhereSessionsLookForIt(int broker) {
        story.set("refreshIntervalMs", "1000");
        story.at(10_300, new Action.Leave(READER, Connection.End.SILENT, 40_000, 1));
        story.at(10_500, publish(2, 1));
        story.fault(11_200, broker, BrokerFault.POWER_LOSS, 20_000);
        story.at(18_000, publish(1, 1));

        assertThat(story.run(BrokerSetup.plain(Flavour.V5), 2, STRICT).counts()).containsKey("lost judged");
    }

    @Test
    void aPlannedStopWaitsUntilTheMessagesAreSafe() {
        story.at(10_500, publish(1, 3));
        story.add(new ServerFault(
                Duration.ofMillis(10_700), Target.gateway(0), ServerFault.How.STOP, Duration.ofSeconds(10)));
        story.fault(14_500, 0, BrokerFault.POWER_LOSS, 3_000);

        assertThat(restoredIn(Flavour.V5, Replication.NONE)).isZero();
    }

    @Test
    void acknowledgementsWaitWhileTheMemoryIsFullAndGoOnWithoutASlaveThatStandsStill() {
        story.set("pendingMemoryBytes", "200000");
        story.fault(7_000, 0, BrokerFault.REPLICATION_LAG, 40_000);
        for (int second = 8; second < 14; second++) {
            story.at(
                    second * 1_000L,
                    new Action.Publish(WRITER, new Content(List.of("a/x/1"), 1, Content.Option.PADDING, 30_000)));
        }

        Outcome outcome =
                story.run(new BrokerSetup(Flavour.V5, Replication.ASYNC_SLAVE, false, true, false), 1, STRICT);

        assertThat(outcome.counts().get("mqtt_spare_waits")).isEqualTo(3);
    }

    private long restoredIn(Flavour flavour, Replication replication) {
        return story.run(new BrokerSetup(flavour, replication, false, true, false), 1, STRICT)
                .counts()
                .getOrDefault("mqtt_spare_restored", 0L);
    }

    private static Action publish(int qos, int count) {
        return new Action.Publish(
                WRITER, new Content(Collections.nCopies(count, "a/x/0"), qos, Content.Option.NONE, 0));
    }
}
