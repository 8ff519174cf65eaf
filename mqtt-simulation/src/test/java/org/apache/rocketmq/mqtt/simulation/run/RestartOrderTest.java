// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One of two brokers restarts, and the topic of a valve moves to the other one. Each story tries both as its home. */
final class RestartOrderTest {
    private static final Profile OFFICE = BrokerStory.client("office", 0);
    private static final Profile VALVE = BrokerStory.client("valve", 1);
    private static final long RESTART = 14_000;

    private final BrokerStory story = new BrokerStory();

    RestartOrderTest() {
        story.at(5_000, new Action.Subscribe(VALVE, "a/x/0", 1, List.of()));
        story.at(6_000, command(Content.Option.NONE, 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aReturningDeviceGetsTheOlderCommandFirstAndItsAnswersAtOnce(int broker) {
        beAwayForACommand(broker, 110_000);
        story.at(RESTART + 2_000, command(Content.Option.NONE, 0));
        story.at(RESTART + 8_000, new Action.Publish(VALVE, Content.of("b/x/0", 1)));
        story.at(RESTART + 9_000, new Action.Subscribe(VALVE, "b/y/0", 1, List.of()));
        story.at(RESTART + 111_000, command(Content.Option.NONE, 0));

        assertThat(run("out-of-order", "lost", "answer-late").counts()).containsKey("out-of-order judged");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aDeviceThatHasReadEverythingContinues(int broker) {
        story.fault(RESTART, broker, BrokerFault.RESTART, 30_000);
        story.at(RESTART + 8_000, command(Content.Option.NONE, 0));

        assertThat(run("delivery-late").counts()).containsKey("delivery-late judged");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aCommandThatWouldExpireIsSentAlthoughAnEarlierOneWaits(int broker) {
        beAwayForACommand(broker, 30_000);
        story.at(RESTART + 2_000, command(Content.Option.NONE, 0));
        story.at(RESTART + 8_000, command(Content.Option.EXPIRY, 10));

        // Only a delivery is judged for its expiry.
        assertThat(run().counts()).containsEntry("expired judged", 1L);
    }

    private void beAwayForACommand(int broker, long restartMillis) {
        story.at(7_000, new Action.Leave(VALVE, Connection.End.DISCONNECTED, 12_000, 1));
        story.at(8_000, command(Content.Option.NONE, 0));
        story.fault(RESTART, broker, BrokerFault.RESTART, restartMillis);
    }

    private Outcome run(String... neverExcused) {
        return story.run(BrokerSetup.plain(Flavour.V5), 2, neverExcused);
    }

    private static Action command(Content.Option option, int amount) {
        return new Action.Publish(OFFICE, new Content(List.of("a/x/0"), 1, option, amount));
    }
}
