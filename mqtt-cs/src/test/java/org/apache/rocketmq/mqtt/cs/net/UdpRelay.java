// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.cs.BadLink;

/** Stands between one client and a server like a NAT router, which can change its address and lose datagrams. */
final class UdpRelay implements Closeable {
    private final InetSocketAddress server;
    private final Set<Integer> lost;
    private final AtomicInteger requests = new AtomicInteger();
    private final DatagramSocket inside = newSocket();
    private volatile DatagramSocket outside = newSocket();
    private volatile SocketAddress client;

    /** How many further datagrams of the server are lost. */
    final AtomicInteger losses = new AtomicInteger();

    /** The first byte of each datagram of the server. */
    final List<Integer> answers = new CopyOnWriteArrayList<>();

    /** Null for a link without delay. */
    volatile BadLink link;

    UdpRelay(InetSocketAddress server) throws IOException {
        this(server, Set.of());
    }

    /** @param lost {@code n} loses the n-th datagram of the client, and {@code -n} that of the server */
    UdpRelay(InetSocketAddress server, Set<Integer> lost) throws IOException {
        this.server = server;
        this.lost = lost;
        read(inside, this::toServer);
        read(outside, this::toClient);
    }

    private static DatagramSocket newSocket() throws IOException {
        DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        socket.setReceiveBufferSize(1 << 20);
        return socket;
    }

    InetSocketAddress address() {
        return (InetSocketAddress) inside.getLocalSocketAddress();
    }

    /** Datagrams to the former address are lost. */
    void changeAddress(String host) throws IOException {
        DatagramSocket former = outside;
        outside = new DatagramSocket(new InetSocketAddress(host, 0));
        read(outside, this::toClient);
        former.close();
    }

    private void toServer(DatagramPacket datagram) {
        client = datagram.getSocketAddress();
        if (!lost.contains(requests.incrementAndGet())) {
            carry(BadLink.Way.UP, outside, datagram, server);
        }
    }

    private void toClient(DatagramPacket datagram) {
        answers.add(datagram.getData()[0] & 0xFF);
        if (losses.getAndUpdate(left -> Math.max(0, left - 1)) == 0 && !lost.contains(-answers.size())) {
            carry(BadLink.Way.DOWN, inside, datagram, client);
        }
    }

    private void carry(BadLink.Way way, DatagramSocket from, DatagramPacket datagram, SocketAddress to) {
        if (link == null) {
            send(from, datagram, to);
        } else {
            link.carryDatagram(way, datagram.getLength(), () -> send(from, datagram, to));
        }
    }

    private static void send(DatagramSocket from, DatagramPacket datagram, SocketAddress to) {
        try {
            datagram.setSocketAddress(to);
            from.send(datagram);
        } catch (IOException expected) {
            // The socket has just been replaced, so the datagram is lost.
        }
    }

    private static void read(DatagramSocket socket, Consumer<DatagramPacket> next) {
        new Thread(() -> {
                    try {
                        while (true) {
                            DatagramPacket datagram = new DatagramPacket(new byte[2_048], 2_048);
                            socket.receive(datagram);
                            next.accept(datagram);
                        }
                    } catch (IOException expected) {
                        // The socket is closed.
                    }
                })
                .start();
    }

    @Override
    public void close() {
        inside.close();
        outside.close();
    }
}
