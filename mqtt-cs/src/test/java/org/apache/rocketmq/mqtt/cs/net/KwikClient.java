// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.cs.Bytes;
import tech.kwik.core.QuicClientConnection;
import tech.kwik.core.QuicStream;
import tech.kwik.core.impl.QuicClientConnectionImpl;

/** A client with Kwik, which shares no code with Netty's QUIC. A read fails when the connection has been idle too long. */
final class KwikClient implements Closeable {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Duration WITHOUT_RETRANSMISSION = Duration.ofMillis(500);

    private static final int FRAME_BYTES = 1_000;

    static {
        // On the loopback interface a round trip can take 0 ms, which an assertion of Kwik does not expect.
        KwikClient.class.getClassLoader().setPackageAssertionStatus("tech.kwik", false);
    }

    final QuicClientConnectionImpl connection;
    final QuicStream stream;
    final DataInputStream in;

    KwikClient(InetSocketAddress server) throws IOException {
        this(builder(server));
    }

    KwikClient(QuicClientConnection.Builder builder) throws IOException {
        connection = (QuicClientConnectionImpl) builder.build();
        connection.connect();
        stream = connection.createStream(true);
        in = new DataInputStream(stream.getInputStream());
    }

    static QuicClientConnection.Builder builder(InetSocketAddress server) {
        return QuicClientConnection.newBuilder()
                .host("localhost")
                .proxy("127.0.0.1")
                .port(server.getPort())
                .socketFactory(to -> new PatientSocket(to))
                .applicationProtocol("mqtt")
                .connectTimeout(PATIENCE)
                .maxIdleTimeout(PATIENCE)
                .noServerCertificateCheck();
    }

    /** Kwik fails if a Retry arrives before the connecting thread waits for the handshake. */
    @SuppressWarnings("ThreadPriorityCheck")
    private static final class PatientSocket extends DatagramSocket {
        private final Thread connecting = Thread.currentThread();
        private boolean isFirst = true;

        PatientSocket(InetAddress address) throws SocketException {
            super(0, address);
        }

        @Override
        public void receive(DatagramPacket datagram) throws IOException {
            super.receive(datagram);
            while (isFirst && connecting.getState() != Thread.State.TIMED_WAITING && !isClosed()) {
                Thread.yield();
            }
            isFirst = false;
        }
    }

    KwikClient login(byte[] connect) throws IOException {
        send(connect);
        expect(Bytes.bytes(0x20, 2, 0, 0));
        return this;
    }

    void subscribe(String filter, int qos) throws IOException {
        send(Bytes.subscribe(1, filter, qos));
        expect(Bytes.bytes(0x90, 3, 0, 1, qos));
    }

    /** Kwik can stall after the first frame of a larger write, if its sender overtakes the writing thread. */
    void send(byte[]... packets) throws IOException {
        byte[] bytes = Bytes.joined(packets);
        for (int from = 0; from < bytes.length; from += FRAME_BYTES) {
            stream.getOutputStream().write(bytes, from, Math.min(FRAME_BYTES, bytes.length - from));
        }
    }

    /**
     * Returns when Kwik has sent these bytes, and has stopped sending lost ones again, which a close would discard. It
     * does not tell which bytes are acknowledged.
     */
    void awaitSent(int bytes) {
        AtomicLong before = new AtomicLong();
        await().during(WITHOUT_RETRANSMISSION).until(() -> {
            stream.getOutputStream().write(new byte[0]); // Kwik can overlook a write during a retransmission
            long sent = connection.getStats().dataBytesSent();
            return before.getAndSet(sent) == sent && sent >= bytes;
        });
    }

    void expect(byte[] bytes) throws IOException {
        assertThat(in.readNBytes(bytes.length)).isEqualTo(bytes);
    }

    void ping() throws IOException {
        send(Bytes.pingReq());
        expect(Bytes.bytes(0xD0, 0));
    }

    String serverName() {
        return connection
                .getServerCertificateChain()
                .get(0)
                .getSubjectX500Principal()
                .getName();
    }

    @Override
    public void close() {
        connection.close();
    }
}
