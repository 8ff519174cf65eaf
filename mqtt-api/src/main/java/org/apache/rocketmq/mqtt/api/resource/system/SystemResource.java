// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.system;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.chart.ChartRecorder;
import org.apache.rocketmq.mqtt.api.chart.Load;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls.NoDetails;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Answers;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.report.SystemSource;
import org.apache.rocketmq.mqtt.api.report.SystemSource.Broker;
import org.apache.rocketmq.mqtt.api.report.SystemSource.Finding;
import org.apache.rocketmq.mqtt.api.report.SystemSource.Machine;
import org.apache.rocketmq.mqtt.api.report.SystemSource.Member;
import org.apache.rocketmq.mqtt.api.report.SystemSource.OwnStore;
import org.apache.rocketmq.mqtt.api.report.SystemSource.Webhook;
import org.apache.rocketmq.mqtt.api.resource.Numbers;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.jspecify.annotations.Nullable;

/** The processes of the cluster: gateways, members of the metadata and brokers, with what they use and lack. */
public final class SystemResource {

    /** From the best to the worst. */
    private static final List<String> STATES = List.of("ok", "warning", "error");

    /** The page is needed most while the metadata is down. */
    private static final int METADATA_SECONDS = 2;

    private final Host host;
    private final SystemSource source;
    private final ChartRecorder charts;
    private final Operation<NoDetails, Part> describe;

    record Part(
            String gateway,
            Machine machine,
            List<Broker> brokers,
            List<Finding> findings,
            @Nullable Webhook webhook,
            @Nullable OwnStore store) {}

    /** What a gateway uses. The rates are those of the last ten seconds, and null just after a start. */
    record Usage(
            String name,
            long heapBytes,
            long maxHeapBytes,
            long directBytes,
            int threads,
            int cores,
            @Nullable Double usedCores,
            @Nullable Double receivedPerSecond,
            @Nullable Double sentPerSecond) {}

    /** @param members null if the metadata does not answer */
    record Cluster(
            List<Usage> gateways,
            @Nullable List<Member> members,
            List<Broker> brokers,
            List<Finding> findings,
            @Nullable Webhook webhook,
            @Nullable OwnStore store,
            List<Unreached> unreached) {}

    public SystemResource(SystemSource source, ChartRecorder charts, GatewayCalls calls) {
        host = calls.host();
        this.source = source;
        this.charts = charts;
        String self = calls.nodes().self();
        describe = calls.defineSync(
                "system.describe",
                NoDetails.class,
                Part.class,
                question -> new Part(
                        self, source.machine(), source.brokers(), source.findings(), source.webhook(), source.store()));
    }

    public List<Route> routes() {
        return List.of(Route.get("/cluster", Role.VIEWER, request -> show()));
    }

    private CompletionStage<Cluster> show() {
        CompletionStage<Optional<List<Member>>> members = host.within(
                        Duration.ofSeconds(METADATA_SECONDS),
                        CompletableFuture.completedFuture(source).thenCompose(SystemSource::members))
                .handle((known, fault) -> Optional.ofNullable(known));
        return describe.askAll(new NoDetails()).thenCombine(members, this::cluster);
    }

    private Cluster cluster(Answers<Part> answers, Optional<List<Member>> members) {
        List<Part> parts = answers.answers();
        Map<String, Broker> brokers = new TreeMap<>();
        parts.forEach(part -> part.brokers.forEach(each -> brokers.merge(each.name(), each, SystemResource::worse)));
        return new Cluster(
                parts.stream().map(this::usage).toList(),
                members.orElse(null),
                List.copyOf(brokers.values()),
                parts.stream()
                        .flatMap(part -> part.findings.stream())
                        .distinct()
                        .toList(),
                parts.stream()
                        .flatMap(part -> Stream.ofNullable(part.webhook))
                        .reduce(SystemResource::sum)
                        .orElse(null),
                parts.stream()
                        .flatMap(part -> Stream.ofNullable(part.store))
                        .max(Comparator.comparing(store -> store.problem() != null))
                        .orElse(null),
                answers.unreached());
    }

    /** A broker that one gateway cannot reach is in trouble. */
    private static Broker worse(Broker one, Broker other) {
        return STATES.indexOf(other.state()) > STATES.indexOf(one.state()) ? other : one;
    }

    /** One gateway at a time sends, and only that one has a lag. */
    private static Webhook sum(Webhook one, Webhook other) {
        Webhook sender = other.lagMillis() > one.lagMillis() ? other : one;
        return new Webhook(
                sender.host(),
                sender.lagMillis(),
                one.accepted() + other.accepted(),
                one.failed() + other.failed(),
                sender.problem());
    }

    private Usage usage(Part part) {
        Machine machine = part.machine;
        Load load = charts.loadOf(part.gateway);
        return new Usage(
                part.gateway,
                machine.heapBytes(),
                machine.maxHeapBytes(),
                machine.directBytes(),
                machine.threads(),
                machine.cores(),
                load == null ? null : Numbers.rounded(load.cores()),
                load == null ? null : Numbers.rounded(load.received()),
                load == null ? null : Numbers.rounded(load.sent()));
    }
}
