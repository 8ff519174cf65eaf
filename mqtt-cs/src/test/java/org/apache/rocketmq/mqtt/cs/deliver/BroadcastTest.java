// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.junit.jupiter.api.Test;

class BroadcastTest {
    private static final int COMMAND = -1;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final SessionScheduler scheduler =
            new SessionScheduler(Host.system(), channel.eventLoop(), new SingleNode("here"));
    private final List<Integer> served = new ArrayList<>();

    @Test
    void commandDoesNotWaitForTheReceiversOfABroadcast() {
        List<Integer> cars = IntStream.range(0, 5_000).boxed().toList();
        scheduler.wake(cars, this::add);
        scheduler.wake(List.of(COMMAND), this::add);
        cars.forEach(each -> channel.runPendingTasks());

        assertThat(served.get(0)).isEqualTo(COMMAND);
        assertThat(served.subList(1, served.size())).isEqualTo(cars);
    }

    private void add(int session) {
        scheduler.add(new SessionScheduler.Session() {
            @Override
            public int deliverBatch() {
                served.add(session);
                return 1;
            }

            @Override
            public SessionOwner owner() {
                return new ChannelOwner(channel);
            }
        });
    }
}
