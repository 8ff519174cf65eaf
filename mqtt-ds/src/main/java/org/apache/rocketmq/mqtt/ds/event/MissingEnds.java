// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections.Ended;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections.Opened;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the ends of connections that their own gateways have not reported. Each gateway with an events topic takes
 * part. It has one page at a time, so a million clients of a dead gateway fill no buffer. Any thread; one step runs at
 * a time.
 */
final class MissingEnds {

    /** Above the sequence of all other events, and the highest integer that each reader of JSON can hold. */
    static final long LAST_SEQUENCE = (1L << 53) - 1;

    private static final Logger LOG = LoggerFactory.getLogger(MissingEnds.class);
    private static final long POLL_MILLIS = 2_000;

    /** A gateway that cannot store events leaves most pages to the others. */
    private static final long AFTER_FAILURE_MILLIS = 10_000;

    private final OpenConnections connections;
    private final EventTopic topic;
    private final ClientTopics subscribers;
    private final Scheduler scheduler;
    private volatile boolean isStopped;

    MissingEnds(OpenConnections connections, EventTopic topic, ClientTopics subscribers, Scheduler scheduler) {
        this.connections = connections;
        this.topic = topic;
        this.subscribers = subscribers;
        this.scheduler = scheduler;
    }

    /** To be called once, when the cluster uses format 7. */
    void start() {
        scheduler.after(0, this::poll);
    }

    void stop() {
        isStopped = true;
    }

    private void poll() {
        if (isStopped) {
            return;
        }
        CompletionStage<Void> _ = connections
                .takeEnded()
                .thenCompose(this::report)
                .exceptionally(fault -> {
                    LOG.debug("ends of connections are not reported now, the metadata hands them out again", fault);
                    return POLL_MILLIS;
                })
                .thenAccept(pause -> scheduler.after(pause, this::poll));
    }

    /**
     * Sends once. After an outage of RocketMQ, the gateways of these connections are then usually first, with the true
     * reasons.
     *
     * @return the pause before the next page
     */
    private CompletionStage<Long> report(List<Ended> page) {
        if (page.isEmpty()) {
            return CompletableFuture.completedStage(POLL_MILLIS);
        }
        List<Message> messages = page.stream()
                .map(each -> topic.message(eventOf(each), each.opened().gateway()))
                .toList();
        return topic.sendOnce(messages).thenCompose(unsent -> {
            Set<Message> failed = new HashSet<>(unsent);
            List<Ended> stored = IntStream.range(0, page.size())
                    .filter(index -> !failed.contains(messages.get(index)))
                    .mapToObj(page::get)
                    .toList();
            return tellSubscribers(stored)
                    .thenCompose(told -> connections.remove(
                            stored.stream().map(each -> each.opened().epoch()).toList()))
                    .thenApply(removed -> stored.isEmpty() ? AFTER_FAILURE_MILLIS : 0);
        });
    }

    private CompletionStage<Void> tellSubscribers(List<Ended> ended) {
        return Stages.all(ended.stream()
                .map(each -> subscribers.publish(
                        List.of(eventOf(each)), each.opened().gateway()))
                .toList());
    }

    private static ClientEvent eventOf(Ended ended) {
        Opened opened = ended.opened();
        return new ClientEvent(
                opened.client(),
                opened.epoch(),
                LAST_SEQUENCE,
                ended.atMillis(),
                new Disconnected(opened.connection(), ended.isGatewayLost() ? "gateway_lost" : "unknown", "", null));
    }
}
