// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.embedded.FreePorts;

/** The packaged gateway with its embedded RocketMQ, on free ports. {@link #stop} stops both. */
record PackagedGateway(Path home, int mqttPort, Map<String, String> environment) {

    static final Path FOLDER = Path.of("target/rocketmq-mqtt").toAbsolutePath();

    /** @param home an empty folder for its data */
    static PackagedGateway in(Path home) {
        int port = FreePorts.one();
        return new PackagedGateway(
                home,
                port,
                Map.of(
                        "MQTT_HOME", home.toString(),
                        "MQTT_MQTT_PORT", Integer.toString(port),
                        "MQTT_AMQP_PORT", Integer.toString(FreePorts.one()),
                        "MQTT_EXPORTER_PORT", Integer.toString(FreePorts.one()),
                        "MQTT_EMBEDDED_NAMESRV_PORT", Integer.toString(FreePorts.one()),
                        "MQTT_EMBEDDED_BROKER_PORT", Integer.toString(FreePorts.last(3))));
    }

    void start() throws Exception {
        Outcome started = run("mqtt.sh", "start", "--embedded");
        assertThat(started.exitCode()).as(started.output()).isZero();
    }

    void stop() throws Exception {
        run("mqtt.sh", "stop");
    }

    /** For the end of a test, since an orderly stop takes several seconds. */
    void kill() throws Exception {
        Map<String, String> impatient = new HashMap<>(environment);
        impatient.put("MQTT_STOP_TIMEOUT", "0");
        new PackagedGateway(home, mqttPort, impatient).stop();
    }

    /** Publishes one message with the example program. */
    void publish() throws Exception {
        Outcome published = run(
                "example.sh",
                "MqttPublisher",
                "--port",
                Integer.toString(mqttPort),
                "--topic",
                "demo/a",
                "--payload",
                "hello");
        assertThat(published.exitCode()).as(published.output()).isZero();
    }

    /** Runs a command of RocketMQ's tool at the embedded RocketMQ, and returns its output. */
    String mqadmin(String command) throws Exception {
        return run("mqadmin", command, "-n", "127.0.0.1:" + environment.get("MQTT_EMBEDDED_NAMESRV_PORT"))
                .output();
    }

    /** @param role {@code gateway} or {@code embedded} */
    ProcessHandle process(String role) throws Exception {
        String pid =
                Files.readString(home.resolve("run").resolve(role + ".pid")).strip();
        return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    }

    Outcome run(String script, String... words) throws Exception {
        String[] command = new String[words.length + 1];
        command[0] = FOLDER.resolve("bin").resolve(script).toString();
        System.arraycopy(words, 0, command, 1, words.length);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        return Outcome.of(builder);
    }
}
