// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.memory;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * Prevents that a new subscription gets a message twice, live and as a retained message, while a long list of retained
 * messages is read.
 *
 * <p>A message that was published after the SUBACK comes live, without RETAIN [MQTT-3.3.1-9]. If the list contains it
 * too, it is left out there. Its topic is remembered in case the broker did not store the message and it never comes
 * live.
 *
 * <p>Remembers up to {@value #MAX_TOPICS} topics of live messages and as many of awaited ones. Beyond that a message
 * may come twice, but none is lost. Event loop only; ends with the subscription's last list.
 */
public final class RetainedDeduplicator {

    static final int MAX_TOPICS = 10_000;

    /** The revision of the last message of each topic that came live. */
    private final Map<TopicName, Long> live = new HashMap<>();
    /** The revision of the message of each topic that was left out and has not come live. */
    private final Map<TopicName, Long> awaited = new LinkedHashMap<>();

    private int users;

    /** One more query uses this object, until {@link #release}. */
    public void use() {
        users++;
    }

    public void release() {
        if (--users == 0) {
            live.clear();
        }
    }

    public boolean isUsed() {
        return users > 0;
    }

    public void deliveredLive(Message message) {
        awaited.computeIfPresent(
                message.topic(), (topic, revision) -> revision <= message.revision() ? null : revision);
        if (users > 0) {
            put(live, message);
        }
    }

    /** Whether a message of the list is to be left out, because it has come live or will. */
    public boolean comesLive(Message message) {
        return cameLive(message) || put(awaited, message);
    }

    public boolean isOutdated(Message message) {
        return message.revision() > 0 && live.getOrDefault(message.topic(), 0L) > message.revision();
    }

    public boolean knowsAllLive() {
        return live.size() < MAX_TOPICS;
    }

    public boolean cameLive(Message message) {
        return live.getOrDefault(message.topic(), 0L) >= message.revision();
    }

    private static boolean put(Map<TopicName, Long> revisions, Message message) {
        if (revisions.size() >= MAX_TOPICS && !revisions.containsKey(message.topic())) {
            return false;
        }
        revisions.merge(message.topic(), message.revision(), Math::max);
        return true;
    }

    /** Topics whose messages were left out and have not come live. */
    public List<TopicName> missing() {
        return List.copyOf(awaited.keySet());
    }

    public DeliveryMemory.RetainedLists memory(long prefetchedUpTo, List<DeliveryMemory.RestOfList> unfinished) {
        return new DeliveryMemory.RetainedLists(prefetchedUpTo, unfinished, listOf(live), listOf(awaited));
    }

    private static List<DeliveryMemory.Revision> listOf(Map<TopicName, Long> revisions) {
        return revisions.entrySet().stream()
                .map(each -> new DeliveryMemory.Revision(each.getKey(), each.getValue()))
                .toList();
    }

    public void restore(DeliveryMemory.RetainedLists memory) {
        memory.live().forEach(each -> live.put(each.topic(), each.number()));
        memory.awaited().forEach(each -> awaited.put(each.topic(), each.number()));
    }
}
