// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;

/**
 * Which work the servers do, how often and how long.
 *
 * @param seconds measured time of a turn
 * @param warmUpSeconds of work before a server counts as warm
 */
record Plan(List<Workload> workloads, int rounds, int seconds, int warmUpSeconds) {
    private static final Plan LONG = new Plan(
            Stream.of(Workload.values())
                    .filter(workload -> !EnumSet.of(Workload.SMALL_BACKLOG, Workload.SMALL_CONNECT)
                            .contains(workload))
                    .toList(),
            3,
            5,
            20);

    private static final Plan SHORT = new Plan(
            List.of(
                    Workload.PAIRS,
                    Workload.FANOUT,
                    Workload.SMALL_BACKLOG,
                    Workload.INFLIGHT,
                    Workload.TOPICS,
                    Workload.STREAMS,
                    Workload.SMALL_CONNECT),
            5,
            1,
            45);

    static Plan of(Options options) throws UsageException {
        boolean isShort = options.on("short");
        Plan usual = isShort ? SHORT : LONG;
        List<String> ids = options.choices(
                "only",
                Stream.concat(LONG.workloads.stream().map(Workload::id), Workload.GROUPS.stream())
                        .toList());
        List<Workload> named = LONG.workloads.stream()
                .filter(workload -> ids.contains(workload.id()) || ids.contains(workload.group()))
                .map(workload -> isShort ? workload.smaller() : workload)
                .toList();
        // Some work of a server comes once a second, and a p99 needs thousands of messages.
        boolean needsLongTurns =
                named.stream().anyMatch(workload -> !workload.group().isEmpty());
        return new Plan(
                ids.isEmpty() ? usual.workloads : named,
                number(options, "rounds", usual.rounds),
                number(options, "seconds", needsLongTurns ? LONG.seconds : usual.seconds),
                number(options, "warmup", usual.warmUpSeconds));
    }

    private static int number(Options options, String name, int usual) {
        return options.get(name).isEmpty() ? usual : options.number(name);
    }
}
