// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Messages, alerts, scripts and comments point to pages and headings that exist. They write a page's whole path. */
final class PointersTest {

    private static final Pattern POINTER = Pattern.compile("\\b(docs/[\\w./-]+\\.md)(?:#([\\w-]+))?");
    private static final Pattern NOT_SOURCE = Pattern.compile("\\..*|target|node_modules|.*\\.(md|png|zip|jar)");

    @Test
    void everyPointerLeadsToAPageAndAHeading() throws IOException {
        Map<Path, Page> pages = Page.all();
        List<String> found = new ArrayList<>();
        List<String> broken = new ArrayList<>();
        for (Path file : sources(Page.REPOSITORY)) {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            for (MatchResult pointer : POINTER.matcher(text).results().toList()) {
                Page page = pages.get(Path.of(pointer.group(1)));
                boolean exists = page != null
                        && (pointer.group(2) == null || page.anchors().contains(pointer.group(2)));
                (exists ? found : broken).add(Page.REPOSITORY.relativize(file) + ": " + pointer.group());
            }
        }
        assertThat(broken).isEmpty();
        assertThat(found).anyMatch(pointer -> pointer.contains("/src/main/"));
    }

    private static List<Path> sources(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> children = Files.list(folder)) {
            for (Path child : children.toList()) {
                if (!NOT_SOURCE.matcher(child.getFileName().toString()).matches()) {
                    files.addAll(Files.isDirectory(child) ? sources(child) : List.of(child));
                }
            }
        }
        return files;
    }
}
