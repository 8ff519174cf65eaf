// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.junit.jupiter.api.Test;

final class RecentBatchesTest {
    private final Broker broker = Brokers.knownTo(1_000);
    private final RecentBatches recent = new RecentBatches();

    @Test
    void aCopyIsUnsafeUntilItsBrokerShowsThatItIsSafe() {
        Brokers.addSlave(Brokers.ofRocketMq(broker), "127.0.0.1:2");
        recent.add(new long[] {7}, Map.of(broker, broker.mark()), 0);
        assertThat(recent.firstWithUnsafeCopy(0)).isEqualTo(7);
        assertThat(recent.firstWithLostCopy(0)).isEqualTo(Long.MAX_VALUE);

        Brokers.isSafeBefore(broker, broker.mark());

        assertThat(recent.firstWithUnsafeCopy(0)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aLogThatIsCutAtTheMarkOfABatchKeepsItsCopies() {
        recent.add(new long[] {7}, Map.of(broker, broker.mark()), 0);
        Brokers.endsAt(broker, 1_100);
        recent.add(new long[] {8}, Map.of(broker, broker.mark()), 0);

        Brokers.endsAt(broker, 1_000);

        assertThat(recent.firstWithLostCopy(0)).isEqualTo(8);
    }
}
