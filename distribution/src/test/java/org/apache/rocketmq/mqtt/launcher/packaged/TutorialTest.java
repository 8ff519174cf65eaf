// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.launcher.Outcome;
import org.apache.rocketmq.mqtt.launcher.pages.Page;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/start/tutorial.md on free ports. A block {@code sh} is a command, and a block {@code text} its whole output,
 * in which "..." stands for any text. Blocks marked {@code service} belong to the second terminal.
 */
@Tag("packaged")
final class TutorialTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** The variables that replace the default ports of the page. */
    private static final Map<String, String> PORTS = Map.of(
            "1883",
            "MQTT_MQTT_PORT",
            "9876",
            "MQTT_EMBEDDED_NAMESRV_PORT",
            "9090",
            "MQTT_EXPORTER_PORT",
            "5672",
            "MQTT_AMQP_PORT");

    private static final List<String> LINKED = List.of("bin", "docs", "lib", "lib-example");

    private final List<Command> commands = new ArrayList<>();
    private PackagedGateway gateway;

    @BeforeAll
    static void needsMosquittoClients() throws Exception {
        Outcome found = Outcome.of(new ProcessBuilder("sh", "-c", "command -v mosquitto_rr"));
        assumeTrue(found.exitCode() == 0, "mosquitto_rr is missing (Debian: apt install mosquitto-clients)");
    }

    /** The page's paths work in the home folder, and the data stay out of the packaged one. */
    @BeforeEach
    void linkTheInstallation(@TempDir Path home) throws IOException {
        gateway = PackagedGateway.in(home);
        for (String folder : LINKED) {
            Files.createSymbolicLink(home.resolve(folder), PackagedGateway.FOLDER.resolve(folder));
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (Command command : commands) {
            command.kill();
        }
        gateway.stop();
        for (String folder : LINKED) {
            Files.delete(gateway.home().resolve(folder)); // JUnit would warn of each link
        }
    }

    @Test
    void commandsPrintWhatThePageShows() throws Exception {
        Command last = null;
        Command service = null;
        for (Page.Block block : Page.of("docs/start/tutorial.md").blocks()) {
            String content = withFreePorts(block.content());
            switch (block.language()) {
                case "sh" -> {
                    last = start(content);
                    last.awaitSuccess();
                }
                case "sh service" -> service = start(content);
                case "text" -> requireNonNull(last).assertOutput(content);
                case "text service" -> requireNonNull(service).awaitOutput(content);
                case "java excerpt" ->
                    assertThat(Files.readString(gateway.home().resolve("docs/example/Thermostat.java")))
                            .containsIgnoringWhitespaces(block.content());
                default -> throw new AssertionError("unknown kind of block: " + block);
            }
        }
        assertThat(service).as("the service of the tutorial").isNotNull();
    }

    private String withFreePorts(String text) {
        return Pattern.compile("\\b(" + String.join("|", PORTS.keySet()) + ")\\b")
                .matcher(text)
                .replaceAll(port -> gateway.environment().get(PORTS.get(port.group())));
    }

    private Command start(String script) throws IOException {
        Path output = Files.createTempFile(gateway.home(), "output", ".txt");
        Path errors = Files.createTempFile(gateway.home(), "errors", ".txt");
        ProcessBuilder builder = new ProcessBuilder("sh", "-e", "-c", script)
                .directory(gateway.home().toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile());
        builder.environment().putAll(gateway.environment());
        // With an option for class sharing, the scripts write no archive of classes, which would only cost time.
        builder.environment().put("JAVA_TOOL_OPTIONS", "-Xshare:auto -XX:TieredStopAtLevel=1");
        String jdk = Path.of(System.getProperty("java.home"), "bin").toString();
        builder.environment().merge("PATH", jdk, (path, first) -> first + File.pathSeparator + path);
        Command command = new Command(script, builder.start(), output, errors);
        commands.add(command);
        return command;
    }

    private record Command(String script, Process process, Path output, Path errors) {

        void awaitSuccess() throws Exception {
            boolean ended = process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertThat(ended && process.exitValue() == 0).as(transcript()).isTrue();
        }

        void assertOutput(String shown) throws IOException {
            String expected =
                    Stream.of(shown.split("\\.\\.\\.", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
            assertThat(Files.readString(output)).as(transcript()).matches(Pattern.compile(expected, Pattern.DOTALL));
        }

        void awaitOutput(String shown) {
            await().atMost(PATIENCE).untilAsserted(() -> assertOutput(shown));
        }

        void kill() throws InterruptedException {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly().waitFor();
            }
        }

        private String transcript() throws IOException {
            return "$ " + script + Files.readString(output) + Files.readString(errors);
        }
    }
}
