// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.launcher.pages.Page;

/**
 * Follows pages of the manual in the home folder of a packaged gateway, on free ports. A block {@code sh} is a command,
 * and a block {@code text} its whole output, in which "..." stands for any text. Blocks marked {@code service} belong to
 * the second terminal.
 */
final class Reader {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** The variables that replace the gateway's default ports. */
    private static final Map<String, String> VARIABLES = Map.of(
            "1883",
            "MQTT_MQTT_PORT",
            "9876",
            "MQTT_EMBEDDED_NAMESRV_PORT",
            "9090",
            "MQTT_EXPORTER_PORT",
            "5672",
            "MQTT_AMQP_PORT");

    private static final List<String> OTHER_PORTS = List.of("1884", "8080", "8883", "14567");
    private static final List<String> LINKED = List.of("bin", "docs", "lib", "lib-example", "store-kit");

    /** Debian installs mosquitto there, outside the path of most users. */
    private static final String SERVERS = File.pathSeparator + "/usr/sbin";

    private final PackagedGateway gateway;
    private final Map<String, String> ports = new HashMap<>();
    private final List<Command> commands = new ArrayList<>();
    private Command last;
    private Command service;

    /** The paths of the pages work in the home folder, and the data stay out of the packaged one. */
    Reader(Path home) throws IOException {
        gateway = PackagedGateway.in(home);
        VARIABLES.forEach(
                (port, variable) -> ports.put(port, gateway.environment().get(variable)));
        OTHER_PORTS.forEach(port -> ports.put(port, Integer.toString(FreePorts.one())));
        for (String folder : LINKED) {
            Files.createSymbolicLink(home.resolve(folder), PackagedGateway.FOLDER.resolve(folder));
        }
    }

    /** Fails with the name of the package if the program is missing. */
    static void needs(String program, String debianPackage) throws Exception {
        Outcome found = Outcome.of(new ProcessBuilder("sh", "-c", "PATH=$PATH" + SERVERS + "; command -v " + program));
        assertThat(found.exitCode())
                .as("%s is missing (Debian: apt install %s)", program, debianPackage)
                .isZero();
    }

    void follow(Page.Block block) throws Exception {
        String content = withFreePorts(block.content());
        switch (block.language()) {
            case "sh" -> run(content);
            case "sh service" -> service = start(content);
            case "text" -> requireNonNull(last).assertOutput(content);
            case "text service" -> requireNonNull(service).awaitOutput(content);
            default -> throw new AssertionError("unknown kind of block: " + block);
        }
    }

    void run(String script) throws Exception {
        last = start(script);
        last.awaitSuccess();
    }

    String withFreePorts(String text) {
        return Pattern.compile("\\b(" + String.join("|", ports.keySet()) + ")\\b")
                .matcher(text)
                .replaceAll(port -> ports.get(port.group()));
    }

    /** Ends the commands that still run. The gateway goes on. */
    void closeTerminals() throws InterruptedException {
        for (Command command : commands) {
            command.kill();
        }
        commands.clear();
    }

    void leave() throws Exception {
        closeTerminals();
        gateway.kill();
        for (String folder : LINKED) {
            Files.delete(gateway.home().resolve(folder)); // JUnit would warn of each link
        }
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
        builder.environment().merge("PATH", jdk, (path, first) -> first + File.pathSeparator + path + SERVERS);
        Command command = new Command(script, builder.start(), output, errors);
        commands.add(command);
        return command;
    }

    private record Command(String script, Process process, Path output, Path errors) {

        void awaitSuccess() throws Exception {
            boolean ended = process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertThat(ended && process.exitValue() == 0).as(transcript()).isTrue();
        }

        /** Of a program that only logs, such as mosquitto, the page shows the standard error. */
        void assertOutput(String shown) throws IOException {
            String expected =
                    Stream.of(shown.split("\\.\\.\\.", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
            assertThat(Files.readString(Files.size(output) > 0 ? output : errors))
                    .as(transcript())
                    .matches(Pattern.compile(expected, Pattern.DOTALL));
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
