// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;

/**
 * Describes the packets that the gateway sends to an MQTT 5.0 client as text, such as {@code CONNACK 0x00 present},
 * {@code PUBLISH q1 id=3 a/b hello {contentType=text, user=k:v}}, {@code SUBACK 1 [0x00, 0x87]}, {@code PUBACK 7 0x00}.
 * An absent reason code is 0x00. Properties are in the order of their identifiers, equal ones in that of the packet.
 */
public final class PacketText5 {

    private final ServerPacket in;

    private PacketText5(ServerPacket in) {
        this.in = in;
    }

    /** Connects a client of MQTT 5.0 and reads the CONNACK. */
    public static TestClient connected(TestGateway gateway, byte[] connect) {
        TestClient client = gateway.open();
        client.send(connect);
        assertThat(received(client)).singleElement().asString().startsWith("CONNACK 0x00");
        return client;
    }

    /** Subscribes and reads the SUBACK. */
    public static void subscribe(TestClient client, String filter, int options, byte[]... properties) {
        client.send(Bytes5.subscribe(1, filter, options, properties));
        assertThat(received(client)).contains("SUBACK 1 [0x0" + (options & 3) + "]");
    }

    /** Packets since the last call. */
    public static List<String> received(TestClient client) {
        return describe(client.takenBytes());
    }

    /** @param packets whole packets */
    public static List<String> describe(byte[] packets) {
        ByteBuffer all = ByteBuffer.wrap(packets);
        List<String> described = new ArrayList<>();
        while (all.hasRemaining()) {
            described.add(
                    new PacketText5(Objects.requireNonNull(ServerPacket.take(all), "a partial packet")).describe());
        }
        return described;
    }

    private String describe() {
        String type = ServerPacket.name(in.type());
        String described = type
                + switch (type) {
                    case "CONNACK" -> connAck();
                    case "PUBLISH" -> publish(in.flags());
                    case "PUBACK", "PUBREC", "PUBREL", "PUBCOMP" -> " " + in.u16() + reasonCode() + properties();
                    case "SUBACK", "UNSUBACK" -> codes();
                    case "DISCONNECT", "AUTH" -> reasonCode() + properties();
                    case "PINGRESP" -> "";
                    default -> throw new AssertionError(type + " from the gateway");
                };
        assertThat(in.body().remaining()).as("bytes behind " + described).isZero();
        return described;
    }

    private String connAck() {
        int flags = in.u8();
        assertThat(flags).as("flags of CONNACK").isBetween(0, 1);
        return reasonCode() + (flags == 1 ? " present" : "") + properties();
    }

    private String publish(int flags) {
        int qos = flags >> 1 & 3;
        String topic = in.text();
        String id = qos == 0 ? "" : " id=" + in.u16();
        String properties = properties();
        return " q" + qos + id + ((flags & 8) == 0 ? "" : " dup") + ((flags & 1) == 0 ? "" : " retain") + " " + topic
                + " " + new String(in.rest(), StandardCharsets.UTF_8) + properties;
    }

    private String codes() {
        String id = " " + in.u16();
        String properties = properties();
        List<String> codes = new ArrayList<>();
        while (in.body().hasRemaining()) {
            codes.add(reasonCode().trim());
        }
        return id + " " + codes + properties;
    }

    private String reasonCode() {
        return String.format(" 0x%02X", in.reasonCode());
    }

    private String properties() {
        if (!in.body().hasRemaining()) {
            return "";
        }
        List<String> inOrder = new ArrayList<>();
        in.propertiesAsText().forEach((id, values) -> values.forEach(value -> inOrder.add(nameOf(id) + "=" + value)));
        return inOrder.isEmpty() ? "" : " {" + String.join(", ", inOrder) + "}";
    }

    private static String nameOf(int identifier) {
        return switch (identifier) {
            case 0x01 -> "payloadFormat";
            case 0x02 -> "messageExpiry";
            case 0x03 -> "contentType";
            case 0x08 -> "responseTopic";
            case 0x09 -> "correlationData";
            case 0x0B -> "subscriptionIdentifier";
            case 0x11 -> "sessionExpiry";
            case 0x12 -> "assignedClientIdentifier";
            case 0x13 -> "serverKeepAlive";
            case 0x15 -> "authenticationMethod";
            case 0x16 -> "authenticationData";
            case 0x1A -> "responseInformation";
            case 0x1C -> "serverReference";
            case 0x1F -> "reasonString";
            case 0x21 -> "receiveMaximum";
            case 0x22 -> "topicAliasMaximum";
            case 0x23 -> "topicAlias";
            case 0x24 -> "maximumQos";
            case 0x25 -> "retainAvailable";
            case 0x26 -> "user";
            case 0x27 -> "maximumPacketSize";
            case 0x28 -> "wildcardSubscriptionAvailable";
            case 0x29 -> "subscriptionIdentifiersAvailable";
            case 0x2A -> "sharedSubscriptionAvailable";
            default -> throw new AssertionError("property " + identifier + " from the gateway");
        };
    }
}
