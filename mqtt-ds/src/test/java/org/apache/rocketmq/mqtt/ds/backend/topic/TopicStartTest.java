// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.junit.jupiter.api.Test;

final class TopicStartTest {

    private final Broker broker = Brokers.knownTo(700);

    @Test
    void startsAtThePositionOfTheStartPoint() {
        StartPoint from = new StartPoint(Map.of(broker.name(), 500L));
        assertThat(new TopicStart(from, true).at(broker)).isEqualTo(500);
        assertThat(new TopicStart(from, false).at(broker)).isEqualTo(500);
    }

    @Test
    void aResumedTopicReadsANewBrokerFromTheBeginning() {
        assertThat(new TopicStart(StartPoint.EARLIEST, true).at(broker)).isZero();
    }

    @Test
    void aNewTopicReadsANewBrokerFromWhereItBecameKnown() {
        assertThat(new TopicStart(StartPoint.EARLIEST, false).at(broker)).isEqualTo(700);
        assertThat(new TopicStart(StartPoint.EARLIEST, false).at(Brokers.named("silent")))
                .isEqualTo(-1);
    }
}
