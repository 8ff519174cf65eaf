// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.bench.servers.Results.Row;
import org.apache.rocketmq.mqtt.bench.servers.Results.State;

/**
 * A table of the benchmarks page that compares servers.
 *
 * @param part of figures.sh, which has a folder of this name
 * @param servers the gateway first
 */
record Comparison(String part, String heading, List<Server> servers, List<Line> lines) {
    /** @param inReadme whether the README repeats the figures of the first two servers, which are bold then */
    record Line(String work, Workload workload, Figure figure, boolean inReadme) {
        String unit() {
            return switch (figure) {
                case MEDIAN -> "median latency in ms";
                case P99 -> "p99 of the latency in ms";
                case CONNACK_MEDIAN -> "median CONNACK in ms";
                case CONNACK_P99 -> "p99 of the CONNACK in ms";
                case TOTAL_TIME -> "processor time for a message in ms";
                case FIRST_CONNECT, RETURN, RETURN_TO_COMMANDS -> "seconds until all are online";
                case BYSTANDER -> "longest delay of a connected client in ms";
                case DELIVERED, FETCHED -> "deliveries/s";
                default -> throw new IllegalArgumentException(figure + " is not on the page");
            };
        }

        private double divisor() {
            return figure.isTime() ? Math.max(1000, figure.microsOfUnit()) : 1;
        }
    }

    /** What one server has measured, in the unit of its line. */
    record Cell(Server server, Optional<Spread> spread, long failures) {}

    record MeasuredLine(Line line, List<Cell> cells) {}

    record Measured(Comparison comparison, List<MeasuredLine> lines) {
        String markdown() {
            StringBuilder text = new StringBuilder("| work | figure | ")
                    .append(comparison.servers.stream().map(Comparison::name).collect(Collectors.joining(" | ")))
                    .append(" |\n|---|---|")
                    .append("---|".repeat(comparison.servers.size()))
                    .append('\n');
            String last = "";
            for (MeasuredLine one : lines) {
                text.append(one.line.work.equals(last) ? "| | " : "| " + one.line.work + " | ")
                        .append(one.line.unit());
                last = one.line.work;
                for (int i = 0; i < one.cells.size(); i++) {
                    text.append(" | ").append(cell(one.cells.get(i), one.line.inReadme && i < 2));
                }
                text.append(" |\n");
            }
            return text.toString();
        }

        private static String cell(Cell cell, boolean isBold) {
            return cell.spread
                    .map(spread -> spread.text(1, "").replaceFirst("^\\S+", isBold ? "**$0**" : "$0")
                            + (cell.failures == 0 ? "" : ", " + cell.failures + " failed"))
                    .orElse(cell.failures == 0 ? Table.NOT_MEASURED : "failed");
        }
    }

    private static final String WAITING = "the same, and a command waits for each";
    private static final String COMMANDS = "1,000 messages/s to 3,000 devices with persistent sessions";
    private static final String QOS2 = "500 messages/s with QoS 2 to 500 such devices";
    private static final String SERVICE = "1,000 commands/s to 1,000 devices";
    private static final String PAIRS = "10 pairs of clients, 1,000 messages/s";
    private static final String CONNECT = "2,000 clients connect and subscribe in a second";

    private static final List<Line> STORM = List.of(
            new Line("10,000 new devices connect", Workload.STORM, Figure.FIRST_CONNECT, false),
            new Line("all links break, and all return", Workload.STORM, Figure.RETURN, false),
            new Line(WAITING, Workload.STORM, Figure.RETURN_TO_COMMANDS, true),
            new Line(WAITING, Workload.STORM, Figure.BYSTANDER, false));

    static final List<Comparison> ALL = List.of(
            new Comparison("storm", "A fleet that returns", List.of(Server.GATEWAY, Server.HIVEMQ), STORM),
            new Comparison("cluster", "The same fleet at three nodes", List.of(Server.GATEWAY), STORM),
            new Comparison(
                    "service",
                    "A service",
                    List.of(Server.GATEWAY, Server.ROCKETMQ),
                    List.of(
                            new Line(SERVICE, Workload.SERVICE_TOPIC, Figure.MEDIAN, false),
                            new Line(SERVICE, Workload.SERVICE_TOPIC, Figure.P99, true),
                            new Line("the same to their client IDs (`p2p`)", Workload.SERVICE_P2P, Figure.P99, false),
                            new Line(
                                    "highest rate of 16 threads",
                                    Workload.SERVICE_TOPIC_MAX,
                                    Figure.DELIVERED,
                                    false))),
            new Comparison(
                    "fleet",
                    "Messages of devices",
                    List.of(Server.GATEWAY, Server.HIVEMQ),
                    List.of(
                            new Line(COMMANDS, Workload.COMMANDS_STORED, Figure.MEDIAN, true),
                            new Line(COMMANDS, Workload.COMMANDS_STORED, Figure.P99, true),
                            new Line(COMMANDS, Workload.COMMANDS_STORED, Figure.TOTAL_TIME, false),
                            new Line(
                                    "highest rate to 2,000 such devices",
                                    Workload.COMMANDS_STORED_MAX,
                                    Figure.DELIVERED,
                                    true),
                            new Line(QOS2, Workload.QOS2_STORED, Figure.MEDIAN, true),
                            new Line(QOS2, Workload.QOS2_STORED, Figure.P99, false),
                            new Line(
                                    "5,000 devices send 5,000 messages/s to one subscriber",
                                    Workload.TELEMETRY,
                                    Figure.P99,
                                    false),
                            new Line(
                                    "100 devices return, each to 250 messages",
                                    Workload.SMALL_BACKLOG,
                                    Figure.FETCHED,
                                    false),
                            new Line("1 publisher to 500 subscribers", Workload.FANOUT, Figure.DELIVERED, true))),
            new Comparison(
                    "clients",
                    "Few clients, and connects",
                    List.of(Server.GATEWAY, Server.HIVEMQ, Server.RABBITMQ, Server.MOSQUITTO),
                    List.of(
                            new Line(
                                    "4 pairs of clients, 32 messages in flight each",
                                    Workload.INFLIGHT,
                                    Figure.DELIVERED,
                                    false),
                            new Line(PAIRS, Workload.PAIRS, Figure.MEDIAN, false),
                            new Line(PAIRS, Workload.PAIRS, Figure.P99, false),
                            new Line(CONNECT, Workload.SMALL_CONNECT, Figure.CONNACK_MEDIAN, false),
                            new Line(CONNECT, Workload.SMALL_CONNECT, Figure.CONNACK_P99, false))),
            new Comparison(
                    "amqp",
                    "AMQP queues",
                    List.of(Server.GATEWAY, Server.RABBITMQ),
                    List.of(new Line(
                            "100 MQTT publishers to one durable queue", Workload.AMQP1, Figure.DELIVERED, false))));

    static String name(Server server) {
        return server == Server.ROCKETMQ ? "RocketMQ consumer" : server.title();
    }

    Measured read(Path folder) throws IOException {
        Results results = new Results(folder);
        List<MeasuredLine> measured = new ArrayList<>();
        for (Line line : lines) {
            measured.add(new MeasuredLine(
                    line,
                    servers.stream().map(server -> cell(results, line, server)).toList()));
        }
        return new Measured(this, measured);
    }

    private static Cell cell(Results results, Line line, Server server) {
        Row row = new Row(line.workload, line.figure, State.RUNNING);
        Column column = results.columnOf(server);
        double divisor = line.divisor();
        return new Cell(
                server,
                results.measured(row, column)
                        .map(one ->
                                new Spread(one.lowest() / divisor, one.median() / divisor, one.highest() / divisor)),
                results.failures(row, column));
    }
}
