// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.junit.jupiter.api.Test;

class UniqueKeysTest {
    private final Host host = Host.system();
    private final UniqueKeys keys = new UniqueKeys(host);

    @Test
    void rocketMqReadsTheTimeOfAKey() {
        long before = host.millis();
        String key = keys.next();

        assertThat(key).matches("[0-9A-F]{32}");
        assertThat(MessageClientIDSetter.getNearlyTimeFromID(key).toInstant().toEpochMilli())
                .isBetween(before, host.millis());
    }

    @Test
    void keysOfTwoProducersDiffer() {
        UniqueKeys others = new UniqueKeys(host);

        assertThat(Stream.of(keys, others)
                        .flatMap(each -> Stream.generate(each::next).limit(1_000)))
                .doesNotHaveDuplicates();
    }
}
