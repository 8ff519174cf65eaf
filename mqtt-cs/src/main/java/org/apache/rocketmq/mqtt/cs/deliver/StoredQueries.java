// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.QueueName;

/**
 * Keeps the positions of unfinished {@link RetainedQuery}s in a stored session, so that the rest follows a reconnect
 * [MQTT-3.3.1-6]. Of several queries of one subscription the latest is enough. Event loop only; ends with the session.
 */
final class StoredQueries {
    private final DeliveryContext context;
    private Map<QueueName, Stored> byQueue = Map.of();

    private record Stored(QueueName name, RetainedQuery query) {}

    StoredQueries(DeliveryContext context) {
        this.context = context;
    }

    /** Returns false if the session does not keep the messages of the query. */
    boolean add(RetainedQuery query) {
        if (!context.writer.isStored()
                || query.subscription.isClosed()
                || !query.isWorthStoring(context.output.isWritable())) {
            return false;
        }
        QueueName name = SessionField.retainedOf(query.subscription.queue).name();
        context.writer.retainedProgressed(name, query.position(), !byQueue.containsKey(query.subscription.queue));
        follow(name, query);
        return true;
    }

    /** For a query whose position the session has. */
    void follow(QueueName name, RetainedQuery query) {
        byQueue = byQueue.isEmpty() ? new HashMap<>() : byQueue;
        byQueue.put(query.subscription.queue, new Stored(name, query));
    }

    boolean isEmpty() {
        return byQueue.isEmpty();
    }

    void progressed(RetainedQuery query) {
        Stored stored = byQueue.get(query.subscription.queue);
        if (stored != null && stored.query == query) {
            context.writer.retainedProgressed(stored.name, query.position(), false);
        }
    }

    void ended(RetainedQuery query) {
        Stored stored = byQueue.get(query.subscription.queue);
        if (stored != null && stored.query == query) {
            remove(query.subscription);
        }
    }

    void remove(QueueSubscription subscription) {
        Stored stored = byQueue.isEmpty() ? null : byQueue.remove(subscription.queue);
        if (stored != null && !context.isClosed()) {
            context.writer.retainedEnded(stored.name);
        }
    }
}
