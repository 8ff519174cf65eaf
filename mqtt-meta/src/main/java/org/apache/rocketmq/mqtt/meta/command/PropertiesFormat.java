// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.codec.ByteReader;
import org.apache.rocketmq.mqtt.common.internal.codec.ByteWriter;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * The format of the properties of a message. A Payload Format Indicator of 0 is marked by a redundant zero byte at the
 * end of the number of user properties. Earlier builds read the same number and ignore the mark, whereas another version
 * of the format would make retained messages, wills and sessions unreadable for them.
 */
final class PropertiesFormat {

    static final Codec<PublishProperties> CODEC = Codec.of(PropertiesFormat::write, PropertiesFormat::read);

    private static final Codec<String> CONTENT_TYPE = Codec.TEXT.optional();
    private static final Codec<TopicName> RESPONSE_TOPIC =
            Codec.TEXT.as(TopicName::new, TopicName::value).optional();
    private static final Codec<Payload> CORRELATION_DATA =
            Codec.BLOCK.as(Payload::of, Payload::bytes).optional();

    private PropertiesFormat() {}

    private static void write(ByteWriter out, PublishProperties properties) {
        out.flag(properties.isText()).i64(properties.expiresAtMillis());
        CONTENT_TYPE.write(out, properties.contentType());
        RESPONSE_TOPIC.write(out, properties.responseTopic());
        CORRELATION_DATA.write(out, properties.correlationData());
        out.number(properties.userProperties().size());
        if (properties.hasPayloadFormat() && !properties.isText()) {
            out.padNumber();
        }
        properties.userProperties().forEach(each -> out.text(each.name()).text(each.value()));
    }

    private static PublishProperties read(ByteReader in) {
        boolean isText = in.flag();
        long expiresAtMillis = in.i64();
        String contentType = CONTENT_TYPE.read(in);
        TopicName responseTopic = RESPONSE_TOPIC.read(in);
        Payload correlationData = CORRELATION_DATA.read(in);
        boolean hasFormat0 = in.isNumberPadded();
        List<UserProperty> userProperties = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            userProperties.add(new UserProperty(in.text(), in.text()));
        }
        return new PublishProperties(
                isText, expiresAtMillis, contentType, responseTopic, correlationData, userProperties, hasFormat0);
    }
}
