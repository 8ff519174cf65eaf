// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Compares this build with the interfaces of an earlier build: one item per line in {@code src/test/resources/former/}.
 * A comment {@code # item: reason} replaces an item that was wrong and has been corrected.
 * {@code distribution/src/test/former/record-lists.sh} writes these files.
 */
public final class FormerList {

    private static final Path FOLDER = Path.of("src/test/resources/former");

    private FormerList() {}

    /** Reads the items of a list, without comments. */
    public static List<String> read(String name) throws IOException {
        return Files.readAllLines(FOLDER.resolve(name)).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    /** Fails if this build lacks an item of the list. Additional items are allowed. */
    public static void assertKept(String name, Collection<String> offered) throws IOException {
        Set<String> missing = new LinkedHashSet<>(read(name));
        missing.removeAll(offered);
        assertThat(missing)
                .as("items of %s that this build does not offer", FOLDER.resolve(name))
                .isEmpty();
    }

    /**
     * Prints the items of the build on the class path: the result of the static method {@code offered} of a test class.
     */
    public static void main(String[] args) throws ReflectiveOperationException {
        PrintStream items = System.out;
        System.setOut(System.err); // log lines must not become items
        Method offered = Class.forName(args[0]).getDeclaredMethod("offered");
        offered.setAccessible(true);
        for (Object item : (Collection<?>) offered.invoke(null)) {
            items.println(item);
        }
        System.exit(0);
    }
}
