// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Part;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.DispatchRun;
import org.junit.jupiter.api.Test;

final class MessageNoticesTest {

    private static final byte[] VERSION_1 = HexFormat.ofDelimiter(" ")
            .parseHex("01 00 01 00 02 c3 a9 00 00 00 01 00 06 25 4c 4d 51 25 61 00 00 00 00 00 00 00 07");

    private static final QueueName QUEUE = new QueueName("%LMQ%a%b%");
    private static final QueueName OTHER = new QueueName("%LMQ%a%+%");

    @Test
    void decodesWhatWasEncoded() {
        Message message = message("é/1", "ü");
        Message empty = message("é/2", "");
        MessageNotices notices = new MessageNotices(
                -7,
                List.of(
                        new ArrivalNotice(QUEUE, "brökér", 7, message),
                        new ArrivalNotice(QUEUE, "brökér", ArrivalListener.UNKNOWN),
                        new ArrivalNotice(OTHER, "brökér", 7, message),
                        new ArrivalNotice(QUEUE, "broker-b", 8, empty).inFeed(),
                        new ArrivalNotice(
                                QUEUE,
                                "broker-b",
                                163,
                                message,
                                new Part(63, 64, 64),
                                false,
                                new DispatchRun(1, false)),
                        new ArrivalNotice(
                                OTHER,
                                "broker-b",
                                163,
                                message,
                                new Part(63, 1, 64),
                                true,
                                new DispatchRun(1L << 40, true))));

        MessageNotices decoded = MessageNotices.decode(notices.encode());

        assertThat(decoded).usingRecursiveComparison().isEqualTo(notices);
        assertThat(decoded.notices().get(2).message())
                .as("sent once")
                .isSameAs(decoded.notices().get(0).message());
    }

    @Test
    void keepsTheBytesOfItsFields() {
        ArrivalNotice notice = new ArrivalNotice(new QueueName("%LMQ%a"), "é", 7, null, new Part(1, 2, 3), true, null);
        assertThat(HexFormat.of()
                        .formatHex(
                                new MessageNotices(5, List.of(notice)).encode().bytes()))
                .isEqualTo("02" + "0000000000000005" + "00000001" + "0006254c4d512561" + "0002c3a9" + "0000000000000007"
                        + "04" + "03010203" + "00");
    }

    @Test
    void rejectsTruncatedDataAndOtherVersions() {
        byte[] whole = new MessageNotices(1, List.of(new ArrivalNotice(QUEUE, "broker-a", 7, message("a", "m"))))
                .encode()
                .bytes();
        for (int length = 0; length < whole.length; length++) {
            Payload cut = Payload.of(Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> MessageNotices.decode(cut)).isInstanceOf(IllegalArgumentException.class);
        }
        whole[0] = 3;
        assertThatThrownBy(() -> MessageNotices.decode(Payload.of(whole))).hasMessageContaining("version");
    }

    private static Message message(String topic, String payload) {
        return new Message(
                new TopicName(topic), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, true, new ClientId("device"), 5);
    }

    @Test
    void readsBothVersionsInAFeed() {
        MessageNotices notices = new MessageNotices(0, List.of(new ArrivalNotice(new QueueName("%LMQ%a"), "é", 7)));

        assertThat(MessageNotices.decodeStored(Payload.of(VERSION_1))).isEqualTo(notices);
        assertThat(MessageNotices.decodeStored(notices.encode())).isEqualTo(notices);
    }

    @Test
    void rejectsTruncatedDataAndOtherVersionsInAFeed() {
        for (int length = 0; length < VERSION_1.length; length++) {
            Payload cut = Payload.of(Arrays.copyOf(VERSION_1, length));
            assertThatThrownBy(() -> MessageNotices.decodeStored(cut)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> MessageNotices.decodeStored(Payload.of(new byte[] {3})))
                .hasMessageContaining("version");
    }
}
