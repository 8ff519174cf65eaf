// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.wire.PacketWriter;
import org.junit.jupiter.api.Test;

class ArrivalCheckerTest {
    private final List<String> violations = new ArrayList<>();
    private final ArrivalChecker checker = new ArrivalChecker(2, violations::add);

    /** @param alias -1: none */
    private void arrive(String topic, int alias, int flow) {
        ByteBuf rest = Unpooled.buffer();
        if (alias < 0) {
            rest.writeByte(0);
        } else {
            rest.writeByte(3).writeByte(0x23).writeShort(alias);
        }
        new Stamp(1, flow, 0, 0).write(rest);
        checker.arrived(Unpooled.copiedBuffer(topic, StandardCharsets.UTF_8), 0, false, rest);
        assertThat(rest.readableBytes()).isEqualTo(Stamp.BYTES);
    }

    private void arrive(int packetId, boolean dup) {
        ByteBuf noProperties = Unpooled.buffer().writeByte(0);
        checker.arrived(Unpooled.copiedBuffer("t", StandardCharsets.UTF_8), packetId, dup, noProperties);
    }

    @Test
    void resolvesTopicAliases() {
        arrive("a", 1, 0);
        arrive("b", 8, 1);
        arrive("", 1, 0);
        arrive("", 8, 1);
        arrive("c", 1, 2);
        arrive("", 1, 2);
        arrive("a", -1, 0);
        assertThat(violations).isEmpty();
    }

    @Test
    void reportsWrongTopicAliases() {
        arrive("a", 1, 0);
        arrive("b", 2, 1);
        arrive("", 2, 0);
        arrive("", 3, 0);
        arrive("", -1, 0);
        arrive("a", 0, 0);
        arrive("a", 9, 0);
        assertThat(violations)
                .containsExactly(
                        "a message with the topic of another",
                        "a message without topic or known topic alias",
                        "a message without topic or known topic alias",
                        "topic alias 0 (expected: 1..8) [MQTT5-3.1.2-26]",
                        "topic alias 9 (expected: 1..8) [MQTT5-3.1.2-26]");
    }

    @Test
    void reportsAMessageThatIsSentAgainOnTheSameConnection_MQTT5_4_4_0_1() {
        arrive(1, true);
        checker.acknowledged(1);
        checker.flushed();
        arrive(1, false);
        assertThat(violations).isEmpty();
        arrive(1, true);
        assertThat(violations).containsExactly("packet id 1 sent again on the same connection [MQTT5-4.4.0-1]");
    }

    @Test
    void reportsMoreMessagesThanTheReceiveMaximum_MQTT5_3_3_4_9() {
        arrive(1, false);
        arrive(2, false);
        checker.acknowledged(1);
        checker.flushed();
        arrive(3, false);
        assertThat(violations).isEmpty();
        checker.acknowledged(2); // the server cannot have it yet
        arrive(4, false);
        assertThat(violations).containsExactly("more than 2 unacknowledged messages [MQTT5-3.3.4-9]");
    }

    @Test
    void readsEveryTypeOfProperty() {
        String all = "0101" + "0200000005" + "03000161" + "0bff7f" + "2600016100026263" + "210007" + "1f0000";
        ByteBuf in = Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump("1c" + all + "ee"));
        assertThat(PropertyReader.read(in.duplicate(), PacketWriter.RECEIVE_MAXIMUM, 1))
                .isEqualTo(7);
        assertThat(PropertyReader.read(in, PacketWriter.TOPIC_ALIAS, -1)).isEqualTo(-1);
        assertThat(in.readUnsignedByte()).isEqualTo((short) 0xEE);
    }

    @Test
    void refusesWrongProperties() {
        assertThatThrownBy(() -> PropertyReader.skip(Unpooled.wrappedBuffer(new byte[] {1, 0x7F})))
                .hasMessage("property 127 (expected: one of MQTT 5.0)");
        assertThatThrownBy(() -> PropertyReader.skip(Unpooled.wrappedBuffer(new byte[] {2, 0x21, 0, 1})))
                .hasMessage("properties longer than their length of 2 bytes");
    }
}
