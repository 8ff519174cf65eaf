// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState;
import org.junit.jupiter.api.Test;

final class BrokerTest {

    private final Broker broker = Brokers.named("broker-a");

    @Test
    void hasNoMarkUntilItReportsTheEndOfItsLog() {
        assertThat(broker.mark()).isEqualTo(-1);
        broker.sawMessageAt(broker.positionOf(500));
        assertThat(broker.mark()).isEqualTo(-1);

        Brokers.endsAt(broker, 400);

        assertThat(broker.mark()).isEqualTo(501);
        assertThat(broker.firstMark()).isEqualTo(501);
    }

    @Test
    void raisesItsMarkWithStoredMessages() {
        Brokers.endsAt(broker, 1_000);
        broker.sawMessageAt(broker.positionOf(2_000));
        broker.sawMessageAt(broker.positionOf(1_500));

        assertThat(broker.mark()).isEqualTo(2_001);
        assertThat(Brokers.endsAt(broker, 3_000)).isFalse();
        assertThat(broker.mark()).isEqualTo(3_000);
        assertThat(broker.firstMark()).isEqualTo(1_000);
    }

    @Test
    void ordersAllMessagesOfANewStoreAfterThoseOfTheOldOne() {
        Brokers.endsAt(broker, 9_000_000);
        long old = broker.positionOf(8_000_000);

        assertThat(Brokers.endsAt(broker, 700)).isTrue();

        assertThat(broker.positionOf(0)).isGreaterThan(old).isGreaterThan(broker.firstMark());
        assertThat(broker.positionOf(500)).isLessThan(broker.positionOf(600));
        assertThat(broker.mark()).isEqualTo(broker.positionOf(700));
    }

    @Test
    void keepsThePositionsOfMessagesBeforeALoss() {
        Brokers.endsAt(broker, 9_000_000);
        long kept = broker.positionOf(8_500_000);
        long lost = broker.positionOf(8_950_000);

        assertThat(Brokers.endsAt(broker, 8_900_000)).isTrue();

        assertThat(broker.positionOf(8_500_000)).isEqualTo(kept);
        assertThat(broker.positionOf(8_900_000)).isGreaterThan(lost);
    }

    @Test
    void keepsThePositionsOfMessagesThatSurviveSeveralLosses() {
        Brokers.endsAt(broker, 9_000);
        long first = broker.positionOf(7_000);
        Brokers.endsAt(broker, 8_000);
        Brokers.endsAt(broker, 9_000);
        long second = broker.positionOf(8_200);

        assertThat(Brokers.endsAt(broker, 8_500)).isTrue();

        assertThat(broker.positionOf(7_000)).isEqualTo(first);
        assertThat(broker.positionOf(8_200)).isEqualTo(second);
    }

    @Test
    void detectsALossWhileTheGatewayWasStopped() {
        Brokers.endsAt(broker, 9_000_000);
        long old = broker.positionOf(8_000_000);
        Brokers.endsAt(broker, 700);
        long inSecondGeneration = broker.positionOf(650);

        Broker restored = new Broker(Host.system(), "broker-a", "127.0.0.1:1", broker.commitLog());

        assertThat(restored.isSuspect()).isTrue();
        assertThat(restored.positionOf(650)).isEqualTo(inSecondGeneration).isGreaterThan(old);
        assertThat(restored.firstMark()).isEqualTo(9_000_000);
        assertThat(restored.lastRunMark()).isEqualTo(broker.mark());
        assertThat(Brokers.lossAt(restored, 800)).isNull();
        CommitLogState third = Objects.requireNonNull(Brokers.lossAt(restored, 100));
        assertThat(Brokers.endsAt(restored, 100)).isTrue();
        assertThat(restored.mark()).isEqualTo(third.mark());
        assertThat(restored.positionOf(0)).isGreaterThan(inSecondGeneration);
    }

    @Test
    void findsWhereAQueueChangedByALoss() {
        Brokers.endsAt(broker, 9_000_000);
        long counted = broker.counted(40);
        assertThat(Broker.uncounted(counted)).isEqualTo(40);
        assertThat(broker.firstChangeSince(counted)).isEqualTo(Broker.NOWHERE);

        Broker later = Brokers.knownTo(9_000_000);
        Brokers.endsAt(later, 8_900_000);

        assertThat(Broker.uncounted(later.counted(40))).isEqualTo(40);
        assertThat(later.firstChangeSince(counted)).isEqualTo(later.positionOf(8_900_000));
        assertThat(later.firstChangeSince(later.counted(40))).isEqualTo(Broker.NOWHERE);
        assertThatThrownBy(() -> broker.firstChangeSince(later.counted(40))).isInstanceOf(GatewayException.class);
        Brokers.endsAt(later, 8_800_000);
        assertThat(later.firstChangeSince(counted)).as("after two losses").isEqualTo(later.positionOf(8_800_000));
    }

    @Test
    void findsThatAQueueOfANewStoreChangedFromItsStart() {
        Brokers.endsAt(broker, 9_000_000);
        long counted = broker.counted(40);

        Brokers.endsAt(broker, 700);

        assertThat(broker.firstChangeSince(counted)).isEqualTo(broker.positionOf(0));
    }
}
