// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.launcher.docs.Standard.Row;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that docs/reference/conformance.md and docs/reference/conformance-5.md have each statement of MQTT 3.1.1 and 5.0, with an existing
 * test or the reason why there is none.
 */
final class ConformanceTest {

    private static final Pattern NAMED = Pattern.compile("`(\\w+)#(\\w+)`");
    private static final Pattern TESTS = Pattern.compile(NAMED + "(?:, " + NAMED + ")*");
    private static final Pattern REASON = Pattern.compile("(?:client|issue \\d+|not done): \\S.*");

    private final TestSources sources;

    ConformanceTest() throws IOException {
        sources = TestSources.under(Standard.ROOT);
    }

    @ParameterizedTest
    @CsvSource({"MQTT_3_1_1, 141", "MQTT_5_0, 251"})
    void eachStatementHasOneRow(Standard standard, int count) throws IOException {
        assertThat(standard.rows()).extracting(Row::statement).containsExactlyElementsOf(standard.statements());
        assertThat(standard.statements()).hasSize(count).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @EnumSource
    void eachRowNamesATestOrAReason(Standard standard) throws IOException {
        assertThat(standard.rows().stream().filter(row -> !isExplained(standard, row)))
                .as("rows without a test of their statement")
                .isEmpty();
    }

    private static boolean isExplained(Standard standard, Row row) {
        return TESTS.matcher(row.shownBy()).matches()
                ? named(row.shownBy())
                        .anyMatch(test -> standard.citedBy(test.group(2)).contains(row.statement()))
                : REASON.matcher(row.shownBy()).matches();
    }

    @ParameterizedTest
    @ValueSource(strings = {"reference/conformance.md", "reference/conformance-5.md", "start/migration.md"})
    void eachNamedTestExists(String document) throws IOException {
        String text = Files.readString(Standard.ROOT.resolve("docs").resolve(document));
        assertThat(named(text)).isNotEmpty();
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
