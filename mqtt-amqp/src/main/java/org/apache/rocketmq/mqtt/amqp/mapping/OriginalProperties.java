// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.mapping;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.impl.ContentHeaderPropertyWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import org.apache.rocketmq.mqtt.common.internal.topic.AmqpProperty;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The value of the user property for AMQP consumers: the property flags and list of a content header, in Base64. */
final class OriginalProperties {

    private static final Logger LOG = LoggerFactory.getLogger(OriginalProperties.class);

    /** In Base64, they fit into a text of MQTT. */
    static final int MAX_BYTES = 48_000;

    /** The library reads the weight and the body size before the properties. */
    private static final int PREFIX_BYTES = 10;

    private OriginalProperties() {}

    /** @throws IllegalArgumentException if the properties are too large */
    static String encode(BasicProperties properties) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            properties.writePropertiesTo(new ContentHeaderPropertyWriter(new DataOutputStream(bytes)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (bytes.size() > MAX_BYTES) {
            throw new IllegalArgumentException("properties of " + bytes.size() + " bytes (expected: at most "
                    + MAX_BYTES + ", and large values in the body)");
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    /** Null if a message has none. Only clients are trusted: the API and RocketMQ producers can set any property. */
    static @Nullable BasicProperties of(Message message) {
        String text = message.publisher() == null
                ? null
                : AmqpProperty.valueIn(message.properties().userProperties());
        if (text == null) {
            return null;
        }
        try {
            byte[] list = Base64.getDecoder().decode(text);
            byte[] header = new byte[PREFIX_BYTES + list.length];
            System.arraycopy(list, 0, header, PREFIX_BYTES, list.length);
            return new BasicProperties(new DataInputStream(new ByteArrayInputStream(header)));
        } catch (IOException | IllegalArgumentException | UnsupportedOperationException e) {
            LOG.debug(
                    "topic={} delivered without its damaged {}: {}", message.topic(), AmqpProperty.NAME, e.toString());
            return null;
        }
    }
}
