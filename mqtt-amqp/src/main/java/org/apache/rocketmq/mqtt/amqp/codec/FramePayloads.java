// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.codec;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Method;
import com.rabbitmq.client.impl.ValueReader;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;

/**
 * Parses the payloads of frames with RabbitMQ's library, which limits the depth of tables and checks each length before it
 * allocates memory. Bad input causes an {@link AmqpException}.
 */
public final class FramePayloads {
    private FramePayloads() {}

    private interface Parser<T> {
        T read(DataInputStream in) throws IOException;
    }

    static Method method(byte[] payload) {
        return parse(payload, AMQImpl::readMethodFrom);
    }

    static AMQP.BasicProperties properties(byte[] header) {
        return parse(header, in -> (AMQP.BasicProperties) AMQImpl.readContentHeaderFrom(in));
    }

    /** @param fields a table without its length */
    public static Map<String, Object> table(byte[] fields) {
        byte[] whole = ByteBuffer.allocate(Integer.BYTES + fields.length)
                .putInt(fields.length)
                .put(fields)
                .array();
        return parse(whole, in -> new ValueReader(in).readTable());
    }

    private static <T> T parse(byte[] payload, Parser<T> parser) {
        // The library accepts a table that claims more bytes than there are. Such a table fails at the added byte.
        ByteArrayInputStream in = new ByteArrayInputStream(Arrays.copyOf(payload, payload.length + 1));
        T result;
        try {
            result = parser.read(new DataInputStream(in));
        } catch (IOException | RuntimeException e) { // it reports bad values with several unchecked exceptions
            throw malformed(Objects.requireNonNullElse(e.getMessage(), "it ends too early"));
        }
        if (in.available() != 1) {
            throw malformed("its size is not that of its fields");
        }
        return result;
    }

    private static AmqpException malformed(String detail) {
        return ReplyCode.SYNTAX_ERROR.because("malformed frame: " + detail);
    }
}
