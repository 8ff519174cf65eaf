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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.jspecify.annotations.Nullable;

/**
 * A blocking MQTT client that subscribes to one topic. It knows only the packets that it needs, all shorter than 16 KB.
 * Used by one thread.
 */
public final class WarmUpClient implements AutoCloseable {

    /** The connections of an {@link #exchange}: four that stay, and one that returns while its last one ends. */
    public static final int CONNECTIONS = 6;

    private static final int CLIENTS = 4;
    private static final int ROUNDS_PER_RETURN = 4;
    private static final int RETURNING_DEVICES = 4;

    private static final int ROUNDS_PER_BURST = 16;
    private static final int BURST = 8;
    private static final int PAYLOAD_BYTES = 256;
    private static final int CONNECT = 0x10;
    private static final int PUBLISH = 0x30;
    private static final int PUBACK = 0x40;
    private static final int SUBSCRIBE = 0x82;
    private static final int DISCONNECT = 0xE0;
    private static final int QOS_1 = 1;
    private static final int RETAIN = 1;
    private static final int CLEAN = 0x02;
    private static final int RETAINED_WILL = 0x2C;

    /** The trial run has the lowest priority, so it may get no processor for a long time. No start waits this long. */
    private static final int PATIENCE_MILLIS = 60_000;

    private static final int MQTT_3_1_1 = 4;
    private static final int MQTT_5 = 5;

    /** In a byte of the remaining length: another byte follows. */
    private static final int MORE = 128;

    private final Socket socket = new Socket();
    private final boolean hasProperties;
    private final String topic;
    private final DataInputStream in;
    private final OutputStream out;

    /** @param willTopic null for a clean session; otherwise the session is stored, and the will retained */
    private WarmUpClient(InetSocketAddress server, int version, String topic, @Nullable String willTopic)
            throws IOException {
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
                body.writeByte(willTopic == null ? CLEAN : RETAINED_WILL);
                body.writeShort(60);
                writeProperties(body);
                body.writeUTF(topic);
                if (willTopic != null) {
                    body.writeUTF(willTopic);
                    body.writeUTF("offline");
                }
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
     * Sends messages of both versions of MQTT through a server that accepts all clients. In each round, each client
     * publishes to the next one: mostly one message, as devices do, and sometimes a burst, which takes another path.
     * In between, devices with stored sessions connect and lose their links, as in a fleet that returns.
     *
     * @param end ends the exchange early when it completes
     */
    public static void exchange(Host host, InetSocketAddress server, int rounds, CompletableFuture<Void> end)
            throws IOException {
        String prefix = "warm-up/" + Long.toHexString(host.nanos()) + "/";
        try (WarmUpClient first = new WarmUpClient(server, MQTT_3_1_1, prefix + 0, null);
                WarmUpClient second = new WarmUpClient(server, MQTT_3_1_1, prefix + 1, null);
                WarmUpClient third = new WarmUpClient(server, MQTT_5, prefix + 2, null);
                WarmUpClient fourth = new WarmUpClient(server, MQTT_5, prefix + 3, null)) {
            List<WarmUpClient> clients = List.of(first, second, third, fourth);
            for (int round = 1; round <= rounds && !end.isDone(); round++) {
                int messages = round % ROUNDS_PER_BURST == 0 ? BURST : 1;
                for (int i = 0; i < CLIENTS; i++) {
                    clients.get(i).publish(clients.get((i + 1) % CLIENTS).topic, messages, 0);
                }
                for (WarmUpClient client : clients) {
                    client.awaitAll(messages);
                }
                if (round % ROUNDS_PER_RETURN == 0) {
                    first.watchReturn(server, prefix + "device-" + round / ROUNDS_PER_RETURN % RETURNING_DEVICES);
                }
            }
        }
    }

    /** Returns when this client has got the state that the device retains, and then its will. */
    private void watchReturn(InetSocketAddress server, String name) throws IOException {
        WarmUpClient device = new WarmUpClient(server, MQTT_3_1_1, name, topic);
        try (device.socket) {
            device.publish(topic, 1, RETAIN);
            device.receive();
            receive();
        }
        receive();
    }

    /** Publishes messages at QoS 1. {@link #awaitAll} has to follow. */
    private void publish(String target, int messages, int flags) throws IOException {
        for (int i = 1; i <= messages; i++) {
            int packetId = i;
            send(PUBLISH | QOS_1 << 1 | flags, body -> {
                body.writeUTF(target);
                body.writeShort(packetId);
                writeProperties(body);
                body.write(new byte[PAYLOAD_BYTES]);
            });
        }
    }

    /** Returns when so many messages are acknowledged, and as many have arrived. */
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
        int length = in.readUnsignedByte();
        byte[] body = new byte[length < MORE ? length : length - MORE + MORE * in.readUnsignedByte()];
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
        int length = content.size();
        if (length >= MORE) {
            packet.write(length % MORE + MORE);
            length /= MORE;
        }
        packet.write(length);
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
