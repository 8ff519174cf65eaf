// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.codec;

import static org.apache.rocketmq.mqtt.amqp.codec.Frames.body;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.frame;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.greeting;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.header;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.hex;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.method;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publish;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publishMethod;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;

import com.rabbitmq.client.impl.AMQImpl.Basic;
import com.rabbitmq.client.impl.AMQImpl.Channel;

/** Invalid frames and their expected reply codes. Tests send them after opening channel 1. */
@SuppressWarnings("ImmutableEnumChecker") // the bytes are only handed out as copies
public enum BadInput {
    UNKNOWN_TYPE_BEFORE_ITS_PAYLOAD(501, hex("09 0001 00001000")),
    SECOND_GREETING(501, greeting()),
    FRAME_OF_4_GB(501, hex("01 0001 ffffffff")),
    FRAME_ONE_BYTE_TOO_LARGE(501, hex("03 0001 00020001")),
    WRONG_END(501, hex("08 0000 00000000 00")),
    HEARTBEAT_WITH_PAYLOAD(501, frame(8, 0, hex("00"))),
    NEGATIVE_BODY_SIZE(501, publishMethod(1), header(1, -1)),
    EMPTY_METHOD(502, frame(1, 1, hex(""))),
    UNKNOWN_METHOD(502, frame(1, 1, hex("003c 7777"))),
    METHOD_ONE_BYTE_TOO_SHORT(502, frame(1, 1, hex("003c 0050 0000000000000001"))),
    METHOD_ONE_BYTE_TOO_LONG(502, frame(1, 1, hex("003c 0050 0000000000000001 00 00"))),

    HEADER_WITHOUT_SIZE(502, publishMethod(1), frame(2, 1, hex("003c 0000 00"))),
    TABLE_OF_4_GB(502, Frames.withHeaders(hex("ffffffff 0161 56"))),
    TEXT_OF_2_GB(502, Frames.withHeaders(hex("00000007 0161 53 7ffffff0"))),
    BYTES_OF_2_GB_IN_A_TABLE_OF_4_GB(502, Frames.withHeaders(hex("ffffffff 0161 78 7ffffff0"))),
    UNKNOWN_FIELD_TYPE(502, Frames.withHeaders(hex("00000003 0161 3f"))),
    DEEP_TABLES(502, Frames.withHeaders(Frames.nested('F', 20_000))),
    DEEP_ARRAYS(502, Frames.withHeaders(Frames.nested('A', 20_000))),
    DEEP_ARGUMENTS(502, frame(1, 1, joined(hex("0032 000a 0000 0171 00"), Frames.nested('F', 40)))),
    METHOD_OF_A_SERVER(503, method(1, new Basic.QosOk())),
    CONTENT_ON_CHANNEL_0(504, publishMethod(0)),
    CHANNEL_METHOD_ON_CHANNEL_0(504, method(0, new Channel.Open(""))),
    CHANNEL_NOT_OPEN(504, publish(2, "a")),
    CHANNEL_OPENED_TWICE(504, method(1, new Channel.Open(""))),
    HEARTBEAT_ON_A_CHANNEL(505, frame(8, 1, hex(""))),
    HEADER_WITHOUT_METHOD(505, header(1, 1)),
    HEADER_OF_ANOTHER_CLASS(505, publishMethod(1), frame(2, 1, hex("0032 0000 0000000000000000 0000"))),
    SECOND_HEADER(505, publishMethod(1), header(1, 1), header(1, 1)),
    BODY_WITHOUT_HEADER(505, publishMethod(1), body(1, "a")),
    BODY_ON_ANOTHER_CHANNEL(505, publishMethod(1), header(1, 1), body(2, "a")),
    BODY_LONGER_THAN_ANNOUNCED(505, publishMethod(1), header(1, 1), body(1, "ab")),
    METHOD_INSIDE_CONTENT(505, publishMethod(1), header(1, 2), body(1, "a"), publishMethod(1)),
    CHANNEL_ABOVE_THE_LIMIT(530, method(2_048, new Channel.Open("")));

    public final int code;
    private final byte[] bytes;

    BadInput(int code, byte[]... frames) {
        this.code = code;
        this.bytes = joined(frames);
    }

    public byte[] bytes() {
        return bytes.clone();
    }
}
