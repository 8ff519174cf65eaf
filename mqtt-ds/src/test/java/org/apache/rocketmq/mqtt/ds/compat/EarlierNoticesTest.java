// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.peer.ArrivalNotice;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.junit.jupiter.api.Test;

final class EarlierNoticesTest {

    private static final QueueName QUEUE = new QueueName("%LMQ%a%b%");

    @Test
    void decodesWhatWasEncoded() {
        List<ArrivalNotice> notices = List.of(
                new ArrivalNotice(QUEUE, "broker-a", 7),
                new ArrivalNotice(QUEUE, "broker-a", 8),
                new ArrivalNotice(QUEUE, "broker-a", ArrivalListener.UNKNOWN),
                new ArrivalNotice(new QueueName("%LMQ%" + "x".repeat(250)), "brökér-b", Long.MAX_VALUE));
        assertThat(EarlierNotices.decode(EarlierNotices.encode(notices))).containsExactlyElementsOf(notices);
        assertThat(EarlierNotices.decode(EarlierNotices.encode(List.of()))).isEmpty();
    }

    @Test
    void writesTheBytesOfEarlierReleases() {
        Payload encoded = EarlierNotices.encode(List.of(new ArrivalNotice(new QueueName("%LMQ%a"), "é", 7)));
        assertThat(encoded.bytes())
                .isEqualTo(HexFormat.ofDelimiter(" ")
                        .parseHex("01 00 01 00 02 c3 a9 00 00 00 01 00 06 25 4c 4d 51 25 61 00 00 00 00 00 00 00 07"));
    }

    @Test
    void rejectsTruncatedDataAndOtherVersions() {
        byte[] whole = EarlierNotices.encode(List.of(new ArrivalNotice(QUEUE, "broker-a", 7)))
                .bytes();
        for (int length = 0; length < whole.length; length++) {
            Payload cut = Payload.of(Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> EarlierNotices.decode(cut)).isInstanceOf(IllegalArgumentException.class);
        }
        whole[0] = 3;
        assertThatThrownBy(() -> EarlierNotices.decode(Payload.of(whole))).hasMessageContaining("version");
    }
}
