// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The classes and packages that the pages name exist in the main code. */
final class ArchitectureTest {

    private static final String CLASS = "[A-Z]\\w*[a-z]\\w*";
    private static final String PACKAGE = "(common|cs|ds|meta|api|launcher)(\\.(?!(conf|sh|md|log)$)[a-z]+)+";

    private static final Set<String> CLASSES = new TreeSet<>();
    private static final Set<String> PACKAGES = new TreeSet<>();

    @BeforeAll
    static void listTheSources() throws IOException {
        List<Path> roots;
        try (Stream<Path> modules = Files.list(Page.REPOSITORY)) {
            roots = modules.map(module -> module.resolve("src/main/java/org/apache/rocketmq/mqtt"))
                    .filter(Files::isDirectory)
                    .toList();
        }
        for (Path root : roots) {
            try (Stream<Path> files = Files.walk(root)) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(file -> {
                    CLASSES.add(file.getFileName().toString().replace(".java", ""));
                    PACKAGES.add(root.relativize(file.getParent()).toString().replace('/', '.'));
                });
            }
        }
    }

    @Test
    void architectureNamesOnlyClassesThatExist() throws IOException {
        List<String> named = named(CLASS, List.of(Page.of("docs/internals/architecture.md")));

        assertThat(named).isNotEmpty();
        assertThat(named).filteredOn(name -> !CLASSES.contains(name)).isEmpty();
    }

    @Test
    void pagesNameOnlyPackagesThatExist() throws IOException {
        List<String> named = named(PACKAGE, Page.all().values());

        assertThat(named).isNotEmpty();
        assertThat(named).filteredOn(name -> !PACKAGES.contains(name)).isEmpty();
    }

    private static List<String> named(String pattern, Collection<Page> pages) {
        return pages.stream()
                .flatMap(page -> page.inlineCode().stream())
                .filter(code -> code.matches(pattern))
                .toList();
    }
}
