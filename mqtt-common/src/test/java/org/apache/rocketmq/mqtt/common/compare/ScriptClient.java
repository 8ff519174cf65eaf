// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.ClientSession;
import org.apache.rocketmq.mqtt.common.wire.PacketSocket;
import org.apache.rocketmq.mqtt.common.wire.PacketWriter;
import org.apache.rocketmq.mqtt.common.wire.Publication;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;
import org.jspecify.annotations.Nullable;

/** One connection of a script. It reads only while a method waits for a packet. One thread uses it at a time. */
final class ScriptClient {

    static final String END = "end";

    private static final int RECEIVE_BUFFER_BYTES = 64 * 1_024;

    private final InetSocketAddress server;
    private final String id;
    private final ClientPackets packets;
    private final PacketWriter properties = new PacketWriter();
    private final Queue<Received> received = new ArrayDeque<>();
    private @Nullable PacketSocket socket;
    private @Nullable Publication will;
    private boolean clean = true;
    private int keepAlive = 600;
    private int packetId;
    private String answer = "";

    /** @param label the payload without its padding, with a note if it has DUP */
    record Received(
            String topic,
            boolean retain,
            String label,
            int size,
            int qos,
            int packetId,
            Map<Integer, List<String>> properties) {}

    ScriptClient(InetSocketAddress server, String id, boolean mqtt5) {
        this.server = server;
        this.id = id;
        this.packets = new ClientPackets(mqtt5);
    }

    ScriptClient keepAlive(int seconds) {
        keepAlive = seconds;
        return this;
    }

    ScriptClient persistent() {
        return expiresAfter(ActionPackets.HOUR);
    }

    ScriptClient expiresAfter(int seconds) {
        clean = false;
        properties.u8(0x11).u32(seconds);
        return this;
    }

    ScriptClient receiveMaximum(int messages) {
        properties.u8(0x21).u16(messages);
        return this;
    }

    ScriptClient maximumPacketSize(int bytes) {
        properties.u8(0x27).u32(bytes);
        return this;
    }

    ScriptClient will(String topic, int delaySeconds) {
        will = new Publication(
                topic, 1, false, new PacketWriter().u8(PacketWriter.WILL_DELAY).u32(delaySeconds), utf8("will"));
        return this;
    }

    ScriptClient retainedWill(String topic, String payload, int qos) {
        will = new Publication(topic, qos, true, new PacketWriter(), utf8(payload));
        return this;
    }

    ScriptClient connect() throws IOException {
        socket = new PacketSocket(server, RECEIVE_BUFFER_BYTES);
        send(packets.connect(id, clean, keepAlive, properties, will));
        ServerPacket connAck = await(ServerPacket.CONNACK);
        boolean isPresent = connAck.u8() == 1;
        int code = connAck.u8();
        answer = code != 0 ? "refused " + code : isPresent ? "session present" : "new session";
        return this;
    }

    /** The last CONNACK or SUBACK. */
    String answer() {
        return answer;
    }

    ScriptClient subscribe(String filter, int options) throws IOException {
        return subscribe(List.of(filter), options);
    }

    ScriptClient subscribe(List<String> filters, int options) throws IOException {
        send(packets.subscribe(
                ++packetId,
                0,
                filters.stream()
                        .map(filter -> new ClientPackets.Filter(filter, options))
                        .toList()));
        ServerPacket subAck = await(ServerPacket.SUBACK);
        subAck.u16();
        propertiesOf(subAck);
        answer = Stream.generate(subAck::u8)
                .limit(filters.size())
                .distinct()
                .map(Integer::toHexString)
                .collect(Collectors.joining(" ", "SUBACK ", ""));
        return this;
    }

    ScriptClient unsubscribe(String filter) throws IOException {
        send(packets.unsubscribe(++packetId, List.of(filter)));
        await(ServerPacket.UNSUBACK);
        return this;
    }

    ScriptClient publish(String topic, String payload, int qos) throws IOException {
        return publish(topic, payload, qos, false, 0);
    }

    /** @param expirySeconds 0: none */
    ScriptClient publish(String topic, String payload, int qos, boolean retain, int expirySeconds) throws IOException {
        sendPublish(topic, payload, qos, retain, expirySeconds);
        finishPublish(qos);
        return this;
    }

    /** Publishes the numbers from 1, padded to a size. With QoS 1, it sends all before it reads an acknowledgement. */
    ScriptClient publishNumbers(String topic, int count, int qos, int size) throws IOException {
        for (int i = 1; i <= count; i++) {
            String number = Integer.toString(i);
            sendPublish(topic, number + " ".repeat(Math.max(0, size - number.length())), qos, false, 0);
            if (qos == 2) {
                finishPublish(qos);
            }
        }
        for (int i = 0; qos == 1 && i < count; i++) {
            finishPublish(qos);
        }
        return this;
    }

    void sendPublish(String topic, String payload, int qos, boolean retain, int expirySeconds) throws IOException {
        PacketWriter expiry = new PacketWriter().seconds(PacketWriter.MESSAGE_EXPIRY, expirySeconds);
        send(packets.publish(
                new Publication(topic, qos, retain, expiry, utf8(payload)), qos > 0 ? ++packetId : 0, false));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    void finishPublish(int qos) throws IOException {
        if (qos == 1) {
            await(ServerPacket.PUBACK);
        } else if (qos == 2) {
            release();
            await(ServerPacket.PUBCOMP);
        }
    }

    /** Answers the next PUBREC. */
    void release() throws IOException {
        send(ClientPackets.acknowledgement(
                ServerPacket.PUBREL, await(ServerPacket.PUBREC).u16()));
    }

    ScriptClient ping() throws IOException {
        send(ClientPackets.ping());
        await(ServerPacket.PINGRESP);
        return this;
    }

    /** The next message, which is not acknowledged. */
    Received receive() throws IOException {
        awaitMessages(1);
        return received.remove();
    }

    /** Reads until this many messages are not taken. */
    void awaitMessages(int count) throws IOException {
        while (received.size() < count) {
            await(ServerPacket.PUBLISH);
        }
    }

    /** The next message, which is acknowledged. */
    Received take() throws IOException {
        Received message = receive();
        acknowledge(message);
        return message;
    }

    List<String> take(int count) throws IOException {
        List<String> labels = new ArrayList<>();
        while (labels.size() < count) {
            labels.add(take().label());
        }
        return labels;
    }

    void acknowledge(Received message) throws IOException {
        if (message.qos() > 0) {
            send(ClientPackets.acknowledgement(ClientSession.answerTo(message.qos()), message.packetId()));
        }
    }

    List<String> takeUntilEnd() throws IOException {
        List<String> labels = new ArrayList<>();
        for (String label = take().label(); !label.equals(END); label = take().label()) {
            labels.add(label);
        }
        return labels;
    }

    /** The number of messages that the server has sent before its answer to a ping, and that are not taken. */
    int waiting() throws IOException {
        return ping().arrived();
    }

    /** The number of messages that are read and not taken. */
    int arrived() {
        return received.size();
    }

    /** Ends the connection without DISCONNECT, and returns when the server has seen that. */
    void drop() throws IOException {
        socket().shutdownOutput();
        awaitClose();
    }

    void disconnect() throws IOException {
        send(ClientPackets.disconnect());
        awaitClose();
    }

    /** Does not wait for the server. */
    void disconnectAndClose() throws IOException {
        send(ClientPackets.disconnect());
        close();
    }

    void disconnect(int sessionExpirySeconds) throws IOException {
        send(packets.disconnect(0, sessionExpirySeconds));
        awaitClose();
    }

    /** Returns how the server has ended the connection. */
    String awaitClose() throws IOException {
        String how = "closed";
        for (ServerPacket packet = socket().receive(); packet != null; packet = socket().receive()) {
            if (packet.type() == ServerPacket.DISCONNECT) {
                how = "DISCONNECT " + Integer.toHexString(packet.reasonCode());
            }
        }
        return how;
    }

    private ServerPacket await(int type) throws IOException {
        while (true) {
            ServerPacket packet = socket().receive();
            if (packet == null) {
                throw new EOFException(id + " was closed (expected: " + ServerPacket.name(type) + ")");
            } else if (packet.type() == ServerPacket.PUBLISH) {
                received.add(messageOf(packet));
            } else if (packet.type() == ServerPacket.PUBREL) {
                send(ClientPackets.acknowledgement(ServerPacket.PUBCOMP, packet.u16()));
            } else if (packet.type() != type) {
                throw new IOException(id + " got " + ServerPacket.name(packet.type()) + " "
                        + HexFormat.of().formatHex(packet.rest()) + " (expected: " + ServerPacket.name(type) + ")");
            }
            if (packet.type() == type) {
                return packet;
            }
        }
    }

    private Received messageOf(ServerPacket publish) {
        int qos = (publish.flags() >> 1) & 3;
        String topic = publish.text();
        int messageId = qos > 0 ? publish.u16() : 0;
        Map<Integer, List<String>> all = propertiesOf(publish);
        byte[] payload = publish.rest();
        String label = new String(payload, StandardCharsets.UTF_8).stripTrailing()
                + ((publish.flags() & 8) == 0 ? "" : " DUP");
        return new Received(topic, (publish.flags() & 1) != 0, label, payload.length, qos, messageId, all);
    }

    private Map<Integer, List<String>> propertiesOf(ServerPacket packet) {
        return packets.mqtt5() ? packet.properties() : Map.of();
    }

    private PacketSocket socket() {
        return Objects.requireNonNull(socket, "not connected");
    }

    private void send(byte[] packet) throws IOException {
        socket().sendNow(packet);
    }

    void close() {
        if (socket != null) {
            socket.close();
        }
    }
}
