// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.queue.QueueMember;
import org.apache.rocketmq.mqtt.cs.session.ServiceSession;

/**
 * The members through which one connection makes requests to queues. A member stays for a moment after its request,
 * because the first one of a queue costs writes to the metadata. Event loop only.
 */
final class OpenQueues {
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final ServiceSession session;
    private final Map<String, Open> open = new HashMap<>();

    /** The exclusive queues of the connection. Their members stay, so that they do not expire. */
    final Map<String, QueueSettings> owned = new HashMap<>();

    private record Open(QueueMember member, long usedAt) {}

    OpenQueues(ServiceSession session) {
        this.session = session;
    }

    private long now() {
        return session.owner().executor().ticker().nanoTime();
    }

    /** To be used at once. */
    QueueMember member(String queue) {
        Open before = open.get(queue);
        QueueMember member = before == null
                ? session.join(Tenant.of(session.id()).qualify(queue), QueueMember.Role.forRequests(session.id()))
                : before.member;
        open.put(queue, new Open(member, now()));
        return member;
    }

    /** Leaves a queue that does not exist, so that its empty session ends. */
    void forget(String queue) {
        owned.remove(queue);
        Open found = open.remove(queue);
        if (found != null) {
            found.member.leave();
        }
    }

    void leaveUnused() {
        long now = now();
        open.entrySet().stream()
                .filter(each -> now - each.getValue().usedAt > LINGER_NANOS
                        && each.getValue().member.isIdle()
                        && !owned.containsKey(each.getKey()))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::forget);
    }

    void leaveAll() {
        List.copyOf(open.keySet()).forEach(this::forget);
    }
}
