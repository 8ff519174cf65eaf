// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A filter of a session, from its SUBSCRIBE to its UNSUBACK. AMQP queues and forwards count as shared groups. */
public final class Subscription {
    public enum Type {
        PLAIN,
        SHARED,
        REPLAY,
        PRIVATE
    }

    public final Session session;
    /** The Subscription Identifier; 0 for private messages. */
    public final int id;
    /** As in the SUBSCRIBE, with any prefix. */
    public final String filter;

    public final Type type;
    /** That of the first SUBSCRIBE. */
    public final int qos;
    /** The connection of the first SUBSCRIBE. */
    public final Connection connection;

    public final long requested;
    public final List<Change> changes = new ArrayList<>();
    public long granted = NEVER;
    public long cancelRequested = NEVER;
    public long cancelled = NEVER;
    private final List<String> levels;
    private final Map<String, Boolean> matches = new HashMap<>();

    Subscription(Session session, String filter, int qos, Connection connection, long requested) {
        this.session = session;
        this.filter = filter;
        this.qos = qos;
        this.connection = connection;
        this.requested = requested;
        List<String> all = List.of(filter.split("/", -1));
        type = switch (all.get(0)) {
            case "$share", "$oshare" -> Type.SHARED;
            case "$s" -> Type.REPLAY;
            default -> filter.contains("/p2p/") ? Type.PRIVATE : Type.PLAIN;
        };
        id = type == Type.PRIVATE ? 0 : session.subscriptions.size() + 1;
        levels = type == Type.SHARED || type == Type.REPLAY ? all.subList(2, all.size()) : levelsOf(filter);
    }

    public boolean matches(Message message) {
        return matches.computeIfAbsent(
                message.topic,
                topic -> message.isPrivate() == (type == Type.PRIVATE) && matchesLevels(levelsOf(topic)));
    }

    /** A leading slash does not change who gets a private message. */
    private List<String> levelsOf(String name) {
        return List.of((type == Type.PRIVATE && name.startsWith("/") ? name.substring(1) : name).split("/", -1));
    }

    private boolean matchesLevels(List<String> topic) {
        for (int i = 0; i < levels.size(); i++) {
            String level = levels.get(i);
            if (level.equals("#")) {
                return true;
            }
            if (i == topic.size() || !(level.equals("+") || level.equals(topic.get(i)))) {
                return false;
            }
        }
        return levels.size() == topic.size();
    }
    /** Whether a delivery can be for this subscription. Only MQTT 5.0 tells for certain, until it has ended. */
    public boolean explains(Delivery delivery) {
        return delivery.connection.session == session
                && matches(delivery.message)
                && (!session.client.isMqtt5()
                        || delivery.subscriptionId == id
                        || (delivery.dup && cancelRequested < delivery.at));
    }
    /** Each QoS that it may have had between the publication of a message and a time. */
    public IntStream qosSince(Message message, long until) {
        List<Integer> all = new ArrayList<>(List.of(qos));
        for (Change change : changes) {
            if (change.requested < until) {
                if (change.precedes(message)) {
                    all.clear();
                }
                all.add(change.qos);
            }
        }
        return all.stream().mapToInt(Integer::intValue);
    }

    /** Whether the session keeps the message while its client is away. */
    public boolean keeps(Message message) {
        return message.qos > 0 && qosSince(message, NEVER).allMatch(each -> each > 0);
    }

    /** The time until which the client wanted it. */
    public long until() {
        return Math.min(cancelRequested, session.ended);
    }

    @Override
    public String toString() {
        return session.client.name() + "'s subscription " + filter + " (QoS " + qos + ", granted at "
                + Times.text(granted) + ")";
    }
}
