// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages that lead a maintainer into the code name only classes and packages that exist. */
final class CodeMapTest {
    private static final String MAP = "docs/internals/map.md";
    private static final Pattern CLASS = Pattern.compile("`((?:[A-Z][a-z0-9]+)+)`");
    private static final Pattern PACKAGE = Pattern.compile("`((?:cs|ds|meta)(?:\\.[a-z]+)*)`");

    @ParameterizedTest
    @ValueSource(strings = {MAP, "docs/internals/architecture.md"})
    void eachNamedClassExists(String page) throws IOException {
        assertThat(namesIn(page, CLASS).map(name -> name + ".java"))
                .isNotEmpty()
                .isSubsetOf(sources().stream()
                        .map(file -> file.getFileName().toString())
                        .toList());
    }

    @Test
    void eachNamedPackageExists() throws IOException {
        List<Path> sources = sources();

        assertThat(namesIn(MAP, PACKAGE)).isNotEmpty().allSatisfy(name -> {
            String info = "org/apache/rocketmq/mqtt/" + name.replace('.', '/') + "/package-info.java";
            assertThat(sources.stream().anyMatch(file -> file.endsWith(info))).isTrue();
        });
    }

    private static Stream<String> namesIn(String page, Pattern kind) throws IOException {
        return kind.matcher(String.join("\n", Page.of(page).text())).results().map(found -> found.group(1));
    }

    private static List<Path> sources() throws IOException {
        List<Path> all = new ArrayList<>();
        for (String module : List.of("mqtt-common", "mqtt-cs", "mqtt-ds", "mqtt-meta", "distribution")) {
            try (Stream<Path> files = Files.walk(Page.REPOSITORY.resolve(module).resolve("src/main/java"))) {
                files.forEach(all::add);
            }
        }
        return all;
    }
}
