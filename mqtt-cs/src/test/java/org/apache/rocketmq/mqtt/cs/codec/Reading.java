// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectPayload;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.jspecify.annotations.Nullable;

/**
 * What a decoder made of some bytes, in the same notation for the gateway's decoder and Netty's.
 *
 * @param packets descriptions of the decoded packets
 * @param refusal error that ended decoding; null if there was none
 */
record Reading(List<String> packets, @Nullable String refusal) {

    private static final Map<Dialect, String> PROTOCOLS = Map.of(
            Dialect.V3_1,
            "MQIsdp 3",
            Dialect.V3_1_1,
            "MQTT 4",
            Dialect.V5,
            "MQTT 5",
            Dialect.V3_1_BRIDGE,
            "bridge 3",
            Dialect.V3_1_1_BRIDGE,
            "bridge 4");

    private static final int LARGEST = 1 << 20;
    private static final int LONGEST_CLIENT_ID = 65_535;

    Reading {
        packets = List.copyOf(packets);
    }

    static Reading ours(byte[] sent) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline()
                .addLast(new PacketDecoder(Host.system(), channel, LARGEST, IncompletePackets.ofOneLoop(1, LARGEST)));
        channel.writeInbound(Unpooled.copiedBuffer(sent));
        List<String> packets = new ArrayList<>();
        String refusal = null;
        for (Object next = channel.readInbound(); next != null; next = channel.readInbound()) {
            if (next instanceof Fault fault) {
                refusal = fault.kind() + ": " + fault.detail();
            } else if (next instanceof Packet.UnsupportedConnect unsupported) {
                refusal = "protocol level " + unsupported.protocolLevel();
            } else {
                packets.add(told((Packet) next));
            }
        }
        channel.finishAndReleaseAll();
        return new Reading(packets, refusal);
    }

    static Reading nettys(byte[] sent) {
        EmbeddedChannel channel = new EmbeddedChannel(new MqttDecoder(LARGEST, LONGEST_CLIENT_ID));
        channel.writeInbound(Unpooled.copiedBuffer(sent));
        List<String> packets = new ArrayList<>();
        String refusal = null;
        for (Object next = channel.readInbound(); next != null; next = channel.readInbound()) {
            MqttMessage message = (MqttMessage) next;
            if (message.decoderResult().isFailure()) {
                refusal = String.valueOf(message.decoderResult().cause());
            } else {
                packets.add(told(message));
            }
            ReferenceCountUtil.release(message);
        }
        channel.finishAndReleaseAll();
        return new Reading(packets, refusal);
    }

    /**
     * Without the packets behind a second CONNECT, which is not allowed: Netty's decoder takes its version for them, the
     * gateway's does not.
     */
    Reading untilSecondConnect() {
        for (int i = 1; i < packets.size(); i++) {
            if (packets.get(i).startsWith("CONNECT ")) {
                return new Reading(packets.subList(0, i + 1), null);
            }
        }
        return this;
    }

    private static String told(Packet packet) {
        return switch (packet.type()) {
            case CONNECT -> told((Packet.Connect) packet);
            case PUBLISH -> {
                Packet.Publish publish = (Packet.Publish) packet;
                yield publish(
                                publish.qos().level(),
                                publish.dup(),
                                publish.retain(),
                                publish.packetId(),
                                publish.topic().value(),
                                publish.payload().bytes())
                        + PropertyText.of(publish.properties());
            }
            case PUBACK, PUBREC, PUBREL, PUBCOMP -> {
                Packet.Ack ack = (Packet.Ack) packet;
                yield ack.type() + " " + ack.packetId() + " " + ack.reasonCode();
            }
            case SUBSCRIBE -> {
                Packet.Subscribe subscribe = (Packet.Subscribe) packet;
                yield "SUBSCRIBE " + subscribe.packetId() + " "
                        + subscribe.requests().stream()
                                .map(request -> request.filter() + "@"
                                        + request.qos().level() + " "
                                        + request.options().noLocal() + " "
                                        + request.options().retainAsPublished() + " "
                                        + List.of(Subscription.RetainHandling.values())
                                                .indexOf(request.retained()) + " "
                                        + request.options().identifier())
                                .toList();
            }
            case UNSUBSCRIBE -> {
                Packet.Unsubscribe unsubscribe = (Packet.Unsubscribe) packet;
                yield "UNSUBSCRIBE " + unsubscribe.packetId() + " " + unsubscribe.filters();
            }
            default -> packet.type().toString();
        };
    }

    private static String told(Packet.Connect connect) {
        Will will = connect.will();
        Payload password = connect.login().password();
        return "CONNECT " + PROTOCOLS.get(connect.dialect()) + " "
                + connect.clientId() + " " + connect.cleanSession() + " " + connect.keepAliveSeconds() + " "
                + (will == null
                        ? null
                        : will.topic() + " " + hex(will.payload().bytes()) + " "
                                + will.qos().level() + " " + will.retain())
                + " " + connect.login().username() + " " + (password == null ? null : hex(password.bytes()))
                + (connect.dialect().isMqtt5() ? PropertyText.of(connect.properties()) : "");
    }

    private static String told(MqttMessage message) {
        return switch (message.fixedHeader().messageType()) {
            case CONNECT -> told((MqttConnectMessage) message);
            case PUBLISH -> {
                MqttPublishMessage publish = (MqttPublishMessage) message;
                int qos = publish.fixedHeader().qosLevel().value();
                yield publish(
                                qos,
                                publish.fixedHeader().isDup(),
                                publish.fixedHeader().isRetain(),
                                qos == 0 ? 0 : publish.variableHeader().packetId(),
                                publish.variableHeader().topicName(),
                                ByteBufUtil.getBytes(publish.payload()))
                        + PropertyText.ofMessage(publish.variableHeader().properties());
            }
            case SUBSCRIBE -> {
                MqttSubscribeMessage subscribe = (MqttSubscribeMessage) message;
                long identifier = PropertyText.number(
                        subscribe.idAndPropertiesVariableHeader().properties(), 0x0B);
                yield "SUBSCRIBE " + subscribe.variableHeader().messageId() + " "
                        + subscribe.payload().topicSubscriptions().stream()
                                .map(request -> request.topicFilter() + "@"
                                        + request.qualityOfService().value() + " "
                                        + request.option().isNoLocal() + " "
                                        + request.option().isRetainAsPublished() + " "
                                        + request.option().retainHandling().value() + " "
                                        + identifier)
                                .toList();
            }
            case UNSUBSCRIBE -> {
                MqttUnsubscribeMessage unsubscribe = (MqttUnsubscribeMessage) message;
                yield "UNSUBSCRIBE " + unsubscribe.variableHeader().messageId() + " "
                        + unsubscribe.payload().topics();
            }
            case PUBACK, PUBREC, PUBREL, PUBCOMP -> {
                MqttMessageIdVariableHeader header = (MqttMessageIdVariableHeader) message.variableHeader();
                int reasonCode = header instanceof MqttPubReplyMessageVariableHeader reply ? reply.reasonCode() : 0;
                yield message.fixedHeader().messageType() + " " + header.messageId() + " " + (reasonCode & 0xFF);
            }
            default ->
                message.variableHeader() instanceof MqttMessageIdVariableHeader id
                        ? message.fixedHeader().messageType() + " " + id.messageId()
                        : message.fixedHeader().messageType().toString();
        };
    }

    private static String told(MqttConnectMessage connect) {
        MqttConnectVariableHeader header = connect.variableHeader();
        MqttConnectPayload payload = connect.payload();
        String will = header.isWillFlag()
                ? payload.willTopic() + " " + hex(payload.willMessageInBytes()) + " " + header.willQos() + " "
                        + header.isWillRetain()
                : null;
        return "CONNECT " + header.name() + " " + header.version() + " " + payload.clientIdentifier() + " "
                + header.isCleanSession() + " " + header.keepAliveTimeSeconds() + " " + will + " " + payload.userName()
                + " " + (header.hasPassword() ? hex(payload.passwordInBytes()) : null)
                + (header.version() == 5 ? PropertyText.ofConnect(header.properties()) : "");
    }

    private static String publish(int qos, boolean dup, boolean retain, int id, String topic, byte[] payload) {
        return "PUBLISH q" + qos + " id=" + id + (dup ? " dup" : "") + (retain ? " retain" : "") + " " + topic + " "
                + hex(payload);
    }

    private static String hex(byte @Nullable [] bytes) {
        return bytes == null ? "null" : HexFormat.of().formatHex(bytes);
    }
}
