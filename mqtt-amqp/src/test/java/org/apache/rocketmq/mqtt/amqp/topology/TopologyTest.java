// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.junit.jupiter.api.Test;

class TopologyTest {
    private static final Binding LINK = new Binding("amq.fanout", "amq.direct", Binding.Key.ANY);

    private final Topology empty = new Topology(Map.of());

    @Test
    void readsStoredExchangesThatAreNotListed() {
        Exchange logs = new Exchange(Exchange.Type.TOPIC, true, false, false, null);
        Topology stored = new Topology(Map.of("amqp/exchange/logs", 3L, "amqp/exchange/a/b", 4L));

        assertThat(stored.find("logs")).isEqualTo(logs);
        assertThat(stored.find("a/b")).isEqualTo(new Exchange(Exchange.Type.DIRECT, false, true, false, null));
        assertThat(stored.isListed("logs")).isFalse();
        assertThat(empty.declare("logs", logs)).isEqualTo(Map.of("amqp/exchange/logs", 35L));
    }

    @Test
    void publishersCountOnALinkOnlyAfterTheQueues() {
        Binding ofQueue = new Binding("amq.direct", null, new Binding.Key("k"));
        Topology pending = empty.with(empty.link(LINK));
        Topology settled = pending.with(pending.settle());

        assertThat(pending.isPending()).isTrue();
        assertThat(pending.waysTo(List.of(ofQueue))).containsExactly(ofQueue, LINK);
        assertThat(pending.followedFrom("amq.fanout")).isEmpty();
        assertThat(settled.isPending()).isFalse();
        assertThat(settled.followedFrom("amq.fanout")).containsExactly(LINK);
    }

    @Test
    void publishersFindAnExchangeOnlyAfterTheQueuesOfItsAlternate() {
        Exchange exchange = new Exchange(Exchange.Type.DIRECT, true, false, false, "amq.fanout");
        Topology pending = empty.with(empty.declare("orders", exchange));

        assertThat(pending.isOpen("orders")).isFalse();
        assertThat(pending.with(pending.settle()).isOpen("orders")).isTrue();
        assertThat(pending.isOpen("amq.fanout")).isTrue();
    }

    @Test
    void limitsTheSizeOfAllLinks() {
        Topology full = empty.with(empty.link(LINK.with(new Binding.Key("a".repeat(150_000)))));

        assertThatThrownBy(() -> full.link(LINK.with(new Binding.Key("b".repeat(150_000)))))
                .hasMessageContaining("too many bindings between exchanges");
    }
}
