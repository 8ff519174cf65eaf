// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.docs;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Generates the last table of the conformance pages, which counts the tested statements of each chapter. */
final class GeneratedConformanceTest {

    /** Both versions of the standard number their chapters alike. */
    private static final Map<String, String> TITLES = Map.of(
            "1", "Data representation",
            "2", "Packet format",
            "3", "Control packets",
            "4", "Operational behaviour",
            "6", "WebSocket",
            "7", "Conformance");

    @ParameterizedTest
    @EnumSource
    void pageCountsTheTestedStatements(Standard standard) throws IOException {
        Set<String> tested = standard.testedIn(TestSources.under(Standard.ROOT));
        Map<String, List<String>> chapters = standard.statements().stream()
                .collect(groupingBy(GeneratedConformanceTest::chapter, TreeMap::new, toList()));
        StringBuilder table = new StringBuilder("| chapter | statements | with a test |\n|---|---|---|\n");
        for (Map.Entry<String, List<String>> chapter : chapters.entrySet()) {
            String title = chapter.getKey() + " " + TITLES.get(chapter.getKey());
            List<String> statements = chapter.getValue();
            long count = statements.stream().filter(tested::contains).count();
            table.append("| " + title + " | " + statements.size() + " | " + count + " |\n");
        }
        GeneratedFile.checkPage("docs/reference/" + standard.page, table.toString());
    }

    private static String chapter(String statement) {
        return statement.substring("MQTT-".length(), statement.indexOf('.'));
    }
}
