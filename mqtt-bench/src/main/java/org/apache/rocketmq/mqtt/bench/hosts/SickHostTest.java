// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.faults.Wait;
import org.apache.rocketmq.mqtt.bench.hosts.Trials.Trial;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Scenario;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Transport;

/** Starts the cluster and its clients once, runs the faults, and reports a verdict for each. */
public final class SickHostTest implements Scenario {

    @Override
    @SuppressWarnings("try") // the nodes are watched until the end
    public void run(Options options, Report report) throws Exception {
        List<HostFault> faults = faults(options);
        Path distribution = options.folder("distribution");
        Path rocketMq = options.givenFolder("rocketmq").orElse(distribution.resolve("lib-embedded"));
        Sandbox sandbox = Sandbox.current();
        Servers servers = new Servers(sandbox, distribution, options.folder("work"));
        long start = System.nanoTime();
        Recorder recorder = new Recorder(() -> (System.nanoTime() - start) / 1e9);
        Balancer balancer = new Balancer(recorder);
        servers.startRocketMq(rocketMq);
        try (CommandService service = new CommandService(recorder);
                MqttServers nodes = nodes()) {
            service.start();
            servers.startNodes();
            try (Pacer watching = new Pacer(1, (second, due) -> watch(nodes, balancer, recorder, second))) {
                Wait.until("all nodes are ready", balancer::usesAllNodes);
                Fleet fleet = new Fleet(options.number("devices"), nodes, balancer, recorder);
                fleet.start();
                System.err.printf("the cluster and its devices run after %.0f s%n", recorder.now());
                run(
                        faults,
                        new Trials(new Injector(sandbox, servers), fleet, service, balancer, recorder),
                        options,
                        report);
            }
        }
        servers.ended().forEach(name -> report.fault(name + " has ended by itself"));
    }

    /** In the order in which they run, with all rounds. */
    static List<HostFault> faults(Options options) throws UsageException {
        List<HostFault> all = List.of(HostFault.values());
        List<String> labels = all.stream().map(HostFault::label).toList();
        List<HostFault> chosen = options.choices("faults", labels).stream()
                .map(label -> all.get(labels.indexOf(label)))
                .toList();
        return Stream.generate(() -> chosen.isEmpty() ? all : chosen)
                .limit(options.number("rounds"))
                .flatMap(List::stream)
                .toList();
    }

    private static MqttServers nodes() {
        List<InetSocketAddress> addresses = Roles.NODES.stream()
                .map(node -> new InetSocketAddress(Sandbox.addressForClients(node), 1883))
                .toList();
        return new MqttServers(
                addresses, MqttServers.Login.ANONYMOUS, Transport.TCP, MqttServers.TIMEOUT_MILLIS, 1, false);
    }

    private static void watch(MqttServers nodes, Balancer balancer, Recorder recorder, long second) {
        for (int node : Roles.NODES) {
            balancer.check(node);
            ProbeClient.start(nodes, recorder, node, second);
        }
    }

    private static void run(List<HostFault> faults, Trials trials, Options options, Report report)
            throws UsageException {
        for (int i = 0; i < faults.size(); i++) {
            String name = (i + 1) + "-" + faults.get(i).label();
            try {
                Trial trial = trials.run(faults.get(i), options.number("seconds"));
                describe(name, trial, options.folder("work"), report);
            } catch (IOException e) { // the verdicts so far are still wanted
                report.fault(name + " and the faults after it have no verdict: " + e.getMessage());
                return;
            }
        }
    }

    /** Also prints the verdict at once, because a run of all faults takes half an hour. */
    private static void describe(String name, Trial trial, Path work, Report report) throws IOException {
        Verdict verdict = Judge.of(trial.history());
        Map<String, Object> row = verdict.figures();
        row.put("verdict", verdict.findings().isEmpty() ? "ok" : "FAILED");
        report.row("faults", row);
        List<String> lines = new ArrayList<>();
        lines.add(row.entrySet().stream().map(Object::toString).collect(Collectors.joining(" ", "", " begun="))
                + trial.begun());
        for (Verdict.Finding finding : verdict.findings()) {
            report.fault(name + ": " + finding);
            lines.add("  " + finding);
        }
        lines.forEach(System.err::println);
        if (!verdict.findings().isEmpty()) {
            Timeline.chart(trial.history()).forEach(line -> System.err.println("  " + line));
        }
        lines.addAll(Timeline.all(trial.history()));
        lines.addAll(trial.statuses());
        Files.write(work.resolve(name + ".txt"), lines);
    }
}
