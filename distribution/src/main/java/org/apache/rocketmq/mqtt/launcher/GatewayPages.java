// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.capability.Finding;
import org.apache.rocketmq.mqtt.ds.capability.Finding.Severity;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.launcher.admin.MetadataQueries;
import org.apache.rocketmq.mqtt.launcher.admin.Readiness;
import org.apache.rocketmq.mqtt.launcher.admin.StatusPage;
import org.apache.rocketmq.mqtt.launcher.reports.GatewayState;
import org.apache.rocketmq.mqtt.launcher.storage.StorageHealth;
import org.apache.rocketmq.mqtt.meta.client.Metadata;

/** Texts of the pages {@code /readyz} and {@code /status} of a gateway, created for each request. */
record GatewayPages(
        GatewayState stage,
        AccessFeed access,
        Metadata metadata,
        StorageHealth storage,
        Peers peers,
        MetadataQueries queries) {
    private static final long READINESS_MILLIS = 100;

    /** Also names the problems of the metadata, and those of brokers unless there is a more important reason. */
    Readiness readiness() {
        Readiness own = ownReadiness();
        List<String> ofMetadata = metadataProblems();
        String problems = Stream.of(
                        stage.steppedBack().stream(),
                        stage.brokerProblems(storage).stream().map(BrokerProblem::text),
                        storage.findings().stream()
                                .filter(finding -> finding.severity() != Severity.ADVICE)
                                .map(Finding::text),
                        ofMetadata.stream())
                .flatMap(texts -> texts)
                .collect(Collectors.joining("; "));
        if (own.ready()) {
            return storage.readiness().naming(problems);
        }
        Stream<String> ofHost = stage.hostProblem().filter(text -> !text.equals(own.reason())).stream();
        return own.naming(Stream.concat(ofHost, ofMetadata.stream()).collect(Collectors.joining("; ")));
    }

    /** A gateway that is cut off would advise to start members that run. */
    List<String> metadataProblems() {
        return stage.cutOff().isPresent() ? List.of() : metadata.problems();
    }

    /** The same without the problems. */
    Readiness shortReadiness() {
        Readiness own = ownReadiness();
        return own.ready() ? storage.readiness() : own;
    }

    /** Event loops ask for it often, so they get the result of a regular check. */
    BooleanSupplier watchReadiness(Scheduler scheduler) {
        AtomicBoolean isReady = new AtomicBoolean();
        Scheduler.RepeatingTask _ = scheduler.every(
                READINESS_MILLIS, () -> isReady.set(shortReadiness().ready()));
        return isReady::get;
    }

    private Readiness ownReadiness() {
        return stage.isStarting()
                ? Readiness.notYet("starting")
                : stage.cutOff()
                        .or(() -> stage.steppedBack().filter(reason -> stage.drainsByItself()))
                        .filter(reason -> !stage.isDraining())
                        .map(Readiness::notYet)
                        .orElseGet(
                                () -> Readiness.of(stage.isDraining(), metadata.isReady() && access.isCurrent(), true));
    }

    String status() {
        MetadataQueries.Known known = queries.ask();
        List<String> lines = new ArrayList<>(List.of(
                "version " + Version.text(),
                "mqtt " + stage.mqttText(),
                stage.guard(),
                storage.kind() + " " + (storage.readiness().ready() ? "ready" : "not ready"),
                metadata.status(),
                known.counts().map(StatusPage::figures).orElse("figures not known: the metadata does not answer")));
        stage.frontAddress().ifPresent(address -> lines.add("fronts " + address));
        lines.addAll(stage.fronts());
        if (!stage.amqpUrls().isEmpty()) {
            lines.add("amqp " + String.join(" ", stage.amqpUrls()));
        }
        metadataProblems().forEach(text -> lines.add("ERROR " + text));
        List<BrokerProblem> ofThisHost = new ArrayList<>(storage.problems());
        ofThisHost.removeAll(stage.brokerProblems(storage));
        storage.details().stream()
                .filter(line -> ofThisHost.stream().noneMatch(problem -> line.endsWith(problem.text())))
                .forEach(lines::add);
        lines.addAll(stage.groups());
        return new StatusPage(metadata.nodes().self(), readiness(), lines, known.cluster(), peers::isLinked).text();
    }
}
