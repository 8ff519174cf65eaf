// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.cluster;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.cluster.Fronts.Front;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Answers;
import org.apache.rocketmq.mqtt.api.cluster.StoredFronts.Row;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks.FrontProcess;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks.Linked;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks.Survey;

/** Joins what the gateways say of their links, and decides which of the stored fronts are lost. Immutable. */
final class FrontCensus {
    /** A front finds a gateway that has started within this time, also by a name in DNS. */
    static final Duration TIME_TO_LINK = Duration.ofSeconds(10);

    /** Of the fronts without a link, those that started last are kept. */
    static final int MAX_UNLINKED = 100;

    private final Answers<Report> answers;
    private final Map<FrontProcess, List<Sighting>> linked = new LinkedHashMap<>();
    private final Set<FrontProcess> stopped = new HashSet<>();

    /** The answer of one gateway. */
    record Report(String gateway, Survey survey) {}

    private record Sighting(String gateway, Linked links) {}

    FrontCensus(Answers<Report> answers) {
        this.answers = answers;
        for (Report report : answers.answers()) {
            stopped.addAll(report.survey.stopped());
            report.survey
                    .linked()
                    .forEach(each -> linked.computeIfAbsent(each.run(), first -> new ArrayList<>())
                            .add(new Sighting(report.gateway, each)));
        }
    }

    private Stream<Survey> surveys() {
        return answers.answers().stream().map(Report::survey);
    }

    private Stream<FrontProcess> running() {
        return linked.keySet().stream().filter(run -> !stopped.contains(run));
    }

    /** What the metadata should have instead of these rows. A front gets a row once it has started and told its name. */
    Map<String, Row> update(Map<String, Row> stored, long nowMillis) {
        Map<String, Row> next = new TreeMap<>();
        running()
                .filter(FrontProcess::isNamed)
                .sorted(Comparator.comparingLong(FrontProcess::startedMillis))
                .forEach(run -> next.put(
                        run.name(), Row.of(run, sightings(run).get(0).links.address())));
        // A front can have another address at each gateway, which is no reason for a write.
        next.replaceAll((name, row) -> {
            Row known = stored.get(name);
            return known != null && !known.isLost() && known.startedMillis() == row.startedMillis() ? known : row;
        });
        boolean isSure = answers.hasAllLiving()
                && surveys().anyMatch(survey -> survey.acceptingMillis() >= TIME_TO_LINK.toMillis());
        List<Row> unlinked = stored.values().stream()
                .filter(row -> !next.containsKey(row.name()) && !hasStopped(row))
                .sorted(Comparator.comparingLong(Row::startedMillis).reversed())
                .limit(MAX_UNLINKED)
                .toList();
        unlinked.forEach(row -> next.put(row.name(), isSure && !row.isLost() ? row.lostAt(nowMillis) : row));
        return next;
    }

    private boolean hasStopped(Row row) {
        return stopped.stream()
                .anyMatch(run -> run.name().equals(row.name()) && run.startedMillis() >= row.startedMillis());
    }

    private List<Sighting> sightings(FrontProcess run) {
        return linked.getOrDefault(run, List.of());
    }

    /** @param rows from {@link #update} */
    Fronts describe(Map<String, Row> rows) {
        Stream<Front> unlinked = rows.values().stream()
                .filter(row -> running().noneMatch(run -> run.name().equals(row.name())))
                .map(FrontCensus::describe);
        boolean isMissing = running().findAny().isEmpty()
                && surveys().anyMatch(survey -> survey.acceptingMillis() >= 0)
                && surveys().noneMatch(Survey::hasListeners);
        return new Fronts(
                Stream.concat(linked.keySet().stream().map(this::describe), unlinked)
                        .sorted(Comparator.comparing(Front::name))
                        .toList(),
                isMissing,
                answers.unreached());
    }

    private Front describe(FrontProcess run) {
        List<Sighting> all = sightings(run);
        return new Front(
                run.name(),
                stopped.contains(run) ? Fronts.STOPPING : Fronts.RUNNING,
                run.isNamed() ? run.version() : null,
                all.get(0).links.address(),
                all.stream().mapToInt(each -> each.links.connections()).sum(),
                all.stream().mapToInt(each -> each.links.links()).sum(),
                all.stream().map(Sighting::gateway).toList(),
                run.isNamed() ? time(run.startedMillis()) : null,
                null);
    }

    private static Front describe(Row row) {
        return new Front(
                row.name(),
                row.isLost() ? Fronts.LOST : Fronts.UNKNOWN,
                row.version(),
                row.address(),
                0,
                0,
                List.of(),
                time(row.startedMillis()),
                row.isLost() ? time(row.lostMillis()) : null);
    }

    private static Instant time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
    }
}
