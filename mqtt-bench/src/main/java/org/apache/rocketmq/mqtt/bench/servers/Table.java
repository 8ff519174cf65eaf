// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.rocketmq.mqtt.bench.servers.Results.Row;
import org.apache.rocketmq.mqtt.bench.servers.Results.State;

/** Writes the figures of each server in Markdown. */
final class Table {
    private Table() {}

    static String of(Results results) {
        List<String> heading = new ArrayList<>(List.of("work", "figure", "server"));
        for (Server server : Server.values()) {
            heading.add(server.title());
        }
        StringBuilder table = new StringBuilder(line(heading))
                .append("|")
                .append("---|".repeat(heading.size()))
                .append('\n');
        for (Row row : results.rows()) {
            for (State state : State.values()) {
                List<String> cells = new ArrayList<>(List.of(
                        row.workload().title(),
                        row.figure().title(),
                        state.name().toLowerCase(Locale.ROOT)));
                for (Server server : Server.values()) {
                    cells.add(cell(results, row, state, server));
                }
                table.append(line(cells));
            }
        }
        return table.toString();
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String cell(Results results, Row row, State state, Server server) {
        if (!row.workload().suits(server)) {
            return row.workload().command(server);
        }
        return results.measured(row, state, server).map(row.figure()::text).orElse("failed");
    }
}
