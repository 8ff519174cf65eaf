// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.List;
import org.apache.rocketmq.mqtt.common.compare.Action.Option;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.PacketWriter;
import org.apache.rocketmq.mqtt.common.wire.Publication;
import org.jspecify.annotations.Nullable;

/** The packets for the actions of a program. */
final class ActionPackets {

    static final int HOUR = 3_600;
    static final int ALIASES = 3;

    private ActionPackets() {}

    static byte[] connect(Namespace names, String client, Action connect, @Nullable Message will) {
        boolean mqtt5 = Step.isMqtt5(client);
        PacketWriter properties = new PacketWriter();
        if (connect.has(Option.PERSISTENT)) {
            properties.u8(0x11).u32(HOUR);
        }
        if (connect.has(Option.RECEIVE_MAXIMUM)) {
            properties.u8(0x21).u16(connect.get(Option.RECEIVE_MAXIMUM));
        }
        if (connect.has(Option.ALIASES)) {
            properties.u8(0x22).u16(ALIASES);
        }
        boolean clean = !connect.has(mqtt5 ? Option.RESUME : Option.PERSISTENT);
        Publication last = will == null
                ? null
                : publication(names, will, names.toServer(will.action().topic()));
        return new ClientPackets(mqtt5).connect(names.clientId(client), clean, 600, properties, last);
    }

    /**
     * @param topic as it is sent: empty if the alias is known
     * @param alias 0 for none
     */
    static byte[] publish(Namespace names, Message message, String topic, int alias, int packetId, boolean dup) {
        Publication publication = publication(names, message, topic);
        if (alias > 0) {
            publication.properties().u8(PacketWriter.TOPIC_ALIAS).u16(alias);
        }
        return new ClientPackets(Step.isMqtt5(message.publisher())).publish(publication, packetId, dup);
    }

    private static Publication publication(Namespace names, Message message, String topic) {
        Action action = message.action();
        PacketWriter properties = new PacketWriter();
        if (action.has(Option.TEXT)) {
            properties.u8(0x01).u8(1).u8(0x03).text("text/plain; ä");
        } else if (action.has(Option.BINARY)) {
            properties.u8(0x01).u8(0);
        }
        if (action.has(Option.EXPIRY)) {
            properties.u8(0x02).u32(HOUR);
        }
        if (action.has(Option.REQUEST)) {
            properties.u8(0x08).text("answers/" + message.label()).u8(0x09).binary(new byte[] {0, -1, 2});
        }
        if (action.has(Option.USER_PROPERTIES)) {
            properties.u8(0x26).text("z").text(message.label());
            properties.u8(0x26).text("a").text("");
            properties.u8(0x26).text("z").text("\"é\"");
        }
        return new Publication(topic, action.qos(), action.has(Option.RETAIN), properties, message.payload(names));
    }

    /** The first filter decides the Subscription Identifier. */
    static byte[] subscribe(Namespace names, boolean mqtt5, int packetId, List<Action> filters) {
        List<ClientPackets.Filter> all = filters.stream()
                .map(filter -> new ClientPackets.Filter(
                        names.toServer(filter.topic()),
                        filter.qos()
                                | (filter.get(Option.NO_LOCAL) << 2)
                                | (filter.get(Option.RETAIN_AS_PUBLISHED) << 3)
                                | (filter.get(Option.RETAIN_HANDLING) << 4)))
                .toList();
        return new ClientPackets(mqtt5).subscribe(packetId, filters.get(0).get(Option.ID), all);
    }

    static byte[] unsubscribe(Namespace names, boolean mqtt5, int packetId, List<Action> filters) {
        List<String> all =
                filters.stream().map(filter -> names.toServer(filter.topic())).toList();
        return new ClientPackets(mqtt5).unsubscribe(packetId, all);
    }

    static byte[] disconnect(Action disconnect) {
        int code = disconnect.has(Option.WITH_WILL) ? 0x04 : 0;
        if (disconnect.has(Option.END_SESSION)) {
            return new ClientPackets(true).disconnect(code, 0);
        }
        return code == 0
                ? ClientPackets.disconnect()
                : new PacketWriter().u8(code).packet(0xE0);
    }
}
