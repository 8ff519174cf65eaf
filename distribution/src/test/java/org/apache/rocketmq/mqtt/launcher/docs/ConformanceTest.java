// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.launcher.docs.Standard.Row;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that each statement of MQTT 3.1.1 and 5.0 has a test, or that docs/reference/conformance.md or
 * docs/reference/conformance-5.md gives the reason why there is none.
 */
final class ConformanceTest {

    private static final Pattern NAMED = Pattern.compile("`(\\w+)#(\\w+)`");
    private static final Pattern REASON = Pattern.compile("(?:client|issue \\d+|not done): \\S.*");

    private final TestSources sources;

    ConformanceTest() throws IOException {
        sources = TestSources.under(Standard.ROOT);
    }

    @ParameterizedTest
    @CsvSource({"MQTT_3_1_1, 141", "MQTT_5_0, 251"})
    void eachStatementHasATestOrARow(Standard standard, int count) throws IOException {
        Set<String> tested = standard.testedIn(sources);
        List<String> untested = standard.statements().stream()
                .filter(statement -> !tested.contains(statement))
                .toList();

        assertThat(standard.statements()).hasSize(count).doesNotHaveDuplicates();
        assertThat(standard.rows())
                .as("rows of %s, compared with the statements without a test", standard.page)
                .extracting(Row::statement)
                .containsExactlyElementsOf(untested);
    }

    @ParameterizedTest
    @EnumSource
    void eachRowGivesAReason(Standard standard) throws IOException {
        assertThat(standard.rows()).extracting(Row::reason).allMatch(REASON.asMatchPredicate());
    }

    @Test
    void eachTestThatTheMigrationPageNamesExists() throws IOException {
        String text = Files.readString(Standard.ROOT.resolve("docs/start/migration.md"));
        assertThat(named(text).filter(test -> !sources.has(test.group(1), test.group(2))))
                .extracting(MatchResult::group)
                .isEmpty();
    }

    @Test
    void testsNameOnlyExistingStatements() {
        assertThat(sources.methods().values().stream()
                        .flatMap(methods -> methods.stream())
                        .filter(method -> method.contains("_MQTT")))
                .isNotEmpty()
                .allSatisfy(method -> {
                    assertThat(method).matches(Standard.CITING);
                    for (Standard standard : Standard.values()) {
                        assertThat(standard.statements()).containsAll(standard.citedBy(method));
                    }
                });
    }

    private static Stream<MatchResult> named(String text) {
        return NAMED.matcher(text).results();
    }
}
