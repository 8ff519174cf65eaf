// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.junit.jupiter.api.Test;

final class FutureGenerationNoticesTest {

    private final Broker broker = Brokers.knownTo(9_000_000);
    private final List<CompletableFuture<Void>> loads = new ArrayList<>();
    private final List<ArrivalNotice> received = new ArrayList<>();
    private final ArrivalExchange.FutureGenerationNotices notices = new ArrivalExchange.FutureGenerationNotices(
            asked -> {
                loads.add(new CompletableFuture<>());
                return loads.get(loads.size() - 1);
            },
            (notice, at) -> received.add(notice));

    @Test
    void passesANoticeOnWhenTheStateOfTheBrokerWasRead() {
        notices.add(later("a"), broker);
        notices.add(later("b"), broker);
        assertThat(received).isEmpty();

        loads.get(0).complete(null);
        assertThat(received).containsExactly(later("a"));
        loads.get(1).completeExceptionally(new IllegalStateException("no metadata"));
        assertThat(received).containsExactly(later("a"), later("b"));
    }

    @Test
    void passesOnNoticesAboveTheLimitAtOnce() {
        for (int i = 0; i < ArrivalExchange.FutureGenerationNotices.MAX_WAITING; i++) {
            notices.add(later("q" + i), broker);
        }
        assertThat(received).isEmpty();

        notices.add(later("above"), broker);
        assertThat(received).containsExactly(later("above"));

        loads.get(0).complete(null);
        notices.add(later("below"), broker);
        assertThat(received).containsExactly(later("above"), later("q0"));
    }

    @Test
    void letsNoMessageFromMemoryPassTheNoticesThatWait_MQTT_4_6_0_5() {
        Message message = new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null);
        ArrivalNotice next = new ArrivalNotice(new QueueName("%LMQ%a"), "broker-a", 1, message);
        notices.add(later("a"), broker);

        assertThat(notices.behindWaiting(next).message()).isNull();
        loads.get(0).complete(null);
        assertThat(notices.behindWaiting(next)).isEqualTo(next);
    }

    private static ArrivalNotice later(String queue) {
        return new ArrivalNotice(new QueueName("%LMQ%" + queue), "broker-a", Long.MAX_VALUE);
    }
}
