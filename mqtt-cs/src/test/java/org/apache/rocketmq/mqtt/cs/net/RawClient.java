// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.rocketmq.mqtt.cs.Bytes;

/** A socket that sends and receives bytes. */
public final class RawClient implements Closeable {

    private static final int PATIENCE_MILLIS = 20_000;

    private final Socket socket;
    private final OutputStream out;
    private final DataInputStream in;

    public RawClient(InetSocketAddress server) throws IOException {
        this(server, 0);
    }

    /** @param receiveBuffer size in bytes; 0: the default of the system */
    public RawClient(InetSocketAddress server, int receiveBuffer) throws IOException {
        this(connected(new Socket(), server, receiveBuffer));
    }

    private RawClient(Socket socket) throws IOException {
        this.socket = socket;
        out = socket.getOutputStream();
        in = new DataInputStream(socket.getInputStream());
    }

    private static <T extends Socket> T connected(T socket, InetSocketAddress server, int receiveBuffer)
            throws IOException {
        if (receiveBuffer > 0) {
            socket.setReceiveBufferSize(receiveBuffer);
        }
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(PATIENCE_MILLIS);
        socket.connect(server, PATIENCE_MILLIS);
        return socket;
    }

    /** Connects over TLS and completes the handshake. */
    static RawClient encrypted(InetSocketAddress server, SSLContext context, int receiveBuffer) throws IOException {
        return encrypted(server, context, receiveBuffer, "TLSv1.3", "TLSv1.2");
    }

    static RawClient encrypted(InetSocketAddress server, SSLContext context, int receiveBuffer, String... protocols)
            throws IOException {
        Socket plain = connected(new Socket(), server, receiveBuffer);
        return encrypted(plain, server, context, protocols);
    }

    private static RawClient encrypted(Socket plain, InetSocketAddress server, SSLContext context, String... protocols)
            throws IOException {
        SSLSocket socket = (SSLSocket)
                context.getSocketFactory().createSocket(plain, server.getHostString(), server.getPort(), true);
        socket.setEnabledProtocols(protocols);
        try {
            socket.startHandshake();
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        return new RawClient(socket);
    }

    /** Starts TLS on an open connection. */
    RawClient encrypt(InetSocketAddress server, SSLContext context) throws IOException {
        return encrypted(socket, server, context, "TLSv1.3", "TLSv1.2");
    }

    /** Returns the subject of the server's certificate. */
    String serverName() throws IOException {
        return ((X509Certificate) ((SSLSocket) socket).getSession().getPeerCertificates()[0])
                .getSubjectX500Principal()
                .getName();
    }

    static RawClient connected(InetSocketAddress server, String clientId) throws IOException {
        RawClient client = new RawClient(server);
        client.send(Bytes.connect(clientId));
        assertThat(client.receive(4)).isEqualTo("20020000");
        return client;
    }

    public void send(byte[]... packets) throws IOException {
        out.write(Bytes.joined(packets));
        out.flush();
    }

    /** Reads this number of bytes and returns them in hexadecimal. */
    public String receive(int count) throws IOException {
        return HexFormat.of().formatHex(in.readNBytes(count));
    }

    int receiveByte() throws IOException {
        return in.readUnsignedByte();
    }

    public byte[] receiveBytes(int count) throws IOException {
        byte[] bytes = new byte[count];
        in.readFully(bytes);
        return bytes;
    }

    /** Reads until the connection is closed. */
    public String receiveText() throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    }

    /** Reads a PUBLISH of QoS 0 and returns its payload. */
    String receivePublish() throws IOException {
        assertThat(in.readUnsignedByte()).isEqualTo(0x30);
        int length = 0;
        int shift = 0;
        int digit;
        do {
            digit = in.readUnsignedByte();
            length |= (digit & 0x7F) << shift;
            shift += 7;
        } while (digit >= 0x80);
        int topicLength = in.readUnsignedShort();
        in.skipNBytes(topicLength);
        return new String(in.readNBytes(length - 2 - topicLength), StandardCharsets.UTF_8);
    }

    void subscribe(String filter, int qos) throws IOException {
        send(Bytes.subscribe(1, filter, qos));
        assertThat(receive(5)).isEqualTo("90030001" + "0" + qos);
    }

    void ping() throws IOException {
        send(Bytes.pingReq());
        assertThat(receive(2)).isEqualTo("d000");
    }

    /** Whether the gateway closes the connection without sending anything. */
    public boolean isClosed() throws IOException {
        try {
            return in.read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }

    public void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    /** Shuts down the output; with TLS, by close_notify. */
    public void shutDownOutput() throws IOException {
        socket.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
