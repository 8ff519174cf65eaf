// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Redelivery;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.StoredClientEvents;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.backend.LightQueueDispatcher.QueueStore;
import org.apache.rocketmq.mqtt.ds.backend.ReadAheadHandler;
import org.apache.rocketmq.mqtt.ds.backend.TopicFollower;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.internal.Gateways;
import org.apache.rocketmq.mqtt.ds.send.Spares;
import org.apache.rocketmq.mqtt.ds.webhook.Webhook;
import org.apache.rocketmq.mqtt.ds.webhook.WebhookSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes events of the clients of this gateway, and figures of the cluster. Safe for any thread. */
public final class EventPublisher implements ClientEvents, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EventPublisher.class);
    private static final String FIGURES_DUTY = "figures";
    private static final String WEBHOOK_DUTY = "webhook";
    private static final long CLOSE_SECONDS = 3;
    private static final long UPGRADE_CHECK_MILLIS = 1_000;

    private final Host host;
    private final ClientTopics mqttTopics;
    private final List<EventBuffer> buffers = new ArrayList<>();
    private StoredClientEvents history = EventHistory.NONE;
    private @Nullable FiguresPublisher figuresPublisher;
    private @Nullable MissingEnds missingEnds;
    private @Nullable Webhook webhook;
    private @Nullable WebhookDeadLetters deadLetters;
    private @Nullable TopicFollower webhookSender;

    /**
     * What is published.
     *
     * @param topic RocketMQ topic for events; empty for none
     * @param webhook receives the events of the topic; empty for none
     */
    public record Settings(String topic, boolean figures, Optional<WebhookSettings> webhook) {}

    /** @param queues stores messages that only subscribers receive */
    public record Stores(
            Cluster cluster,
            TopicDirectory topics,
            Bookmarks bookmarks,
            QueueStore queues,
            RetryStore retries,
            Spares spares) {}

    public EventPublisher(
            Settings settings,
            Stores stores,
            OpenConnections connections,
            RouteTable routes,
            Gateways gateways,
            FigureSource figures,
            Scheduler scheduler,
            Meters meters) {
        this(
                new SystemMessages(routes, stores.queues()),
                routes,
                gateways,
                settings.figures() ? figures : null,
                scheduler,
                meters,
                stores.cluster().host());
        String self = gateways.nodes().self();

        history = new EventHistory(settings.topic(), stores.cluster());
        if (settings.topic().isEmpty()) {
            return;
        }
        EventTopic topic = new EventTopic(settings.topic(), self, stores, scheduler, meters);
        RecordedEvents recorded = new RecordedEvents(topic, connections, gateways.nodes(), scheduler::after);
        buffers.add(new EventBuffer(recorded, scheduler, meters));
        MissingEnds ends = new MissingEnds(connections, topic, mqttTopics, scheduler);
        missingEnds = ends;
        withFormat7(gateways.nodes(), scheduler, () -> {
            CompletionStage<Void> _ = recorded.addEarlier();
            ends.start();
        });
        settings.webhook().ifPresent(target -> {
            WebhookDeadLetters letters = new WebhookDeadLetters(stores.retries(), topic);
            deadLetters = letters;
            Webhook started = new Webhook(target, letters, scheduler, meters, host);
            webhook = started;
            TopicFollower sender = new TopicFollower(
                    settings.topic(),
                    stores.cluster(),
                    stores.topics(),
                    stores.bookmarks(),
                    new ReadAheadHandler(WEBHOOK_DUTY, started),
                    scheduler,
                    meters);
            webhookSender = sender;
            gateways.duties().join(WEBHOOK_DUTY, sender);
        });
    }

    /**
     * Publishes only to MQTT subscribers, which needs no RocketMQ.
     *
     * @param figures null if they are not published
     */
    public EventPublisher(
            SystemMessages messages,
            RouteTable routes,
            Gateways gateways,
            @Nullable FigureSource figures,
            Scheduler scheduler,
            Meters meters,
            Host host) {
        this.host = host;
        this.mqttTopics = new ClientTopics(gateways.nodes().self(), messages, meters);
        routes.listen(mqttTopics);
        buffers.add(new EventBuffer(mqttTopics, scheduler, meters));
        if (figures != null) {
            FiguresPublisher publisher =
                    new FiguresPublisher(figures, gateways.nodes(), gateways.peers(), messages, scheduler, host);
            figuresPublisher = publisher;
            routes.listen(publisher);
            gateways.duties().join(FIGURES_DUTY, publisher);
        }
    }

    private static void withFormat7(Nodes nodes, Scheduler scheduler, Runnable task) {
        if (nodes.allSupport(Feature.FORMAT_7)) {
            task.run();
        } else {
            scheduler.after(UPGRADE_CHECK_MILLIS, () -> withFormat7(nodes, scheduler, task));
        }
    }

    @Override
    public boolean areUsed() {
        for (EventBuffer buffer : buffers) {
            if (buffer.areUsed()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void add(ClientEvent event) {
        for (EventBuffer buffer : buffers) {
            if (buffer.areUsed()) {
                buffer.add(event);
            }
        }
    }

    /** The retained messages for new subscribers: those of a store, and the figures of the cluster if they are published. */
    public RetainedStore withFigures(RetainedStore store) {
        return figuresPublisher == null ? store : new RetainedFigures(store, figuresPublisher::latest);
    }

    /** Delivers dead letters again: those of clients, and those of the webhook. */
    public Redelivery withWebhook(Redelivery toClients) {
        return (client, letter) -> {
            if (!client.equals(Redelivery.WEBHOOK)) {
                return toClients.deliverAgain(client, letter);
            }
            return deadLetters == null
                    ? Stages.failed(Category.REFUSED, "webhookUrl: empty (expected: the receiver of the events)")
                    : deadLetters.deliverAgain(letter);
        };
    }

    /** Why the last request to the webhook failed; null if it did not, or if there is none. */
    public @Nullable String webhookProblem() {
        return webhook == null ? null : webhook.problem();
    }

    public StoredClientEvents stored() {
        return history;
    }

    /** Waits a short time until the last events are published. To be called when no client is connected. */
    @Override
    public void close() {
        if (missingEnds != null) {
            missingEnds.stop();
        }
        List<CompletionStage<Void>> ending = new ArrayList<>();
        buffers.forEach(buffer -> ending.add(buffer.close()));
        if (webhookSender != null) {
            ending.add(webhookSender.end());
        }
        try {
            host.await(Stages.all(ending), Duration.ofSeconds(CLOSE_SECONDS));
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn("the last events of clients were not published in time", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (webhook != null) {
            webhook.close();
        }
    }
}
