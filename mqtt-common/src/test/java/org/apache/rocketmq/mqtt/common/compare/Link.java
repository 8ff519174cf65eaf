// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.ByteArrayOutputStream;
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
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;

/** The socket of one connection, with the bytes that are not yet sent or parsed. The thread of its run owns it. */
final class Link {

    private static final int BUFFER_BYTES = 32 * 1_024;
    private static final int CONNECT_MILLIS = 30_000;

    private final SocketChannel channel;
    private final ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES);
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final boolean canAcknowledgeQuickly;
    private int packetsSent;

    /** @param reader becomes the attachment of the key, and is to call {@link #read} */
    Link(InetSocketAddress server, Selector selector, Runnable reader) {
        try {
            channel = SocketChannel.open();
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.setOption(StandardSocketOptions.SO_LINGER, 0); // closing resets, and leaves no port in TIME_WAIT
            channel.socket().connect(server, CONNECT_MILLIS);
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, reader);
            canAcknowledgeQuickly = channel.supportedOptions().contains(ExtendedSocketOptions.TCP_QUICKACK);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot connect to " + server, e);
        }
    }

    /** The packet waits for {@link #flush}. */
    void send(byte[] packet) {
        out.writeBytes(packet);
        packetsSent++;
    }

    int packetsSent() {
        return packetsSent;
    }

    void flush() {
        ByteBuffer bytes = ByteBuffer.wrap(out.toByteArray());
        out.reset();
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CONNECT_MILLIS);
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
    void shutdownOutput() {
        flush();
        try {
            channel.shutdownOutput();
        } catch (IOException ignored) {
            // as in flush
        }
    }

    /** Returns false if the server has closed the connection. */
    boolean read(Consumer<ServerPacket> packets) {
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

    boolean isOpen() {
        return channel.isOpen();
    }

    void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
