// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.codec;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.LoginRules;

/** The formats of values in requests between gateways. Lengths and counts have four bytes there. */
public final class PeerCodecs {

    private static final Codec<byte[]> BYTES = Codec.block(Codec.I32);
    private static final Codec<Payload> PAYLOAD = BYTES.as(Payload::of, Payload::bytes);

    public static final Codec<String> TEXT =
            BYTES.as(bytes -> new String(bytes, StandardCharsets.UTF_8), text -> text.getBytes(StandardCharsets.UTF_8));

    public static final Codec<Qos> QOS = Codec.U8.as(Qos::of, Qos::level);
    public static final Codec<TopicFilter> FILTER = TEXT.as(TopicFilter::new, TopicFilter::value);

    private static final Codec<TopicName> TOPIC = TEXT.as(TopicName::new, TopicName::value);

    /** The properties after their first byte, which also holds the last component. */
    private static final Codec<PublishProperties> PRESENT = properties(false);

    private static final Codec<PublishProperties> PRESENT_WITH_FORMAT_0 = properties(true);

    private static final int NO_PROPERTIES = 0;
    private static final int PROPERTIES = 1;

    private static final int PROPERTIES_WITH_FORMAT_0 = 2;

    /** Added if the last user property is the {@link ReceiptRequest}. */
    private static final int WITH_RECEIPT = 4;

    /** A message without its revision, its serial and its user. */
    public static final Codec<Message> MESSAGE = message(Codec.implied(null));

    public static final Codec<Message> MESSAGE_WITH_USER = message(TEXT.optional());

    /** The metadata stores this format too. */
    public static final Codec<Person> PERSON = Codec.record(
            Person.class,
            Codec.TEXT.as(ClientId::new, ClientId::value),
            Codec.TEXT,
            Codec.TEXT,
            Codec.TEXT.as(LoginRules::of, LoginRules::text),
            Codec.NUMBER);

    private PeerCodecs() {}

    public static <T> Codec<List<T>> listOf(Codec<T> values) {
        return values.list(Codec.I32);
    }

    private static Codec<Message> message(Codec<String> user) {
        return Codec.record(
                Message.class,
                TOPIC,
                PAYLOAD,
                QOS,
                Codec.FLAG,
                TEXT.as(ClientId::new, ClientId::value).optional(),
                Codec.implied(0L),
                Codec.of(PeerCodecs::writeProperties, PeerCodecs::readProperties),
                Codec.implied(null),
                user,
                Codec.implied(List.of()));
    }

    private static Codec<PublishProperties> properties(boolean hasFormat0) {
        return Codec.record(
                PublishProperties.class,
                Codec.FLAG,
                Codec.I64,
                TEXT.optional(),
                TOPIC.optional(),
                PAYLOAD.optional(),
                listOf(Codec.record(UserProperty.class, TEXT, TEXT)),
                Codec.implied(hasFormat0),
                Codec.absent(null),
                Codec.implied(null)); // dead letters are made of stored messages
    }

    private static void writeProperties(ByteWriter out, PublishProperties properties) {
        if (properties.equals(PublishProperties.NONE)) {
            out.u8(NO_PROPERTIES);
            return;
        }
        int kind = properties.hasPayloadFormat() && !properties.isText() ? PROPERTIES_WITH_FORMAT_0 : PROPERTIES;
        ReceiptRequest receipt = properties.receipt();
        if (receipt == null) {
            PRESENT.write(out.u8(kind), properties);
        } else {
            List<UserProperty> all = new ArrayList<>(properties.userProperties());
            all.add(new UserProperty("mqttReceiptOf", receipt.text()));
            PRESENT.write(
                    out.u8(kind + WITH_RECEIPT), properties.withReceipt(null).withUserProperties(all));
        }
    }

    private static PublishProperties readProperties(ByteReader in) {
        int kind = in.u8();
        if (kind == NO_PROPERTIES) {
            return PublishProperties.NONE;
        }
        PublishProperties read =
                (kind % WITH_RECEIPT == PROPERTIES_WITH_FORMAT_0 ? PRESENT_WITH_FORMAT_0 : PRESENT).read(in);
        int last = read.userProperties().size() - 1;
        return kind < WITH_RECEIPT || last < 0
                ? read
                : read.withUserProperties(read.userProperties().subList(0, last))
                        .withReceipt(ReceiptRequest.parse(
                                read.userProperties().get(last).value()));
    }
}
