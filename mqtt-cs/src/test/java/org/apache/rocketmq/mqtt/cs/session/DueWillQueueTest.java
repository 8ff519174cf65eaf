// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.junit.jupiter.api.Test;

final class DueWillQueueTest {

    @Test
    void theEventLoopDoesOtherWorkAfterAFewWills() {
        EmbeddedChannel clock = new EmbeddedChannel();
        List<DueWill> published = new ArrayList<>();
        List<Integer> beforeOtherWork = new ArrayList<>();
        DueWillQueue queue = new DueWillQueue(clock.eventLoop(), will -> {
            if (published.isEmpty()) {
                Timers.after(clock.eventLoop(), Duration.ZERO, () -> beforeOtherWork.add(published.size()));
            }
            published.add(will);
        });
        Will will = new Will(new TopicName("status"), Payload.ofUtf8("offline"), Qos.AT_MOST_ONCE, false);
        clock.freezeTime();

        for (int epoch = 1; epoch <= 3 * DueWillQueue.AT_ONCE; epoch++) {
            queue.add(new DueWill(new Claim(new ClientId("device"), epoch), will));
        }
        clock.runPendingTasks();

        assertThat(beforeOtherWork).containsExactly(DueWillQueue.AT_ONCE);
        assertThat(published).hasSize(3 * DueWillQueue.AT_ONCE);
    }
}
