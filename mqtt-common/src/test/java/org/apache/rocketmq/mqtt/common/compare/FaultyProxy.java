// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;

/** Makes a faulty server of a correct one: it changes the packets that go to clients. Has two threads for a connection. */
final class FaultyProxy implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final InetSocketAddress server;
    private final Supplier<Function<byte[], List<byte[]>>> faults;

    /** @param faults makes for each connection the function that replaces a packet of less than 130 bytes */
    FaultyProxy(InetSocketAddress server, Supplier<Function<byte[], List<byte[]>>> faults) throws IOException {
        this.server = server;
        this.faults = faults;
        start(this::accept);
    }

    InetSocketAddress address() {
        return new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
    }

    private void accept() throws IOException {
        while (!listener.isClosed()) {
            Socket client = listener.accept();
            Socket upstream = new Socket(server.getAddress(), server.getPort());
            client.setTcpNoDelay(true);
            upstream.setTcpNoDelay(true);
            start(() -> {
                try {
                    client.getInputStream().transferTo(upstream.getOutputStream());
                } finally {
                    upstream.shutdownOutput();
                }
            });
            start(() -> toClient(upstream, client));
        }
    }

    private void toClient(Socket upstream, Socket client) throws IOException {
        Function<byte[], List<byte[]>> fault = faults.get();
        try (upstream;
                client) {
            byte[] header = upstream.getInputStream().readNBytes(2);
            for (; header.length == 2; header = upstream.getInputStream().readNBytes(2)) {
                byte[] packet = Arrays.copyOf(header, 2 + header[1]);
                upstream.getInputStream().readNBytes(packet, 2, header[1]);
                for (byte[] changed : fault.apply(packet)) {
                    client.getOutputStream().write(changed);
                }
            }
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private void start(Work work) {
        threads.execute(() -> {
            try {
                work.run();
            } catch (IOException expected) {
                // a socket was closed or reset
            }
        });
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
