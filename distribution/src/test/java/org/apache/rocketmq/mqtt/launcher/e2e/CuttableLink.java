// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.rocketmq.mqtt.cs.BadLink;

/** Relays TCP connections to a server. While it is cut, it loses all bytes, and closes new connections. Any thread. */
final class CuttableLink implements AutoCloseable {
    private final ServerSocket entrance = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream lost = new ByteArrayOutputStream();
    private volatile boolean isCut;

    /** Null for a link without delay. */
    volatile BadLink link;

    CuttableLink(InetSocketAddress server) throws IOException {
        threads.execute(() -> {
            while (!entrance.isClosed()) {
                accept(server);
            }
        });
    }

    private void accept(InetSocketAddress server) {
        try {
            Socket client = entrance.accept();
            Socket exit = new Socket();
            sockets.addAll(List.of(client, exit));
            threads.execute(() -> {
                try (client;
                        exit) {
                    if (!isCut) {
                        exit.connect(server);
                        threads.execute(() -> pass(BadLink.Way.UP, client, exit));
                        pass(BadLink.Way.DOWN, exit, client);
                    }
                } catch (IOException expected) {
                    // The server is down, and the client sees its socket close.
                }
            });
        } catch (IOException expected) {
            // The link is closed.
        }
    }

    private void pass(BadLink.Way way, Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] bytes = new byte[1 << 16];
            int count;
            while ((count = from.getInputStream().read(bytes)) >= 0) {
                byte[] part = Arrays.copyOf(bytes, count);
                if (link == null) {
                    write(part, to);
                } else {
                    link.carryStream(way, count, () -> write(part, to));
                }
            }
        } catch (IOException expected) {
            // The other direction has closed the sockets.
        }
    }

    private void write(byte[] part, Socket to) {
        try {
            (isCut ? lost : to.getOutputStream()).write(part);
        } catch (IOException expected) {
            // The reader of that socket closes both.
        }
    }

    int port() {
        return entrance.getLocalPort();
    }

    void cut() {
        isCut = true;
    }

    String lost() {
        return lost.toString(StandardCharsets.ISO_8859_1);
    }

    /** Cuts the link, and both ends notice that. */
    void drop() throws IOException {
        cut();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    /** The connections that have lost bytes end. */
    void heal() throws IOException {
        drop();
        isCut = false;
    }

    @Override
    public void close() throws IOException {
        entrance.close();
        heal();
        threads.shutdown();
    }
}
