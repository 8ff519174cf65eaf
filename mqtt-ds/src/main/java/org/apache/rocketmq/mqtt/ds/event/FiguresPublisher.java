// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Duties.Duty;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the sums of the figures of all gateways every ten seconds, and soon after a new subscription, while someone
 * subscribes to them. One gateway does it for the cluster, and tells the others the figures for their new subscribers. The scheduler's thread owns the state.
 */
final class FiguresPublisher implements Duty, RouteListener {

    private static final Logger LOG = LoggerFactory.getLogger(FiguresPublisher.class);

    static final long INTERVAL_MILLIS = 10_000;

    /** The new subscription must have found its start by then. */
    private static final long AFTER_SUBSCRIPTION_MILLIS = 1_000;

    /** How long new subscribers share the same figures, which limits the work that they cause. */
    private static final long FRESH_NANOS = Duration.ofSeconds(1).toNanos();

    private final Host host;
    private final FigureSource source;
    private final Nodes nodes;
    private final Peers peers;
    private final SystemMessages messages;
    private final Scheduler scheduler;
    private final AtomicInteger filters = new AtomicInteger();
    private final long startNanos;
    private ClusterFigures figures = new ClusterFigures();
    private long lastNanos;
    private volatile BooleanSupplier mayPublish = () -> false;
    private @Nullable RepeatingTask task;
    private @Nullable CompletionStage<Map<String, String>> latest;
    private long latestNanos;

    FiguresPublisher(
            FigureSource source, Nodes nodes, Peers peers, SystemMessages messages, Scheduler scheduler, Host host) {
        this.host = host;
        this.startNanos = host.nanos();
        this.lastNanos = startNanos;
        this.source = source;
        this.nodes = nodes;
        this.peers = peers;
        this.messages = messages;
        this.scheduler = scheduler;
        peers.serve(
                Service.FIGURES,
                (node, request) -> CompletableFuture.completedStage(
                        NodeFigures.read(source.metrics()).encode()));
        peers.serve(
                Service.CLUSTER_FIGURES,
                (node, request) -> mayPublish.getAsBoolean()
                        ? latest().thenApply(FiguresPublisher::encode)
                        : CompletableFuture.completedStage(Payload.EMPTY));
    }

    /** The present figures, by their topics without {@link SystemTopics#FIGURES}. Any thread. */
    CompletionStage<Map<String, String>> latest() {
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletionStage<Map<String, String>> texts = started.thenCompose(onScheduler -> refreshed());
        scheduler.after(0, () -> started.complete(null));
        return texts;
    }

    private CompletionStage<Map<String, String>> refreshed() {
        if (latest == null || host.nanos() - latestNanos > FRESH_NANOS) {
            latestNanos = host.nanos();
            latest = mayPublish.getAsBoolean()
                    ? compute()
                    : askPublisher()
                            .thenCompose(told -> told.isEmpty() ? compute() : CompletableFuture.completedStage(told));
        }
        return latest;
    }

    /** Only the publishing gateway knows the averages and the maximum. Empty if no gateway tells figures. */
    private CompletionStage<Map<String, String>> askPublisher() {
        CompletableFuture<Map<String, String>> told = new CompletableFuture<>();
        List<CompletionStage<Void>> answers = others().map(node -> peers.ask(
                                node, Service.CLUSTER_FIGURES, Payload.EMPTY)
                        .thenAccept(answer -> {
                            if (!answer.isEmpty()) {
                                told.complete(decode(answer));
                            }
                        })
                        .exceptionally(fault -> {
                            LOG.debug("node={} does not tell the figures of the cluster", node, fault);
                            return null;
                        }))
                .toList();
        CompletionStage<Void> _ = Stages.all(answers).thenRun(() -> told.complete(Map.of()));
        return told;
    }

    private Stream<String> others() {
        return nodes.living().stream().map(Nodes.Node::name).filter(node -> !node.equals(nodes.self()));
    }

    /** A line for each figure: its name, a tab and its text. */
    private static Payload encode(Map<String, String> texts) {
        StringBuilder lines = new StringBuilder();
        texts.forEach(
                (name, text) -> lines.append(name).append('\t').append(text).append('\n'));
        return Payload.ofUtf8(lines.toString());
    }

    private static Map<String, String> decode(Payload lines) {
        Map<String, String> texts = new LinkedHashMap<>();
        lines.utf8().lines().map(line -> line.split("\t", 2)).forEach(parts -> texts.put(parts[0], parts[1]));
        return texts;
    }

    @Override
    public void begin(BooleanSupplier sure) {
        scheduler.after(0, () -> {
            figures = new ClusterFigures();
            task = scheduler.every(INTERVAL_MILLIS, this::publish);
        });
        mayPublish = sure;
    }

    @Override
    public CompletionStage<Void> end() {
        mayPublish = () -> false;
        CompletableFuture<Void> ended = new CompletableFuture<>();
        scheduler.after(0, () -> {
            if (task != null) {
                task.stop();
            }
            ended.complete(null);
        });
        return ended;
    }

    @Override
    public void added(TopicFilter filter) {
        if (isForFigures(filter)) {
            filters.incrementAndGet();
            scheduler.after(AFTER_SUBSCRIPTION_MILLIS, this::publish);
        }
    }

    @Override
    public void removed(TopicFilter filter) {
        if (isForFigures(filter)) {
            filters.decrementAndGet();
        }
    }

    static boolean isForFigures(TopicFilter filter) {
        return filter.firstLevel().equals("$SYS") && !SystemTopics.showsClients(filter.value());
    }

    private void publish() {
        if (!mayPublish.getAsBoolean() || filters.get() == 0) {
            return;
        }
        CompletionStage<Void> _ = compute().thenAccept(this::publish).exceptionally(fault -> {
            LOG.debug("figures of the cluster are not published now", fault);
            return null;
        });
    }

    private CompletionStage<Map<String, String>> compute() {
        CompletableFuture<Map<String, String>> texts = new CompletableFuture<>();
        CompletionStage<?> _ = sum().thenCombine(source.stored().get(), this::sample)
                .thenAccept(sample -> scheduler.after(0, () -> texts.complete(textsOf(sample))))
                .exceptionally(fault -> {
                    texts.completeExceptionally(fault);
                    return null;
                });
        return texts;
    }

    /** Adds up the figures of all gateways that answer. */
    private CompletionStage<NodeFigures> sum() {
        List<CompletableFuture<NodeFigures>> all = new ArrayList<>();
        all.add(CompletableFuture.completedFuture(NodeFigures.read(source.metrics())));
        others().forEach(node -> all.add(peers.ask(node, Service.FIGURES, Payload.EMPTY)
                .thenApply(NodeFigures::decode)
                .exceptionally(fault -> {
                    LOG.debug("node={} does not tell its figures", node, fault);
                    return new NodeFigures(Map.of());
                })
                .toCompletableFuture()));
        return Stages.results(all)
                .thenApply(figures -> figures.stream().reduce(new NodeFigures(Map.of()), NodeFigures::plus));
    }

    private ClusterFigures.Sample sample(NodeFigures sums, FigureSource.Stored stored) {
        long uptime = Duration.ofNanos(host.nanos() - startNanos).toSeconds();
        return new ClusterFigures.Sample(sums, stored.sessions(), stored.retained(), source.version(), uptime);
    }

    private Map<String, String> textsOf(ClusterFigures.Sample sample) {
        long now = host.nanos();
        Duration sinceLast = Duration.ofNanos(now - lastNanos);
        lastNanos = now;
        return figures.texts(sample, sinceLast);
    }

    private void publish(Map<String, String> texts) {
        long now = host.nanos();
        texts.forEach((name, text) -> {
            CompletionStage<Void> _ = messages.publish(
                            new TopicName(SystemTopics.FIGURES + name),
                            text,
                            Qos.AT_MOST_ONCE,
                            filter -> true,
                            "figure-" + nodes.self() + '-' + now + '-' + name)
                    .exceptionally(fault -> {
                        LOG.debug("figure={} is not published", name, fault);
                        return null;
                    });
        });
    }
}
