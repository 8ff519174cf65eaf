// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Incomplete packets of several clients on one event loop. */
final class IncompletePacketsTest {

    private static final int LARGEST = 1 << 20;
    private static final int KB = 1 << 10;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true, true);
    private final IncompletePackets partials = new IncompletePackets(100 * KB);
    private final List<EmbeddedChannel> channels = new ArrayList<>();

    @AfterEach
    void nothingIsLeft() {
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
        assertThat(partials.bytes).isZero();
        assertThat(partials.uploads.bytes).isZero();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    private EmbeddedChannel client() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        channel.pipeline().addLast(new PacketDecoder(Host.system(), channel, LARGEST, partials));
        channels.add(channel);
        return channel;
    }

    private EmbeddedChannel connected(String name) {
        EmbeddedChannel channel = client();
        send(channel, Bytes.connect(name));
        assertThat(channel.<Object>readInbound()).isInstanceOf(Packet.Connect.class);
        return channel;
    }

    private void send(EmbeddedChannel client, byte[] bytes) {
        client.writeInbound(allocator.directBuffer(bytes.length).writeBytes(bytes));
        channels.forEach(EmbeddedChannel::runPendingTasks);
    }

    /** Returns the first bytes of a PUBLISH of 900 KB. */
    private static byte[] begin(int bytes) {
        byte[] begun = new byte[bytes];
        System.arraycopy(Bytes.publish("a", "x".repeat(900 * KB)), 0, begun, 0, bytes);
        return begun;
    }

    private static boolean isGivenUp(EmbeddedChannel client) {
        return client.readInbound() instanceof Fault fault && fault.kind() == Fault.Kind.INCOMPLETE;
    }

    @Test
    void largePacketsArriveInTurn() {
        byte[] whole = Bytes.publish("a", "x".repeat(900 * KB));
        List<EmbeddedChannel> clients = List.of(connected("1"), connected("2"), connected("3"));
        clients.forEach(client -> send(client, begin(KB)));
        for (int i = 0; i < clients.size(); i++) {
            assertThat(clients.subList(i, 3))
                    .filteredOn(each -> each.config().isAutoRead())
                    .containsExactly(clients.get(i));
            send(clients.get(i), Arrays.copyOfRange(whole, KB, whole.length));
            assertThat(clients.get(i).<Object>readInbound()).isInstanceOf(Packet.Publish.class);
        }
    }

    @Test
    void closesAnUploadOnlyIfItStallsWhileOthersWait() {
        EmbeddedChannel slow = connected("slow");
        EmbeddedChannel next = connected("next");
        send(slow, begin(KB));
        passPeriod();
        send(next, begin(KB));
        send(slow, new byte[5 * KB]);
        passPeriod();
        assertThat(isGivenUp(slow)).isFalse();

        send(slow, new byte[1]);
        passPeriod();
        assertThat(isGivenUp(slow)).isTrue();
        assertThat(next.config().isAutoRead()).isTrue();
    }

    private void passPeriod() {
        channels.forEach(each -> {
            each.advanceTimeBy(UploadQueue.PERIOD_SECONDS, TimeUnit.SECONDS);
            each.runPendingTasks();
        });
        channels.forEach(EmbeddedChannel::runPendingTasks);
    }

    @Test
    void countsConnectPackets() {
        byte[] connect = Bytes.connect("x".repeat(60_000));
        byte[] part = new byte[50_000];
        System.arraycopy(connect, 0, part, 0, part.length);
        EmbeddedChannel stranger = client();
        send(stranger, part);
        send(client(), part);
        send(client(), part);
        assertThat(isGivenUp(stranger)).isTrue();
    }

    @Test
    void ignoresSmallPackets() {
        for (int i = 0; i < 500; i++) {
            send(connected("c" + i), begin(KB));
        }
        channels.forEach(client -> assertThat(isGivenUp(client)).isFalse());
        assertThat(partials.bytes).isZero();
    }

    @Test
    void ignoresPacketsThatTheGatewayDoesNotRead() {
        EmbeddedChannel held = connected("held");
        PacketDecoder decoder = held.pipeline().get(PacketDecoder.class);
        decoder.hold(HoldReason.OVERLOAD);
        send(held, begin(90 * KB));
        send(connected("other"), begin(90 * KB));
        assertThat(partials.bytes).isLessThanOrEqualTo(100 * KB);
        assertThat(isGivenUp(held)).isFalse();
    }

    @Test
    void allowsOnePacketOfAnySize() {
        EmbeddedChannel only = connected("only");
        byte[] whole = Bytes.publish("a", "x".repeat(900 * KB));
        byte[] part = new byte[whole.length - 1];
        System.arraycopy(whole, 0, part, 0, part.length);
        send(only, part);
        send(only, new byte[] {whole[whole.length - 1]});
        assertThat(only.<Object>readInbound()).isInstanceOf(Packet.Publish.class);
    }
}
