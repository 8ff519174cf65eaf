// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks.FrontProcess;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.FrontConnection.Handover;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.ObservedNetwork;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.apache.rocketmq.mqtt.cs.peer.PeerHandshake;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The bytes of version 1. Running fronts depend on them, so they must never change. */
final class LinkFormatTest {
    private static final Handover TICKET = new Handover(Payload.ofUtf8("T"), Duration.ofMinutes(1));
    private static final LinkSecurity SECRET = new LinkSecurity("secret", null, AlsoAccepted.NOTHING);

    private final CountingMeters meters = new CountingMeters();

    static Stream<Arguments> frames() {
        LinkFrame.Source source = new LinkFrame.Source(1883, "::1", Payload.ofUtf8("C"), "", Tenant.DEFAULT, "");
        return Stream.of(
                Arguments.of(new LinkFrame.Hello(1, Payload.ofUtf8("N")), "01 00000001 000000014e"),
                Arguments.of(new LinkFrame.Proof(Payload.ofUtf8("P")), "02 0000000150"),
                Arguments.of(new LinkFrame.State(Availability.NOT_READY, 0), "03 00"),
                Arguments.of(new LinkFrame.State(Availability.READY, 0), "03 01"),
                Arguments.of(new LinkFrame.State(Availability.BUSY, 0), "03 02"),
                Arguments.of(new LinkFrame.State(Availability.DRAINING, 0), "03 03"),
                Arguments.of(new LinkFrame.State(Availability.STOPPING, 0), "03 04"),
                Arguments.of(new LinkFrame.State(Availability.STOPPING, 24_000), "03 04 00005dc0"),
                Arguments.of(new LinkFrame.State(Availability.STOPPING_NOW, 0), "03 05"),
                Arguments.of(
                        new LinkFrame.Open(source, TICKET, LinkFrame.WINDOW, true, bytes("e000"), 0),
                        "04 0000075b 000000033a3a31 0000000143 0000000154 000000000000ea60 00010000 01 00000002e000"),
                Arguments.of(
                        new LinkFrame.Open(
                                source, new Handover(Payload.EMPTY, Duration.ZERO), 1, true, bytes("10"), 258),
                        "04 0000075b 000000033a3a31 0000000143 00000000 0000000000000000 00000001 01 0000000110 00000102"),
                Arguments.of(
                        new LinkFrame.Open(
                                new LinkFrame.Source(1883, "::1", Payload.EMPTY, "n", new Tenant("t"), ""),
                                TICKET,
                                1,
                                true,
                                bytes("10"),
                                0),
                        "04 0000075b 000000033a3a31 00000000 0000000154 000000000000ea60 00000001 01 0000000110 00000000 000000016e 0000000174"),
                Arguments.of(
                        new LinkFrame.Open(
                                new LinkFrame.Source(1883, "::1", Payload.EMPTY, "", Tenant.DEFAULT, "d"),
                                TICKET,
                                1,
                                true,
                                bytes("10"),
                                0),
                        "04 0000075b 000000033a3a31 00000000 0000000154 000000000000ea60 00000001 01 0000000110 00000000 00000000 00000000 0000000164"),
                Arguments.of(new LinkFrame.Credit(258), "06 00000102"),
                Arguments.of(new LinkFrame.Left(TICKET, bytes("c000")), "07 0000000154 000000000000ea60 00000002c000"),
                Arguments.of(
                        new LinkFrame.About(new FrontProcess("n", "2", 258), true),
                        "15 000000016e 0000000132 0000000000000102 01"),
                Arguments.of(
                        new LinkFrame.Refused(new RefusedConnection("", "::1", RefusalReason.LIMIT, "d")),
                        "16 000000033a3a31 000000056c696d6974 0000000164"),
                Arguments.of(LinkFrame.Signal.HEARTBEAT, "08"),
                Arguments.of(LinkFrame.Signal.INPUT_ENDED, "09"),
                Arguments.of(LinkFrame.Signal.BROKEN, "17"),
                Arguments.of(LinkFrame.Signal.MOVE_IF_EASY, "0a"),
                Arguments.of(LinkFrame.Signal.MOVE, "0b"),
                Arguments.of(LinkFrame.Signal.PAUSED, "0c"),
                Arguments.of(LinkFrame.Signal.PAUSE, "0d"),
                Arguments.of(LinkFrame.Signal.STAYS, "0e"),
                Arguments.of(LinkFrame.Signal.RESUMED, "0f"),
                Arguments.of(LinkFrame.Signal.CLOSED, "10"),
                Arguments.of(LinkFrame.Signal.KNOWS_TENANTS, "14"),
                Arguments.of(LinkFrame.Signal.STOP, "11"));
    }

    @ParameterizedTest
    @MethodSource("frames")
    void keepsTheFormatAndIgnoresLaterFields(LinkFrame frame, String recorded) {
        assertThat(encoded(frame)).isEqualTo(bytes(recorded));
        assertThat(encoded(Objects.requireNonNull(LinkFrame.read(bytes(recorded + "ffff")))))
                .isEqualTo(bytes(recorded));
    }

    @Test
    void theNameOfAFrontIsPlainText() {
        assertThat(LinkFrame.read(bytes("15 000000026e0a 00000000 0000000000000001 00")))
                .isEqualTo(new LinkFrame.About(new FrontProcess("n?", "", 1), false));
    }

    @Test
    void anUnknownStateIsNotReady() {
        assertThat(LinkFrame.read(bytes("03 7f"))).isEqualTo(new LinkFrame.State(Availability.NOT_READY, 0));
    }

    @Test
    void joinsTheDataOfAStreamAndWritesOnce() {
        EmbeddedChannel channel = new EmbeddedChannel();
        LinkOutput output = new LinkOutput(channel);

        output.send(1, new LinkFrame.Data(bytes("aa")));
        output.send(1, new LinkFrame.Data(bytes("bb")));
        output.send(2, new LinkFrame.Data(bytes("cc")));

        assertThat(sent(channel)).isEqualTo(bytes("00000007 00000001 05 aabb 00000006 00000002 05 cc"));
    }

    @Test
    void aFrontAuthenticatesWithAGatewayOfALaterVersion() {
        EmbeddedChannel channel = new EmbeddedChannel();
        LinkHandshake front = new LinkHandshake(
                true,
                new LinkSecurity("secret", null, AlsoAccepted.NOTHING),
                new LinkFrame.Hello(1, Payload.ofUtf8("F")),
                channel,
                new LinkOutput(channel));

        front.read(new LinkFrame.Hello(2, Payload.ofUtf8("G")));
        front.read(new LinkFrame.Proof(Payload.of(
                HexFormat.of().parseHex("a10444949b90d9c04ab6b355d5a69a05bd79f0fc067dabf9d3b4958077bac120"))));

        assertThat(sent(channel))
                .isEqualTo(bytes("00000029 00000000 02 00000020"
                        + "435e2cbd32310f1f79b4439e377eeb2878dd296398d71c6b43204aae16f2af30"));
        assertThat(front.isComplete()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"new,true", "old,true", "third,false"})
    void aGatewayAcceptsBothSecretsDuringAChange(String ofFront, boolean isAccepted) {
        EmbeddedChannel channel = new EmbeddedChannel();
        LinkHandshake gateway = new LinkHandshake(
                false,
                new LinkSecurity("new", null, new AlsoAccepted("old", null)),
                new LinkFrame.Hello(LinkFrame.VERSION, Payload.ofUtf8("G")),
                channel,
                new LinkOutput(channel));
        PeerHandshake proofs = new PeerHandshake(
                "rocketmq-mqtt front",
                "1",
                String.valueOf(LinkFrame.VERSION),
                Payload.ofUtf8("F"),
                Payload.ofUtf8("G"),
                Payload.EMPTY);
        gateway.read(new LinkFrame.Hello(1, Payload.ofUtf8("F")));

        assertThat(gateway.read(new LinkFrame.Proof(proofs.callerProof(ofFront))))
                .isEqualTo(isAccepted);
        assertThat(ByteBufUtil.hexDump(sent(channel))
                        .endsWith(HexFormat.of()
                                .formatHex(proofs.calledProof(ofFront).bytes())))
                .isEqualTo(isAccepted);
    }

    @Test
    void skipsUnknownFrames() {
        End front = linkedFront();

        front.socket.writeInbound(bytes("00000007 00000001 7f 0102 00000006 00000001 0f ff"));

        assertThat(front.frames).containsExactly(LinkFrame.Signal.RESUMED);
    }

    @Test
    void sendsHeartbeatsAndClosesASilentLink() {
        End front = linkedFront();
        for (int i = 0; i < LinkHandler.MAX_SILENT_SECONDS; i++) {
            front.socket.advanceTimeBy(1, TimeUnit.MINUTES); // a pause of this process counts as one second
            assertThat(sent(front.socket)).isEqualTo(bytes("00000005 00000000 08"));
        }

        front.socket.advanceTimeBy(1, TimeUnit.SECONDS);
        front.socket.runPendingTasks();

        assertThat(front.isLinked).isFalse();
        assertThat(meters.count("mqtt_link_failures", "reason", "silent")).isEqualTo(1);
    }

    private End linkedFront() {
        Network plain = ObservedNetwork.ofFormerRelease();
        End front = new End(LinkSide.ofFront(Host.system(), plain, SECRET, meters), new EmbeddedChannel());
        End gateway = new End(LinkSide.ofGateway(Host.system(), plain, SECRET, meters), new EmbeddedChannel());
        for (int i = 0; i < 2; i++) {
            gateway.socket.writeInbound(sent(front.socket));
            front.socket.writeInbound(sent(gateway.socket));
        }
        assertThat(front.isLinked).isTrue();
        return front;
    }

    private static ByteBuf sent(EmbeddedChannel channel) {
        channel.runScheduledPendingTasks();
        channel.runPendingTasks();
        ByteBuf written = channel.readOutbound();
        ByteBuf copy = Unpooled.copiedBuffer(written);
        written.release();
        return copy;
    }

    private static ByteBuf encoded(LinkFrame frame) {
        ByteBuf out = Unpooled.buffer();
        frame.write(out);
        return out;
    }

    private static ByteBuf bytes(String hex) {
        return Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    private static final class End extends LinkHandler {
        final EmbeddedChannel socket;
        final List<LinkFrame> frames = new ArrayList<>();
        boolean isLinked;

        End(LinkSide side, EmbeddedChannel socket) {
            super(side, socket);
            this.socket = socket;
            socket.freezeTime();
            socket.pipeline().addLast(this).fireChannelActive();
        }

        @Override
        protected void authenticated() {
            isLinked = true;
        }

        @Override
        protected void read(int stream, LinkFrame frame) {
            frames.add(frame);
        }

        @Override
        protected void ended() {
            isLinked = false;
        }
    }
}
