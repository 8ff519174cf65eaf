// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.docs;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.rocketmq.mqtt.launcher.docs.Standard.Row;
import org.junit.jupiter.api.Test;

/** Fills the last column of docs/reference/conformance-5.md with the tests that name the statement. */
final class GeneratedConformanceTest {

    /** {@link ConformanceTest} does not accept it. */
    private static final String NONE = "missing";

    @Test
    void pageNamesTheTestsOfEachStatement() throws IOException {
        Map<String, Set<String>> tests = new TreeMap<>();
        TestSources.under(Standard.ROOT)
                .methods()
                .forEach((className, methods) -> methods.forEach(method -> Standard.MQTT_5_0
                        .citedBy(method)
                        .forEach(statement -> tests.computeIfAbsent(statement, any -> new TreeSet<>())
                                .add("`" + className + "#" + method + "`"))));
        String page = Standard.MQTT_5_0.text();
        for (Row row : Standard.MQTT_5_0.rows()) {
            page = page.replace(row.toString(), withTests(row, tests.getOrDefault(row.statement(), Set.of())));
        }
        GeneratedFile.check("docs/reference/" + Standard.MQTT_5_0.page, page);
    }

    /** Keeps the reason of a row without tests. */
    private static String withTests(Row row, Set<String> tests) {
        String kept = row.shownBy().startsWith("`") ? NONE : row.shownBy();
        return new Row(
                        row.statement(),
                        row.says(),
                        tests.isEmpty() ? kept : tests.stream().collect(joining(", ")))
                .toString();
    }
}
