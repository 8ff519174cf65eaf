// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Scenario;

/**
 * Lets this gateway, the RocketMQ SDK and other MQTT servers do the same work by turns, and compares their speed.
 *
 * @param scenarios what the clients do, by name
 */
public record ServersTest(Map<String, Scenario> scenarios) implements Scenario {

    @Override
    public void run(Options options, Report report) throws Exception {
        Plan plan = Plan.of(options);
        Results results = new Results(options.folder("results"));
        results.useSetup(Stream.of("scale", "gateways", "nodes", "gateway-env")
                .filter(name -> !options.hasDefaultValue(name))
                .map(name -> "--" + name + " " + options.get(name))
                .collect(Collectors.joining(" ")));
        Turns turns = new Turns(scenarios, results, report, options.number("scale"));
        Path work = options.folder("work");
        OtherServers others = new OtherServers(
                Path.of(options.get("libraries")).toAbsolutePath(),
                OtherServers.programFolders(System.getenv().getOrDefault("PATH", "")));
        Lineup lineup = new Lineup(options, others);
        lineup.leftOut().forEach(System.err::println);
        lineup.leftOut().forEach(report::note);
        for (Distribution distribution : lineup.distributions()) {
            if (!distribution.writeArchives(work)) {
                report.note("a gateway started without an archive of its classes");
            }
        }
        if (options.on("short")) {
            try (ShortForm form = new ShortForm(plan, turns)) {
                form.run(lineup, work);
            }
        } else {
            new LongForm(plan, lineup, turns, work).run();
        }
    }
}
