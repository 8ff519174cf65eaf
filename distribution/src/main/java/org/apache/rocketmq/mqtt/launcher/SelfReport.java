// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.GatewayReport;
import org.apache.rocketmq.mqtt.ds.capability.Finding;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.launcher.admin.Readiness;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;
import org.apache.rocketmq.mqtt.launcher.reports.AccessReport;
import org.apache.rocketmq.mqtt.launcher.reports.GatewayState;
import org.apache.rocketmq.mqtt.launcher.reports.SystemReport;
import org.apache.rocketmq.mqtt.launcher.storage.StorageHealth;
import org.slf4j.event.Level;

/** Describes this gateway for the REST API, anew for each request. */
record SelfReport(
        String name,
        SystemReport system,
        AccessReport access,
        GatewayState stage,
        GatewayPages pages,
        StorageHealth storage,
        PrometheusMeters meters,
        InstantSource clock) {

    GatewayReport create() {
        Readiness now = pages.shortReadiness();
        List<BrokerProblem> problems = stage.brokerProblems(storage);
        List<String> ofMetadata = pages.metadataProblems();
        String state = stage.isDraining()
                ? GatewayReport.DRAINING
                : now.ready() ? GatewayReport.READY : GatewayReport.NOT_READY;
        long connections = stage.isStarting() ? 0 : stage.subscriptions().countClients();
        // The sessions of groups and queues are no clients, but they must have moved too.
        boolean isDrained =
                stage.isDraining() && (stage.isStarting() || stage.clients().count() == 0);
        // An operator's drain is the reason then, and must not hide the fault.
        Stream<GatewayReport.Warning> ofHost = stage.hostProblem().filter(text -> !text.equals(now.reason())).stream()
                .map(text -> new GatewayReport.Warning("host", text));
        return new GatewayReport(
                name,
                null,
                state,
                now.ready() ? null : isDrained ? "drained: no clients are left, it can be stopped" : now.reason(),
                Version.text(),
                system.startedAt().truncatedTo(ChronoUnit.SECONDS),
                stage.urls(),
                connections,
                stage.steppedBack().isPresent() ? null : storage.outage(),
                Stream.of(
                                problems.stream().map(BrokerProblem::text),
                                storage.findings().stream()
                                        .filter(finding -> finding.level() != Level.INFO)
                                        .map(Finding::text),
                                ofMetadata.stream())
                        .flatMap(texts -> texts)
                        .toList(),
                problems.stream()
                        .map(problem -> new GatewayReport.BrokerProblem(
                                problem.broker(), problem.cause().tag(), problem.text()))
                        .toList(),
                ofMetadata,
                Stream.of(ofHost, system.warnings(), access.warnings(clock.instant()))
                        .flatMap(warnings -> warnings)
                        .toList(),
                meters.totals(),
                new GatewayReport.Connects(
                        meters.sum("mqtt_connects_waiting"), meters.sum("mqtt_connects", "result", "accepted")),
                system.settings().metadata().keepsWayBack() ? "6" : null);
    }
}
