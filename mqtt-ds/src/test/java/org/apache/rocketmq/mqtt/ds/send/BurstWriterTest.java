// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Identity;
import org.junit.jupiter.api.Test;

final class BurstWriterTest {

    @Test
    void aReferenceKeepsOnlyTheKeysThatItNames() {
        Broker broker = Brokers.named("broker-a");
        Reference content = new Reference(
                "t.key",
                List.of(new Reference.Target("t", 0, 0, 100, 1), new Reference.Target("t", 0, 1, 200, 1)),
                Map.of("%LMQ%a", 3L));
        List<Identity> own =
                new ArrayList<>(List.of(Identity.of("unused", null), Identity.of("once", StartPoint.EARLIEST)));
        WeakReference<Identity> unused = new WeakReference<>(own.get(0));

        Identity identity = BurstWriter.identityOf(List.copyOf(own), content, broker);
        own.clear();

        await().until(() -> {
            System.gc();
            return unused.get() == null;
        });
        assertThat(identity.keys().get()).containsExactly(content.keyOfMessage(0, broker.name()), "once");
        assertThat(identity.since()).isEqualTo(StartPoint.EARLIEST);
    }
}
