// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import org.apache.rocketmq.mqtt.common.internal.port.Receipts.Outcome;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Entry;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Change;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Successor;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** Events for tests. */
public final class Events {

    /** 2023-11-14T22:13:20Z. */
    static final long TIME = 1_700_000_000_000L;

    static final Connection CONNECTION = new Connection("user", "192.0.2.1", 1883, "5.0", 60, true, 300, TIME);

    private Events() {}

    /** All these events of a client are in epoch 7. */
    public static ClientEvent of(String client, long sequence, Change change) {
        return new ClientEvent(new ClientId(client), 7, sequence, TIME, change);
    }

    public static ClientEvent connected(String client, long sequence) {
        return of(client, sequence, new Connected(CONNECTION));
    }

    /** A due receipt for the message with this ID. */
    public static Entry receipt(String messageId, @Nullable ClientId askingClient) {
        Message asking = new Message(new TopicName("a/1"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, askingClient)
                .with(PublishProperties.NONE.withReceipt(new ReceiptRequest(messageId, "order 7")));
        return new Entry(messageId, "", "", TIME, ReceiptJson.of(asking, null, Outcome.TIMEOUT, TIME, "one"), false);
    }

    public static ClientEvent takenOver(String client, long sequence) {
        return of(
                client, sequence, new Disconnected(CONNECTION, "taken_over", "", new Successor("other", "192.0.2.2")));
    }
}
