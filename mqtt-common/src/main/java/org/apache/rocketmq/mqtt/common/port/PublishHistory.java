// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Remembers at which broker the last message of a connection to each topic was stored, for the {@value #MOST} latest
 * topics. Thread-safe; ends with the connection.
 */
public final class PublishHistory {

    static final int MOST = 256;
    private static final float USUAL_LOAD = 0.75f;

    private @Nullable Map<TopicName, String> brokers; // null until the first message
    private volatile boolean isWithdrawn;
    private long lastNanos;
    private final BooleanSupplier isOvertaken;
    private final BooleanSupplier allowsQos2;

    public PublishHistory() {
        this(() -> false);
    }

    /** @param isOvertaken whether the client may have published later messages on its next connection */
    public PublishHistory(BooleanSupplier isOvertaken) {
        this(isOvertaken, () -> false);
    }

    /** @param allowsQos2 asked when a message of QoS 2 is stored: whether subscribers get it only once if they get it now */
    public PublishHistory(BooleanSupplier isOvertaken, BooleanSupplier allowsQos2) {
        this.isOvertaken = isOvertaken;
        this.allowsQos2 = allowsQos2;
    }

    /**
     * A message was stored. Returns whether subscribers may get it before they could read it from the broker.
     *
     * <p>Not if the connection's last message to the topic was stored elsewhere: the client may have sent the one
     * before through another gateway, which has not announced it yet [MQTT-4.6.0-5].
     */
    public synchronized boolean stored(Message message, String broker) {
        if (brokers == null) {
            brokers = new LinkedHashMap<>(4, USUAL_LOAD, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<TopicName, String> eldest) {
                    return size() > MOST;
                }
            };
        }
        return broker.equals(brokers.put(message.topic(), broker))
                && (message.qos() != Qos.EXACTLY_ONCE || allowsQos2.getAsBoolean());
    }

    /**
     * The connection publishes a message. Returns the broker of its last one to the topic, if it has published nothing
     * since a time; otherwise null.
     */
    public synchronized @Nullable String brokerIfQuiet(TopicName topic, long sinceNanos, long nowNanos) {
        boolean isQuiet = lastNanos - sinceNanos <= 0;
        lastNanos = nowNanos;
        return isQuiet && brokers != null ? brokers.get(topic) : null;
    }

    /** A message may have been stored, but where is not known. */
    public synchronized void failed(TopicName topic) {
        if (brokers != null) {
            brokers.remove(topic);
        }
    }

    /** A message has failed, and the client sends it again on its next connection, together with all later ones. */
    public void withdraw() {
        isWithdrawn = true;
    }

    /**
     * Whether the store must not begin with a message. It would overtake one that has failed [MQTT-4.6.0-5], or at QoS 0
     * follow later ones.
     */
    public boolean isWithdrawn(Message message) {
        return message.qos() == Qos.AT_MOST_ONCE ? isOvertaken.getAsBoolean() : isWithdrawn;
    }
}
