// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.mqtt.common.model.ClientId;

/** Writes a client ID into the properties by which RocketMQ groups and finds messages. */
public final class ClientLabels {

    /** UTF-8 bytes. Two labels fit into the room that {@link Mqtt5PropertyWriter} leaves. */
    private static final int MOST_BYTES = 128;

    private ClientLabels() {}

    public static void putMessageGroup(ClientId client, Map<String, String> properties) {
        properties.put(MessageConst.PROPERTY_SHARDING_KEY, orHash(client.value(), client));
    }

    /** Keeps a key from the correlation data. RocketMQ separates keys by spaces, so no key can contain one. */
    public static void addKey(ClientId client, Map<String, String> properties) {
        properties.merge(
                MessageConst.PROPERTY_KEYS,
                orHash(client.value().replace(MessageConst.KEY_SEPARATOR, "%20"), client),
                (first, own) -> first.equals(own) ? own : first + MessageConst.KEY_SEPARATOR + own);
    }

    private static String orHash(String label, ClientId client) {
        return label.getBytes(StandardCharsets.UTF_8).length <= MOST_BYTES
                ? label
                : MessageCodec.uniqueKeyOf(client.value());
    }
}
