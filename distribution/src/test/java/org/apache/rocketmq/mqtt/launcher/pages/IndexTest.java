// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The sections of docs/README.md list all pages. style/mkdocs_hooks.py makes the site's navigation from them. */
final class IndexTest {

    private static final Path INDEX = Path.of("docs/README.md");

    /** A translation follows its English page, and the pages of a listed folder follow the folder. */
    @Test
    void listsEveryPage() throws IOException {
        List<Path> listed = sections().stream().flatMap(List::stream).toList();

        assertThat(Page.all().keySet())
                .filteredOn(page -> page.startsWith("docs") && !page.equals(INDEX))
                .map(page -> Path.of(page.toString().replace(".zh-CN", "")))
                .filteredOn(page -> !listed.contains(page) && !listed.contains(page.getParent()))
                .as("pages that need a line in %s", INDEX)
                .isEmpty();
    }

    @Test
    void hasOneSectionForEachFolder() throws IOException {
        assertThat(sections())
                .map(pages -> pages.get(0).getName(1).toString())
                .containsExactly("start", "guides", "operation", "reference", "internals");
    }

    /** The targets of the links in each section. */
    private static List<List<Path>> sections() throws IOException {
        return Page.sections(INDEX).stream()
                .skip(1)
                .map(section -> section.links().stream()
                        .map(link -> INDEX.resolveSibling(link.replaceFirst("#.*", ""))
                                .normalize())
                        .toList())
                .toList();
    }
}
