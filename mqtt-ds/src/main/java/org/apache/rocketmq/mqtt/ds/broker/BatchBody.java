// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;

/**
 * Encodes the messages of a batch like {@link MessageDecoder#encodeMessages}, which would need a copy of the properties
 * and of the payload of each message.
 */
public final class BatchBody {

    /** Size, magic code, checksum, flag, length of the body, and length of the properties. */
    private static final int FIXED_BYTES = 5 * Integer.BYTES + Short.BYTES;

    private BatchBody() {}

    /** @param shared properties of all messages; they come last, so they replace those with the same name */
    public static byte[] encode(List<Content> messages, Map<String, String> shared) {
        byte[] sharedProperties = bytesOf(shared);
        byte[][] properties = new byte[messages.size()][];
        int size = 0;
        for (int i = 0; i < properties.length; i++) {
            Content message = messages.get(i);
            properties[i] = bytesOf(message.properties());
            size += FIXED_BYTES + message.body().bytes().length + properties[i].length + sharedProperties.length;
        }
        ByteBuffer out = ByteBuffer.allocate(size);
        for (int i = 0; i < properties.length; i++) {
            byte[] body = messages.get(i).body().bytes();
            int propertyBytes = properties[i].length + sharedProperties.length;
            out.putInt(FIXED_BYTES + body.length + propertyBytes);
            out.putInt(0).putInt(0).putInt(0); // the broker sets magic code and checksum, and there is no flag
            out.putInt(body.length).put(body);
            out.putShort((short) propertyBytes).put(properties[i]).put(sharedProperties);
        }
        return out.array();
    }

    private static byte[] bytesOf(Map<String, String> properties) {
        return MessageDecoder.messageProperties2String(properties).getBytes(StandardCharsets.UTF_8);
    }
}
