// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.compare.Action.Option;
import org.apache.rocketmq.mqtt.common.compare.Action.Verb;
import org.junit.jupiter.api.Test;

final class ProgramTest {

    private static final List<Program> GENERATED =
            IntStream.range(0, 100).mapToObj(ProgramGenerator::generate).toList();

    @Test
    void theSeedDecidesTheProgram() {
        assertThat(ProgramGenerator.generate(7)).hasToString(GENERATED.get(7).toString());
        assertThat(GENERATED).extracting(Program::toString).doesNotHaveDuplicates();
    }

    @Test
    void readsWhatItPrints() {
        assertThat(GENERATED)
                .allSatisfy(program ->
                        assertThat(Program.parse(program.toString()).steps()).isEqualTo(program.steps()));
    }

    @Test
    void generatesAllVerbsAndOptions() {
        List<Action> actions = GENERATED.stream()
                .flatMap(program -> program.steps().stream())
                .flatMap(step -> step.actions().stream())
                .toList();
        assertThat(actions).extracting(Action::verb).contains(Verb.values());
        assertThat(actions).flatExtracting(action -> action.options().keySet()).contains(Option.values());
    }

    @Test
    void namesWhatIsImpossible() {
        assertThatThrownBy(() -> Program.parse("a3: publish one/a")).hasMessageEndingWith("(expected: connect)");
        assertThatThrownBy(() -> Program.parse("a3: connect resume")).hasMessageContaining("MQTT 5.0");
        assertThatThrownBy(() -> Program.parse("a3: connect; sing")).hasMessageStartingWith("sing (expected: one of");
        assertThatThrownBy(() -> Program.parse("connect")).hasMessageContaining("a client such as a3");
    }

    @Test
    void shrinksToWhatTheFaultNeeds() {
        Program failing = GENERATED.stream()
                .filter(program -> outcome(program).shows("missing PUBLISH"))
                .findFirst()
                .orElseThrow();

        Outcome smallest = new Shrinker(
                        outcome(failing),
                        programs -> programs.stream().map(ProgramTest::outcome).toList())
                .shrink();

        assertThat(smallest.program().toString())
                .matches("([a-d][35]): connect \\| \\1: subscribe \\S+; publish \\S+ retain");
    }

    /** A server that loses a retained message that follows a SUBSCRIBE at once. */
    private static Outcome outcome(Program program) {
        boolean fails = program.toString().matches(".*subscribe [^;|]*; publish [^;|]* retain\\b.*")
                && !program.toString().contains("unsubscribe");
        return new Outcome(
                program, fails ? List.of(new Difference("missing PUBLISH", "", "")) : List.of(), Set.of(), 0);
    }

    @Test
    void thePageListsExactlyTheKnownDifferences() throws IOException {
        List<String> listed = Files.readAllLines(Path.of("../docs/reference/differences.md")).stream()
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("`", -1)[1])
                .toList();
        assertThat(listed)
                .containsExactlyInAnyOrderElementsOf(Stream.concat(
                                Stream.of(KnownDifference.values()).map(KnownDifference::label),
                                Situation.all().stream()
                                        .filter(each -> !each.expected().equals(each.onMosquitto()))
                                        .map(Situation::name))
                        .toList());
    }
}
