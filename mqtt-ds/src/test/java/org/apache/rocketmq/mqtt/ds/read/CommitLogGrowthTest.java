// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.junit.jupiter.api.Test;

final class CommitLogGrowthTest {

    private final Broker quiet = Brokers.knownTo(100);
    private final Broker busy = Brokers.knownTo(100);
    private final List<Broker> both = List.of(quiet, busy);
    private final MissedMessageSweep.CommitLogGrowth growth = new MissedMessageSweep.CommitLogGrowth();

    @Test
    void returnsBrokersThatStoredMessagesSinceTheLastCall() {
        assertThat(growth.sinceLastCheck(both)).containsExactly(quiet, busy);
        assertThat(growth.sinceLastCheck(both)).isEmpty();
        busy.sawMessageAt(200);
        assertThat(growth.sinceLastCheck(both)).containsExactly(busy);
    }

    @Test
    void returnsBrokersThatMustBeCheckedAgain() {
        assertThat(growth.sinceLastCheck(both)).hasSize(2);
        growth.checkAgain(quiet);
        assertThat(growth.sinceLastCheck(both)).containsExactly(quiet);
        assertThat(growth.sinceLastCheck(both)).isEmpty();
    }
}
