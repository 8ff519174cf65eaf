// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.warmup;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;

/**
 * A blocking MQTT client that receives its own messages. It knows only the packets that it needs, all shorter than 128
 * bytes. Used by one thread.
 */
public final class WarmUpClient implements AutoCloseable {

    /** The connections of an {@link #exchange}. */
    public static final int CLIENTS = 2;

    private static final int MESSAGES_PER_ROUND = 10;
    private static final int CONNECT = 0x10;
    private static final int PUBLISH = 0x30;
    private static final int PUBACK = 0x40;
    private static final int SUBSCRIBE = 0x82;
    private static final int DISCONNECT = 0xE0;
    private static final int QOS_1 = 1;

    /** The trial run has the lowest priority, so it may get no processor for a long time. No start waits this long. */
    private static final int PATIENCE_MILLIS = 60_000;

    private static final int MQTT_5 = 5;

    private final Socket socket = new Socket();
    private final boolean hasProperties;
    private final String topic;
    private final DataInputStream in;
    private final OutputStream out;

    /** @param version 4 for MQTT 3.1.1, or 5 */
    private WarmUpClient(InetSocketAddress server, int version, String topic) throws IOException {
        this.hasProperties = version == MQTT_5;
        this.topic = topic;
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(PATIENCE_MILLIS);
            socket.connect(server, PATIENCE_MILLIS);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            out = socket.getOutputStream();
            send(CONNECT, body -> {
                body.writeUTF("MQTT");
                body.writeByte(version);
                body.writeByte(2); // clean session
                body.writeShort(60);
                writeProperties(body);
                body.writeUTF(topic);
            });
            receive();
            send(SUBSCRIBE, body -> {
                body.writeShort(1);
                writeProperties(body);
                body.writeUTF(topic);
                body.writeByte(QOS_1);
            });
            receive();
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Sends messages of both versions of MQTT through a server that accepts all clients.
     *
     * @param end ends the exchange early when it completes
     */
    public static void exchange(InetSocketAddress server, int rounds, CompletableFuture<Void> end) throws IOException {
        try (WarmUpClient older = new WarmUpClient(server, 4, "warm-up/4");
                WarmUpClient newer = new WarmUpClient(server, 5, "warm-up/5")) {
            for (int round = 0; round < rounds && !end.isDone(); round++) {
                older.publish(MESSAGES_PER_ROUND);
                newer.publish(MESSAGES_PER_ROUND);
                older.awaitAll(MESSAGES_PER_ROUND);
                newer.awaitAll(MESSAGES_PER_ROUND);
            }
        }
    }

    /** Publishes messages at QoS 1. {@link #awaitAll} has to follow. */
    private void publish(int messages) throws IOException {
        for (int i = 1; i <= messages; i++) {
            int packetId = i;
            send(PUBLISH | QOS_1 << 1, body -> {
                body.writeUTF(topic);
                body.writeShort(packetId);
                writeProperties(body);
                body.writeLong(packetId);
            });
        }
    }

    /** Returns when all messages are acknowledged and delivered. */
    private void awaitAll(int messages) throws IOException {
        for (int expected = 2 * messages; expected > 0; expected--) {
            receive();
        }
    }

    private void writeProperties(DataOutputStream body) throws IOException {
        if (hasProperties) {
            body.writeByte(0);
        }
    }

    /** Reads one packet, and acknowledges it if it is a message. */
    private void receive() throws IOException {
        int type = in.readUnsignedByte();
        byte[] body = new byte[in.readUnsignedByte()];
        in.readFully(body);
        if ((type & 0xF0) == PUBLISH) {
            int packetId = 2 + topic.length(); // after the topic and its length
            send(PUBACK, ack -> ack.write(body, packetId, 2));
        }
    }

    private interface Body {
        void writeTo(DataOutputStream body) throws IOException;
    }

    private void send(int type, Body body) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        body.writeTo(new DataOutputStream(content));
        ByteArrayOutputStream packet = new ByteArrayOutputStream();
        packet.write(type);
        packet.write(content.size());
        content.writeTo(packet);
        packet.writeTo(out);
    }

    /** Returns when the server has closed the connection. */
    @Override
    public void close() throws IOException {
        try (socket) {
            send(DISCONNECT, body -> {});
            in.readAllBytes();
        }
    }
}
