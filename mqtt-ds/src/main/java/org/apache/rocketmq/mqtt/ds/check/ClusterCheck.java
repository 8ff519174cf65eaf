// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.StoreSettings;
import org.apache.rocketmq.mqtt.ds.broker.queue.Boundary;
import org.apache.rocketmq.mqtt.ds.broker.trial.ClusterInspection;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts.Server;
import org.apache.rocketmq.mqtt.ds.capability.Finding;
import org.apache.rocketmq.mqtt.ds.capability.Requirement;
import org.apache.rocketmq.mqtt.ds.check.BrokerSteps.Denial;
import org.apache.rocketmq.mqtt.ds.check.Report.Row;
import org.apache.rocketmq.mqtt.ds.check.Report.Section;
import org.apache.rocketmq.mqtt.ds.check.Report.Step;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueBudget;
import org.apache.rocketmq.mqtt.ds.internal.Network;

/** Checks all brokers of a cluster with the settings of a gateway. One thread uses it, and waits for the brokers. */
public final class ClusterCheck {

    private static final String SLAVE = "a slave to wait for";

    private final StoreSettings settings;
    private final NameServers nameServers;
    private final ClusterInspection inspection;
    private final Map<Server, BrokerFacts> facts = new LinkedHashMap<>();
    private final List<Section> sections = new ArrayList<>();
    private final Map<String, Denial> denied = new LinkedHashMap<>(); // by cluster
    private boolean lacksNameBudget;

    public enum Result {
        PASSED,
        TO_BE_CHANGED,
        /** No name server answers, or it knows no broker. */
        UNREACHABLE
    }

    /** @param inspection uses all name servers that answer */
    private ClusterCheck(StoreSettings settings, NameServers nameServers, ClusterInspection inspection) {
        this.settings = settings;
        this.nameServers = nameServers;
        this.inspection = inspection;
    }

    /**
     * Prints what it finds, and the necessary changes. Does not change settings.
     *
     * @param nameServerSetting what the user has to change for other name servers
     */
    public static Result run(
            Host host, Network network, StoreSettings store, String nameServerSetting, PrintStream out) {
        NameServers nameServers = NameServers.ask(host, network, store.nameServers(), store.access());
        if (nameServers.servers().isEmpty()) {
            out.println(nameServers.describeProblem(nameServerSetting));
            return Result.UNREACHABLE;
        }
        try (ClusterInspection inspection =
                new ClusterInspection(host, network, nameServers.answering(), store.access())) {
            Report report = new ClusterCheck(store, nameServers, inspection).report();
            report.lines().forEach(out::println);
            out.flush();
            return report.hasPassed() ? Result.PASSED : Result.TO_BE_CHANGED;
        }
    }

    private Report report() {
        sections.add(new Section("name servers", nameServers.rows()));
        Map<Server, String> silent = new HashMap<>();
        for (Server server : nameServers.servers()) {
            try {
                facts.put(server, Answers.to(() -> inspection.facts(server)));
            } catch (GatewayException e) {
                silent.put(server, String.valueOf(e.getMessage()));
            }
        }
        for (Server server : nameServers.servers()) {
            BrokerFacts known = facts.get(server);
            sections.add(
                    known == null
                            ? new Section(
                                    "broker " + server,
                                    List.of(Row.failed("reachable from this host", String.valueOf(silent.get(server)))))
                            : examine(known));
        }
        sections.add(new Section("topics", topicRows()));
        return new Report(sections, steps());
    }

    private Section examine(BrokerFacts known) {
        List<Finding> findings = Requirement.checkAll(known);
        List<Row> rows = new ArrayList<>();
        for (Requirement requirement : Requirement.values()) {
            rows.add(row(requirement, known));
        }
        if (known.hasConfiguration()) {
            addLightQueueRows(known, rows);
        }
        if (findings.stream().anyMatch(finding -> Finding.ACCESS.equals(finding.key()))) {
            denied.putIfAbsent(known.server().cluster(), new Denial(known, known.refusal()));
        }
        if (known.server().isMaster() && settings.awaitSlave()) {
            rows.add(slavesOf(known).isEmpty() ? row(SLAVE, Finding.noSlave(known.server())) : Row.passed(SLAVE));
        }
        tryRequests(known, Finding.allowDelivery(findings), rows);
        return new Section("broker " + known.server() + ", RocketMQ " + known.versionText(), rows);
    }

    private void addLightQueueRows(BrokerFacts known, List<Row> rows) {
        Optional<Long> count = lightQueueCount(known);
        rows.add(LightQueueAdvice.row(
                known,
                count,
                settings.maxFileLightQueues(),
                settings.nameBudget().names()));
        count.flatMap(queues -> LightQueueAdvice.unchosenBudget(known, queues, settings.nameBudget()))
                .filter(row -> !hasBoundary(known))
                .ifPresent(row -> {
                    rows.add(row);
                    lacksNameBudget = true;
                });
    }

    private boolean hasBoundary(BrokerFacts known) {
        try {
            return Answers.to(() -> inspection.hasEntries(known.server(), Boundary.MARKERS));
        } catch (GatewayException e) {
            return false; // the trial of the same request reports that
        }
    }

    private Optional<Long> lightQueueCount(BrokerFacts known) {
        try {
            return LightQueueBudget.of(known).tellsCount()
                    ? Answers.to(() -> inspection.lightQueueCount(known.server()))
                    : Optional.empty();
        } catch (GatewayException e) {
            return Optional.empty(); // the row says that the number is not known
        }
    }

    private static Row row(Requirement requirement, BrokerFacts known) {
        Optional<Finding> finding = requirement.check(known);
        if (finding.isEmpty()) {
            boolean isKnown = requirement == Requirement.RELEASE
                    ? known.release().isPresent()
                    : known.hasConfiguration() || requirement == Requirement.ACCESS;
            return isKnown
                    ? Row.passed(requirement.description())
                    : Row.unknown(requirement.description(), "the broker does not tell");
        }
        return row(requirement.description(), finding.get());
    }

    private static Row row(String requirement, Finding found) {
        String detail = found.key() + "=" + found.found() + " (expected: " + found.expected() + "): " + found.meaning();
        return found.severity() == Finding.Severity.ADVICE
                ? Row.advice(requirement, detail)
                : Row.failed(requirement, detail);
    }

    private List<BrokerFacts> slavesOf(BrokerFacts master) {
        return facts.values().stream()
                .filter(each -> !each.server().isMaster())
                .filter(each -> each.server().broker().equals(master.server().broker()))
                .toList();
    }

    private void tryRequests(BrokerFacts known, boolean hasLightQueues, List<Row> rows) {
        TrialRows tried = new BrokerTrial(
                        inspection.trials(), nameServers.answering(), settings, known, slavesOf(known))
                .run(hasLightQueues);
        String rights = Requirement.ACCESS.description();
        tried.missingRights(rights).ifPresent(missing -> {
            rows.removeIf(row -> row.requirement().equals(rights) && !row.hasFailed());
            rows.add(missing);
            denied.putIfAbsent(known.server().cluster(), new Denial(known, tried.denials()));
        });
        rows.addAll(tried.all());
    }

    private List<Row> topicRows() {
        String cluster = nameServers.servers().get(0).cluster();
        try {
            return TopicAdvice.rows(
                    settings,
                    Answers.to(() -> inspection.topics(cluster, settings.dispatchTopic())),
                    Answers.to(inspection::firstTopics));
        } catch (GatewayException e) {
            return List.of(
                    Row.advice(
                            "a list of the topics", "gateways read only topics that a filter names: " + e.getMessage()),
                    TopicAdvice.others(settings.topicAccess()));
        }
    }

    /** Rights come first, because they show more settings, and slaves before masters, which need them to restart. */
    private List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        String addresses = "'" + String.join(";", nameServers.answering()) + "'";
        denied.values()
                .forEach(denial ->
                        steps.add(BrokerSteps.access(denial, settings.access().accessKey(), addresses)));
        List<BrokerFacts> slavesFirst = new ArrayList<>(facts.values());
        slavesFirst.sort((one, other) ->
                Boolean.compare(one.server().isMaster(), other.server().isMaster()));
        for (BrokerFacts each : slavesFirst) {
            BrokerSteps.settings(each, Requirement.checkAll(each), addresses).ifPresent(steps::add);
        }
        if (lacksNameBudget) {
            steps.add(LightQueueAdvice.chooseBudget(settings.nameBudget()));
        }
        slavesFirst.forEach(each -> LightQueueAdvice.toRocksDb(each).ifPresent(steps::add));
        List<String> others = facts.values().stream()
                .flatMap(each -> BrokerSteps.others(Requirement.checkAll(each)).stream())
                .collect(Collectors.toList());
        if (!others.isEmpty()) {
            others.add(0, "Use other brokers for the topics of clients, or another release:");
            steps.add(new Step("problems that no setting can solve", others));
        }
        return steps;
    }
}
