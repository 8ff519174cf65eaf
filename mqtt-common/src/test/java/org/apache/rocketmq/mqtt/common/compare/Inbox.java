// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.rocketmq.mqtt.common.compare.Action.Option;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.ClientSession;
import org.apache.rocketmq.mqtt.common.wire.PacketSocket;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;
import org.jspecify.annotations.Nullable;

/**
 * The receiving half of a client's session: it describes deliveries as events, and acknowledges them or withholds the
 * acknowledgements. Lives as long as its run.
 */
final class Inbox {

    private static final int MESSAGE_EXPIRY = 0x02;
    private static final int SUBSCRIPTION_ID = 0x0B;
    private static final int TOPIC_ALIAS = 0x23;
    private static final Map<Integer, String> PROPERTIES = Map.of(
            0x01, "format",
            0x02, "expiry",
            0x03, "content-type",
            0x08, "response-topic",
            0x09, "correlation",
            0x0B, "id",
            0x26, "user");

    /** More than any run takes. */
    private static final int EXPIRY_SLACK_SECONDS = 300;

    private final boolean mqtt5;
    private final Namespace names;
    private final Messages messages;
    private final Corrections corrections;

    /** For each message, the QoS that each matching filter allowed when it was published. */
    private final Map<Message, TreeSet<Integer>> allowedQos = new HashMap<>();

    private @Nullable Action withholding;
    private int mostWithheld;

    /** Messages with lower numbers may have been sent to a connection that did not read them, so DUP may be set. */
    private int firstSurelyUnsent;

    // valid for the session: the messages whose last acknowledgement the client has not sent, by packet ID
    private final Map<Integer, String> unfinished = new HashMap<>();

    /** Copies of the client's own retained messages that mosquitto is going to send against No Local. */
    private final List<Copy> ownRetained = new ArrayList<>();

    private final Set<Integer> discarded = new HashSet<>();
    Backlog backlog = new Backlog();

    // valid for the connection
    private final Map<String, String> aliases = new HashMap<>();
    private final List<Acknowledgement> withheld = new ArrayList<>();
    private final Set<Integer> awaitedReleases = new HashSet<>();

    private record Copy(Message message, int qos, List<String> subscriptionIds) {}

    private record Acknowledgement(int type, int packetId) {}

    Inbox(boolean mqtt5, Namespace names, Messages messages, Corrections corrections) {
        this.mqtt5 = mqtt5;
        this.names = names;
        this.messages = messages;
        this.corrections = corrections;
    }

    void newSession() {
        unfinished.clear();
        ownRetained.clear();
        discarded.clear();
        backlog = new Backlog();
        if (withholding != null) {
            backlog.withholds();
        }
        firstSurelyUnsent = 0;
    }

    /** @param missedPackets whether the server may have sent packets to the last connection that were not read */
    void newConnection(boolean missedPackets) {
        aliases.clear();
        withheld.clear();
        awaitedReleases.clear();
        ownRetained.removeIf(copy -> copy.qos() == 0);
        firstSurelyUnsent = missedPackets ? messages.size() : firstSurelyUnsent;
    }

    /** @param deaf whether the server may send the message to a connection that does not read */
    void published(Message message, Collection<Action> filters, boolean deaf) {
        TreeSet<Integer> allowed = new TreeSet<>();
        for (Action filter : filters) {
            if (filter.matches(message.action().topic())) {
                allowed.add(Math.min(filter.qos(), message.action().qos()));
                backlog.add(message);
            }
        }
        allowedQos.put(message, allowed);
        if (!mqtt5 && deaf && allowed.size() > 1 && allowed.first() == 0) {
            backlog.excuse(message, KnownDifference.OVERLAP_QOS);
        }
    }

    /** @param subscriptionId 0 for none */
    void expectOwnRetained(Message message, int qos, int subscriptionId) {
        ownRetained.add(new Copy(message, qos, subscriptionId == 0 ? List.of() : List.of("" + subscriptionId)));
    }

    void withhold(Action action) {
        withholding = action;
        backlog.withholds();
    }

    void acknowledge(PacketSocket link) {
        withholding = null;
        withheld.forEach(acknowledgement -> answer(acknowledgement, link));
        withheld.clear();
    }

    int mostWithheld() {
        return mostWithheld;
    }

    boolean awaitsRelease() {
        return !awaitedReleases.isEmpty() || !discarded.isEmpty();
    }

    Optional<Event> onPublish(ServerPacket packet, PacketSocket link) {
        int qos = (packet.flags() >> 1) & 3;
        boolean retain = (packet.flags() & 1) != 0;
        String sentTopic = packet.text();
        int packetId = qos > 0 ? packet.u16() : 0;
        Map<Integer, List<String>> properties = mqtt5 ? packet.properties() : new TreeMap<>();
        String topic = names.fromServer(resolve(sentTopic, properties.remove(TOPIC_ALIAS)));
        byte[] payload = packet.rest();
        Message message = messages.find(topic, payload).orElse(null);
        String subject = (message == null ? unknown(payload) : message.label()) + " " + topic;
        int number = message == null ? 0 : messages.number(message);
        if (retain
                && message != null
                && ownRetained.remove(new Copy(message, qos, properties.getOrDefault(SUBSCRIPTION_ID, List.of())))
                && corrections.make(KnownDifference.OWN_RETAINED)) {
            discard(qos, packetId, link);
            return Optional.empty();
        }

        KnownDifference excuse = message == null ? null : backlog.excuseOf(message);
        if (excuse != null) {
            corrections.setAside(excuse, subject + qos + retain + describe(properties));
            discard(qos, packetId, link);
            return Optional.empty();
        }

        String sameId = qos > 0 ? unfinished.put(packetId, subject) : null;
        boolean dupIsOpen = qos > 0 && sameId == null && number < firstSurelyUnsent;
        boolean recordedRetain = retain;
        List<Action> changes = mqtt5 && message != null ? backlog.filterChanges(topic) : List.of();
        if ((sameId != null || dupIsOpen) && changes.size() > 1) {
            corrections.setAside(
                    KnownDifference.OPTIONS_OF_RESEND, subject + retain + properties.remove(SUBSCRIPTION_ID));
            recordedRetain &= changes.stream().noneMatch(change -> change.has(Option.RETAIN_AS_PUBLISHED));
        }
        int recordedQos = message == null || retain ? qos : correctedQos(message, qos);
        String details = "qos=" + recordedQos
                + (recordedRetain ? " retain" : "")
                + ((packet.flags() & 8) != 0 && !dupIsOpen ? " dup" : "")
                + (sameId == null ? "" : sameId.equals(subject) ? " same-packet-id" : " packet-id-of " + sameId)
                + describe(properties);
        if (qos > 0) {
            answer(new Acknowledgement(ClientSession.answerTo(qos), packetId), link);
        }
        return Optional.of(new Event("PUBLISH", subject, details, number, sequences(message, recordedQos, retain)));
    }

    /** In both servers QoS 0 passes a full window. The gateway's retained messages take turns with those that wait. */
    private List<String> sequences(@Nullable Message message, int qos, boolean retain) {
        if (message == null) {
            return List.of();
        }
        List<String> sequences = new ArrayList<>();
        if (!backlog.mayFillWindow()) {
            sequences.add(message.action().topic());
        }
        if (!retain) { // retained messages of different topics have no order
            sequences.add(message.action().topic() + " " + qos);
            sequences.add(message.publisher() + " " + message.action().qos() + " " + qos);
        }
        return Collections.unmodifiableList(sequences);
    }

    /** Acknowledges a message even while others are withheld, so that it does not come again. */
    private void discard(int qos, int packetId, PacketSocket link) {
        unfinished.remove(packetId);
        if (qos > 0) {
            link.send(ClientPackets.acknowledgement(ClientSession.answerTo(qos), packetId));
        }
        if (qos == 2) {
            discarded.add(packetId);
        }
    }

    /** Returns an event unless the PUBREL answers a PUBREC of this connection. */
    Optional<Event> onRelease(ServerPacket packet, PacketSocket link) {
        int packetId = packet.u16();
        if (discarded.remove(packetId)) {
            link.send(ClientPackets.acknowledgement(ServerPacket.PUBCOMP, packetId));
            return Optional.empty();
        }
        int code = packet.reasonCode();
        boolean awaited = awaitedReleases.remove(packetId);
        String subject = unfinished.getOrDefault(packetId, "of no message");
        answer(new Acknowledgement(ServerPacket.PUBCOMP, packetId), link);
        return awaited && code == 0
                ? Optional.empty()
                : Optional.of(Event.unordered("PUBREL", subject, "code=" + code));
    }

    private void answer(Acknowledgement acknowledgement, PacketSocket link) {
        int type = acknowledgement.type();
        if (withholding != null && (type == ServerPacket.PUBCOMP || !withholding.has(Option.PUBCOMP))) {
            withheld.add(acknowledgement);
            mostWithheld = Math.max(mostWithheld, withheld.size());
            return;
        }
        link.send(ClientPackets.acknowledgement(type, acknowledgement.packetId()));
        if (type == ServerPacket.PUBREC) {
            awaitedReleases.add(acknowledgement.packetId());
        } else {
            unfinished.remove(acknowledgement.packetId());
        }
    }

    private int correctedQos(Message message, int qos) {
        TreeSet<Integer> allowed = allowedQos.getOrDefault(message, new TreeSet<>());
        boolean tooLow = !mqtt5 && allowed.contains(qos) && qos < allowed.last();
        return tooLow && corrections.make(KnownDifference.OVERLAP_QOS) ? allowed.last() : qos;
    }

    private String resolve(String topic, @Nullable List<String> alias) {
        if (alias == null) {
            return topic;
        }
        if (!topic.isEmpty()) {
            aliases.put(alias.get(0), topic);
        }
        return aliases.getOrDefault(alias.get(0), "unknown alias " + alias);
    }

    private static String unknown(byte[] payload) {
        return "'" + new String(payload, 0, Math.min(payload.length, 30), StandardCharsets.UTF_8) + "' of "
                + payload.length + " bytes, which was not published to";
    }

    private static String describe(Map<Integer, List<String>> properties) {
        StringBuilder text = new StringBuilder();
        properties.forEach((id, values) -> {
            long age = id == MESSAGE_EXPIRY ? ActionPackets.HOUR - Long.parseLong(values.get(0)) : -1;
            text.append(' ').append(PROPERTIES.getOrDefault(id, "property-" + id));
            text.append('=').append(age >= 0 && age < EXPIRY_SLACK_SECONDS ? "hour" : String.join(",", values));
        });
        return text.toString();
    }
}
