// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.hostile;

import io.netty.channel.ChannelPipeline;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.apache.rocketmq.mqtt.common.hostile.ClientWrite;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.transport.Boundaries;
import org.apache.rocketmq.mqtt.cs.transport.Transport;
import org.apache.rocketmq.mqtt.cs.transport.Transports;

/** The protocols below MQTT, and how a client uses them. */
enum ClientTransport {
    /** MQTT directly over TCP. */
    TCP,
    /** In WebSocket frames. */
    WEBSOCKET,
    /** After the PROXY protocol header of a load balancer. */
    PROXY,
    /** In TLS records, after a handshake. */
    TLS,
    /** A ClientHello followed by unencrypted data, on a TLS listener. */
    TLS_HELLO;

    private static final String UPGRADE = String.join(
            "\r\n",
            "GET /mqtt HTTP/1.1",
            "Host: gateway",
            "Upgrade: websocket",
            "Connection: Upgrade",
            "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
            "Sec-WebSocket-Version: 13",
            "Sec-WebSocket-Protocol: mqtt",
            "",
            "");
    private static final String HEADER_1 = "PROXY TCP4 192.0.2.1 198.51.100.1 40000 1883\r\n";
    private static final String HEADER_2 = "0d0a0d0a000d0a515549540a2111000cc0000201c63364019c40075b";

    private static final int OPCODES = 16;
    private static final int MUTATED_PER = 4;

    /** Adds the handlers of the transport to a pipeline, like the server. */
    void addHandlers(ChannelPipeline pipeline, String next, int maxPacketSize) {
        Listener listener = Listener.tcp("mqtt", "127.0.0.1", 0);
        switch (this) {
            case TCP -> {}
            case WEBSOCKET ->
                transport(listener.withWebSocket("/mqtt"), maxPacketSize)
                        .addHandlers(
                                pipeline,
                                next,
                                new ConnectQueue(pipeline.channel().eventLoop(), change -> {}),
                                Boundaries::ofMqtt,
                                address -> true);
            case PROXY ->
                transport(listener, maxPacketSize).addProxyProtocol(pipeline, next, origin -> {
                    origin.put(pipeline.channel());
                    return true;
                });
            case TLS, TLS_HELLO -> TlsPair.ofGateway(pipeline, next);
        }
    }

    private static Transport transport(Listener listener, int maxPacketSize) {
        try (Transports transports =
                new Transports(Host.system(), List.of(listener), maxPacketSize, new CountingMeters())) {
            return transports.of(listener);
        }
    }

    /**
     * If the client reads nothing, TLS delays the end of such a connection by a time-out, which an embedded channel does not
     * run after it is closed.
     */
    boolean isEncrypted() {
        return this == TLS || this == TLS_HELLO;
    }

    /** Returns the writes of a client that sends this over the transport, sometimes with errors of the transport. */
    List<ClientWrite> wrap(List<ClientWrite> writes, Random random) {
        List<ClientWrite> wrap = new ArrayList<>();
        switch (this) {
            case TCP, TLS -> wrap.addAll(writes); // TlsClientWriter creates the records
            case WEBSOCKET -> {
                wrap.add(new ClientWrite(preamble(), 0));
                writes.forEach(piece -> wrap.add(new ClientWrite(frame(piece.bytes(), random), piece.packets())));
            }
            case PROXY -> {
                byte[] header =
                        random.nextBoolean() ? preamble() : HexFormat.of().parseHex(HEADER_2);
                wrap.add(new ClientWrite(header, 0));
                wrap.addAll(writes);
            }
            case TLS_HELLO -> {
                wrap.addAll(ClientHello.mutated(random));
                wrap.addAll(writes);
            }
        }
        if (this != TCP && this != TLS && random.nextInt(MUTATED_PER) == 0) {
            int at = random.nextInt(wrap.size());
            byte[] bytes = wrap.get(at).bytes();
            if (bytes.length > 0) {
                bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            }
            wrap.set(at, new ClientWrite(bytes, wrap.get(at).packets()));
        }
        return wrap;
    }

    /** Returns what a client sends before MQTT. */
    byte[] preamble() {
        return switch (this) {
            case TCP, TLS -> new byte[0];
            case WEBSOCKET -> UPGRADE.getBytes(StandardCharsets.US_ASCII);
            case PROXY -> HEADER_1.getBytes(StandardCharsets.US_ASCII);
            case TLS_HELLO -> ClientHello.valid();
        };
    }

    /** Returns a masked frame (RFC 6455 section 5.2), mostly binary, sometimes in two fragments with a ping between them. */
    private static byte[] frame(byte[] bytes, Random random) {
        if (random.nextInt(MUTATED_PER) == 0 && bytes.length > 1) {
            int half = random.nextInt(bytes.length);
            return Bytes.joined(
                    frame(0x02, Arrays.copyOf(bytes, half), random),
                    frame(0x89, new byte[random.nextInt(4)], random),
                    frame(0x80, Arrays.copyOfRange(bytes, half, bytes.length), random));
        }
        return frame(random.nextInt(50) == 0 ? 0x80 | random.nextInt(OPCODES) : 0x82, bytes, random);
    }

    private static byte[] frame(int firstByte, byte[] bytes, Random random) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(bytes.length + 14);
        out.write(firstByte);
        if (bytes.length < 126) {
            out.write(0x80 | bytes.length);
        } else if (bytes.length < 1 << 16) {
            out.write(0x80 | 126);
            out.writeBytes(Bytes.number(bytes.length));
        } else {
            out.write(0x80 | 127);
            out.writeBytes(
                    Bytes.joined(new byte[4], Bytes.number(bytes.length >>> 16), Bytes.number(bytes.length & 0xFFFF)));
        }
        byte[] mask = new byte[4];
        random.nextBytes(mask);
        out.writeBytes(mask);
        for (int i = 0; i < bytes.length; i++) {
            out.write(bytes[i] ^ mask[i % mask.length]);
        }
        return out.toByteArray();
    }
}
