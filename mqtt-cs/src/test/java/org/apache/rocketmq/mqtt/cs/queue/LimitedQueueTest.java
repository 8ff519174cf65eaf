// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.junit.jupiter.api.Test;

final class LimitedQueueTest extends QueueTestBase {

    @Override
    BacklogLimits backlogs() {
        return new BacklogLimits(
                FilterLimits.ofAges(List.of("a:1h")),
                FilterLimits.ofCounts(List.of("a:2")),
                FilterLimits.ofFilters(List.of("b")),
                FilterLimits.NONE);
    }

    @Test
    void aCountDiscardsNothing() {
        User user = declare(DURABLE);
        List.of("1", "2", "3", "4").forEach(payload -> here.store("a", payload, 1));
        fakes.laterMillis = 60_000;

        assertThat(user.waiting(new QueueRequest.Count())).isEqualTo(2);
        assertThat(consumer(there, 1).drain()).containsExactly("3", "4");
        assertThat(fakes.meters.discarded("backlog_max_messages")).isEqualTo(2);
    }

    @Test
    void aMessageThatIsGivenBackKeepsItsAge() {
        declare(DURABLE);
        User first = consumer(there, 1);
        here.store("a", "open", 1);
        assertThat(first.received()).containsExactly("open");
        fakes.laterMillis = 7_200_000;
        first.close();

        assertThat(consumer(third, 1).drain()).isEmpty();
        assertThat(fakes.meters.discarded("backlog_max_age")).isOne();
    }

    @Test
    void aMessageAfterTheEndOfItsBindingDisplacesNone() {
        User user = declare(DURABLE);
        user.bind("b");
        here.store("b", "old", 1);
        here.store("b", "bound", 1);
        user.unbind("b");
        here.store("b", "unbound", 1);
        fakes.laterMillis = 60_000;

        assertThat(consumer(here, 1).drain()).containsExactly("bound");
    }
}
