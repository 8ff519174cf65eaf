// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.junit.jupiter.api.Test;

/** What the holder of a named queue tells operators. */
final class QueueFiguresTest extends QueueTestBase {

    private LocalSubscriptions.Group queue() {
        return here.survey(all -> all.groups(SESSION.value()::equals)).get(0);
    }

    @Test
    void aReturnedMessageWaitsAgain() {
        declare(DURABLE);
        User consumer = consumer(here, 2);
        store("a", "1", "2", "3");

        assertThat(queue().unfinished()).isEqualTo(2);
        assertThat(queue().unread().known()).isEqualTo(Count.exactly(1));

        consumer.close();

        assertThat(queue().unfinished()).isZero();
        assertThat(queue().unread().known()).isEqualTo(Count.exactly(3));
    }

    @Test
    void messagesOfAGapDoNotWait() {
        User user = declare(DURABLE);
        user.bind("b");
        store("b", "1");
        user.unbind("b");
        store("b", "2");
        user.bind("b");
        store("b", "3");

        assertThat(queue().unread().known()).isEqualTo(Count.exactly(2));
    }
}
