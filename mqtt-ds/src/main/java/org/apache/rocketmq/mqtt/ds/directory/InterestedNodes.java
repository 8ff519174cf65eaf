// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.jspecify.annotations.Nullable;

/**
 * Finds the other gateways with subscribers of a light queue, by the filter or client in its name. For names that are
 * hashes, remembers the subscribed filters and the last {@value #MAX_CLIENTS} clients to connect. Thread-safe.
 */
public final class InterestedNodes implements RouteListener {

    private static final int MAX_CLIENTS = 10_000;

    /** Shorter client ids are never hashed: a character has up to four bytes, escaped as three characters each. */
    private static final int NEVER_HASHED_LENGTH = QueueName.MAX_LENGTH / 12;

    private final RouteTable routes;
    private final Map<QueueName, TopicFilter> hashedFilters = new ConcurrentHashMap<>();

    /** Guarded by itself. */
    private final Map<QueueName, ClientId> hashedClients = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<QueueName, ClientId> eldest) {
            return size() > MAX_CLIENTS;
        }
    };

    public InterestedNodes(RouteTable routes) {
        this.routes = routes;
    }

    /** Calls {@code node} with the name of each node; with all that may have it, if the queue is a hash of a summarized route. */
    public void of(QueueName queue, Consumer<String> node) {
        boolean hashed = LmqNames.isHashed(queue);
        TopicFilter filter = hashed ? hashedFilters.get(queue) : LmqNames.filterOf(queue);
        if (filter != null) {
            routes.others(filter, node);
            return;
        }
        ClientId client = hashed ? hashedClient(queue) : LmqNames.clientOf(queue);
        if (client != null) {
            routes.others(client, node);
        } else if (hashed) {
            routes.othersOfUnlisted(node);
        }
    }

    private @Nullable ClientId hashedClient(QueueName queue) {
        synchronized (hashedClients) {
            return hashedClients.get(queue);
        }
    }

    @Override
    public void added(TopicFilter filter) {
        QueueName queue = LmqNames.of(filter);
        if (LmqNames.isHashed(queue)) {
            hashedFilters.put(queue, filter);
        }
    }

    @Override
    public void removed(TopicFilter filter) {
        hashedFilters.remove(LmqNames.of(filter));
    }

    @Override
    public void joined(ClientId client, String node) {
        if (client.value().length() > NEVER_HASHED_LENGTH) {
            remember(LmqNames.ofDirectQueue(client), client);
            remember(LmqNames.ofRetryQueue(client), client);
        }
    }

    private void remember(QueueName queue, ClientId client) {
        if (LmqNames.isHashed(queue)) {
            synchronized (hashedClients) {
                hashedClients.remove(queue);
                hashedClients.put(queue, client); // now the newest entry
            }
        }
    }
}
