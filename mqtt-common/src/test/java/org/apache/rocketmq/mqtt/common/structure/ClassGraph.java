// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.structure;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;

/**
 * Which top-level classes of a module use which, as jdeps reads it from the class files. A nested class is part of its
 * outer class.
 */
public final class ClassGraph {

    private static final int LARGEST_CYCLE = 5;
    private static final String PROJECT = "org.apache.rocketmq.mqtt.";
    private static final Pattern USE = Pattern.compile("(?m)^ +(\\S+) +-> +(\\S+)");

    private final Map<String, Set<String>> uses = new TreeMap<>();

    /** Leads from a sealed type and from its permitted classes to the one class that stands for them all. */
    private final Map<String, String> families = new HashMap<>();

    private ClassGraph() {}

    /** @param folder has the class files; their supertypes must be there or on the class path */
    public static ClassGraph of(Path folder) throws IOException, ClassNotFoundException {
        ClassGraph graph = new ClassGraph();
        Set<String> classes = new TreeSet<>();
        for (Matcher use = USE.matcher(jdeps(folder)); use.find(); ) {
            classes.add(use.group(1));
            graph.uses
                    .computeIfAbsent(outer(use.group(1)), name -> new TreeSet<>())
                    .add(outer(use.group(2)));
        }
        if (classes.isEmpty()) {
            throw new IOException(folder + ": no classes (expected: a compiled module)");
        }
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {folder.toUri().toURL()}, ClassGraph.class.getClassLoader())) {
            for (String name : classes) {
                graph.examine(loader.loadClass(name));
            }
        }
        return graph;
    }

    private static String jdeps(Path folder) throws IOException {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        ToolProvider jdeps = ToolProvider.findFirst("jdeps").orElseThrow();
        if (jdeps.run(out, out, "-verbose:class", "-filter:none", folder.toString()) != 0) {
            throw new IOException("jdeps " + folder + ": " + text);
        }
        return text.toString();
    }

    private void examine(Class<?> type) {
        String name = outer(type.getName());
        if (type.isSealed()) {
            for (Class<?> permitted : type.getPermittedSubclasses()) {
                String other = family(outer(permitted.getName()));
                if (!other.equals(family(name))) {
                    families.put(other, family(name));
                }
            }
        }
    }

    /**
     * One line for each cycle of packages, and for each cycle of more than five classes. A sealed type and its permitted
     * classes count as one class, because they must name each other.
     */
    public List<String> cycles() {
        List<String> found = new ArrayList<>();
        cycles(ClassGraph::packageOf, 1).forEach(cycle -> found.add("packages " + String.join(" ", cycle)));
        cycles(this::family, LARGEST_CYCLE).forEach(cycle -> found.add("classes " + String.join(" ", cycle)));
        return found;
    }

    /** The sets of more than {@code allowed} units that all reach each other. */
    private List<Set<String>> cycles(UnaryOperator<String> unitOf, int allowed) {
        Map<String, Set<String>> edges = new TreeMap<>();
        uses.forEach((user, used) -> edges.computeIfAbsent(unitOf.apply(user), unit -> new TreeSet<>())
                .addAll(used.stream().filter(uses::containsKey).map(unitOf).toList()));
        // Two units reach the same units exactly if they reach each other.
        Map<Set<String>, Set<String>> byReach = new HashMap<>();
        for (String unit : edges.keySet()) {
            byReach.computeIfAbsent(reach(unit, edges), reach -> new TreeSet<>())
                    .add(unit);
        }
        return byReach.values().stream().filter(units -> units.size() > allowed).toList();
    }

    /** Includes the start. */
    private static Set<String> reach(String start, Map<String, Set<String>> edges) {
        Set<String> reached = new TreeSet<>();
        Deque<String> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty()) {
            String unit = open.pop();
            if (reached.add(unit)) {
                open.addAll(Objects.requireNonNull(edges.get(unit)));
            }
        }
        return reached;
    }

    /** One line for each use of a class of the other package by a class of this one. Both include their subpackages. */
    public List<String> uses(String ownPackage, String otherPackage) {
        return uses.entrySet().stream()
                .filter(user -> user.getKey().startsWith(ownPackage + "."))
                .flatMap(user -> user.getValue().stream()
                        .filter(used -> used.startsWith(otherPackage + "."))
                        .map(used -> user.getKey() + " uses " + used))
                .toList();
    }

    /** The other classes that use a class. */
    public List<String> usersOf(String used) {
        return uses.keySet().stream()
                .filter(user ->
                        !user.equals(used) && uses.getOrDefault(user, Set.of()).contains(used))
                .toList();
    }

    private String family(String name) {
        String next = families.get(name);
        return next == null ? name : family(next);
    }

    /** The name of the top-level class, without the prefix of this project. */
    private static String outer(String name) {
        return name.replace(PROJECT, "").replaceFirst("\\$.*", "");
    }

    private static String packageOf(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('.')));
    }
}
