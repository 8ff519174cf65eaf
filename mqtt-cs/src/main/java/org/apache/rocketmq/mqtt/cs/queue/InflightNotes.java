// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.group.Death;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;

/**
 * What the session of a named queue stores about its messages in flight, for the next holder. A queue publishes nothing
 * with QoS 2, so the notes take the place of the keys of received messages. Event loop only; ends with the session.
 */
final class InflightNotes {
    private static final String UNSEEN = "unseen";

    private final SessionWriter writer;

    /** By packet id. Each begins with the log position, since a message that a broker has deleted leaves its note behind. */
    private final Map<Integer, String> notes;

    InflightNotes(SessionWriter writer, SessionState stored) {
        this.writer = writer;
        this.notes = new HashMap<>(stored.received());
    }

    /** A consumer has returned the message. */
    void returned(GroupMessage message) {
        put(message, Integer.toString(message.returns()));
    }

    int returnsOf(int packetId, Delivery.Queued source) {
        String note = find(packetId, source);
        return !note.isEmpty() && Character.isDigit(note.charAt(0)) ? Integer.parseInt(note) : 0;
    }

    /** No consumer has had the message. */
    void unseen(GroupMessage message) {
        put(message, UNSEEN);
    }

    /** Removes these notes, because this holder may deliver the messages. */
    Set<Delivery.Source> takeUnseen(List<Delivery> inflight) {
        Set<Delivery.Source> unseen = new HashSet<>();
        for (Delivery each : inflight) {
            if (find(each.packetId(), (Delivery.Queued) each.source()).equals(UNSEEN)) {
                unseen.add(each.source());
                remove(each.packetId());
            }
        }
        return unseen;
    }

    /** A stored death without a note is a rejection. */
    void died(GroupMessage message, Death death) {
        if (death != Death.REJECTED) {
            put(message, death.name());
        }
    }

    Death deathOf(int packetId, Delivery.Queued source) {
        String note = find(packetId, source);
        return Stream.of(Death.values())
                .filter(each -> each.name().equals(note))
                .findAny()
                .orElse(Death.REJECTED);
    }

    private void put(GroupMessage message, String text) {
        String note = prefixOf(message.source()) + text;
        notes.put(message.packetId(), note);
        writer.add(new SessionChange.Received(message.packetId(), note));
    }

    private String find(int packetId, Delivery.Queued source) {
        String note = notes.getOrDefault(packetId, "");
        String prefix = prefixOf(source);
        return note.startsWith(prefix) ? note.substring(prefix.length()) : "";
    }

    private static String prefixOf(Delivery.Queued source) {
        return source.place() + " ";
    }

    void remove(int packetId) {
        if (!notes.isEmpty() && notes.remove(packetId) != null) {
            writer.add(new SessionChange.Forgotten(packetId));
        }
    }

    void clear() {
        List.copyOf(notes.keySet()).forEach(this::remove);
    }
}
