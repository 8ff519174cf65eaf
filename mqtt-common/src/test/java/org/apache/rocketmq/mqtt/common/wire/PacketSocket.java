// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.wire;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/**
 * The socket of a client that sends the packets that it is told to, and answers none by itself. A thread either waits
 * for each packet, or serves many sockets with a selector. One thread uses it at a time.
 */
public final class PacketSocket implements Closeable {

    private static final int BUFFER_BYTES = 32 * 1_024;
    private static final int PATIENCE_MILLIS = 60_000;

    private final SocketChannel channel;
    private final ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES);
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final boolean canAcknowledgeQuickly;
    private int packetsSent;

    /** @param receiveBufferBytes 0: the default of the system */
    public PacketSocket(InetSocketAddress server, int receiveBufferBytes) throws IOException {
        channel = SocketChannel.open();
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        if (receiveBufferBytes > 0) {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, receiveBufferBytes);
        }
        channel.socket().setSoTimeout(PATIENCE_MILLIS);
        channel.socket().connect(server, PATIENCE_MILLIS);
        canAcknowledgeQuickly = channel.supportedOptions().contains(ExtendedSocketOptions.TCP_QUICKACK);
    }

    /** @param reader becomes the attachment of the key, and is to call {@link #read} */
    public static PacketSocket selected(InetSocketAddress server, Selector selector, Runnable reader) {
        try {
            PacketSocket socket = new PacketSocket(server, 0);
            socket.channel.setOption(StandardSocketOptions.SO_LINGER, 0); // closing resets: no port stays in TIME_WAIT
            socket.channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, reader);
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot connect to " + server, e);
        }
    }

    /** Without a selector. */
    public void sendNow(byte[] packet) throws IOException {
        channel.socket().getOutputStream().write(packet);
    }

    /** Without a selector: waits for the next packet; null if the server has closed the connection. */
    public @Nullable ServerPacket receive() throws IOException {
        return ServerPacket.read(new DataInputStream(channel.socket().getInputStream()));
    }

    /** The packet waits for {@link #flush}. */
    public void send(byte[] packet) {
        out.writeBytes(packet);
        packetsSent++;
    }

    public int packetsSent() {
        return packetsSent;
    }

    public void flush() {
        ByteBuffer bytes = ByteBuffer.wrap(out.toByteArray());
        out.reset();
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
        try {
            while (bytes.hasRemaining() && System.nanoTime() < deadline) {
                if (channel.write(bytes) == 0) {
                    LockSupport.parkNanos(1_000_000);
                }
            }
        } catch (IOException ignored) {
            // the server has closed the connection, which the next read reports
        }
    }

    /** Sends the end of the stream. The server closes the connection when it has read everything. */
    public void shutdownOutput() {
        flush();
        try {
            channel.shutdownOutput();
        } catch (IOException ignored) {
            // as in flush
        }
    }

    /** Returns false if the server has closed the connection. */
    public boolean read(Consumer<ServerPacket> packets) {
        try {
            if (channel.read(in) < 0) {
                return false;
            }
            if (canAcknowledgeQuickly) { // mosquitto uses Nagle's algorithm, and would wait 40 ms for each second
                // packet
                channel.setOption(ExtendedSocketOptions.TCP_QUICKACK, true);
            }
        } catch (IOException reset) {
            return false;
        }
        in.flip();
        for (ServerPacket packet = ServerPacket.take(in); packet != null; packet = ServerPacket.take(in)) {
            packets.accept(packet);
        }
        in.compact();
        flush();
        return true;
    }

    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
