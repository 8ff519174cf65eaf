// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.faults.FreePorts;
import org.apache.rocketmq.mqtt.bench.servers.Launcher.Endpoint;
import org.apache.rocketmq.mqtt.common.process.ChildProcess;
import org.apache.rocketmq.mqtt.common.process.Jvm;

/**
 * Finds and starts the MQTT servers of other projects.
 *
 * @param libraries has a folder for each Java server, named as its main class
 * @param programs folders with installed programs
 */
record OtherServers(Path libraries, List<Path> programs) {
    /** As much as the gateway and an unmodified broker have together. */
    private static final String HEAP = "-Xmx2g";

    /** A server is not installed. The message says what is missing. */
    static final class MissingException extends Exception {
        MissingException(String message) {
            super(message);
        }
    }

    /** The system's rabbitmq-server in sbin switches to another user, so the program behind it comes first. */
    static List<Path> programFolders(String path) {
        return Stream.concat(
                        Stream.of(path.split(":", -1)).filter(folder -> !folder.matches("|(/usr)?/sbin/?")),
                        Stream.of("/usr/lib/rabbitmq/bin", "/usr/sbin", "/usr/local/sbin", "/opt/homebrew/sbin"))
                .map(folder -> Path.of(folder).toAbsolutePath())
                .toList();
    }

    Launcher launcher(Server server) throws MissingException {
        return switch (server) {
            case HIVEMQ -> java("HiveMq");
            case MOQUETTE -> java("Moquette");
            case MOSQUITTO -> {
                String mosquitto = program("mosquitto");
                yield processes -> startMosquitto(processes, mosquitto);
            }
            case RABBITMQ -> {
                String rabbitMq = program("rabbitmq-server");
                String epmd = program("epmd");
                yield processes -> startRabbitMq(processes, rabbitMq, epmd);
            }
            case GATEWAY, BASELINE, ROCKETMQ -> throw new IllegalArgumentException(server + " is no other server");
        };
    }

    private String program(String name) throws MissingException {
        return programs.stream()
                .map(folder -> folder.resolve(name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new MissingException(name + " is not installed, or not in PATH"))
                .toString();
    }

    private Launcher java(String main) throws MissingException {
        Path classes = libraries.resolve(main);
        if (!Files.exists(classes.resolve(main + ".class"))) {
            throw new MissingException("servers.sh has not fetched it into " + classes);
        }
        return processes -> {
            int port = FreePorts.find(1).get(0);
            List<String> command = List.of(Jvm.JAVA, HEAP, "-cp", classes + ":" + classes + "/*", main, "" + port);
            return new Endpoint(port, processes.start(main, command, Map.of(), port));
        };
    }

    private static Endpoint startMosquitto(Processes processes, String program) throws IOException {
        int port = FreePorts.find(1).get(0);
        List<String> settings = List.of(
                "listener " + port + " 127.0.0.1",
                "allow_anonymous true",
                "set_tcp_nodelay true", // as in all other servers
                "max_queued_messages 1000000"); // a full queue would discard messages
        Path file = Files.write(processes.home().resolve("mosquitto.conf"), settings);
        List<String> command = List.of(program, "-c", file.toString());
        return new Endpoint(port, processes.start("mosquitto", command, Map.of(), port));
    }

    /** It gets its own port mapper, because Erlang would otherwise start one that never ends. */
    private static Endpoint startRabbitMq(Processes processes, String program, String epmd) throws IOException {
        List<Integer> ports = FreePorts.find(4);
        int port = ports.get(0);
        int mapper = ports.get(1);
        Map<String, String> variables = new HashMap<>();
        variables.put("ERL_EPMD_ADDRESS", "127.0.0.1");
        variables.put("ERL_EPMD_PORT", "" + mapper);
        processes.start("epmd", List.of(epmd), variables, mapper);

        Path home = processes.home();
        List<String> settings = List.of(
                "listeners.tcp.1 = 127.0.0.1:" + ports.get(3),
                "mqtt.listeners.tcp.1 = 127.0.0.1:" + port,
                "mqtt.allow_anonymous = true",
                "mqtt.tcp_listen_options.nodelay = true",
                "mqtt.tcp_listen_options.backlog = 4096", // its manual advises this for many connections
                "distribution.listener.interface = 127.0.0.1");
        Path file = Files.write(home.resolve("rabbitmq.conf"), settings);
        Path plugins = Files.writeString(home.resolve("enabled_plugins"), "[rabbitmq_mqtt].\n");
        Path pid = home.resolve("rabbitmq.pid");
        variables.put("HOME", home.toString()); // for the Erlang cookie
        variables.put("ERL_AFLAGS", "-kernel inet_dist_use_interface {127,0,0,1}");
        variables.put("RABBITMQ_NODENAME", "bench@localhost");
        variables.put("RABBITMQ_DIST_PORT", ports.get(2).toString());
        variables.put("RABBITMQ_CONFIG_FILE", file.toString());
        variables.put("RABBITMQ_ENABLED_PLUGINS_FILE", plugins.toString());
        variables.put("RABBITMQ_PID_FILE", pid.toString());
        variables.put("RABBITMQ_MNESIA_BASE", home.resolve("data").toString());
        variables.put("RABBITMQ_LOG_BASE", processes.logs().toString());
        // These two files do not exist. They replace those of the host's own RabbitMQ.
        variables.put(
                "RABBITMQ_CONF_ENV_FILE", home.resolve("rabbitmq-env.conf").toString());
        variables.put(
                "RABBITMQ_ADVANCED_CONFIG_FILE", home.resolve("advanced.config").toString());
        ChildProcess server = processes.add("rabbitmq", List.of(program), variables);
        server.readyWhen(() -> server.output().contains("completed with") && Processes.accepts(port))
                .start();
        return new Endpoint(port, Processes.pidIn(pid))
                .with("amqp-port", ports.get(3).toString());
    }
}
