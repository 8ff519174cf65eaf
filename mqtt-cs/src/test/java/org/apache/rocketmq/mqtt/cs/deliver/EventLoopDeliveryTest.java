// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class EventLoopDeliveryTest {

    private static final QueueName QUEUE = new QueueName("q");

    private final FakePorts fakes = new FakePorts();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final EventLoopDelivery loop = TestDelivery.onLoop(fakes, channel.eventLoop());
    private final List<QueueSubscription> attached = new ArrayList<>();

    @AfterEach
    void close() {
        loop.close();
        channel.finishAndReleaseAll();
    }

    private QueueSubscription attach(Map<String, Long> marks) {
        QueueSubscription subscription =
                TestDelivery.to(channel, loop, 32).subscribe(QUEUE, new StartPoint(marks), Qos.AT_MOST_ONCE);
        attached.add(subscription);
        return subscription;
    }

    @Test
    void closesTheWatchWithItsLastSubscription() {
        for (int i = 0; i < 5; i++) {
            attach(Map.of("b", 1L));
        }
        for (int index : new int[] {2, 4, 0, 1, 3}) {
            assertThat(fakes.store.watches(QUEUE)).isEqualTo(1);
            loop.detach(attached.get(index));
            loop.detach(attached.get(index));
        }
        assertThat(fakes.store.watches(QUEUE)).isZero();
        assertThat(loop.watches).isEmpty();
    }

    @Test
    void watchesFromTheEarliestStartPoint() {
        attach(Map.of("b", 10L, "c", 10L));
        QueueWatch watch = attached.get(0).watch;
        assertThat(watch).isNotNull();
        attach(Map.of("b", 5L, "c", 20L));
        assertThat(fakes.store.watches(QUEUE)).isEqualTo(1);
        assertThat(watch.from.marks()).isEqualTo(Map.of("b", 5L, "c", 10L));
        attach(Map.of("b", 7L, "c", 15L));
        assertThat(watch.from.marks()).isEqualTo(Map.of("b", 5L, "c", 10L));
        attach(Map.of("c", 15L));
        assertThat(watch.from.marks()).isEqualTo(Map.of("b", 0L, "c", 10L));
    }
}
