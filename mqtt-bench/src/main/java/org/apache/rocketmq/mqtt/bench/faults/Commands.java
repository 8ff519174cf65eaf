// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Node;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Port;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Role;
import org.apache.rocketmq.mqtt.bench.faults.Programs.Stage;
import org.apache.rocketmq.mqtt.bench.load.StayingDevices;
import org.apache.rocketmq.mqtt.common.process.Jvm;

/**
 * How each process is started: from the built distribution, with public configuration only.
 *
 * @param work folder for data and logs
 * @param variables further ones of the gateways
 * @param brokerSettings further ones of the brokers
 */
record Commands(
        Layout layout,
        Programs programs,
        Path work,
        Map<String, String> variables,
        Map<String, String> brokerSettings) {
    /** Replays, receipts and offline events need rules that allow them. */
    private static final String RULES = "allow replay\nallow subscribe topic=" + ReceiptLoad.RECEIPTS
            + "\nallow subscribe topic=" + StayingDevices.OFFLINE_EVENTS + "\nallow both\n";

    private static final String CLUSTER_SECRET = "of-this-run-only";
    private static final String FRONT_SECRET = "front-of-this-run-only";

    Path home(Node node) {
        return work.resolve(node.toString());
    }

    /** Where a broker has its commit log. */
    Path disk(Node broker) {
        return home(broker).resolve("disk");
    }

    /** Makes the folders and files of a process. */
    ProcessBuilder prepare(Node node, Stage stage) throws IOException {
        Path home = home(node);
        Files.createDirectories(home.resolve("logs"));
        Files.createDirectories(home.resolve("tmp"));
        Files.writeString(home.resolve("hosts"), layout.hosts(node) + ownName());
        List<String> command = switch (node.role()) {
            case GATEWAY -> gateway(node, stage, "-Xmx256m", "org.apache.rocketmq.mqtt.launcher.Gateway");
            case META -> gateway(node, stage, "-Xmx192m", "org.apache.rocketmq.mqtt.launcher.MetaMain");
            case FRONT -> gateway(node, stage, "-Xmx128m", "org.apache.rocketmq.mqtt.launcher.FrontMain");
            case BROKER, SLAVE -> rocketmq(node, "-Xmx512m", "org.apache.rocketmq.broker.BrokerStartup");
            case NAMES -> rocketmq(node, "-Xmx128m", "org.apache.rocketmq.namesrv.NamesrvStartup");
        };
        ProcessBuilder process = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        home.resolve("logs/process.out").toFile()));
        process.environment().keySet().removeIf(name -> name.startsWith("MQTT_"));
        setEnvironment(node, process.environment());
        // only runs with faults have links
        if (node.role() == Role.GATEWAY && layout.proxied()) {
            Path rules = Files.writeString(home.resolve("acl.conf"), RULES);
            process.environment().put("MQTT_ACL_FILE", rules.toString());
            process.environment().put("MQTT_AMQP_PORT", Integer.toString(layout.port(Port.AMQP)));
        }
        if (node.role() == Role.GATEWAY) {
            // The checks expect each will at once, while by default those of a planned stop are held back.
            process.environment().put("MQTT_DRAIN_WILL_DELAY_SECONDS", "0");
            process.environment().putAll(variables);
        }
        if (node.role() == Role.GATEWAY && stage == Stage.CURRENT && layout.furtherGroups() > 0) {
            String groups =
                    layout.groups().stream().skip(1).map(this::addresses).collect(Collectors.joining(";"));
            process.environment().put("MQTT_META_GROUPS", groups);
        }
        if (stage == Stage.COMPATIBLE) {
            process.environment().put("MQTT_COMPATIBLE_WITH", Programs.FORMER_FORMAT);
        }
        return process;
    }

    /** On a host that has only loopback, RocketMQ does not start unless it can look up the name of the host. */
    private static String ownName() throws IOException {
        Path name = Path.of("/proc/sys/kernel/hostname");
        return Files.exists(name) ? "127.0.0.1 " + Files.readAllLines(name).get(0) + "\n" : "";
    }

    private List<String> gateway(Node node, Stage stage, String heap, String main) throws IOException {
        Path distribution = programs.distribution(stage);
        List<String> command = java(node, heap);
        command.addAll(Programs.archiveOf(distribution.resolve("lib")));
        command.add("-Dio.netty.maxDirectMemory=0"); // the JVM counts the buffers of Netty, and limits them
        command.add("-Dmqtt.log.console=OFF");
        command.add("-Dlogback.configurationFile=" + programs.configuration().resolve("logback.xml"));
        command.addAll(List.of("-cp", distribution.resolve("lib") + "/*", main));
        command.addAll(List.of("--conf", programs.configuration().toString()));
        command.addAll(List.of("--home", home(node).toString()));
        command.addAll(List.of("--ready-file", home(node).resolve("ready").toString()));
        return command;
    }

    private List<String> rocketmq(Node node, String heap, String main) throws IOException {
        Path settings = home(node).resolve("rocketmq.conf");
        try (Writer out = Files.newBufferedWriter(settings)) {
            settings(node).store(out, null);
        }
        Path libraries = programs.rocketmq().orElse(programs.distribution().resolve("lib-embedded"));
        Path logging = programs.distribution().resolve("conf/logback-embedded.xml");
        List<String> command = java(node, heap);
        command.addAll(Programs.archiveOf(libraries));
        command.addAll(List.of("-XX:MaxDirectMemorySize=256m", "-Dtls.server.mode=disabled"));
        command.addAll(List.of("-Dtls.test.mode.enable=false", "-Duser.home=" + home(node)));
        command.addAll(List.of("-Dlogback.configurationFile=" + logging, "-Drmq.logback.configurationFile=" + logging));
        command.addAll(Jvm.opensForRocketMq());
        command.addAll(List.of("-cp", libraries + "/*:" + libraries, main, "-c", settings.toString()));
        return command;
    }

    /** Of the name server or a broker. */
    private Properties settings(Node node) throws IOException {
        Properties settings = new Properties();
        settings.put("listenPort", Integer.toString(layout.port(Port.SERVICE)));
        settings.put("bindAddress", layout.address(node));
        boolean controller = layout.replication() == Replication.CONTROLLER;
        if (node.role() == Role.NAMES) {
            settings.put("kvConfigPath", home(node).resolve("kvConfig.json").toString());
            if (controller) {
                settings.put("enableControllerInNamesrv", "true");
                settings.put("controllerDLegerGroup", "group1");
                settings.put("controllerDLegerPeers", "n0-" + layout.controller());
                settings.put("controllerDLegerSelfId", "n0");
            }
            return settings;
        }
        load("broker.conf", settings);
        settings.putAll(brokerSettings);
        if (controller && layout.replicas().contains(node)) {
            load("controller-mode.conf", settings);
            settings.put("controllerAddr", layout.controller());
        } else if (node.role() == Role.SLAVE) {
            settings.put("brokerId", "1");
            settings.put("brokerRole", "SLAVE");
        }
        settings.put("brokerName", node.brokerName());
        settings.put("brokerIP1", node.host());
        settings.put("brokerIP2", layout.address(node));
        settings.put("namesrvAddr", layout.name(Layout.NAMES, Port.SERVICE));
        settings.put("storePathRootDir", home(node).resolve("store").toString());
        settings.put("storePathCommitLog", disk(node).resolve("commitlog").toString());
        settings.put("haListenPort", Integer.toString(layout.replicationPort(node)));
        return settings;
    }

    private static void load(String resource, Properties settings) throws IOException {
        try (InputStream in = Commands.class.getResourceAsStream(resource)) {
            settings.load(Objects.requireNonNull(in));
        }
    }

    private List<String> java(Node node, String heap) {
        Path home = home(node);
        List<String> command = Jvm.server("-Xms64m", heap, "-XX:+UseSerialGC");
        // Many processes on few cores switch often. With small pages, each switch costs many page-table lookups.
        command.add("-XX:+UseTransparentHugePages");
        // The optimizing compilers of ten processes would saturate a small machine.
        command.add("-XX:TieredStopAtLevel=1");
        // As bin/mqtt.sh does, for a faster start.
        command.addAll(List.of("-XX:Tier3LoadFeedback=100", "-Dio.netty.jfr.enabled=false"));
        command.add("-Djava.locale.providers=CLDR");
        command.addAll(List.of("-XX:+ExitOnOutOfMemoryError", "-Dfile.encoding=UTF-8"));
        command.add("-Dio.netty.allocator.type=pooled");
        command.add("-Djdk.net.hosts.file=" + home.resolve("hosts"));
        command.add("-Djava.io.tmpdir=" + home.resolve("tmp"));
        command.add("-Dmqtt.role=" + node.toString());
        command.add("-Dmqtt.home=" + home);
        command.add("-Dmqtt.logs=" + home.resolve("logs"));
        return command;
    }

    private String addresses(List<Node> members) {
        return members.stream().map(member -> layout.name(member, Port.SERVICE)).collect(Collectors.joining(","));
    }

    private void setEnvironment(Node node, Map<String, String> values) {
        switch (node.role()) {
            case BROKER, SLAVE, NAMES -> values.put("ROCKETMQ_HOME", home(node).toString());
            case FRONT -> {
                String gateways = layout.waysToGateways().stream()
                        .map(way -> way.getHostString() + ":" + way.getPort())
                        .collect(Collectors.joining(","));
                values.put("MQTT_FRONT_GATEWAYS", gateways);
                values.put("MQTT_FRONT_SECRET", FRONT_SECRET);
                values.put("MQTT_BIND_ADDRESS", layout.address(node));
                values.put("MQTT_MQTT_PORT", Integer.toString(layout.port(Port.MQTT)));
                values.put("MQTT_EXPORTER_ADDRESS", layout.address(node));
                values.put("MQTT_FRONT_EXPORTER_PORT", Integer.toString(layout.port(Port.PAGES)));
                values.put("MQTT_ADMIN_OPEN", "true");
            }
            case META -> {
                values.put("MQTT_SELF_ADDRESS", layout.name(node, Port.SERVICE));
                values.put("MQTT_MEMBERS_ADDRESS", addresses(layout.groupOf(node)));
                values.put("MQTT_CLUSTER_SECRET", CLUSTER_SECRET);
                values.put("MQTT_META_EXPORTER_ADDRESS", layout.address(node));
                values.put("MQTT_META_EXPORTER_PORT", Integer.toString(layout.port(Port.PAGES)));
                values.put("MQTT_ADMIN_OPEN", "true");
            }
            case GATEWAY -> {
                values.put("MQTT_NODE_NAME", node.toString());
                values.put("MQTT_AUTH", "anonymous");
                values.put("MQTT_OPEN_TOPICS", "*");

                values.put("MQTT_BROKER_BY", "publisher"); // all topics have one first level, and all brokers need load
                values.put("MQTT_BIND_ADDRESS", layout.address(node));
                values.put("MQTT_MQTT_PORT", Integer.toString(layout.port(Port.MQTT)));
                values.put("MQTT_EXPORTER_ADDRESS", layout.address(node));
                values.put("MQTT_EXPORTER_PORT", Integer.toString(layout.port(Port.PAGES)));
                values.put("MQTT_ADMIN_OPEN", "true");
                values.put("MQTT_NAMESRV_ADDR", layout.name(Layout.NAMES, Port.SERVICE));
                values.put("MQTT_META_ADDR", addresses(layout.root()));
                // a gateway may start while another process is down
                values.put("MQTT_META_TIMEOUT_MS", "60000");
                values.put("MQTT_NAME_SERVER_TIMEOUT_MS", "60000");
                values.put("MQTT_CLUSTER_SECRET", CLUSTER_SECRET);
                if (layout.hasFront()) {
                    values.put("MQTT_FRONT_LINK_PORT", Integer.toString(layout.port(Port.SERVICE)));
                    values.put("MQTT_FRONT_SECRET", FRONT_SECRET);
                }
                if (layout.gateways() > 1) {
                    values.put("MQTT_CS_RPC_PORT", Integer.toString(layout.port(Port.PEERS)));
                    values.put("MQTT_PEER_BIND_ADDRESS", layout.address(node));
                    values.put("MQTT_PEER_ADDRESS", layout.name(node, Port.PEERS));
                }
            }
        }
    }
}
