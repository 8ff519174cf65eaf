// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections.Opened;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores events, and records in the metadata which connections lack their {@code disconnected}. A connection is added
 * before its first event is stored, and removed after its last. So, whenever this gateway dies, {@link MissingEnds}
 * finds each connection that a service takes for open. Safe for any thread.
 */
final class RecordedEvents implements EventSink {

    private static final Logger LOG = LoggerFactory.getLogger(RecordedEvents.class);
    private static final Backoff PAUSES = new Backoff(500, 1_000);

    private final EventSink topic;
    private final OpenConnections connections;
    private final Nodes nodes;
    private final Retry retry;

    /**
     * The open connections by epoch, until an upgrade is finished. Many of them outlast the upgrade. Guarded by this.
     */
    private final Map<Long, Opened> beforeFormat7 = new LinkedHashMap<>();

    RecordedEvents(EventSink topic, OpenConnections connections, Nodes nodes, Retry.Timer timer) {
        this.topic = topic;
        this.connections = connections;
        this.nodes = nodes;
        this.retry = new Retry(PAUSES, timer);
    }

    @Override
    public boolean isUsed() {
        return true;
    }

    @Override
    public CompletionStage<Void> publish(List<ClientEvent> events) {
        List<Opened> opened = new ArrayList<>();
        List<Long> ended = new ArrayList<>();
        for (ClientEvent event : events) {
            if (event.change() instanceof Connected connected) {
                opened.add(new Opened(event.client(), event.epoch(), nodes.self(), connected.connection()));
            } else if (event.change() instanceof Disconnected) {
                ended.add(event.epoch());
            }
        }
        if (keepUntilFormat7(opened, ended)) {
            return topic.publish(events);
        }
        return write(() -> connections.add(opened))
                .thenCompose(added -> topic.publish(events))
                .thenRun(() -> {
                    // Not awaited: further ends must be reported while the metadata is away.
                    CompletionStage<Void> _ = write(() -> connections.remove(ended));
                });
    }

    private synchronized boolean keepUntilFormat7(List<Opened> opened, List<Long> ended) {
        boolean keeps = !nodes.allSupport(Feature.FORMAT_7);
        if (keeps) {
            opened.forEach(each -> beforeFormat7.put(each.epoch(), each));
        }
        ended.forEach(beforeFormat7::remove);
        return keeps;
    }

    /** Adds the next connections from before the end of an upgrade, and so on until none is left. */
    CompletionStage<Void> addEarlier() {
        List<Opened> next;
        synchronized (this) {
            next = beforeFormat7.values().stream().limit(EventBuffer.MAX_BATCH).toList();
            next.forEach(each -> beforeFormat7.remove(each.epoch()));
        }
        return next.isEmpty()
                ? CompletableFuture.completedStage(null)
                : write(() -> connections.add(next)).thenCompose(added -> addEarlier());
    }

    /** Repeats the write while the metadata is away. Never fails. */
    private CompletionStage<Void> write(Supplier<CompletionStage<Void>> write) {
        return retry.run(failures -> write.get()).exceptionally(fault -> {
            LOG.error("connections are not recorded, so a crash may leave them without their last event", fault);
            return null;
        });
    }
}
