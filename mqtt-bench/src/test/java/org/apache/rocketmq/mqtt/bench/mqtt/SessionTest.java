// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;
import org.junit.jupiter.api.Test;

class SessionTest {
    /** What the session writes, for example {@code publish-1:dup} for packet id 1. */
    private final List<String> written = new ArrayList<>();

    /** What the session reports, for example {@code acknowledged-7} for sequence 7. */
    private final List<String> reported = new ArrayList<>();

    /** Packet ids of the messages that the session has completed. */
    private final List<Integer> completed = new ArrayList<>();

    private Consumer<Runnable> handling = Runnable::run;

    private final Session session = new Session(new Recorder(), this::write, task -> handling.accept(task));

    private final class Recorder implements SessionClient.Listener {
        @Override
        public void subscribed(String filter, int granted) {
            reported.add("subscribed-" + filter + ":" + granted);
        }

        @Override
        public void acknowledged(Publish message) {
            reported.add("acknowledged-" + message.stamp().sequence());
        }

        @Override
        public void withdrawn(Publish message, String reason) {
            reported.add("withdrawn-" + message.stamp().sequence() + ": " + reason);
        }

        @Override
        public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
            reported.add("received-" + Stamp.read(payload).sequence() + "@" + qos + (dup ? ":dup" : ""));
        }

        @Override
        public void completed(int packetId) {
            completed.add(packetId);
        }

        @Override
        public void violated(String how) {
            reported.add("violated");
        }
    }

    /** All packets are short, so that the fixed header has two bytes. */
    private void write(Consumer<ByteBuf> frame) {
        ByteBuf out = Unpooled.buffer();
        frame.accept(out);
        int first = out.getByte(0) & 0xFF;
        written.add(describe(first >> 4, first & 0xF, out.skipBytes(2)));
    }

    private static String describe(int type, int flags, ByteBuf body) {
        if (type == ServerPacket.PUBLISH) {
            body.skipBytes(body.readUnsignedShort());
            return "publish-" + body.readUnsignedShort() + ((flags & Frames.DUP) != 0 ? ":dup" : "");
        }
        int id = body.readUnsignedShort();
        return switch (type) {
            case ServerPacket.PUBACK -> "puback-" + id;
            case ServerPacket.PUBREC -> "pubrec-" + id;
            case ServerPacket.PUBREL -> "pubrel-" + id;
            case ServerPacket.PUBCOMP -> "pubcomp-" + id;
            default -> "subscribe-" + body.readCharSequence(body.readUnsignedShort(), StandardCharsets.UTF_8);
        };
    }

    private static Publish message(int qos, long sequence) {
        return new Publish("t", qos, false, new Stamp(1, 0, sequence, 0), Stamp.BYTES);
    }

    private void resume(boolean present) {
        session.resume(present, 65_535, null);
    }

    /** @param most messages that the server accepts before it acknowledges one */
    private void resumeMqtt5(boolean present, int most) {
        session.resume(present, most, new ArrivalChecker(20, reported::add));
    }

    private void publish(int qos, long sequence) {
        session.publish(message(qos, sequence));
    }

    private void arrive(int type, int id) {
        session.packet(type, 0, Unpooled.buffer().writeShort(id));
    }

    private void arrive(int qos, int id, long sequence, boolean dup) {
        ByteBuf frame = Unpooled.buffer();
        Frames.publish(frame, false, message(qos, sequence), id, dup);
        session.packet(ServerPacket.PUBLISH, frame.getByte(0) & 0xF, frame.skipBytes(2));
    }

    @Test
    void sendsPublishAgainWithDupInOrderIfTheServerHasTheSession() {
        publish(1, 0);
        publish(2, 1);
        publish(1, 2);
        publish(2, 3);
        arrive(ServerPacket.PUBACK, 1);
        written.clear();
        resume(true);
        assertThat(written).containsExactly("publish-2:dup", "publish-3:dup", "publish-4:dup");
        assertThat(reported).containsExactly("acknowledged-0");
    }

    @Test
    void sendsPublishAsNewIfTheServerHasNoSession() {
        publish(1, 0);
        publish(2, 1);
        written.clear();
        resume(false);
        assertThat(written).containsExactly("publish-1", "publish-2");
    }

    @Test
    void sendsPubRelAgainAfterPubRec() {
        publish(2, 0);
        publish(2, 1);
        arrive(ServerPacket.PUBREC, 1);
        written.clear();
        resume(true);
        assertThat(written).containsExactly("pubrel-1", "publish-2:dup");
        arrive(ServerPacket.PUBCOMP, 1);
        arrive(ServerPacket.PUBREC, 2);
        arrive(ServerPacket.PUBCOMP, 2);
        assertThat(reported).containsExactly("acknowledged-0", "acknowledged-1");
        assertThat(session.inFlight()).isZero();
    }

    @Test
    void answersASecondPubRec() {
        publish(2, 0);
        arrive(ServerPacket.PUBREC, 1);
        arrive(ServerPacket.PUBREC, 1);
        assertThat(written).containsExactly("publish-1", "pubrel-1", "pubrel-1");
        assertThat(reported).isEmpty();
    }

    @Test
    void reportsAMessageOfQos2OnceUntilItsPubRel() {
        arrive(2, 9, 0, false);
        resume(true);
        arrive(2, 9, 0, true);
        arrive(ServerPacket.PUBREL, 9);
        arrive(ServerPacket.PUBREL, 9);
        assertThat(reported).containsExactly("received-0@2");
        assertThat(written).containsExactly("pubrec-9", "pubrec-9", "pubcomp-9", "pubcomp-9");
    }

    @Test
    void completesAMessageWithPubAckOrTheFirstPubComp() {
        arrive(1, 4, 0, false);
        arrive(2, 9, 1, false);
        assertThat(completed).containsExactly(4);
        arrive(ServerPacket.PUBREL, 9);
        arrive(ServerPacket.PUBREL, 9);
        assertThat(completed).containsExactly(4, 9);
    }

    @Test
    void acknowledgesAMessageWhenItIsHandled() {
        List<Runnable> handled = new ArrayList<>();
        handling = handled::add;
        arrive(1, 4, 0, false);
        arrive(2, 9, 1, false);
        assertThat(written).isEmpty();
        assertThat(completed).isEmpty();
        handled.forEach(Runnable::run);
        assertThat(written).containsExactly("puback-4", "pubrec-9");
        assertThat(completed).containsExactly(4);
    }

    @Test
    void reportsAMessageAgainAfterItsPubRel() {
        arrive(2, 9, 0, false);
        arrive(ServerPacket.PUBREL, 9);
        arrive(2, 9, 0, true);
        assertThat(reported).containsExactly("received-0@2", "received-0@2:dup");
    }

    @Test
    void forgetsReceivedPacketIdsIfTheServerHasNoSession() {
        arrive(2, 9, 0, false);
        resume(false);
        arrive(2, 9, 1, false);
        assertThat(reported).containsExactly("received-0@2", "received-1@2");
    }

    @Test
    void reportsEveryRepetitionAtQos1() {
        arrive(1, 4, 0, false);
        arrive(1, 4, 0, true);
        assertThat(reported).containsExactly("received-0@1", "received-0@1:dup");
        assertThat(written).containsExactly("puback-4", "puback-4");
    }

    @Test
    void reportsAPacketIdUsedForTwoMessages() {
        arrive(2, 9, 0, false);
        arrive(2, 9, 1, false);
        assertThat(reported).containsExactly("received-0@2", "violated");
    }

    @Test
    void reportsAcknowledgementsThatFitNoMessage() {
        publish(2, 0);
        arrive(ServerPacket.PUBACK, 1);
        arrive(ServerPacket.PUBCOMP, 1);
        arrive(ServerPacket.PUBACK, 77);
        arrive(ServerPacket.PUBREC, 78);
        assertThat(reported).containsExactly("violated", "violated", "violated", "violated");
    }

    @Test
    void subscribesAgainOnlyIfTheServerHasNoSubscription() {
        session.subscribe("a", 1, false);
        resume(false);
        session.packet(ServerPacket.SUBACK, 0, Unpooled.buffer().writeShort(1).writeByte(1));
        session.subscribe("b", 2, true);
        written.clear();
        resume(true);
        assertThat(written).containsExactly("subscribe-b");
        written.clear();
        resume(false);
        assertThat(written).containsExactlyInAnyOrder("subscribe-a", "subscribe-b");
        assertThat(reported).containsExactly("subscribed-a:1");
    }

    @Test
    void doesNotReuseAPacketIdInFlight() {
        publish(2, 0);
        arrive(ServerPacket.PUBREC, 1);
        for (int i = 2; i <= 65_535; i++) {
            publish(1, i);
            arrive(ServerPacket.PUBACK, i);
        }
        written.clear();
        publish(1, 1);
        assertThat(written).containsExactly("publish-2");
    }

    @Test
    void sendsNoMoreMessagesThanTheServerAccepts_MQTT5_3_3_4_7() {
        resumeMqtt5(false, 2);
        publish(2, 0);
        publish(1, 1);
        publish(1, 2);
        publish(1, 3);
        arrive(ServerPacket.PUBREC, 1);
        assertThat(written).containsExactly("publish-1", "publish-2", "pubrel-1");
        arrive(ServerPacket.PUBCOMP, 1);
        arrive(ServerPacket.PUBACK, 2);
        assertThat(written).endsWith("pubrel-1", "publish-3", "publish-4");
        written.clear();
        resumeMqtt5(true, 1);
        assertThat(written).containsExactly("publish-3:dup");
        arrive(ServerPacket.PUBACK, 3);
        assertThat(written).containsExactly("publish-3:dup", "publish-4:dup");
    }

    @Test
    void countsARefusedMessageAsNotStored() {
        resumeMqtt5(false, 1);
        publish(1, 0);
        publish(2, 1);
        publish(2, 2);
        session.packet(ServerPacket.PUBACK, 0, Unpooled.buffer().writeShort(1).writeByte(0x97));
        session.packet(ServerPacket.PUBREC, 0, Unpooled.buffer().writeShort(2).writeByte(0x87));
        assertThat(reported)
                .containsExactly("withdrawn-0: refused with code 151", "withdrawn-1: refused with code 135");
        assertThat(written).containsExactly("publish-1", "publish-2", "publish-3");
        assertThat(session.inFlight()).isEqualTo(1);
    }

    @Test
    void countsAMessageWithoutSubscribersAsStored() {
        resumeMqtt5(false, 9);
        publish(1, 0);
        session.packet(ServerPacket.PUBACK, 0, Unpooled.buffer().writeShort(1).writeByte(0x10));
        assertThat(reported).containsExactly("acknowledged-0");
    }

    @Test
    void continuesASessionInAnotherVersion() {
        resume(false);
        publish(2, 0);
        publish(2, 1);
        arrive(ServerPacket.PUBREC, 1);
        arrive(2, 9, 5, false);
        written.clear();
        resumeMqtt5(true, 9);
        assertThat(written).containsExactly("pubrel-1", "publish-2:dup");
        session.packet(ServerPacket.PUBLISH, 0xC, mqtt5Publish(9, 5));
        arrive(ServerPacket.PUBREL, 9);
        resume(true);
        arrive(2, 9, 6, false);
        assertThat(reported).containsExactly("received-5@2", "received-6@2");
    }

    private static ByteBuf mqtt5Publish(int id, long sequence) {
        ByteBuf frame = Unpooled.buffer();
        Frames.publish(frame, true, message(2, sequence), id, true);
        return frame.skipBytes(2);
    }

    @Test
    void readsTheReasonCodeOfASubscription() {
        session.subscribe("a", 1, false);
        resumeMqtt5(false, 9);
        session.packet(
                ServerPacket.SUBACK,
                0,
                Unpooled.buffer().writeShort(1).writeByte(0).writeByte(0x87));
        assertThat(reported).containsExactly("subscribed-a:135");
    }

    @Test
    void writesPacketsOfMqtt5() {
        Publish will = new Publish("w", 2, false, new Stamp(1, 2, 3, 4), Stamp.BYTES);
        Connect clean = new Connect("c", "", "", 60, true, null).mqtt5(20);
        assertThat(ByteBufUtil.hexDump(clean.bytes())).isEqualTo("101400044d5154540502003c06210014220008000163");
        Connect persistent = new Connect("c", "", "", 60, false, will).mqtt5(20);
        assertThat(ByteBufUtil.hexDump(persistent.bytes()))
                .startsWith("103700044d5154540514003c0b2100142200081100015180000163000001770018");
        ByteBuf out = Unpooled.buffer();
        Frames.publish(out, true, new Publish("a", 1, false, will.stamp(), 0), 7, false);
        assertThat(ByteBufUtil.hexDump(out)).isEqualTo("3206" + "000161" + "0007" + "00");
        out.clear().writeBytes(new ClientPackets(true).subscribe(7, "a", 1));
        assertThat(ByteBufUtil.hexDump(out)).isEqualTo("8207" + "0007" + "00" + "000161" + "01");
    }

    @Test
    void writesConnectAndPublish() {
        Stamp stamp = new Stamp(1, 2, 3, 4);
        Publish will = new Publish("w", 2, false, stamp, Stamp.BYTES);
        assertThat(ByteBufUtil.hexDump(new Connect("c", "u", "p", 60, true, null).bytes()))
                .isEqualTo("101300044d51545404c2003c000163000175000170");
        assertThat(ByteBufUtil.hexDump(new Connect("c", "", "", 60, false, will).bytes()))
                .startsWith("102a00044d5154540414003c00016300017700180000000100000002");
        ByteBuf out = Unpooled.buffer();
        Frames.publish(out, false, new Publish("a", 2, true, stamp, 30), 7, true);
        assertThat(ByteBufUtil.hexDump(out, 0, 7)).isEqualTo("3d230001610007");
        assertThat(Stamp.read(out.skipBytes(7))).isEqualTo(stamp);
        assertThat(out.readableBytes()).isEqualTo(30 - Stamp.BYTES);
        Frames.publish(out.clear(), false, new Publish("a", 1, true, stamp, 0), 7, false);
        assertThat(ByteBufUtil.hexDump(out)).isEqualTo("33050001610007");
    }

    @Test
    void recognizesPayloadsOfItsRun() {
        Stamp stamp = new Stamp(7, 3, 1L << 40, -5);
        ByteBuf payload = Unpooled.buffer();
        stamp.write(payload);
        assertThat(Stamp.ofRun(payload.duplicate(), 7)).isEqualTo(stamp);
        assertThat(Stamp.ofRun(payload.duplicate(), 8)).isNull();
        assertThat(Stamp.ofRun(payload.slice(0, Stamp.BYTES - 1), 7)).isNull();
    }
}
