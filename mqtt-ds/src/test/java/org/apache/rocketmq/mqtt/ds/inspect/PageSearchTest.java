// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch.Page;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.junit.jupiter.api.Test;

final class PageSearchTest {

    @Test
    void namesTheBrokersThatDoNotAnswer() throws Exception {
        Broker removed = Brokers.named("removed");
        Brokers.remove(removed);
        List<SearchedQueue> queues = Stream.of(removed, Brokers.named("dead"))
                .map(broker -> new SearchedQueue(new QueueAddress(broker, "t", 0), PullFilter.ALL, stored -> null))
                .toList();

        Page page = new PageSearch(Brokers.silent(), Long.MAX_VALUE, 20)
                .run(queues)
                .toCompletableFuture()
                .get(30, SECONDS);

        assertThat(page).isEqualTo(new Page(List.of(), 0, List.of("dead", "removed")));
    }
}
