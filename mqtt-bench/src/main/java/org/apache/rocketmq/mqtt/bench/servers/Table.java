// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.bench.servers.Results.Row;

/** Writes the figures of each server in Markdown, and the ratios of this gateway to other servers. */
final class Table {
    static final String NOT_MEASURED = "–";

    /** Like the gateway, these keep the messages of absent clients on disk. */
    private static final List<Column> RIVALS = List.of(new Column(Server.HIVEMQ), new Column(Server.RABBITMQ));

    private record Field(String heading, Function<Row, String> cell) {}

    private final Results results;
    private final List<Field> fields = new ArrayList<>();

    private Table(Results results) {
        this.results = results;
        fields.add(new Field("work", row -> row.workload().title()));
        fields.add(new Field("figure", row -> row.figure().title()));
        if (results.states().size() > 1) {
            fields.add(new Field("server", row -> row.state().title()));
        }
        List<Column> columns = results.columns();
        columns.forEach(column -> fields.add(new Field(column.title(), row -> measured(row, column))));
        List<Column> gateways = columns.stream()
                .filter(column -> column.server() == Server.GATEWAY)
                .toList();
        for (Column gateway : gateways) {
            String name = gateways.size() == 1 ? gateway.server().title() : gateway.title();
            if (!Collections.disjoint(columns, RIVALS)) {
                fields.add(new Field(name + " ÷ the better of HiveMQ CE and RabbitMQ", row -> toRivals(row, gateway)));
            }
            Column sdk = new Column(Server.ROCKETMQ, gateway.broker());
            if (columns.contains(sdk)) {
                fields.add(new Field(name + " ÷ RocketMQ SDK", row -> toSdk(row, gateway, sdk)));
            }
            Column baseline = new Column(Server.BASELINE, gateway.broker());
            if (columns.contains(baseline)) {
                fields.add(new Field(
                        name + " ÷ baseline",
                        row -> ratio(row, gateway, baseline).orElse(NOT_MEASURED)));
            }
        }
    }

    static String of(Results results) {
        Table table = new Table(results);
        StringBuilder text = new StringBuilder(table.line(Field::heading))
                .append("|")
                .append("---|".repeat(table.fields.size()))
                .append('\n');
        results.rows().stream()
                .filter(row -> row.workload().figures().contains(row.figure()))
                .forEach(row -> text.append(table.line(field -> field.cell.apply(row))));
        return text.toString();
    }

    private String line(Function<Field, String> cell) {
        return "| " + String.join(" | ", fields.stream().map(cell).toList()) + " |\n";
    }

    private String measured(Row row, Column column) {
        if (!row.workload().suits(column.server())) {
            return row.workload().command(column.server());
        }
        long failures = results.failures(row, column);
        return results.measured(row, column)
                .map(spread -> row.figure().text(spread) + (failures == 0 ? "" : ", " + failures + " failed"))
                .orElse(failures == 0 ? NOT_MEASURED : "failed");
    }

    private String toRivals(Row row, Column gateway) {
        if (!row.figure().isComparable()) {
            return NOT_MEASURED;
        }
        return results.best(row, RIVALS)
                .flatMap(rival -> ratio(row, gateway, rival).map(ratio -> ratio + " of " + rival.title()))
                .orElse(NOT_MEASURED);
    }

    /** The processor time of the SDK is part of the load program's, and is not measured. */
    private String toSdk(Row row, Column gateway, Column sdk) {
        boolean isComparable = row.figure().isComparable() && row.figure() != Figure.TOTAL_TIME;
        return isComparable ? ratio(row, gateway, sdk).orElse(NOT_MEASURED) : NOT_MEASURED;
    }

    private Optional<String> ratio(Row row, Column gateway, Column other) {
        return results.ratio(row, gateway, other).map(spread -> spread.text(1, ""));
    }
}
