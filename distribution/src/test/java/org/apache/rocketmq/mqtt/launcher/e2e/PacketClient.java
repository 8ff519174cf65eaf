// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.apache.rocketmq.mqtt.common.wire.ServerPacket.AUTH;
import static org.apache.rocketmq.mqtt.common.wire.ServerPacket.CONNACK;
import static org.apache.rocketmq.mqtt.common.wire.ServerPacket.PUBACK;
import static org.apache.rocketmq.mqtt.common.wire.ServerPacket.PUBCOMP;
import static org.apache.rocketmq.mqtt.common.wire.ServerPacket.PUBLISH;
import static org.apache.rocketmq.mqtt.common.wire.ServerPacket.PUBREC;
import static org.apache.rocketmq.mqtt.common.wire.ServerPacket.PUBREL;
import static org.apache.rocketmq.mqtt.common.wire.ServerPacket.SUBACK;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.ClientSession;
import org.apache.rocketmq.mqtt.common.wire.PacketSocket;
import org.apache.rocketmq.mqtt.common.wire.PacketWriter;
import org.apache.rocketmq.mqtt.common.wire.Publication;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.jspecify.annotations.Nullable;

/** An MQTT client that reads one packet at a time, and only acknowledges when the test says so. For one thread. */
final class PacketClient implements Closeable {

    private static final int USER_AND_PASSWORD = 0xC0;
    private static final ClientPackets MQTT_3 = new ClientPackets(false);

    private final PacketSocket socket;
    private boolean isMqtt5;

    /**
     * A packet from the server.
     *
     * @param id packet id; 0 if it has none
     * @param text text for assertions, such as {@code PUBLISH qos=1 again a/b hello}
     */
    record Packet(int type, int qos, int id, String text) {}

    PacketClient(int port) throws IOException {
        socket = new PacketSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    }

    /** Connects with a persistent session. Returns the text of the CONNACK, as the next two methods do. */
    String resume(String clientId, String user, String password) throws IOException {
        return connect(clientId, false, null, user, password);
    }

    /** Connects with a clean session. */
    String begin(String clientId, String user, String password) throws IOException {
        return connect(clientId, true, null, user, password);
    }

    /** Connects with a clean session and a will with QoS 1. */
    String beginWithWill(String clientId, String user, String password, String topic, String payload)
            throws IOException {
        Publication will = new Publication(topic, 1, false, new PacketWriter(), Bytes.utf8(payload));
        return connect(clientId, true, will, user, password);
    }

    private String connect(String clientId, boolean clean, @Nullable Publication will, String... login)
            throws IOException {
        send(MQTT_3.connect(clientId, clean, 0, new PacketWriter(), will, login));
        return receive().text;
    }

    /** Connects with MQTT 5.0. Returns the text of the answer, a CONNACK or an AUTH. */
    String connect5(int flags, byte[] properties, byte[]... payload) throws IOException {
        isMqtt5 = true;
        send(Bytes.connect("MQTT", 5, flags, 0, properties, Bytes.joined(payload)));
        return receive().text;
    }

    /** Connects with MQTT 5.0 and a session that does not expire. */
    String resume5(String clientId, String user, String password) throws IOException {
        return connect5(
                USER_AND_PASSWORD,
                properties(Bytes.bytes(0x11, 0xFF, 0xFF, 0xFF, 0xFF)),
                Bytes.text(clientId),
                Bytes.text(user),
                Bytes.text(password));
    }

    /** The properties of a packet of MQTT 5.0, with their length. */
    static byte[] properties(byte[]... parts) {
        return new PacketWriter()
                .properties(true, new PacketWriter().raw(Bytes.joined(parts)))
                .bytes();
    }

    void send(byte[] packet) throws IOException {
        socket.sendNow(packet);
    }

    /** Returns the next packet. */
    Packet receive() throws IOException {
        ServerPacket packet = socket.receive();
        if (packet == null) {
            throw new EOFException("the server has closed the connection");
        }
        if (packet.type() == AUTH) {
            var _ = packet.reasonCode();
            return new Packet(AUTH, 0, 0, "AUTH" + readProperties(packet));
        }
        return packet.type() == PUBLISH ? publish(packet) : other(packet.type(), packet.rest());
    }

    private Packet publish(ServerPacket packet) {
        int qos = (packet.flags() >> 1) & 3;
        String topic = packet.text();
        int id = qos == 0 ? 0 : packet.u16();
        String properties = isMqtt5 ? readProperties(packet) : "";
        String payload = new String(packet.rest(), StandardCharsets.UTF_8);
        String flags = ((packet.flags() & 8) == 0 ? "" : "again ") + ((packet.flags() & 1) == 0 ? "" : "retained ");
        return new Packet(PUBLISH, qos, id, "PUBLISH qos=" + qos + " " + flags + topic + properties + " " + payload);
    }

    /** Shows the properties of a PUBLISH or AUTH, sorted by name, and user properties in their order. */
    private static String readProperties(ServerPacket packet) {
        Map<String, String> shown = new TreeMap<>();
        packet.propertiesAsText().forEach((id, values) -> {
            String last = values.get(values.size() - 1);
            switch (id) {
                case 0x01 -> shown.put("format", last);
                case 0x02 -> shown.put("expires", "" + !last.equals("0")); // the number depends on the time
                case 0x03 -> shown.put("type", last);
                case 0x08 -> shown.put("response", last);
                case 0x09 -> shown.put("correlation", last);
                case 0x0B -> shown.put("subscription", last);
                case 0x15 -> shown.put("method", last);
                case 0x16 -> shown.put("data", last);
                case 0x26 -> shown.put("user", String.join(",", values));
                default -> throw new AssertionError("property " + id + " (expected: one of PUBLISH or AUTH)");
            }
        });
        return shown.entrySet().stream().map(property -> " " + property).collect(Collectors.joining());
    }

    /** All other packets begin with a packet id or, for CONNACK, two bytes. */
    private static Packet other(int type, byte[] body) {
        int first = body[0] & 0xFF;
        int second = body[1] & 0xFF;
        String text = switch (type) {
            case CONNACK -> "CONNACK " + (first == 1 ? "session present " : "") + second;
            case PUBACK, PUBREC, PUBREL, PUBCOMP -> ServerPacket.name(type);
            case SUBACK -> "SUBACK " + body[body.length - 1];
            default -> "packet of type " + type;
        };
        return new Packet(type, 0, (first << 8) | second, text);
    }

    /** Sends what the server expects next after a PUBLISH, PUBREC or PUBREL. */
    void answer(Packet packet) throws IOException {
        if (packet.type == PUBLISH && packet.qos > 0) {
            send(ClientPackets.acknowledgement(ClientSession.answerTo(packet.qos), packet.id));
        } else if (packet.type == PUBREC || packet.type == PUBREL) {
            send(ClientPackets.acknowledgement(packet.type == PUBREC ? PUBREL : PUBCOMP, packet.id));
        }
    }

    /** Receives and acknowledges packets until one contains the text. */
    List<String> receiveUntil(Predicate<String> isLast) throws IOException {
        List<String> texts = new ArrayList<>();
        Packet packet;
        do {
            packet = receive();
            answer(packet);
            texts.add(packet.text);
        } while (!isLast.test(packet.text));
        return texts;
    }

    /** Returns the text of the SUBACK. */
    String subscribe(String filter, int qos) throws IOException {
        send(MQTT_3.subscribe(1, filter, qos));
        return receive().text;
    }

    /** Publishes at QoS 2 and returns when the server has the message. */
    void publish(String topic, String payload) throws IOException {
        publish(topic, payload, false);
    }

    /** Publishes a retained message with QoS 2. */
    void retain(String topic, String payload) throws IOException {
        publish(topic, payload, true);
    }

    private void publish(String topic, String payload, boolean retain) throws IOException {
        send(MQTT_3.publish(new Publication(topic, 2, retain, new PacketWriter(), Bytes.utf8(payload)), 1, false));
        receiveUntil("PUBCOMP"::equals);
    }

    /** Sends DISCONNECT, and waits until the server has closed the connection. */
    void leave() throws IOException {
        send(ClientPackets.disconnect());
        while (socket.receive() != null) {
            // what the server had sent before it read the DISCONNECT
        }
    }

    /** Closes the connection without DISCONNECT. */
    @Override
    public void close() throws IOException {
        socket.close();
    }
}
