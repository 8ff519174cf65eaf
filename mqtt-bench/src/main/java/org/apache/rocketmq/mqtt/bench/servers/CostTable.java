// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.util.List;
import org.apache.rocketmq.mqtt.bench.servers.Results.Row;
import org.apache.rocketmq.mqtt.bench.servers.Results.State;

/** Writes in Markdown what a message costs gateways and their brokers, with a line for each work and build. */
final class CostTable {

    private CostTable() {}

    /** Begins with an empty line. Empty if no gateway was measured. */
    static String of(Results results) {
        StringBuilder lines = new StringBuilder();
        for (Workload workload : Workload.values()) {
            for (State state : results.states()) {
                String suffix = results.states().size() > 1 ? ", " + state.title() : "";
                for (Column column : results.columns()) {
                    List<String> cells = cells(results, workload, state, column);
                    boolean isGateway = column.server() == Server.GATEWAY || column.server() == Server.BASELINE;
                    if (isGateway && !cells.stream().allMatch(Table.NOT_MEASURED::equals)) {
                        lines.append(line(workload.id(), column.title() + suffix, cells));
                    }
                }
            }
        }
        List<String> headings = Figure.COSTS.stream().map(CostTable::heading).toList();
        String rule = "|" + "---|".repeat(2 + headings.size()) + "\n";
        return lines.isEmpty() ? "" : "\n" + line("for each message of", "server", headings) + rule + lines;
    }

    private static List<String> cells(Results results, Workload workload, State state, Column column) {
        return Figure.COSTS.stream()
                .map(figure -> results.measured(new Row(workload, figure, state), column)
                        .map(figure::text)
                        .orElse(Table.NOT_MEASURED))
                .toList();
    }

    private static String heading(Figure figure) {
        return switch (figure) {
            case PROCESSOR_TIME -> "processor time of the gateway";
            case BROKER_TIME -> "of RocketMQ";
            default -> figure.title();
        };
    }

    private static String line(String work, String server, List<String> cells) {
        return "| " + work + " | " + server + " | " + String.join(" | ", cells) + " |\n";
    }
}
