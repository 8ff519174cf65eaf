// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One work has one figure: the README repeats the bold figures of docs/reference/benchmarks.md. */
final class FiguresTest {

    private static final Pattern FIGURE = Pattern.compile("\\*\\*(\\d[^*]*)\\*\\*");

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "README.zh-CN.md"})
    void readmeHasTheFiguresOfTheBenchmarks(String readme) throws IOException {
        List<String> measured = Page.of("docs/reference/benchmarks.md").find(FIGURE);

        assertThat(Page.of(readme).find(FIGURE)).isNotEmpty().containsExactlyElementsOf(measured);
    }
}
