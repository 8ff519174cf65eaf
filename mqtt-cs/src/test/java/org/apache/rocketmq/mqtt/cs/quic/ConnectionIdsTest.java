// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.util.Random;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConnectionIdsTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 64})
    void bothKindsOfHeaderLeadToTheLoopOfTheirId(int loops) {
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            byte[] id = new ConnectionIds(i % loops, loops, random)
                    .newId(ConnectionIds.LENGTH)
                    .array();

            assertThat(loopOf(Bytes.bytes(0x40), id, loops)).isEqualTo(i % loops);
            assertThat(loopOf(Bytes.bytes(0xC0, 0, 0, 0, 1, id.length), id, loops))
                    .isEqualTo(i % loops);
        }
    }

    @Test
    void theFirstPacketOfAClientStaysWhereItArrives() {
        assertThat(loopOf(Bytes.bytes(0xC0, 0, 0, 0, 1, 8), new byte[8], 3)).isEqualTo(ConnectionIds.ANY_LOOP);
    }

    private static int loopOf(byte[] header, byte[] id, int loops) {
        return ConnectionIds.loopOf(Unpooled.wrappedBuffer(Bytes.joined(header, id, new byte[20])), loops);
    }
}
