// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.compat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.codec.ByteReader;
import org.apache.rocketmq.mqtt.common.internal.codec.ByteWriter;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.peer.ArrivalNotice;
import org.apache.rocketmq.mqtt.ds.peer.MessageNotices;

/**
 * The format of notices that all releases know. It has no messages and no feeds: version (1 byte), number of brokers (2);
 * per broker its name and number of notices (4); per notice the queue's name and the position (8). A name is its length (2
 * bytes) and its UTF-8 bytes.
 */
final class EarlierNotices {

    static final byte VERSION = 1;

    private EarlierNotices() {}

    static Payload encode(Collection<ArrivalNotice> notices) {
        Map<String, List<ArrivalNotice>> byBroker = notices.stream()
                .collect(Collectors.groupingBy(ArrivalNotice::broker, LinkedHashMap::new, Collectors.toList()));
        ByteWriter out = new ByteWriter().u8(VERSION);
        Codec.U16.write(out, byBroker.size());
        byBroker.forEach((broker, ofBroker) -> {
            MessageNotices.NAME.write(out, broker);
            out.i32(ofBroker.size());
            for (ArrivalNotice notice : ofBroker) {
                MessageNotices.NAME.write(out, notice.queue().value());
                out.i64(notice.position());
            }
        });
        return Payload.of(out.toBytes());
    }

    /** @throws IllegalArgumentException if the format is not that of {@link #encode} */
    static List<ArrivalNotice> decode(Payload payload) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(payload.bytes()));
        in.version("notices", VERSION);
        List<ArrivalNotice> notices = new ArrayList<>();
        for (int brokers = Codec.U16.read(in); brokers > 0; brokers--) {
            String broker = MessageNotices.NAME.read(in);
            for (int count = in.i32(); count > 0; count--) {
                notices.add(new ArrivalNotice(new QueueName(MessageNotices.NAME.read(in)), broker, in.i64()));
            }
        }
        return notices;
    }
}
