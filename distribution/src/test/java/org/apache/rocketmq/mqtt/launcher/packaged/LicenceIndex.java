// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** Compares {@code licenses/INDEX.txt} of an installation with its jars and its licence texts. */
final class LicenceIndex {

    private static final Pattern OWN_JAR = Pattern.compile("(mqtt-.*|rocketmq-mqtt-plugin|rocketmq-log|shared)\\.jar");

    /** With a version in each name, an update of a library fails until its licences are checked again. */
    private static final Pattern WITH_VERSION = Pattern.compile(".*-\\d[^*]*(-linux-\\*)?\\.jar");

    /** This licence has no conditions. */
    private static final String NEEDS_NO_TEXT = "MIT-0";

    private final Path folder;
    private final List<Path> jars;
    private final List<Path> jarsWithoutEntry;
    private final List<Path> unusedTexts;
    private final List<String> problems = new ArrayList<>();

    private LicenceIndex(Path installation) throws IOException {
        folder = installation.resolve("licenses");
        jars = filesIn(installation).stream()
                .filter(file -> file.toString().endsWith(".jar"))
                .filter(file -> !OWN_JAR.matcher(file.getFileName().toString()).matches())
                .toList();
        jarsWithoutEntry = new ArrayList<>(jars);
        unusedTexts = new ArrayList<>(filesIn(folder));
    }

    static List<String> problemsIn(Path installation) throws IOException {
        return new LicenceIndex(installation).check();
    }

    private List<String> check() throws IOException {
        Path index = folder.resolve("INDEX.txt");
        unusedTexts.remove(index);
        List<String> paragraphs = List.of(Files.readString(index).split("\n\n", -1));
        for (String paragraph : paragraphs) {
            if (paragraph.startsWith("jars:")) {
                checkEntry(fieldsOf(paragraph));
            }
        }
        jarsWithoutEntry.forEach(jar -> problems.add(jar.getFileName() + ": no entry"));
        unusedTexts.forEach(text -> problems.add(folder.relativize(text) + ": no entry names this text"));
        return problems;
    }

    /** An indented line continues the field above it. */
    private static Map<String, List<String>> fieldsOf(String entry) {
        Map<String, List<String>> fields = new HashMap<>();
        entry.replaceAll("\n +", " ").lines().forEach(line -> {
            String[] parts = line.split(": *", 2);
            fields.put(parts[0], List.of(parts[1].split(" +", -1)));
        });
        return fields;
    }

    private void checkEntry(Map<String, List<String>> entry) throws IOException {
        List<String> names = entry.getOrDefault("jars", List.of());
        List<String> licence = entry.getOrDefault("licence", List.of());
        List<String> texts = entry.getOrDefault("texts", List.of());
        List<String> inJar = entry.getOrDefault("in jar", List.of());
        if (licence.isEmpty()) {
            problems.add(names.get(0) + ": no licence");
        } else if (texts.isEmpty() && inJar.isEmpty() && !licence.equals(List.of(NEEDS_NO_TEXT))) {
            problems.add(names.get(0) + ": no text");
        }
        for (String text : texts) {
            Path path = folder.resolve(text);
            if (!Files.exists(path) || (Files.isRegularFile(path) && Files.size(path) == 0)) {
                problems.add(text + ": this text is missing");
            }
            unusedTexts.removeIf(file -> file.startsWith(path));
        }
        for (String name : names) {
            checkJars(name, inJar);
        }
    }

    private void checkJars(String name, List<String> texts) throws IOException {
        PathMatcher pattern = folder.getFileSystem().getPathMatcher("glob:" + name);
        List<Path> found =
                jars.stream().filter(jar -> pattern.matches(jar.getFileName())).toList();
        if (found.isEmpty()) {
            problems.add(name + ": no such jar is shipped");
        } else if (!WITH_VERSION.matcher(name).matches()) {
            problems.add(name + ": no version");
        }
        jarsWithoutEntry.removeAll(found);
        for (Path jar : found) {
            try (ZipFile content = new ZipFile(jar.toFile())) {
                texts.stream()
                        .filter(text -> content.getEntry(text) == null)
                        .forEach(text -> problems.add(jar.getFileName() + ": does not contain " + text));
            }
        }
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
