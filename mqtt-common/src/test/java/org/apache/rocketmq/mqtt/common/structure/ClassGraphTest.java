// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.structure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClassGraphTest {

    @TempDir
    private Path folder;

    private final List<String> sources = new ArrayList<>();

    @Test
    void findsCyclesOfMoreThanFiveClasses() throws Exception {
        ring("five", 5);
        ring("six", 6);
        source("six", "User", "class User { C0 used; }");

        assertThat(compiled().cycles()).containsExactly("classes six.C0 six.C1 six.C2 six.C3 six.C4 six.C5");
    }

    @Test
    void countsASealedTypeWithItsPermittedClassesAsOne() throws Exception {
        source("shapes", "Shape", """
                sealed interface Shape permits A, B, C, D, E, F {}
                record A() implements Shape {} record B() implements Shape {} record C() implements Shape {}
                record D() implements Shape {} record E() implements Shape {} record F() implements Shape {}
                """);

        assertThat(compiled().cycles()).isEmpty();
    }

    @Test
    void findsPackageCyclesThroughNestedClasses() throws Exception {
        source("a", "A", "public class A { static class Nested { java.util.List<b.B> used; } }");
        source("b", "B", "public class B { Object used = new a.A(); }");
        source("c", "C", "public class C { a.A used; }");

        ClassGraph graph = compiled();

        assertThat(graph.cycles()).containsExactly("packages a b");
        assertThat(graph.uses("a", "java.util")).containsExactly("a.A uses java.util.List");
    }

    @Test
    void refusesAFolderWithoutClasses() {
        assertThatThrownBy(() -> ClassGraph.of(folder)).hasMessageContaining("no classes");
    }

    private void ring(String name, int size) throws IOException {
        for (int i = 0; i < size; i++) {
            source(name, "C" + i, "class C" + i + " { C" + (i + 1) % size + " next; }");
        }
    }

    private void source(String inPackage, String name, String text) throws IOException {
        Path file = Files.createDirectories(folder.resolve(inPackage)).resolve(name + ".java");
        sources.add(
                Files.writeString(file, "package " + inPackage + "; " + text).toString());
    }

    private ClassGraph compiled() throws Exception {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", folder.toString()));
        arguments.addAll(sources);
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        assertThat(javac.run(System.out, System.err, arguments.toArray(String[]::new)))
                .isZero();
        return ClassGraph.of(folder);
    }
}
