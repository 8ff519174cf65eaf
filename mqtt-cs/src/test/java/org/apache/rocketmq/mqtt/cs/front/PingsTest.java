// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

final class PingsTest {
    private static final String CONNACK = "20020000";
    private static final long NOW = 100;

    private final Pings pings = new Pings();

    private void fromClient(String hex) {
        pings.readFromClient(Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex)), NOW);
    }

    /** Returns what the client gets. */
    private String fromGateway(String hex) {
        ByteBuf passed = Unpooled.wrappedBuffer(new byte[hex.length()]).clear();
        pings.copyToClient(Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex)), passed);
        return ByteBufUtil.hexDump(passed);
    }

    @Test
    void anAnswerInTimePasses() {
        fromGateway(CONNACK);
        fromClient("c000");
        assertThat(pings.areDueSince(NOW - 1)).isFalse();

        assertThat(fromGateway("d000")).isEqualTo("d000");
        assertThat(pings.areDueSince(NOW)).isFalse();
    }

    @Test
    void eachPingGetsOneAnswer() {
        fromGateway(CONNACK);
        fromClient("c000" + "3002c000" + "c0");
        fromClient("00");
        assertThat(ByteBufUtil.hexDump(pings.answer())).isEqualTo("d000d000");
        fromClient("c000");

        assertThat(fromGateway("d000" + "3002d000" + "d0")).isEqualTo("3002d000");
        assertThat(pings.areDueSince(NOW)).isFalse(); // within a packet
        assertThat(fromGateway("00" + "d000")).isEqualTo("d000");
        assertThat(pings.areDueSince(NOW)).isFalse();
    }

    @Test
    void noAnswerComesBeforeTheConnAckOrWithinAPacket_MQTT_3_2_0_1() {
        fromClient("c000");
        assertThat(pings.areDueSince(NOW)).isFalse();

        fromGateway(CONNACK + "300301");
        assertThat(pings.areDueSince(NOW)).isFalse();

        fromGateway("0203");
        assertThat(pings.areDueSince(NOW)).isTrue();
    }

    @Test
    void aMalformedLengthHidesTheBytesBehindIt() {
        fromGateway(CONNACK);

        fromClient("30ffffffffff7f" + "c000");

        assertThat(pings.areDueSince(NOW)).isFalse();
    }
}
