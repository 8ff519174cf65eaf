// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.junit.jupiter.api.Test;

/** Commands from the documentation of earlier builds still work. */
final class FormerCommandsTest {

    private static final Pattern WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");

    @Test
    void acceptsDocumentedCommands() throws IOException {
        for (String command : FormerList.read("commands.txt")) {
            List<String> words = new ArrayList<>(
                    WORD.matcher(command).results().map(MatchResult::group).toList());
            String script = words.remove(0);
            assertThat(Path.of(script)).as(command).isExecutable();
            if (words.equals(List.of("--help")) || words.equals(List.of("scenarios"))) {
                continue; // answered by the script
            }
            String scenario = scenario(script, words);
            if (scenario.equals("micro")) {
                assertBenchmarkExists(command);
            } else {
                assertThat(Bench.scenarios()).as(command).containsKey(scenario);
                words.remove("--help");
                assertThatCode(() -> Options.of(scenario).parse(words))
                        .as(command)
                        .doesNotThrowAnyException();
            }
        }
    }

    /** The scenario that a script gives to {@link Bench}. Removes the words that the script takes itself. */
    private static String scenario(String script, List<String> words) throws IOException {
        return switch (script) {
            case "bench.sh" -> words.remove(0);
            case "kill.sh" -> {
                while (!words.isEmpty() && handles(script, words.get(0))) {
                    words.remove(0);
                    if (!words.isEmpty() && !words.get(0).startsWith("--")) {
                        words.remove(0);
                    }
                }
                yield "kill";
            }
            case "faults.sh" -> {
                if (words.isEmpty() || words.get(0).startsWith("--")) {
                    yield "faults";
                }
                assertThat(handles(script, words.get(0)))
                        .as(script + " " + words)
                        .isTrue();
                yield words.remove(0);
            }
            case "fleet.sh" -> "mixed-fleet";
            case "differences.sh" -> "differences";
            case "servers.sh", "figures.sh" -> {
                words.remove(0); // the folder for the results
                yield script.replace(".sh", "");
            }
            default -> throw new AssertionError(script + " (expected: a script that this test knows)");
        };
    }

    /** Whether a {@code case} of the script has a branch for the word. */
    private static boolean handles(String script, String word) throws IOException {
        return Pattern.compile("^ +(\\S+ \\| )*" + Pattern.quote(word) + "( \\| \\S+)*\\)", Pattern.MULTILINE)
                .matcher(Files.readString(Path.of(script)))
                .find();
    }

    private static void assertBenchmarkExists(String command) throws IOException {
        try (InputStream list =
                Objects.requireNonNull(FormerCommandsTest.class.getResourceAsStream("/META-INF/BenchmarkList"))) {
            String all = new String(list.readAllBytes(), StandardCharsets.UTF_8);
            for (String word : command.split(" ", -1)) {
                if (word.endsWith("Benchmark")) {
                    assertThat(all).as(command).contains("." + word + " ");
                }
            }
        }
    }
}
