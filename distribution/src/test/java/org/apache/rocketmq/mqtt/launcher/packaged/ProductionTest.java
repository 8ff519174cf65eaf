// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.launcher.pages.Page;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/start/production.md with three processes. Each host is a loopback address and a folder, and shell
 * functions stand for {@code ssh} and {@code scp}.
 */
@Tag("slow")
@Tag("packaged")
@EnabledOnOs(OS.LINUX)
final class ProductionTest {

    private static final Map<String, String> HOSTS =
            Map.of("a.example", "127.0.0.1", "b.example", "127.0.0.2", "c.example", "127.0.0.3");

    private static final String REMOTE_COMMANDS = """
            scp() { mkdir ../${3%:*} && cp -RPp "$2" ../${3%:*}/mqtt; }
            ssh() (
                cd ../$1
                export MQTT_SELF_ADDRESS=$1:$MEMBER_PORT MQTT_BIND_ADDRESS=$1 MQTT_PEER_BIND_ADDRESS=$1 MQTT_EXPORTER_ADDRESS=$1
                shift
                sh -c "$*"
            )
            """;

    @TempDir
    private Path folder;

    private final Map<String, String> environment = new HashMap<>();

    @BeforeAll
    static void needsMosquittoClients() throws Exception {
        Reader.needs("mosquitto_sub", "mosquitto-clients");
    }

    @BeforeEach
    void unpack() throws Exception {
        String jdk = Path.of(System.getProperty("java.home"), "bin").toString();
        environment.putAll(Map.of(
                "PATH",
                jdk + File.pathSeparator + System.getenv("PATH"),
                "FOLDER",
                PackagedGateway.FOLDER.toString(),
                "MEMBER_PORT",
                Integer.toString(FreePorts.one()),
                "MQTT_CS_RPC_PORT",
                "0",
                "MQTT_EXPORTER_PORT",
                Integer.toString(FreePorts.one()),
                "MQTT_NODE_LEASE_MS",
                "4000",
                "MQTT_JAVA_OPTS",
                "-Xmx256m -Xshare:auto " + String.join(" ", EmbeddedProcess.SHORT_LIVED)));
        Files.createDirectory(folder.resolve("template"));
        run("cp -Rp \"$FOLDER/bin\" \"$FOLDER/conf\" . && ln -s \"$FOLDER/lib\" lib");
    }

    @AfterEach
    void kill() throws Exception {
        run("""
            for home in ../127.*/mqtt; do
                [ ! -d $home ] || MQTT_STOP_TIMEOUT=0 $home/bin/mqtt.sh stop || true
                rm -f $home/lib
            done
            rm lib
            """);
    }

    @Test
    void sessionAndMessageSurviveTheLossOfANode() throws Exception {
        List<String> steps = Page.of("docs/start/production.md").blocks().stream()
                .filter(block -> block.language().equals("sh step"))
                .map(Page.Block::content)
                .toList();
        assertThat(steps).as("the commands after the one that unpacks").hasSize(9);

        try (EmbeddedProcess rocketMq = new EmbeddedProcess(folder.resolve("rocketmq"))) {
            rocketMq.start();
            String output = run(onThisMachine(String.join("", steps), rocketMq.namesrvAddr()));

            assertThat(output)
                    .containsPattern("\nwaiting: .*no answer from 127.0.0.2:\\d+,127.0.0.3:")
                    .endsWith("\nhello\n");
            assertThat(run("ssh 127.0.0.2 mqtt/bin/meta.sh members"))
                    .containsPattern("127.0.0.1:\\d+  does not answer")
                    .contains("leader", "follower");
            run("ssh 127.0.0.2 mqtt/bin/mqtt.sh stop && ssh 127.0.0.3 mqtt/bin/mqtt.sh stop");
            assertThat(folder.resolve("127.0.0.3/mqtt/logs/gateway.log"))
                    .content()
                    .as("the last node stops without a majority")
                    .contains("Launch stopped");
        }
    }

    private String onThisMachine(String commands, String nameServer) {
        String script = commands.replace("DNS:", "IP:")
                .replace("rocketmq.example:9876", nameServer)
                .replace("8883", Integer.toString(FreePorts.one()))
                .replace(
                        "a.example,b.example,c.example",
                        "a.example:$MEMBER_PORT,b.example:$MEMBER_PORT,c.example:$MEMBER_PORT")
                .replace("bin/mqtt.sh check", "MQTT_SELF_ADDRESS=127.0.0.4:1 bin/mqtt.sh check");
        for (Map.Entry<String, String> host : HOSTS.entrySet()) {
            script = script.replace(host.getKey(), host.getValue());
        }
        return script;
    }

    /** Returns the output of commands that succeed. */
    private String run(String commands) throws Exception {
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("sh", "-e", "-c", REMOTE_COMMANDS + commands)
                .directory(folder.resolve("template").toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("MQTT_"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        if (!process.waitFor(4, TimeUnit.MINUTES)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        assertThat(process.waitFor()).as(Files.readString(output)).isZero();
        return Files.readString(output);
    }
}
