// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.Objects;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Says where a message goes. Messages with the same {@link #orderKey} stay in order.
 *
 * @param publisher null in copies for backend services
 * @param use applies only to the message that RocketMQ's consumers read, and not to the gateway's copies
 */
record SenderKey(String parent, TopicName topic, @Nullable ClientId publisher, ClientIdUse use)
        implements Comparable<SenderKey> {

    private static final TopicName ANY_TOPIC = new TopicName("any");

    SenderKey {
        use = publisher == null ? ClientIdUse.NONE : use;
    }

    SenderKey(String parent, TopicName topic, @Nullable ClientId publisher) {
        this(parent, topic, publisher, ClientIdUse.NONE);
    }

    /**
     * The key of the message's sender. That of a whole publisher leaves the parent out too: the default topic stores the
     * messages of many parents, and only a look-up tells of which.
     */
    SenderKey orderKey() {
        return use.choosesQueue() ? new SenderKey("", ANY_TOPIC, publisher, use) : this;
    }

    /**
     * Topics often end with the ID of their publisher. With the factor 31 of a record, the lowest five bits of all these
     * keys would be equal.
     */
    @Override
    public int hashCode() {
        return 2 * topic.hashCode() + Objects.hashCode(publisher);
    }

    /** Ignores the use, which is the same for all messages of a parent and publisher. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SenderKey key
                && topic.equals(key.topic)
                && parent.equals(key.parent)
                && Objects.equals(publisher, key.publisher);
    }

    /** Keeps hash maps fast when clients choose names with equal hash codes. */
    @Override
    public int compareTo(SenderKey other) {
        int byTopic = topic.compareTo(other.topic);
        int byParent = byTopic != 0 ? byTopic : parent.compareTo(other.parent);
        return byParent != 0 ? byParent : text(publisher).compareTo(text(other.publisher));
    }

    private static String text(@Nullable ClientId client) {
        return client == null ? "" : client.value();
    }
}
