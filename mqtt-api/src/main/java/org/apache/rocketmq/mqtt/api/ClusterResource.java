// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.FrontWatch;
import org.apache.rocketmq.mqtt.api.cluster.Fronts;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls.NoDetails;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.jspecify.annotations.Nullable;

/** The gateways, and whether all is well. */
final class ClusterResource {

    /** The overview is needed most while the metadata is away. A busy one answers sooner. */
    private static final Duration METADATA_LIMIT = Duration.ofSeconds(5);

    private final GatewayCalls calls;
    private final FileDifferences files;
    private final ForwardFailures forwards;
    private final FrontWatch fronts;
    private final Operation<NoDetails, GatewayReport> report;
    private final Operation<Draining, GatewayReport> drain;
    private final Supplier<CompletionStage<Totals>> totals;

    record Draining(boolean isWanted) {}

    record GatewayPage(List<GatewayReport> items) {}

    /**
     * Something that an operator should look at.
     *
     * @param severity warning or error
     * @param kind for programs, which may translate it: see openapi.json
     */
    record Trouble(
            String severity,
            String kind,
            String text,
            @Nullable String gateway,
            @Nullable String broker,
            @Nullable String cause) {

        Trouble(String severity, String kind, String text, @Nullable String gateway) {
            this(severity, kind, text, gateway, null, null);
        }
    }

    /** @param verdict ok, warning or error */
    record Overview(
            String verdict,
            List<Trouble> problems,
            @Nullable Long connected,
            @Nullable Long sessions,
            @Nullable Long retained,
            List<GatewayReport> gateways,
            List<Fronts.Front> fronts,
            List<Unreached> unreached) {}

    private record Reports(List<GatewayReport> all, List<Unreached> unreached) {}

    ClusterResource(ApiPorts ports, GatewayCalls calls, FileDifferences files, FrontWatch fronts) {
        this.fronts = fronts;
        this.files = files;
        this.forwards = new ForwardFailures(ports.devices(), calls);
        this.calls = calls;
        this.totals = ports.totals();
        this.report = calls.defineSync(
                "gateway.report",
                NoDetails.class,
                GatewayReport.class,
                request -> ports.report().get());
        this.drain = calls.define("gateway.drain", Draining.class, GatewayReport.class, request -> {
            ports.draining().accept(request.isWanted());
            return CompletableFuture.completedStage(ports.report().get());
        });
    }

    List<Route> routes() {
        return List.of(
                Route.get("/overview", Role.VIEWER, request -> overview()),
                Route.get(
                        "/gateways", Role.VIEWER, request -> reports().thenApply(found -> new GatewayPage(found.all))),
                Route.get("/gateways/{name}", Role.VIEWER, this::gateway),
                Route.put("/gateways/{name}/draining", Role.OPERATOR, request -> drain(request, true)),
                Route.delete("/gateways/{name}/draining", Role.OPERATOR, request -> drain(request, false)));
    }

    private CompletionStage<Reports> reports() {
        return report.askAll(new NoDetails()).thenApply(answers -> {
            List<GatewayReport> all = new ArrayList<>(answers.answers());
            answers.unreached().forEach(each -> all.add(GatewayReport.unreached(each.gateway(), each.reason())));
            all.sort(Comparator.comparing(GatewayReport::name));
            return new Reports(all.stream().map(this::located).toList(), answers.unreached());
        });
    }

    /** All gateways listen at 0.0.0.0 and have generated names, so operators need more to tell them apart. */
    private GatewayReport located(GatewayReport gateway) {
        return gateway.at(calls.nodes()
                .find(gateway.name())
                .map(Node::peerAddress)
                .orElseGet(() -> calls.lost().addressOf(gateway.name())));
    }

    private String name(Request request) {
        String name = request.path("name");
        if (calls.nodes().find(name).isEmpty()) {
            throw ApiException.notFound("gateway: " + name + " (expected: a live one of /gateways)");
        }
        return name;
    }

    private CompletionStage<GatewayReport> drain(Request request, boolean isWanted) {
        return drain.ask(name(request), new Draining(isWanted)).thenApply(this::located);
    }

    private CompletionStage<GatewayReport> gateway(Request request) {
        Optional<Unreached> failure = failure(request.path("name"));
        if (failure.isPresent()) {
            return CompletableFuture.completedStage(located(GatewayReport.unreached(
                    failure.get().gateway(), failure.get().reason())));
        }
        String name = name(request);
        return report.ask(name, new NoDetails())
                .exceptionally(fault -> GatewayReport.unreached(name, GatewayCalls.reasonOf(fault)))
                .thenApply(this::located);
    }

    private CompletionStage<Overview> overview() {
        CompletionStage<Optional<Totals>> counts = calls.host()
                .within(
                        METADATA_LIMIT,
                        CompletableFuture.completedFuture(totals).thenCompose(Supplier::get))
                .handle((known, fault) -> Optional.ofNullable(known));
        CompletionStage<List<Trouble>> warnings = files.find()
                .thenCombine(
                        calls.host()
                                .within(METADATA_LIMIT, forwards.find())
                                .exceptionally(fault -> List.of()), // the counts report a failure of the metadata
                        ClusterResource::warnings);
        return reports()
                .thenCombine(
                        fronts.check(),
                        (reports, ofFronts) -> counts.thenCombine(
                                warnings, (known, found) -> overview(reports, ofFronts, known, found)))
                .thenCompose(overview -> overview);
    }

    /** The cluster serves its clients without a forward, so a failed one is no error. */
    private static List<Trouble> warnings(List<String> differences, List<ForwardFailures.Failure> failures) {
        return Stream.concat(
                        differences.stream().map(text -> new Trouble("warning", "files", text, null)),
                        failures.stream().map(each -> new Trouble("warning", "forward", each.text(), each.gateway())))
                .toList();
    }

    private Overview overview(Reports reports, Fronts ofFronts, Optional<Totals> counts, List<Trouble> warnings) {
        List<Trouble> problems = new ArrayList<>(warnings);
        ofFronts.problems().forEach(each -> problems.add(new Trouble(each.severity(), each.kind(), each.text(), null)));
        for (GatewayReport gateway : reports.all) {
            if (!gateway.state().equals(GatewayReport.READY)) {
                problems.add(notReady(gateway));
            }
            if (gateway.outage() != null) {
                problems.add(new Trouble("error", "outage", gateway.outage(), gateway.name()));
            }
            if (gateway.problems() != null) {
                gateway.problems().forEach(text -> problems.add(trouble(text, gateway)));
            }
            if (gateway.warnings() != null) {
                gateway.warnings()
                        .forEach(
                                each -> problems.add(new Trouble("warning", each.kind(), each.text(), gateway.name())));
            }
        }
        if (counts.isEmpty()) { // after the gateways, because one that is cut off names the cause
            problems.add(new Trouble("error", "metadata", "the metadata does not answer", null));
        }
        problems.sort(Comparator.comparing(Trouble::severity)); // "error" is before "warning"
        return new Overview(
                problems.isEmpty() ? "ok" : problems.get(0).severity(),
                problems,
                counts.map(Totals::connected).orElse(null),
                counts.map(Totals::sessions).orElse(null),
                counts.map(Totals::retained).orElse(null),
                reports.all,
                ofFronts.items(),
                reports.unreached);
    }

    private static Trouble trouble(String text, GatewayReport gateway) {
        if (gateway.metadataProblems() != null && gateway.metadataProblems().contains(text)) {
            return new Trouble("warning", "members", text, gateway.name());
        }
        return Stream.ofNullable(gateway.brokerProblems())
                .flatMap(List::stream)
                .filter(problem -> problem.text().equals(text))
                .findFirst()
                .map(known -> new Trouble("warning", "broker", text, gateway.name(), known.broker(), known.cause()))
                .orElseGet(() -> new Trouble("warning", "broker", text, gateway.name()));
    }

    /** The clients of a gateway that has left the cluster can use the others, so this is only a warning. */
    private Trouble notReady(GatewayReport gateway) {
        String reason = gateway.reason() == null ? gateway.state() : gateway.reason();
        if (failure(gateway.name()).isPresent()) {
            return new Trouble("warning", "failed", reason, gateway.name());
        }
        boolean isIntended = gateway.state().equals(GatewayReport.DRAINING);
        return new Trouble(isIntended ? "warning" : "error", gateway.state(), reason, gateway.name());
    }

    private Optional<Unreached> failure(String name) {
        return calls.lost().failed().stream()
                .filter(each -> each.gateway().equals(name))
                .findFirst();
    }
}
