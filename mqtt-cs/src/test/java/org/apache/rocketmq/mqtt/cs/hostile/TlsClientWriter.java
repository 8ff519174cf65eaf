// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.hostile;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.TestClient;

/**
 * Sends the bytes of a client over TLS 1.3 or 1.2. Some clients send one of their first messages of the handshake with
 * errors.
 */
final class TlsClientWriter implements ClientWriter {

    private static final int DAMAGED_PER = 3;
    private static final int MAX_FLIGHTS = 6;
    private static final int NOISE_BYTES = 64;
    private static final int MANY = 100;
    private static final int NEVER = -1;
    private static final byte[] CHANGE_CIPHER_SPEC = {0x14, 3, 3, 0, 1, 1};
    private static final byte[] EMPTY_RECORD = {0x17, 3, 3, 0, 0};

    private final TestClient wire;
    private final EmbeddedChannel inside;
    private final int damaged;
    private final boolean closesTls;
    private final Random random;
    private int flights;

    /** Ignores received data and errors. */
    private static final class Sink extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ReferenceCountUtil.release(message);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            // the gateway refused the client
        }
    }

    private TlsClientWriter(TestClient wire, String protocol, int damaged, boolean closesTls, Random random) {
        this.wire = wire;
        this.damaged = damaged;
        this.closesTls = closesTls;
        this.random = random;
        this.inside = new EmbeddedChannel(TlsPair.ofClient(protocol), new Sink());
        exchange();
    }

    /** Chooses version and errors at random. */
    static TlsClientWriter of(TestClient wire, Random random) {
        String protocol = random.nextBoolean() ? "TLSv1.3" : "TLSv1.2";
        int damaged = random.nextInt(DAMAGED_PER) == 0 ? random.nextInt(MAX_FLIGHTS) : NEVER;
        return new TlsClientWriter(wire, protocol, damaged, random.nextBoolean(), random);
    }

    /** Without errors. */
    static TlsClientWriter withoutErrors(TestClient wire, String protocol) {
        return new TlsClientWriter(wire, protocol, NEVER, true, new Random(0));
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // fails if the client was refused
    public void write(byte[] bytes) {
        inside.pipeline().writeAndFlush(Unpooled.wrappedBuffer(bytes));
        exchange();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the channel is closed below
    public void end() {
        inside.pipeline().close();
        if (closesTls) {
            exchange(); // close_notify
        }
        inside.close();
        inside.releaseInbound();
        inside.releaseOutbound();
    }

    /** Passes data between both sides until neither sends more. */
    private void exchange() {
        boolean moved = true;
        while (moved) {
            inside.runPendingTasks();
            moved = speak();
            byte[] received = wire.takenBytes();
            if (received.length > 0 && inside.isActive()) {
                inside.pipeline()
                        .fireChannelRead(Unpooled.wrappedBuffer(received))
                        .fireChannelReadComplete();
                moved = true;
            }
        }
    }

    private boolean speak() {
        boolean spoken = false;
        for (ByteBuf out = inside.readOutbound(); out != null; out = inside.readOutbound()) {
            byte[] flight = ByteBufUtil.getBytes(out);
            out.release();
            if (flights++ == damaged) {
                damage(flight).forEach(wire::write);
            } else {
                wire.write(flight);
            }
            spoken = true;
        }
        return spoken;
    }

    private List<byte[]> damage(byte[] flight) {
        byte[] noise = new byte[1 + random.nextInt(NOISE_BYTES)];
        random.nextBytes(noise);
        return switch (random.nextInt(9)) {
            case 0 -> List.of(Arrays.copyOf(flight, random.nextInt(flight.length + 1)));
            case 1 ->
                // a repetition
                List.of(flight, flight);
            case 2 -> List.of(noise, flight);
            case 3 ->
                // not encrypted
                List.of(Bytes.pingReq(), flight);
            case 4 -> repeated(CHANGE_CIPHER_SPEC, flight);
            case 5 -> repeated(EMPTY_RECORD, flight);
            case 6 -> oneByOne(flight);
            case 7 -> {
                if (flight.length > 4) {
                    flight[3] = (byte) random.nextInt(256); // the record's length
                    flight[4] = (byte) random.nextInt(256);
                }
                yield List.of(flight);
            }
            default -> {
                if (flight.length > 0) {
                    flight[random.nextInt(flight.length)] ^= (byte) (1 << random.nextInt(8));
                }
                yield List.of(flight);
            }
        };
    }

    private static List<byte[]> repeated(byte[] record, byte[] flight) {
        List<byte[]> all = new ArrayList<>(Collections.nCopies(MANY, record));
        all.add(flight);
        return all;
    }

    private static List<byte[]> oneByOne(byte[] flight) {
        List<byte[]> all = new ArrayList<>();
        for (byte each : flight) {
            all.add(new byte[] {each});
        }
        return all;
    }
}
