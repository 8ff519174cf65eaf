// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.junit.jupiter.api.Test;

/** Command lines for the programs of an earlier build mean the same. */
final class FormerArgumentsTest {

    /** A line of the help: the argument, and its default in brackets at the end. */
    private static final Pattern ARGUMENT = Pattern.compile("  (--\\S+) .*?(\\((?!see )[^()]*\\))?");

    @Test
    void argumentsAndDefaultsAreKept() throws Exception {
        FormerList.assertKept("arguments.txt", offered());
    }

    static List<String> offered() throws IOException, ReflectiveOperationException {
        return programs().stream()
                .flatMap(program -> program.options()
                        .help()
                        .lines()
                        .map(ARGUMENT::matcher)
                        .filter(Matcher::matches)
                        .map(line -> program.getClass().getSimpleName() + " " + line.group(1)
                                + (line.group(2) == null
                                        ? ""
                                        : " " + line.group(2).replaceAll("-[0-9a-f]{8}\\)", "-ANY)"))))
                .toList();
    }

    private static List<Program> programs() throws IOException, ReflectiveOperationException {
        String home = Program.class.getPackageName();
        List<Program> programs = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("src/main/java", home.replace('.', '/')))) {
            for (Path file : files.sorted().toList()) {
                String name = file.getFileName().toString();
                if (name.matches("\\w+\\.java")) {
                    Class<?> type = Class.forName(home + "." + name.replace(".java", ""));
                    if (Program.class.isAssignableFrom(type) && !type.isInterface()) {
                        programs.add(
                                type.asSubclass(Program.class).getConstructor().newInstance());
                    }
                }
            }
        }
        return programs;
    }
}
