// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.net;

import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** What the operating system holds for one end of a connection. It also works while the process is paused. */
final class TcpEnd {
    /** The send buffer and the receive buffer together. */
    static final int WINDOW_BYTES = 256 * 1024;

    private static final int WRITES_PER_SPLIT = 16;

    final InetSocketAddress address;
    final Pipe out;
    final TcpEnd other;
    private final boolean accepted;
    private final Queue<ByteBuf> received = new ArrayDeque<>();
    private Runnable listener = () -> {};
    private int window = WINDOW_BYTES;
    private boolean established;
    private boolean finSent;
    private boolean finReceived;
    private boolean reset;
    private boolean closed;

    /** Creates the client's end, and the server's as {@link #other}. */
    TcpEnd(InetSocketAddress client, Link forth, InetSocketAddress server, Link back) {
        this.address = client;
        this.out = new Pipe(forth);
        this.accepted = false;
        this.other = new TcpEnd(server, back, this);
    }

    private TcpEnd(InetSocketAddress server, Link back, TcpEnd client) {
        this.address = server;
        this.out = new Pipe(back);
        this.accepted = true;
        this.other = client;
        this.established = true;
    }

    void onChange(Runnable changed) {
        listener = changed;
    }

    /** The three packets of the handshake. */
    void connect(BooleanSupplier isListening, Consumer<TcpEnd> accept) {
        out.send(() -> other.out.send(isListening.getAsBoolean() ? () -> establish(accept) : this::receiveReset));
    }

    private void establish(Consumer<TcpEnd> accept) {
        if (!closed && !reset) {
            established = true;
            out.send(() -> accept.accept(other));
            listener.run();
        }
    }

    int window() {
        return window;
    }

    /** Takes a buffer that fits the window. */
    void write(ByteBuf bytes) {
        if (closed) {
            return;
        }
        if (accepted && out.link.resetsAnswers()) {
            sever();
            return;
        }
        int size = bytes.readableBytes();
        out.link.world.traceWrite(other.address, bytes);
        out.link.writes++;
        out.link.bytes += size;
        window -= size;
        if (size > 1 && out.link.random.nextInt(WRITES_PER_SPLIT) == 0) {
            ByteBuf first = bytes.readBytes(out.link.random.nextInt(1, size));
            out.send(() -> other.receive(first));
        }
        out.send(() -> other.receive(bytes));
    }

    private void receive(ByteBuf bytes) {
        if (closed || reset) {
            out.send(other::receiveReset);
        } else {
            received.add(bytes);
            listener.run();
        }
    }

    boolean hasBytes() {
        return !received.isEmpty();
    }

    ByteBuf read(int maxBytes) {
        ByteBuf bytes = received.element().readableBytes() > maxBytes
                ? received.element().readBytes(maxBytes)
                : received.remove();
        while (hasBytes() && bytes.readableBytes() + received.element().readableBytes() <= maxBytes) {
            bytes.writeBytes(received.remove());
        }
        if (other.window == 0) {
            out.send(() -> other.listener.run());
        }
        other.window += bytes.readableBytes();
        return bytes;
    }

    void shutdownOutput() {
        if (!finSent && !reset && !closed) {
            finSent = true;
            out.send(() -> {
                other.finReceived = true;
                other.listener.run();
            });
        }
    }

    /** Unread bytes turn the FIN into a reset, which a partition can lose. */
    void close(boolean abort) {
        if (closed) {
            return;
        }
        if (established && !abort && !hasBytes()) {
            shutdownOutput();
            closed = true;
        } else {
            out.abandon();
            out.send(other::receiveReset);
            vanish();
        }
    }

    /** The other end learns of this only when it sends. */
    void vanish() {
        closed = true;
        received.clear();
        out.abandon();
        if (other.window == 0) { // it sends window probes
            other.out.send(() -> out.send(other::receiveReset));
        }
    }

    /** A device between the machines resets both ends. */
    void sever() {
        receiveReset();
        other.receiveReset();
    }

    private void receiveReset() {
        reset = true;
        out.abandon();
        listener.run();
    }

    boolean isEstablished() {
        return established;
    }

    boolean hasReceivedFin() {
        return finReceived;
    }

    boolean isReset() {
        return reset;
    }
}
