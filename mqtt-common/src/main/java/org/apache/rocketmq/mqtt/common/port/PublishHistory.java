// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Serial;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Remembers at which broker the last message of a connection to each topic was stored, for the {@value #MOST} latest
 * topics. Thread-safe; ends with the connection.
 */
public final class PublishHistory {

    static final int MOST = 256;
    private static final float USUAL_LOAD = 0.75f;

    private final Shared shared;
    /** Counts the calls of {@link #afterDelivery}. */
    private final int period;
    /** The last period that began with a delivery which this gateway may not have announced to all its subscribers. */
    private final int urgentPeriod;

    private record Last(String broker, int period) {}

    /** Of all periods. Guarded by itself. */
    private static final class Shared {
        final BooleanSupplier isOvertaken;
        final BooleanSupplier allowsQos2;

        @Nullable
        Map<TopicName, Last> topics; // null until the first message

        @Nullable
        Map<TopicName, Serial> serials; // null until the first message of QoS 2

        volatile boolean isWithdrawn;

        /** Null unless subscribers may have the message that awaits its PUBACK, and its write may wait for others. */
        @Nullable
        Runnable hurry;

        boolean isHurried;
        long lastNanos;

        Shared(BooleanSupplier isOvertaken, BooleanSupplier allowsQos2) {
            this.isOvertaken = isOvertaken;
            this.allowsQos2 = allowsQos2;
        }
    }

    public PublishHistory() {
        this(() -> false);
    }

    /** @param isOvertaken whether the client may have published later messages on its next connection */
    public PublishHistory(BooleanSupplier isOvertaken) {
        this(isOvertaken, () -> false);
    }

    /** @param allowsQos2 asked when a message of QoS 2 is stored: whether subscribers get it only once if they get it now */
    public PublishHistory(BooleanSupplier isOvertaken, BooleanSupplier allowsQos2) {
        this(new Shared(isOvertaken, allowsQos2), 0, 0);
    }

    private PublishHistory(Shared shared, int period, int urgentPeriod) {
        this.shared = shared;
        this.period = period;
        this.urgentPeriod = urgentPeriod;
    }

    /**
     * The history for the messages that follow a delivery to the client. Subscribers read the next one of each topic, and so
     * find the delivered message first, whichever gateway announces that.
     *
     * @param isRecent false if all subscribers of this gateway know of it, so that only those of others must read
     */
    public PublishHistory afterDelivery(boolean isRecent) {
        return new PublishHistory(shared, period + 1, isRecent ? period + 1 : urgentPeriod);
    }

    /**
     * A message was stored. Returns whether subscribers may get it before they could read it from the broker.
     *
     * <p>Not if the connection's last message to the topic was stored elsewhere: the client may have sent the one
     * before through another gateway, which has not announced it yet [MQTT-4.6.0-5].
     */
    public boolean stored(Message message, String broker) {
        return stored(message, broker, () -> true);
    }

    /** @param isReadElsewhere whether another gateway has subscribers for the message */
    public boolean stored(Message message, String broker, BooleanSupplier isReadElsewhere) {
        Last last = replace(message.topic(), new Last(broker, period));
        return last != null
                && last.broker.equals(broker)
                && (last.period - period >= 0 || (last.period - urgentPeriod >= 0 && !isReadElsewhere.getAsBoolean()))
                && (message.qos() != Qos.EXACTLY_ONCE || shared.allowsQos2.getAsBoolean());
    }

    private @Nullable Last replace(TopicName topic, Last next) {
        synchronized (shared) {
            shared.topics = shared.topics == null ? latestTopics() : shared.topics;
            return shared.topics.put(topic, next);
        }
    }

    private static <T> Map<TopicName, T> latestTopics() {
        return new LinkedHashMap<>(4, USUAL_LOAD, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<TopicName, T> eldest) {
                return size() > MOST;
            }
        };
    }

    /** @param key of a message that no earlier connection can have stored. It names the series if that is new */
    public Serial nextSerial(TopicName topic, String key) {
        synchronized (shared) {
            shared.serials = shared.serials == null ? latestTopics() : shared.serials;
            return shared.serials.compute(topic, (same, last) -> last == null ? new Serial(key, 0) : last.next());
        }
    }

    /**
     * The connection publishes a message. Returns the broker of its last one to the topic, if it has published nothing
     * since a time; otherwise null.
     */
    public @Nullable String brokerIfQuiet(TopicName topic, long sinceNanos, long nowNanos) {
        synchronized (shared) {
            Last last = shared.lastNanos - sinceNanos <= 0 && shared.topics != null ? shared.topics.get(topic) : null;
            shared.lastNanos = nowNanos;
            return last != null && last.period - urgentPeriod >= 0 ? last.broker : null;
        }
    }

    /**
     * Subscribers may get a message of QoS 1 before it is stored.
     *
     * @param hurry ends the wait of its write for other messages; any thread
     */
    public void offered(Runnable hurry) {
        boolean isHurried;
        synchronized (shared) {
            shared.hurry = hurry;
            isHurried = shared.isHurried;
        }
        if (isHurried) {
            hurry.run();
        }
    }

    /** Whether a message was {@link #offered} since the last PUBACK. */
    public boolean isOffered() {
        synchronized (shared) {
            return shared.hurry != null;
        }
    }

    /** Something waits for the next PUBACK. Its message may be offered before or after this call. */
    public void hurry() {
        Runnable hurry;
        synchronized (shared) {
            hurry = shared.isHurried ? null : shared.hurry;
            shared.isHurried = true;
        }
        if (hurry != null) {
            hurry.run();
        }
    }

    /** A message of QoS 1 has got its answer. */
    public void answered() {
        synchronized (shared) {
            shared.hurry = null;
            shared.isHurried = false;
        }
    }

    /** A message may have been stored, but where is not known. */
    public void failed(TopicName topic) {
        forget(topic);
    }

    /** Subscribers must read the next message to a topic. */
    public void forget(TopicName topic) {
        synchronized (shared) {
            if (shared.topics != null) {
                shared.topics.remove(topic);
            }
        }
    }

    /** A message has failed, and the client sends it again on its next connection, together with all later ones. */
    public void withdraw() {
        shared.isWithdrawn = true;
    }

    /**
     * Whether the store must not begin with a message. It would overtake one that has failed [MQTT-4.6.0-5], or at QoS 0
     * follow later ones.
     */
    public boolean isWithdrawn(Message message) {
        return message.qos() == Qos.AT_MOST_ONCE ? shared.isOvertaken.getAsBoolean() : shared.isWithdrawn;
    }
}
