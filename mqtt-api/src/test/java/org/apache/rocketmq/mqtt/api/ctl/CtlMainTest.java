// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the program does without a gateway. */
final class CtlMainTest {

    private static final Pattern SHELL_WORD = Pattern.compile("'([^']*)'|(\\S+)");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream messages = new ByteArrayOutputStream();
    private final Map<String, String> environment = new HashMap<>();

    private static List<String> wordsOf(String line) {
        return SHELL_WORD
                .matcher(line.replaceFirst(" >.*", ""))
                .results()
                .map(word -> word.group(1) == null ? word.group(2) : word.group(1))
                .toList();
    }

    private int run(String line) {
        out.reset();
        messages.reset();
        return CtlMain.run(wordsOf(line), environment, new PrintStream(out), new PrintStream(messages));
    }

    private String printed() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String told() {
        return messages.toString(StandardCharsets.UTF_8);
    }

    @Test
    void refusesAnArgumentThatJavaCouldNotDecode() {
        assertThat(run("bans add client \uFFFD\uFFFD --yes")).isEqualTo(64);
        assertThat(told()).contains("argument 4 cannot be read");
    }

    @Test
    void eachCommandHasAShortPageWithAnExampleThatIsValid() {
        assertThat(Commands.ALL).allSatisfy(command -> {
            assertThat(Help.examplesOf(command))
                    .as("lines for %s in examples.txt", command.words())
                    .isNotEmpty()
                    .allSatisfy(line ->
                            assertThat(Arguments.parse(wordsOf(line)).command()).isEqualTo(command));
            assertThat(run(command.words() + " -h")).isZero();
            assertThat(printed()).startsWith("usage: mqttctl " + command.synopsis());
            assertThat(printed().lines()).hasSizeLessThan(40);
            assertThat(Help.firstWords()).contains(command.words().split(" ", -1)[0]);
        });
    }

    @Test
    void eachGroupHasAPageWithItsCommandsAndAnExample() {
        assertThat(Help.firstWords()).allSatisfy(group -> {
            assertThat(run("help " + group)).isZero();
            assertThat(printed()).containsPattern("Examples?:\n  mqttctl " + group);
            Commands.of(group).forEach(command -> assertThat(printed()).contains(command.synopsis()));
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "clients list --help",
                "clients list -h",
                "help clients list",
                "-h clients list",
                "-o json clients list --state gone -h",
                "clients list --state --help",
                "clients list --yes=perhaps --help"
            })
    void theHelpOfACommandNamesTheValuesOfItsOptions(String line) {
        assertThat(run(line)).isZero();
        assertThat(printed()).startsWith("usage: mqttctl clients list").contains("--state connected|away");
    }

    @Test
    void theOverviewIsShortAndTheCommandHelpListsEverything() {
        assertThat(run("-h")).isZero();
        assertThat(printed()).contains("Devices:", "  clients ").doesNotContain("--relay");
        assertThat(run("")).isEqualTo(64);
        assertThat(printed()).contains("Devices:");
        assertThat(run("help")).isZero();
        assertThat(printed()).contains("Devices:", "\n  tenants add NAME", "--relay");
    }

    @Test
    void aGroupAloneNamesItsCommandsAndFails() {
        assertThat(run("clients")).isEqualTo(64);
        assertThat(told()).contains("clients list", "clients disconnect ID");
        assertThat(printed()).isEmpty();
    }

    @Test
    void helpForAnUnknownCommandHasASuggestion() {
        assertThat(run("clients kick --help")).isZero();
        assertThat(printed()).startsWith("usage: mqttctl clients COMMAND");
        assertThat(told()).contains("did you mean mqttctl clients disconnect?");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "publish a -h",
                "users add bob -h",
                "clients list --prefix -h",
                "clients show -h -o json",
                "clients show -- -h",
                "publish a -- --help"
            })
    void aValueThatLooksLikeTheOptionForHelpStaysAValue(String line) {
        assertThat(HelpRequest.in(wordsOf(line))).isEmpty();
    }

    @Test
    void aWrongLineIsNamedBeforeAMissingGateway() {
        assertThat(run("stauts")).isEqualTo(64);
        assertThat(told()).contains("did you mean mqttctl status?");
        assertThat(run("publish a b --qos 3")).isEqualTo(64);
        assertThat(run("status")).isEqualTo(3);
        assertThat(told()).contains("no gateway runs", "bin/mqtt.sh start");
    }

    @Test
    void saysInWordsThatNothingListens() throws IOException {
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            environment.put("MQTT_ADMIN_URL", "http://127.0.0.1:" + notListening.getLocalPort());
            environment.put("MQTT_ADMIN_TOKEN", "unused");

            assertThat(run("status")).isEqualTo(3);
        }
        assertThat(told()).contains("cannot connect", "a running gateway").doesNotContain("Exception");
    }

    @ParameterizedTest
    @CsvSource({"<html>, 3, without", "'{\"a\":', 3, without valid JSON", "{}, 1, not understood"})
    void saysInWordsThatAnotherProgramAnswers(String body, int exitCode, String text) throws IOException {
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        other.start();
        try {
            environment.put(
                    "MQTT_ADMIN_URL", "http://127.0.0.1:" + other.getAddress().getPort());
            environment.put("MQTT_ADMIN_TOKEN", "unused");

            assertThat(run("status")).isEqualTo(exitCode);
        } finally {
            other.stop(0);
        }
        assertThat(told()).contains(text).doesNotContain("Exception");
    }

    @Test
    void saysInWordsWhatIsWrongWithAVariableOrAFile(@TempDir Path folder) throws IOException {
        Path token = folder.resolve("token");
        environment.put("MQTT_ADMIN_URL", "http://127.0.0.1:99999");
        environment.put("MQTT_ADMIN_TOKEN_FILE", token.toString());
        assertThat(run("status")).isEqualTo(64);

        environment.put("MQTT_ADMIN_URL", "http://127.0.0.1:9090"); // no case gets as far as a request
        assertThat(run("status")).isOne();
        assertThat(told()).contains("token: no such file");

        Files.writeString(token, "first-secret\nsecond-secret\n");
        assertThat(run("status")).isOne();
        assertThat(told()).contains("several lines").doesNotContain("secret");

        Files.writeString(token, "secret\n");
        assertThat(run("users generate " + folder)).isEqualTo(64);
        assertThat(told()).contains("a file that can be read").doesNotContain("Exception");
    }
}
