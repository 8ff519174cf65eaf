// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pages describe the present. Only the changelog and the page on upgrades name commits and earlier releases. */
final class HistoryTest {

    private static final List<String> WITH_HISTORY = List.of("CHANGELOG.md", "docs/operation/upgrade.md");

    private static final Pattern HISTORY = Pattern.compile(String.join(
            "|",
            "\\b(?=\\d*[a-f])(?=[a-f]*\\d)([0-9a-f]{7,10}|[0-9a-f]{40})\\b",
            "\\b(?i:earlier|older|previous|former|last)\\s+(release|build)s?\\b(?!\\s+of\\b)",
            "\\b(?i:this\\s+release|formerly|used\\s+to\\s+be|issue\\s+#?\\d+)\\b",
            "本版本|早期版本|旧版本"));

    @Test
    void otherPagesTellNoHistory() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path page : Page.all().keySet()) {
            if (WITH_HISTORY.contains(page.toString().replace(".zh-CN", ""))) {
                continue;
            }
            HISTORY.matcher(Files.readString(Page.REPOSITORY.resolve(page)))
                    .results()
                    .forEach(match -> found.add(page + ": " + match.group()));
        }
        assertThat(found)
                .as("name a format instead, and link to CHANGELOG.md#formats")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "on 9447a7bb4.",
                "`compatibleWith=d44a9946`",
                "an earlier\nrelease",
                "This release has",
                "see issue 59"
            })
    void findsHistory(String text) {
        assertThat(text).containsPattern(HISTORY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1896076800", "defaced", "older releases of Netty", "format 3"})
    void acceptsThePresent(String text) {
        assertThat(text).doesNotContainPattern(HISTORY);
    }
}
