// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** The examples for containers and service managers have a valid configuration. The test runs no container. */
final class DeploymentExamplesTest {

    private static final Path NO_FILES = Path.of("no-such-folder");
    private static final Pattern VARIABLE = Pattern.compile("\\bMQTT_[A-Z0-9_]+\\b");

    static Stream<Path> files() throws IOException {
        try (Stream<Path> container = Files.list(Path.of("container"));
                Stream<Path> kubernetes = Files.walk(Path.of("kubernetes")).filter(Files::isRegularFile);
                Stream<Path> systemd = Files.list(Path.of("systemd"))) {
            return Stream.of(container, kubernetes, systemd).flatMap(files -> files).sorted().toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void eachVariableBelongsToAKey(Path file) throws IOException {
        Set<String> known = Keys.ALL.stream()
                .filter(Key::hasEffect)
                .map(Key::environmentName)
                .collect(Collectors.toCollection(TreeSet::new));
        known.addAll(ConfigurationReader.SCRIPT_VARIABLES);

        assertThat(VARIABLE.matcher(Files.readString(file)).results().map(MatchResult::group))
                .isSubsetOf(known);
    }

    @ParameterizedTest
    @CsvSource({"node-1", "node-2", "node-3"})
    void composeNodeHasAValidConfiguration(String service) throws IOException {
        Settings settings = Settings.load(NO_FILES, NO_FILES, composed(service));

        assertThat(settings.warnings()).isEmpty();
        assertThat(settings.metadata().nodeName()).isEqualTo(service);
        assertThat(settings.metadata().members()).hasSize(3).contains(service + ":8081");
        assertThat(settings.metadata().nodes().orElseThrow().self()).contains(service + ":8081");
        assertThat(settings.peers()).isPresent();
        assertThat(settings.access().methods()).singleElement().isInstanceOf(AccessSettings.Hmac.class);
    }

    @Test
    void composeServicesAreRestrictedAndHaveNoSecrets() throws IOException {
        Map<?, ?> services =
                map(documents(Path.of("container/compose.yaml")).get(0).get("services"));
        Map<?, ?> variables = map(map(services.get("node-1")).get("environment"));

        assertThat(services.values()).isNotEmpty().allSatisfy(service -> {
            assertThat(map(service).get("read_only")).isEqualTo(true);
            assertThat(map(service).get("cap_drop")).isEqualTo(List.of("ALL"));
        });
        for (String secret : List.of("MQTT_CLUSTER_SECRET", "MQTT_SECRET_KEY", "MQTT_ADMIN_TOKEN")) {
            assertThat(String.valueOf(variables.get(secret))).matches("\\$\\{\\w+:\\?.*}");
        }
    }

    /** Otherwise all clients would have the address of the balancer, and would share its limits. */
    @Test
    void composeGatewaysAcceptClientAddressesOnlyFromTheBalancer() throws IOException {
        Map<?, ?> all = documents(Path.of("container/compose.yaml")).get(0);
        Map<?, ?> balancer = map(map(all.get("services")).get("balancer"));
        Network own = Network.parse(
                String.valueOf(map(map(balancer.get("networks")).get("default")).get("ipv4_address")));
        Map<?, ?> range = map(((List<?>) Optional.ofNullable(
                                map(map(map(all.get("networks")).get("default")).get("ipam"))
                                        .get("config"))
                        .orElseThrow())
                .get(0));

        for (String service : List.of("node-1", "node-2", "node-3")) {
            List<Network> believed =
                    ConfigurationReader.read(NO_FILES, composed(service)).get(ListenerKeys.PROXY_FROM);
            assertThat(believed).containsExactly(own);
        }
        assertThat(Network.parse(String.valueOf(range.get("subnet"))).contains(own.address()))
                .isTrue();
        assertThat(Network.parse(String.valueOf(range.get("ip_range"))).contains(own.address()))
                .as("an address that Docker may give to other containers")
                .isFalse();
        assertThat(Files.readAllLines(Path.of("container/haproxy.cfg")).stream()
                        .map(String::strip)
                        .filter(line -> line.startsWith("server ")))
                .hasSize(3)
                .allMatch(line -> line.endsWith(" send-proxy-v2"));
    }

    @Test
    void composeBrokerHasTheRequiredSettings() throws IOException {
        assertThat(Files.readAllLines(Path.of("container/broker.conf")))
                .contains(
                        "enableLmq=true",
                        "enableMultiDispatch=true",
                        "enablePropertyFilter=true",
                        "flushDiskType=SYNC_FLUSH");
    }

    /** The stand-in for Java is the child of a shell that passes no signal on, as in RocketMQ's scripts. */
    @ParameterizedTest
    @ValueSource(strings = {"namesrv", "broker"})
    void composeStopReachesRocketMqAndWaitsForIt(String service) throws Exception {
        String server = "sleep 60 & trap 'echo stopping; read line; echo stopped; exit' TERM; echo started; wait";
        Process process = entryPoint(service, "sh", "-c", "sh -c \"$0\"; exit", server)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();

        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            assertThat(output.readLine()).isEqualTo("started");
            process.toHandle().destroy();
            assertThat(output.readLine()).isEqualTo("stopping");
            assertThat(process.isAlive()).isTrue();
            process.getOutputStream().close();
            assertThat(output.readLine()).isEqualTo("stopped");
            assertThat(process.waitFor()).isEqualTo(143);
        } finally {
            process.destroy();
        }
    }

    @Test
    void composeReportsTheFailureOfRocketMq() throws Exception {
        Outcome outcome = Outcome.of(entryPoint("broker", "sh", "-c", "echo no space >&2; exit 7"));

        assertThat(outcome.exitCode()).isEqualTo(7);
        assertThat(outcome.output()).contains("no space");
    }

    private static ProcessBuilder entryPoint(String service, String... command) throws IOException {
        Map<?, ?> all = documents(Path.of("container/compose.yaml")).get(0);
        List<?> words = (List<?>)
                Optional.ofNullable(map(map(all.get("services")).get(service)).get("entrypoint"))
                        .orElseThrow();
        return new ProcessBuilder(Stream.concat(
                        words.stream().map(word -> word.toString().replace("$$", "$")), Stream.of(command))
                .toList());
    }

    /** The environment of a service in compose.yaml, with values for the variables that the user has to set. */
    private static Map<String, String> composed(String service) throws IOException {
        Map<?, ?> all = documents(Path.of("container/compose.yaml")).get(0);
        Map<?, ?> variables = map(map(map(all.get("services")).get(service)).get("environment"));
        Map<String, String> environment = new HashMap<>();
        variables.forEach((name, value) -> environment.put(
                name.toString(),
                value.toString().replaceAll("\\$\\{[^}]*\\}", "a value of thirty-two or more letters")));
        return environment;
    }

    static List<Map<?, ?>> documents(Path file) throws IOException {
        Iterable<Object> loaded = new Yaml(new SafeConstructor(new LoaderOptions())).loadAll(Files.readString(file));
        return StreamSupport.stream(loaded.spliterator(), false)
                .<Map<?, ?>>map(DeploymentExamplesTest::map)
                .toList();
    }

    private static Map<?, ?> map(@Nullable Object node) {
        return (Map<?, ?>) Optional.ofNullable(node).orElseThrow();
    }
}
