// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import org.apache.rocketmq.mqtt.cs.Bytes;
import tech.kwik.core.QuicClientConnection;
import tech.kwik.core.QuicStream;
import tech.kwik.core.cc.CongestionController;
import tech.kwik.core.impl.QuicClientConnectionImpl;
import tech.kwik.core.send.SenderImpl;
import tech.kwik.core.stream.SendBuffer;

/** A client with Kwik, which shares no code with Netty's QUIC. A read fails when the connection has been idle too long. */
final class KwikClient implements Closeable {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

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

    /** A close discards the rest. Kwik's statistics cannot tell, because they also count bytes that it sends again. */
    boolean isAllAcknowledged() throws IOException, ReflectiveOperationException {
        OutputStream out = stream.getOutputStream();
        if (!field(out, "sendBuffer", SendBuffer.class).isEmpty()) {
            out.write(new byte[0]); // Kwik can overlook a write that coincides with a retransmission
            return false;
        }
        CongestionController window =
                field(connection, "sender", SenderImpl.class).getCongestionController();
        return window.getBytesInFlight() == 0;
    }

    private static <T> T field(Object owner, String name, Class<T> type) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return type.cast(field.get(owner));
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
