// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.docs;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The numbered statements of one version of the MQTT standard, and the page that lists those without a test. */
enum Standard {
    MQTT_3_1_1("MQTT", "conformance.md", "/mqtt-3.1.1-statements.txt"),
    MQTT_5_0("MQTT5", "conformance-5.md", "/mqtt-5.0-statements.txt");

    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    /** A test method that names statements at its end. */
    static final Pattern CITING = Pattern.compile("[^_]+(?:_MQTT5?_\\d+_\\d+_\\d+_\\d+)+");

    private static final Pattern ROW = Pattern.compile("\\| (MQTT-\\S+) \\| .+ \\| (.+) \\|");

    final String page;
    private final String resource;
    private final Pattern citation;

    /** A statement without a test, as the page lists it. */
    record Row(String statement, String reason) {
        static Row of(MatchResult row) {
            return new Row(row.group(1), row.group(2));
        }
    }

    Standard(String tag, String page, String resource) {
        this.page = page;
        this.resource = resource;
        this.citation = Pattern.compile("_" + tag + "_(\\d+)_(\\d+)_(\\d+)_(\\d+)");
    }

    /** {@code closes_MQTT_3_1_0_1_MQTT5_3_1_0_2} belongs to MQTT-3.1.0-1 of 3.1.1 and to MQTT-3.1.0-2 of 5.0. */
    List<String> citedBy(String method) {
        return citation.matcher(method)
                .results()
                .map(cited -> String.format(
                        "MQTT-%s.%s.%s-%s", cited.group(1), cited.group(2), cited.group(3), cited.group(4)))
                .toList();
    }

    /** The statements that the name of at least one test cites. */
    Set<String> testedIn(TestSources sources) {
        return sources.methods().values().stream()
                .flatMap(Set::stream)
                .flatMap(method -> citedBy(method).stream())
                .collect(Collectors.toSet());
    }

    List<String> statements() {
        try (InputStream in = Standard.class.getResourceAsStream(resource)) {
            return new String(Objects.requireNonNull(in, resource).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String text() throws IOException {
        return Files.readString(ROOT.resolve("docs/reference").resolve(page));
    }

    List<Row> rows() throws IOException {
        return text().lines()
                .map(ROW::matcher)
                .filter(Matcher::matches)
                .map(Row::of)
                .toList();
    }
}
