// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.bench.load.Pacer;

/**
 * Forwards TCP connections from one address to another, and can cut, silence or slow them. Each direction of a
 * connection has a thread that reads and forwards, and one that writes delayed bytes. They end with the connection.
 */
final class Proxy implements AutoCloseable {
    private static final int CONNECT_MILLIS = 5_000;
    private static final int CHUNK_BYTES = 8_192;
    private static final int MOST_CHUNKS = 32;

    /** How the proxy treats connections. */
    enum Mode {
        FORWARD,
        /** Closes all connections, and new ones at once. */
        CUT,
        /** Nothing passes, not even the end of a connection. It goes on when the proxy forwards again. */
        SILENT,
        /** Bytes pass late and slowly. */
        SLOW
    }

    /**
     * The current state. The numbers are those of {@link Mode#SLOW}.
     *
     * @param delayMillis from the arrival of bytes until they are written
     * @param bytesPerSecond for each direction of each connection
     */
    record Condition(Mode mode, int delayMillis, int bytesPerSecond) {
        static Condition of(Mode mode) {
            return new Condition(mode, 0, 1);
        }
    }

    /** What a thread does. No thread is ever interrupted. */
    private interface Task {
        void run() throws InterruptedException;
    }

    /** Bytes that wait for their time. No bytes: the sender has closed its side. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Chunk(long dueNanos, byte[] bytes) {}

    private final ServerSocket listener;
    private final InetSocketAddress target;
    private final Set<Relay> relays = ConcurrentHashMap.newKeySet();
    private Condition condition = Condition.of(Mode.FORWARD);

    Proxy(ServerSocket listener, InetSocketAddress target) {
        this.listener = listener;
        this.target = target;
        start(this::accept);
    }

    private static void start(Task task) {
        Runnable run = () -> {
            try {
                task.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
        Thread thread = new Thread(run, "proxy");
        thread.setDaemon(true);
        thread.start();
    }

    /** For the connections there are, and for new ones. */
    void become(Condition next) {
        synchronized (this) {
            condition = next;
            notifyAll();
        }
        if (next.mode == Mode.CUT) {
            relays.forEach(relay -> relay.end(true));
        }
    }

    /** The current condition, as soon as it is not {@link Mode#SILENT}. */
    private synchronized Condition awaitSound() throws InterruptedException {
        while (condition.mode == Mode.SILENT) {
            wait();
        }
        return condition;
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Relay relay = new Relay(listener.accept());
                relays.add(relay);
                start(relay::open);
            } catch (IOException e) {
                // closed, or the client has gone already
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        become(Condition.of(Mode.CUT));
    }

    /** One connection on both sides of the proxy. */
    private final class Relay {
        private final Socket near;
        private final Socket far = new Socket();

        Relay(Socket near) {
            this.near = near;
        }

        void open() throws InterruptedException {
            try {
                if (awaitSound().mode == Mode.CUT) {
                    end(true);
                    return;
                }
                far.connect(target, CONNECT_MILLIS);
                near.setTcpNoDelay(true);
                far.setTcpNoDelay(true);
                relay(near.getInputStream(), far.getOutputStream());
                relay(far.getInputStream(), near.getOutputStream());
            } catch (IOException e) {
                end(true);
            }
        }

        private void relay(InputStream in, OutputStream out) {
            BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>(MOST_CHUNKS);
            AtomicInteger unwritten = new AtomicInteger();
            start(() -> read(in, out, chunks, unwritten));
            start(() -> write(chunks, out, unwritten));
        }

        private void read(InputStream in, OutputStream out, BlockingQueue<Chunk> chunks, AtomicInteger unwritten)
                throws InterruptedException {
            byte[] buffer = new byte[CHUNK_BYTES];
            int count;
            do {
                awaitSound();
                count = Math.max(0, read(in, buffer));
                Condition now = awaitSound();
                if (count > 0 && now.mode == Mode.FORWARD && unwritten.get() == 0) {
                    write(out, buffer, count); // on a busy host, waking the other thread would delay each packet
                    continue;
                }
                long due = System.nanoTime();
                if (now.mode == Mode.SLOW) {
                    Pacer.parkUntil(due + TimeUnit.SECONDS.toNanos(count) / now.bytesPerSecond);
                    due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(now.delayMillis);
                }
                unwritten.incrementAndGet();
                chunks.put(new Chunk(due, Arrays.copyOf(buffer, count)));
            } while (count > 0);
        }

        /** A connection that is reset ends like one that is closed. */
        private static int read(InputStream in, byte[] buffer) {
            try {
                return in.read(buffer);
            } catch (IOException e) {
                return -1;
            }
        }

        /** Takes all chunks until the last, also when they can no longer be written. */
        private void write(BlockingQueue<Chunk> chunks, OutputStream out, AtomicInteger unwritten)
                throws InterruptedException {
            for (Chunk next = chunks.take(); next.bytes.length > 0; next = chunks.take()) {
                Pacer.parkUntil(next.dueNanos);
                awaitSound();
                write(out, next.bytes, next.bytes.length);
                unwritten.decrementAndGet();
            }
            awaitSound();
            end(false);
        }

        private void write(OutputStream out, byte[] bytes, int count) {
            try {
                out.write(bytes, 0, count);
            } catch (IOException e) {
                end(true);
            }
        }

        void end(boolean reset) {
            relays.remove(this);
            for (Socket socket : new Socket[] {near, far}) {
                try {
                    if (reset) {
                        socket.setSoLinger(true, 0);
                    }
                    socket.close();
                } catch (IOException e) {
                    // closed already
                }
            }
        }
    }
}
