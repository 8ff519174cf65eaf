// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Work that all servers do, with the figures that are compared. */
enum Workload {
    PAIRS(
            "10 pairs of clients, 1,000 messages/s",
            "latency --pairs 10 --rate 1000",
            "raw --pairs 10 --rate 1000",
            Figure.MEDIAN,
            Figure.P99,
            Figure.PROCESSOR_TIME),
    FANOUT(
            "1 publisher, 500 subscribers",
            "throughput --pairs 1 --subs 500 --inflight 32",
            "(needs 500 consumer groups)",
            Figure.DELIVERED),
    BACKLOG(
            "1,000 messages for each of 100 absent sessions",
            "drain --sessions 100 --messages 1000",
            "(has no sessions)",
            Figure.FETCHED),
    SMALL_BACKLOG(
            "250 messages for each of 100 absent sessions",
            "drain --sessions 100 --messages 250 --no-live",
            "(has no sessions)",
            Figure.FETCHED),
    INFLIGHT(
            "4 pairs, 32 messages in flight each",
            "throughput --pairs 4 --inflight 32",
            "raw --pairs 4 --inflight 32",
            Figure.DELIVERED),
    TOPICS(
            "1 publisher to 100 topics, 64 messages in flight",
            "throughput --pairs 1 --topics 100 --inflight 64",
            "(keeps no order across queues)",
            Figure.DELIVERED),
    STREAMS(
            "128 pairs, 4 messages in flight each",
            "throughput --pairs 128 --inflight 4",
            "raw --pairs 128 --inflight 4",
            Figure.DELIVERED),
    INGEST(
            "50 publishers, 8 messages in flight each, no subscriber",
            "throughput --pairs 50 --subs 0 --inflight 8",
            "raw --pairs 50 --subs 0 --inflight 8",
            Figure.ACKNOWLEDGED),
    FANIN(
            "500 publishers, 3,000 messages/s, 1 wildcard subscriber",
            "fanin --pubs 500 --rate 3000",
            // all publishers of a program share its connection, and all queues its consumer
            "raw --pairs 8 --rate 3000",
            Figure.MEDIAN,
            Figure.P99),
    CONNECT(
            "10,000 clients connect and subscribe, 2,000/s",
            "connections --n 10000 --rate 2000 --hold 0 --sub devices/%d",
            Workload.NO_DEVICES,
            Figure.CONNACK_MEDIAN,
            Figure.CONNACK_P99),
    SMALL_CONNECT(
            "2,000 clients connect and subscribe, 2,000/s",
            "connections --n 2000 --rate 2000 --hold 0 --sub devices/%d",
            Workload.NO_DEVICES,
            Figure.CONNACK_MEDIAN,
            Figure.CONNACK_P99),
    HEAP(
            "9,000 idle devices with one subscription each",
            "connections --n 9000* --rate 1500 --hold 3 --sub devices/%d --heap",
            Workload.NO_DEVICES,
            Figure.HEAP),
    AMQP1("100 publishers, 1 durable AMQP queue", "amqp --queues 1", Workload.NO_AMQP, Figure.DELIVERED),
    AMQP10("100 publishers, 10 durable AMQP queues", "amqp --queues 10", Workload.NO_AMQP, Figure.DELIVERED),

    COMMANDS_STORED(
            "commands-stored: 3,000 persistent pairs, 1,000 messages/s",
            "latency --pairs 3000* --rate 1000* --persistent --name fleet",
            Workload.NO_DEVICES,
            Figure.MEDIAN,
            Figure.P99,
            Figure.TOTAL_TIME),
    COMMANDS_STORED_MAX(
            "commands-stored-max: 2,000 persistent pairs, 1 message in flight each",
            "throughput --pairs 2000* --inflight 1 --persistent --name fleet",
            Workload.NO_DEVICES,
            Figure.DELIVERED,
            Figure.TOTAL_TIME),
    TELEMETRY(
            "telemetry: 5,000 publishers, 5,000 messages/s, 1 wildcard subscriber",
            "fanin --pubs 5000* --rate 5000*",
            Workload.NO_DEVICES,
            Figure.MEDIAN,
            Figure.P99,
            Figure.TOTAL_TIME),
    QOS2_STORED(
            "qos2-stored: 500 persistent pairs, 500 messages/s with QoS 2",
            "latency --pairs 500* --rate 500* --qos 2 --persistent --name fleet",
            Workload.NO_DEVICES,
            Figure.MEDIAN,
            Figure.P99,
            Figure.TOTAL_TIME),

    SERVICE_TOPIC(
            "service-topic: 1,000 commands/s to the topics of 1,000 devices",
            "service --to topic --devices 1000* --rate 1000*" + Workload.SERVICE_OPTIONS,
            "service --to consumer --devices 1000* --rate 1000*" + Workload.SERVICE_OPTIONS,
            Figure.MEDIAN,
            Figure.P99,
            Figure.OUT_OF_ORDER,
            Figure.TOTAL_TIME),
    SERVICE_P2P(
            "service-p2p: 1,000 commands/s to the client ids of 1,000 devices",
            "service --to p2p --devices 1000* --rate 1000*" + Workload.SERVICE_OPTIONS,
            "service --to consumer --devices 1000* --rate 1000*" + Workload.SERVICE_OPTIONS,
            Figure.MEDIAN,
            Figure.P99,
            Figure.OUT_OF_ORDER,
            Figure.TOTAL_TIME),
    SERVICE_ORDER(
            "service-order: 1,000 commands/s, 3 in a row to each topic",
            "service --to topic --devices 1000* --rate 1000* --in-a-row 3" + Workload.SERVICE_OPTIONS,
            "service --to consumer --devices 1000* --rate 1000* --in-a-row 3" + Workload.SERVICE_OPTIONS,
            Figure.MEDIAN,
            Figure.P99,
            Figure.OUT_OF_ORDER,
            Figure.TOTAL_TIME),
    SERVICE_TOPIC_MAX(
            "service-topic-max: 16 threads send to the topics of 1,000 devices",
            "service --to topic --devices 1000* --senders 16 --inflight 64" + Workload.SERVICE_OPTIONS,
            "service --to consumer --devices 1000* --senders 16 --inflight 64" + Workload.SERVICE_OPTIONS,
            Figure.DELIVERED,
            Figure.OUT_OF_ORDER,
            Figure.TOTAL_TIME),
    SERVICE_P2P_MAX(
            "service-p2p-max: 16 threads send to the client ids of 1,000 devices",
            "service --to p2p --devices 1000* --senders 16 --inflight 64" + Workload.SERVICE_OPTIONS,
            "service --to consumer --devices 1000* --senders 16 --inflight 64" + Workload.SERVICE_OPTIONS,
            Figure.DELIVERED,
            Figure.OUT_OF_ORDER,
            Figure.TOTAL_TIME),

    // The scenarios of EMQ's Open MQTT Benchmark Suite (https://github.com/emqx/mqttbs), at sizes for two cores.
    SUITE_FANIN(
            "suite-fanin: 2,500 publishers, 2,500 messages/s, a group of 25",
            "shared --pubs 2500* --members 25* --rate 2500* --mqtt 5 --size 24",
            Workload.NO_DEVICES,
            Figure.MEDIAN,
            Figure.P90,
            Figure.P99,
            Figure.TOTAL_TIME),
    SUITE_FANOUT(
            "suite-fanout: 5 publishers, 25 messages/s, 1,000 subscribers",
            "fanout --pubs 5 --subs 1000* --rate 25 --size 24",
            Workload.NO_DEVICES,
            Figure.MEDIAN,
            Figure.P90,
            Figure.P99,
            Figure.TOTAL_TIME),
    SUITE_P2P(
            "suite-p2p: 2,500 pairs, 2,500 messages/s",
            "latency --pairs 2500* --rate 2500* --size 24 --name fleet",
            Workload.NO_DEVICES,
            Figure.MEDIAN,
            Figure.P90,
            Figure.P99,
            Figure.TOTAL_TIME),
    SUITE_CONNECTIONS(
            "suite-connections: 10,000 clients connect, 1,000/s, and stay",
            "connections --n 10000* --rate 1000* --hold 5 --keep-alive 300",
            Workload.NO_DEVICES,
            Figure.CONNACK_MEDIAN,
            Figure.CONNACK_P99),

    // The last, because its sessions and retained messages stay in the server.
    STORM(
            "storm: 10,000 devices with stored sessions and retained wills connect within 2 s",
            "storm --n 10000* --phases first,return,waiting",
            Workload.NO_DEVICES,
            Figure.FIRST_CONNECT,
            Figure.RETURN,
            Figure.RETURN_TO_COMMANDS,
            Figure.BYSTANDER);

    /** Names for several kinds of work. */
    static final List<String> GROUPS = List.of("fleet", "service", "suite");

    private static final String NO_AMQP = "(runs without AMQP)";
    private static final String NO_DEVICES = "(has no MQTT connections)";
    private static final String SERVICE_OPTIONS = " --name fleet --any-order";

    /** Marks the numbers of a command that --scale changes. */
    private static final String SCALED = "*";

    /** After thousands of clients have connected, a server needs a moment for its steady state. */
    private static final int GROUP_LEAD_SECONDS = 2;

    private final String title;
    private final String mqtt;
    private final String sdk;

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<Figure> figures;

    Workload(String title, String mqtt, String sdk, Figure... figures) {
        this.title = title;
        this.mqtt = mqtt;
        this.sdk = sdk;
        this.figures = List.of(figures);
    }

    /** For example "fanout". A smaller form has the id of the full one. */
    String id() {
        return name().replace("SMALL_", "").replace('_', '-').toLowerCase(Locale.ROOT);
    }

    /** One of {@link #GROUPS}, or empty. */
    String group() {
        return switch (this) {
            case COMMANDS_STORED, COMMANDS_STORED_MAX, TELEMETRY, QOS2_STORED -> "fleet";
            case SERVICE_TOPIC, SERVICE_P2P, SERVICE_ORDER, SERVICE_TOPIC_MAX, SERVICE_P2P_MAX -> "service";
            case SUITE_FANIN, SUITE_FANOUT, SUITE_P2P, SUITE_CONNECTIONS -> "suite";
            default -> "";
        };
    }

    /** The form of this work that takes a few seconds. */
    Workload smaller() {
        return switch (this) {
            case BACKLOG -> SMALL_BACKLOG;
            case CONNECT -> SMALL_CONNECT;
            default -> this;
        };
    }

    String title() {
        return title;
    }

    List<Figure> figures() {
        return figures;
    }

    /** The scenario of the clients with its arguments, or in parentheses why the server cannot do this work. */
    String command(Server server) {
        if (usesAmqp() && server != Server.GATEWAY && server != Server.BASELINE && server != Server.RABBITMQ) {
            return NO_AMQP;
        }
        if (this == HEAP && server != Server.GATEWAY && server != Server.BASELINE) {
            return "(is not measured)";
        }
        if (mqtt.startsWith("service") && !server.usesRocketMq()) {
            return "(runs without RocketMQ)";
        }
        if (server == Server.RABBITMQ && this == QOS2_STORED) {
            return "(has no QoS 2)";
        }
        if (server == Server.RABBITMQ && this == SUITE_FANIN) {
            return "(has no shared subscriptions)";
        }
        return server == Server.ROCKETMQ ? sdk : mqtt;
    }

    /**
     * The words of the command, with these times unless its length is a number of messages or clients.
     *
     * @param scalePercent of the clients and rates of the work in {@link #GROUPS}, and of the storm
     */
    List<String> arguments(Server server, int leadSeconds, int seconds, int scalePercent) {
        boolean isCounted = mqtt.startsWith("drain") || mqtt.startsWith("connections") || this == STORM;
        int lead = group().isEmpty() ? leadSeconds : Math.max(leadSeconds, GROUP_LEAD_SECONDS);
        String times = isCounted ? "" : " --warmup " + lead + " --seconds " + seconds;
        return Stream.of((command(server) + times).split(" ", -1))
                .map(word -> word.endsWith(SCALED) ? scaled(word, scalePercent) : word)
                .toList();
    }

    private static String scaled(String marked, int percent) {
        long number = Long.parseLong(marked.replace(SCALED, ""));
        return Long.toString(Math.max(1, number * percent / 100));
    }

    private boolean usesAmqp() {
        return mqtt.startsWith("amqp");
    }

    boolean suits(Server server) {
        return !command(server).startsWith("(");
    }
}
