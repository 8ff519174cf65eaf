// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.reports;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.GatewayReport;
import org.apache.rocketmq.mqtt.api.report.SystemSource;
import org.apache.rocketmq.mqtt.common.internal.port.TopicDecisions;
import org.apache.rocketmq.mqtt.ds.capability.Finding.Severity;
import org.apache.rocketmq.mqtt.ds.event.EventPublisher;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.launcher.config.EffectiveSettings;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;
import org.apache.rocketmq.mqtt.launcher.storage.StorageHealth;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.jspecify.annotations.Nullable;

/**
 * Describes this process, the brokers and the metadata for the REST API, anew for each request.
 *
 * @param events null if a plug-in has replaced them
 */
public record SystemReport(
        Instant startedAt,
        Settings settings,
        GatewayState stage,
        StorageHealth storage,
        Metadata metadata,
        @Nullable EventPublisher events,
        PrometheusMeters meters)
        implements SystemSource {

    /** A receiver that restarts is back sooner. */
    private static final Duration WEBHOOK_IS_LATE = Duration.ofMinutes(1);

    private static final String STORE_LATENCY = "mqtt_store_latency";

    @Override
    public Counters counters() {
        return new Counters(
                startedAt,
                meters.sum("mqtt_deliver") + meters.sum("mqtt_deliver_retained"),
                meters.sum("mqtt_discard"),
                meters.sum(STORE_LATENCY),
                meters.totalMillis(STORE_LATENCY),
                ProcessHandle.current()
                        .info()
                        .totalCpuDuration()
                        .orElse(Duration.ZERO)
                        .toMillis());
    }

    @Override
    public Machine machine() {
        Runtime runtime = Runtime.getRuntime();
        return new Machine(
                runtime.totalMemory() - runtime.freeMemory(),
                runtime.maxMemory(),
                ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum(),
                runtime.availableProcessors(),
                ManagementFactory.getThreadMXBean().getThreadCount());
    }

    @Override
    public List<SystemSource.Broker> brokers() {
        List<BrokerProblem> problems = stage.brokerProblems(storage);
        List<SystemSource.Finding> findings = findings();
        return storage.brokerStates().stream()
                .map(broker -> new SystemSource.Broker(
                        broker.name(),
                        broker.address(),
                        broker.version(),
                        stateOf(broker.name(), problems, findings),
                        broker.capabilities(),
                        broker.lightQueues() == null
                                ? null
                                : broker.lightQueues().used(),
                        broker.lightQueues() == null
                                ? null
                                : broker.lightQueues().budget()))
                .toList();
    }

    @Override
    public SystemSource.@Nullable OwnStore store() {
        return storage.ownStore();
    }

    private static String stateOf(String broker, List<BrokerProblem> problems, List<SystemSource.Finding> findings) {
        List<BrokerProblem> own =
                problems.stream().filter(each -> each.broker().equals(broker)).toList();
        boolean isWrong = own.stream().anyMatch(BrokerProblem::isError)
                || findings.stream()
                        .anyMatch(each ->
                                each.broker().equals(broker) && each.severity().equals("error"));
        return isWrong ? "error" : own.isEmpty() ? "ok" : "warning";
    }

    @Override
    public List<SystemSource.Finding> findings() {
        return storage.findings().stream()
                .map(each -> new SystemSource.Finding(
                        each.server().broker(),
                        each.severity() == Severity.ADVICE ? "advice" : "error",
                        each.key(),
                        each.found(),
                        each.expected(),
                        each.meaning()))
                .toList();
    }

    @Override
    public SystemSource.@Nullable Webhook webhook() {
        return settings.events()
                .webhook()
                .map(target -> new SystemSource.Webhook(
                        EffectiveSettings.withoutPath(target.url().toString()),
                        meters.sum("mqtt_webhook_lag_ms"),
                        meters.sum("mqtt_webhook_requests", "result", "accepted"),
                        meters.sum("mqtt_webhook_requests", "result", "failed"),
                        events == null ? null : events.webhookProblem()))
                .orElse(null);
    }

    @Override
    public CompletionStage<List<Member>> members() {
        return metadata.cluster()
                .thenApply(view -> view.members().stream()
                        .map(each -> new Member(each.address(), each.role(), each.silentMillis()))
                        .sorted(Comparator.comparing(Member::address))
                        .toList());
    }

    @Override
    public Optional<TopicDecisions> topics() {
        return storage.topics();
    }

    public Stream<GatewayReport.Warning> warnings() {
        return Stream.of(
                        ofWebhook(),
                        storage.topicProblems().stream().map(text -> new GatewayReport.Warning("topic", text)),
                        storage.backlogProblems().stream().map(text -> new GatewayReport.Warning("backlog", text)))
                .flatMap(each -> each);
    }

    private Stream<GatewayReport.Warning> ofWebhook() {
        return Stream.ofNullable(webhook())
                .filter(webhook -> webhook.lagMillis() >= WEBHOOK_IS_LATE.toMillis())
                .map(webhook -> new GatewayReport.Warning(
                        "webhook",
                        "events have waited " + webhook.lagMillis() / 1_000 + " s for " + webhook.host() + ": "
                                + Objects.requireNonNullElse(webhook.problem(), "it accepts them too slowly")));
    }
}
