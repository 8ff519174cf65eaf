// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.format.EarlierMessage;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.junit.jupiter.api.Test;

final class UnconfirmedMessagesTest {

    private static final ClientId PUBLISHER = new ClientId("device");

    private final AtomicLong now = new AtomicLong();
    private final UnconfirmedMessages unconfirmed = new UnconfirmedMessages(new Ticker() {
        @Override
        public long read() {
            return now.get();
        }
    });

    @Test
    void theNextMessageNamesTheLatestOfEachQueue() {
        unconfirmed.add(PUBLISHER, List.of(in("a", 1), in("b", 1)));
        unconfirmed.add(PUBLISHER, List.of(in("a", 1L << 60)));

        assertThat(namedByNext(PUBLISHER, "")).containsExactly(in("a", 1L << 60), in("b", 1));
        assertThat(namedByNext(new ClientId("other"), "")).isEmpty();
    }

    @Test
    void forgetsOldMessages() {
        unconfirmed.add(PUBLISHER, List.of(in("a", 1)));

        now.addAndGet(UnconfirmedMessages.KEPT.toNanos() + 1);

        assertThat(namedByNext(PUBLISHER, "")).isEmpty();
    }

    @Test
    void keepsTheLatestQueues() {
        for (int i = 0; i <= UnconfirmedMessages.MOST_QUEUES; i++) {
            unconfirmed.add(PUBLISHER, List.of(in("q" + i, i)));
        }

        assertThat(namedByNext(PUBLISHER, ""))
                .hasSize(UnconfirmedMessages.MOST_QUEUES)
                .doesNotContain(in("q0", 0));
    }

    @Test
    void doesNotMakeTheLargestPropertiesTooLarge() {
        unconfirmed.add(PUBLISHER, List.of(in("a", 1)));

        assertThat(namedByNext(PUBLISHER, "é".repeat(11_000))).isEmpty();
    }

    private static EarlierMessage in(String queue, long position) {
        return new EarlierMessage(new QueueName("%LMQ%" + queue), "broker a", position);
    }

    private List<EarlierMessage> namedByNext(ClientId publisher, String otherProperty) {
        Map<String, String> properties = new HashMap<>(Map.of(MessageProperties.GATEWAY, "1", "other", otherProperty));
        unconfirmed.addTo(new Outgoing(properties, new byte[1], null, false, 0, 0, Host.system()), publisher);
        MessageExt stored = new MessageExt();
        MessageAccessor.setProperties(stored, properties);
        return EarlierMessage.namedBy(stored);
    }
}
