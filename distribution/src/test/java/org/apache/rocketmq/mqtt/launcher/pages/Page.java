// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.pages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A page of the documentation.
 *
 * @param path relative to the repository, or to the archive
 * @param text without code blocks
 * @param blocks fenced code blocks, in their order
 */
public record Page(Path path, List<String> text, List<Block> blocks) {

    /** Its links work only in the archive. */
    public static final String ARCHIVE_README = "distribution/src/main/archive/README.md";

    static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();

    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern INLINE_CODE = Pattern.compile("`([^`]+)`");

    /** @param language as the page states it, may be empty */
    public record Block(Path page, String language, List<String> lines) {
        @Override
        public String toString() {
            return page + ": " + lines.get(0);
        }

        public String content() {
            return String.join("\n", lines) + "\n";
        }
    }

    /** @param path relative to the repository */
    public static Page of(String path) throws IOException {
        return parse(Path.of(path), Files.readAllLines(REPOSITORY.resolve(path)));
    }

    /** The text before the first heading of the second level, and then each such heading with its text. */
    public static List<Page> sections(Path path) throws IOException {
        return Stream.of(Files.readString(REPOSITORY.resolve(path)).split("(?m)^(?=## )"))
                .map(section -> parse(path, section.lines().toList()))
                .toList();
    }

    /** All pages, by path. */
    public static Map<Path, Page> all() throws IOException {
        return in(REPOSITORY);
    }

    /** All pages of the repository or of an unpacked archive, by path. */
    static Map<Path, Page> in(Path root) throws IOException {
        Map<Path, Page> pages = new LinkedHashMap<>();
        try (Stream<Path> top = Files.list(root);
                Stream<Path> docs = Files.walk(root.resolve("docs"))) {
            for (Path file : Stream.concat(top, docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList()) {
                Path path = root.relativize(file);
                pages.put(path, parse(path, Files.readAllLines(file)));
            }
        }
        return pages;
    }

    static List<Block> blocks(String language) throws IOException {
        return all().values().stream()
                .flatMap(page -> page.blocks.stream())
                .filter(block -> block.language.equals(language))
                .toList();
    }

    private static Page parse(Path path, List<String> lines) {
        List<String> text = new ArrayList<>();
        List<Block> blocks = new ArrayList<>();
        List<String> code = List.of();
        int indent = -1; // outside of a block
        for (String line : lines) {
            String stripped = line.strip();
            if (indent >= 0 && stripped.equals("```")) {
                indent = -1;
            } else if (indent >= 0) {
                code.add(line.substring(Math.min(indent, line.length())));
            } else if (stripped.startsWith("```")) {
                indent = line.indexOf('`');
                code = new ArrayList<>();
                blocks.add(new Block(path, stripped.substring(3), code));
            } else {
                text.add(line);
            }
        }
        return new Page(path, text, blocks);
    }

    /** Targets of the links, as written. */
    public List<String> links() {
        return find(LINK);
    }

    List<String> inlineCode() {
        return find(INLINE_CODE);
    }

    /** The first group of each match in the lines of the text. */
    List<String> find(Pattern pattern) {
        return text.stream()
                .flatMap(line -> pattern.matcher(line).results())
                .map(match -> match.group(1))
                .toList();
    }

    /** The anchors that GitHub gives to the headings. */
    Set<String> anchors() {
        Set<String> anchors = new TreeSet<>();
        Map<String, Integer> repeated = new HashMap<>();
        for (String line : text) {
            if (line.matches("#+ .*")) {
                String name = line.replaceFirst("#+ ", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-');
                int before = repeated.merge(name, 1, Integer::sum) - 1;
                anchors.add(before == 0 ? name : name + '-' + before);
            }
        }
        return anchors;
    }
}
