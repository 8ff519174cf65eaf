// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One application message. Its payload begins with its number. */
public final class Message {
    /** The end of topics whose messages come in batches, as many as their group has members. */
    public static final String JOB_FOR_EACH_MEMBER = "/r/jobs";

    public enum Origin {
        CLIENT,
        WILL,
        SERVICE
    }

    public record Attempt(Connection connection, long at) {}

    public record Queue(String topic, int id) {}

    public final int number;
    public final Origin origin;
    public final String publisher;
    public final String topic;
    public final int qos;
    public final List<Attempt> attempts = new ArrayList<>();
    public final List<Delivery> deliveries = new ArrayList<>();
    public final List<Receipt> receipts = new ArrayList<>();
    /** When brokers stored it for consumers of the parent topic. */
    public final List<Long> stored = new ArrayList<>();

    /** When those copies were sent that took more than a second to their broker, and were overtaken by another. */
    public final List<Long> lateSends = new ArrayList<>();

    /** When a gateway sent the copy that was stored first. */
    public long leftGateway = NEVER;

    /** Those that have stored it, or a copy for light queues. */
    public final Set<String> brokers = new TreeSet<>();

    /** When they did. */
    public final List<Long> writes = new ArrayList<>();

    /** When a broker last added it to light queues. */
    public long listed = NEVER;

    /** The consume queue of its first copy, if that has a message group. */
    public @Nullable Queue queueOfGroup;

    public boolean retain;
    /** An empty message removes a retained one. It has no number on the wire, so its deliveries are unknown. */
    public boolean empty;

    public boolean wantsReceipt;

    /** Whether a service has sent it to the default topic. It then has no order with the messages in its parent. */
    public boolean isInDefaultTopic;
    /** A service has named its light queues. */
    public boolean namesQueues;
    /** AMQP consumers reject it for good. */
    public boolean rejected;
    /** AMQP consumers give it back, unless it is marked as redelivered. */
    public boolean requeued;

    /** Whether a limit for backlogs must keep it from all subscribers. */
    public boolean mustBeDiscarded;

    /** The receiver of a forward got it in a request of its own, and will never accept it. */
    public boolean isRefusedByForward;

    /** Its gateway has asked the others to copy it for subscriptions that it may not know. */
    public boolean hasRouteRequest;

    public boolean hasDeadLetter;
    public int expirySeconds;
    public int delaySeconds;
    public int padding;
    public long sent = NEVER;
    public long acknowledged = NEVER;
    /** How many stored copies a broker has lost. */
    public int lostCopies;

    /** Whether a former master was promoted again with such a copy. */
    public boolean hasReturned;
    /** Whether a broker lost it after it had confirmed or shown it. */
    public boolean destroyed;

    public long lastDestroyed;
    /** When a broker lost an entry that added it to light queues. */
    public long entryDestroyed = NEVER;

    public long lastEntryDestroyed = NEVER;

    public int lostEntries;

    /** How often it had been stored when it was destroyed. */
    public int storedUntilLoss;

    Message(int number, Origin origin, String publisher, String topic, int qos) {
        this.number = number;
        this.origin = origin;
        this.publisher = publisher;
        this.topic = topic;
        this.qos = qos;
    }

    public void attempt(Connection connection, long now) {
        attempts.add(new Attempt(connection, now));
        sent = Math.min(sent, now);
    }

    public byte[] payload() {
        return empty ? new byte[0] : ("m" + number + ";" + ".".repeat(padding)).getBytes(StandardCharsets.US_ASCII);
    }

    public boolean isSentOnlyOn(Connection connection) {
        return attempts.size() == 1 && attempts.get(0).connection() == connection;
    }
    /** Whether its client published it for immediate delivery. */
    public boolean isDirect() {
        return origin == Origin.CLIENT && delaySeconds == 0;
    }

    public boolean isPrivate() {
        return topic.contains("/p2p/");
    }

    /** The RocketMQ topic that its topic names. */
    public String parent() {
        return topic.split("/", -1)[topic.startsWith("/") ? 1 : 0];
    }

    public int copies() {
        return stored.size() - lostCopies;
    }

    public long firstStored() {
        return stored.isEmpty() ? NEVER : stored.get(0);
    }
    /** The earliest time at which it can be published. */
    public long due() {
        return sent + delaySeconds * SECOND;
    }

    @Override
    public String toString() {
        return (origin == Origin.WILL ? "will m" : "m") + number + " (" + publisher + " to " + topic + ", QoS " + qos
                + ", sent at " + Times.text(sent) + ")";
    }
}
