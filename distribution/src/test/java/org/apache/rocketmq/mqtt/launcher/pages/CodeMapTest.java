// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages and comments that lead a maintainer through the code name only classes, packages and tests that exist. */
final class CodeMapTest {
    private static final String MAP = "docs/internals/map.md";
    private static final Pattern CLASS = Pattern.compile("`((?:[A-Z][a-z0-9]+)+)`");
    private static final Pattern PACKAGE = Pattern.compile("`((?:cs|ds|meta)(?:\\.[a-z]+)*)`");
    private static final Pattern TEST = Pattern.compile("\\b([A-Z]\\w+(?:Test|Contract))[#.]([a-z]\\w+)");
    private static final List<String> CORE = List.of("mqtt-common", "mqtt-cs", "mqtt-ds", "mqtt-meta", "distribution");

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

    /** A comment that tells a race names the test that shows it, as the class, a number sign and the method. */
    @Test
    void eachTestThatACommentNamesExists() throws IOException {
        List<Path> tests = files(CORE, "src/test/java");
        tests.addAll(files(List.of("mqtt-simulation", "mqtt-amqp", "mqtt-api"), "src/test/java"));
        Map<String, List<Path>> testsByName = tests.stream()
                .collect(Collectors.groupingBy(file -> file.getFileName().toString()));
        List<String> named = new ArrayList<>();
        List<String> missing = new ArrayList<>();

        for (Path source : sources()) {
            for (MatchResult test :
                    TEST.matcher(Files.readString(source)).results().toList()) {
                named.add(test.group());
                if (!hasMethod(testsByName.getOrDefault(test.group(1) + ".java", List.of()), test.group(2))) {
                    missing.add(source.getFileName() + " names " + test.group());
                }
            }
        }

        assertThat(named).isNotEmpty();
        assertThat(missing).isEmpty();
    }

    private static boolean hasMethod(List<Path> classes, String method) throws IOException {
        for (Path each : classes) {
            if (Files.readString(each).contains("void " + method + "(")) {
                return true;
            }
        }
        return false;
    }

    private static Stream<String> namesIn(String page, Pattern kind) throws IOException {
        return kind.matcher(String.join("\n", Page.of(page).text())).results().map(found -> found.group(1));
    }

    private static List<Path> sources() throws IOException {
        return files(CORE, "src/main/java");
    }

    private static List<Path> files(List<String> modules, String folder) throws IOException {
        List<Path> all = new ArrayList<>();
        for (String module : modules) {
            try (Stream<Path> files = Files.walk(Page.REPOSITORY.resolve(module).resolve(folder))) {
                files.filter(Files::isRegularFile).forEach(all::add);
            }
        }
        return all;
    }
}
