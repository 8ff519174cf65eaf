// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.junit.jupiter.api.Test;

class UniqueKeysTest {
    private final Host host = Host.system();
    private final UniqueKeys keys = new UniqueKeys(host);

    @Test
    void rocketMqReadsTheTimeOfAKey() {
        long before = host.millis();
        String key = keys.next();
        long after = host.millis();
        await().until(() -> host.millis() > after); // RocketMQ dates a key of this very millisecond a month back

        assertThat(key).matches("[0-9A-F]{32}");
        assertThat(MessageClientIDSetter.getNearlyTimeFromID(key).toInstant().toEpochMilli())
                .isBetween(before, after);
    }

    @Test
    void keysOfTwoProducersDiffer() {
        UniqueKeys others = new UniqueKeys(host);

        assertThat(Stream.of(keys, others)
                        .flatMap(each -> Stream.generate(each::next).limit(1_000)))
                .doesNotHaveDuplicates();
    }
}
