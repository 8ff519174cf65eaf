// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.Proxy;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.junit.jupiter.api.Test;

final class LeaseWaitersTest {

    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final AtomicInteger woken = new AtomicInteger();

    /** With the nodes of a plug-in, which only answer whether the lease is sure. */
    private static LeaseWaiters waiters(BooleanSupplier isLeaseSure) {
        Object nodes = Proxy.newProxyInstance(
                Nodes.class.getClassLoader(),
                new Class<?>[] {Nodes.class},
                (proxy, method, values) -> isLeaseSure.getAsBoolean());
        return new LeaseWaiters(Host.system(), (Nodes) nodes);
    }

    private void passASecond() {
        clock.advanceTimeBy(1, TimeUnit.SECONDS);
        clock.runPendingTasks();
    }

    @Test
    void asksTheNodesOfAPlugInAgain() {
        assertThat(waiters(() -> false).awaitSure(woken::incrementAndGet, clock.eventLoop()))
                .isFalse();

        passASecond();

        assertThat(woken).hasValue(1);
    }

    @Test
    void seesARenewalThatComesBeforeTheTaskIsRegistered() {
        AtomicInteger questions = new AtomicInteger();
        LeaseWaiters waiters = waiters(() -> questions.incrementAndGet() > 1);

        assertThat(waiters.awaitSure(woken::incrementAndGet, clock.eventLoop())).isTrue();

        passASecond();
        assertThat(woken).hasValue(0);
    }
}
