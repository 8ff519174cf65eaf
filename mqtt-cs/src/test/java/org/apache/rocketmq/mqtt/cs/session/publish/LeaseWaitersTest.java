// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Overridden;
import org.junit.jupiter.api.Test;

final class LeaseWaitersTest {

    private final InMemoryCluster.Member node = new InMemoryCluster().join("here");
    private final AtomicInteger woken = new AtomicInteger();

    @Test
    void aRenewalWakesATaskOnce() {
        node.leaseIsSure(false);
        assertThat(new LeaseWaiters(Host.system(), node).awaitSure(woken::incrementAndGet))
                .isFalse();

        node.leaseIsSure(true);
        node.leaseIsSure(true);

        assertThat(woken).hasValue(1);
    }

    @Test
    void seesARenewalThatComesBeforeTheTaskIsRegistered() {
        AtomicInteger questions = new AtomicInteger();
        LeaseWaiters waiters = new LeaseWaiters(
                Host.system(),
                Overridden.of(Nodes.class, node, "isLeaseSure", none -> questions.incrementAndGet() > 1));

        assertThat(waiters.awaitSure(woken::incrementAndGet)).isTrue();

        node.leaseIsSure(true);
        assertThat(woken).hasValue(0);
    }
}
