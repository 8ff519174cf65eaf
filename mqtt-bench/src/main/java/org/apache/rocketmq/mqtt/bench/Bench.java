// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.bench.faults.CrossGatewayTest;
import org.apache.rocketmq.mqtt.bench.faults.FaultTest;
import org.apache.rocketmq.mqtt.bench.faults.StressTest;
import org.apache.rocketmq.mqtt.bench.fleet.MixedFleetTest;
import org.apache.rocketmq.mqtt.bench.hosts.SickHostTest;
import org.apache.rocketmq.mqtt.bench.load.AmqpTest;
import org.apache.rocketmq.mqtt.bench.load.CompareTest;
import org.apache.rocketmq.mqtt.bench.load.ConnectTest;
import org.apache.rocketmq.mqtt.bench.load.DelayedTest;
import org.apache.rocketmq.mqtt.bench.load.DevicesTest;
import org.apache.rocketmq.mqtt.bench.load.FleetTest;
import org.apache.rocketmq.mqtt.bench.load.ForwardTest;
import org.apache.rocketmq.mqtt.bench.load.HostileTest;
import org.apache.rocketmq.mqtt.bench.load.IdleTest;
import org.apache.rocketmq.mqtt.bench.load.KillTest;
import org.apache.rocketmq.mqtt.bench.load.LoadTest;
import org.apache.rocketmq.mqtt.bench.load.MetadataLoadTest;
import org.apache.rocketmq.mqtt.bench.load.MetadataTest;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.OverloadTest;
import org.apache.rocketmq.mqtt.bench.load.ReplayTest;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Scenario;
import org.apache.rocketmq.mqtt.bench.load.ServiceTest;
import org.apache.rocketmq.mqtt.bench.load.SharedTest;
import org.apache.rocketmq.mqtt.bench.load.SteadyTest;
import org.apache.rocketmq.mqtt.bench.load.StoredTest;
import org.apache.rocketmq.mqtt.bench.load.StormTest;
import org.apache.rocketmq.mqtt.bench.load.TenantsTest;
import org.apache.rocketmq.mqtt.bench.load.WillsTest;
import org.apache.rocketmq.mqtt.bench.servers.DifferencesTest;
import org.apache.rocketmq.mqtt.bench.servers.FiguresPage;
import org.apache.rocketmq.mqtt.bench.servers.FrontTest;
import org.apache.rocketmq.mqtt.bench.servers.ServersTest;

/** Runs one scenario. Exit code 0: no fault; 1: a fault, which the report names; 2: the command line is wrong. */
public final class Bench {
    private Bench() {}

    public static void main(String[] args) {
        System.exit(execute(args));
    }

    static Map<String, Scenario> scenarios() {
        Map<String, Scenario> scenarios = new LinkedHashMap<>();
        for (String name : List.of("latency", "fanout", "fanin", "throughput", "raw")) {
            scenarios.put(name, new LoadTest(name));
        }
        scenarios.put("connections", new ConnectTest(true));
        scenarios.put("connect", new ConnectTest(false));
        scenarios.put("fleet", new FleetTest());
        scenarios.put("storm", new StormTest());
        scenarios.put("overload", new OverloadTest());
        scenarios.put("devices", new DevicesTest());
        scenarios.put("idle", new IdleTest());
        scenarios.put("wills", new WillsTest());
        scenarios.put("compare", new CompareTest(false));
        scenarios.put("transports", new CompareTest(true));
        scenarios.put("shared", new SharedTest());
        scenarios.put("service", new ServiceTest());
        scenarios.put("amqp", new AmqpTest());
        scenarios.put("drain", new StoredTest(false));
        scenarios.put("retained", new StoredTest(true));
        scenarios.put("replay", new ReplayTest());
        scenarios.put("forward", new ForwardTest());
        scenarios.put("delayed", new DelayedTest());
        scenarios.put("tenants", new TenantsTest());
        scenarios.put("steady", new SteadyTest());
        scenarios.put("meta", new MetadataTest());
        scenarios.put("meta-load", new MetadataLoadTest());
        scenarios.put("fuzz", new HostileTest(true));
        scenarios.put("siege", new HostileTest(false));
        scenarios.put("kill", new KillTest());
        scenarios.put("faults", new FaultTest());
        scenarios.put("stress", new StressTest());
        scenarios.put("cross", new CrossGatewayTest());
        scenarios.put("front", new FrontTest());
        scenarios.put("hosts", new SickHostTest());
        scenarios.put("mixed-fleet", new MixedFleetTest());
        scenarios.put("differences", new DifferencesTest());
        scenarios.put("figures", new FiguresPage());
        scenarios.put("servers", new ServersTest(Map.copyOf(scenarios)));
        return scenarios;
    }

    @SuppressWarnings("ReferenceEquality") // the same object is meant
    static int execute(String... args) {
        if (args.length == 0 || args[0].equals("--help")) {
            System.out.println("Bench SCENARIO [--name value ...], SCENARIO --help");
            Options.scenarios().forEach((name, purpose) -> System.out.printf("  %-12s %s%n", name, purpose));
            return args.length == 0 ? 2 : 0;
        }
        Scenario scenario = scenarios().get(args[0]);
        if (scenario == null) {
            System.err.println(args[0] + ": unknown scenario\ntry --help");
            return 2;
        }
        List<String> rest = Arrays.asList(args).subList(1, args.length);
        Options options = Options.of(args[0]);
        if (rest.contains("--help")) {
            System.out.println(args[0] + ": " + Options.scenarios().get(args[0]));
            System.out.print(options.help());
            return 0;
        }
        try {
            options.parse(rest);
            Report report = new Report(args[0] + options.given());
            scenario.run(options, report);
            System.out.println(options.on("json") ? report.json() : report.text());
            return report.ok() ? 0 : 1;
        } catch (Options.UsageException e) {
            System.err.println(e.getMessage() + "\ntry --help");
            return 2;
        } catch (Exception e) {
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            System.err.println("failed: " + e.getMessage() + (cause == e ? "" : ": " + cause));
            return 1;
        }
    }
}
