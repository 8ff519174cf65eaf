// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;

/**
 * Keeps what plug-ins of earlier builds may use: the public types of {@code mqtt-common}, the beans, and the types that
 * their signatures lead to. {@link FormerExtensionsTest} runs compiled plug-ins.
 */
final class FormerPluginsTest {

    /** Compiled classes with the former result still work: see {@code Scheduler.ofFormer}, and the comment in the list. */
    private static final Set<String> WITH_OTHER_RESULT = Set.of(
            "common.runtime.Scheduler.every(long, Runnable): Scheduler$RepeatingTask",
            "common.port.RetainedStore.put(Message, RetainedStore$Origin): CompletionStage<Long>");

    @ParameterizedTest
    @ValueSource(strings = {"plugins-of-a5cdf23.txt", "plugins-of-d44a9946.txt"})
    void typesAndBeansAreKept(String list) throws Exception {
        Collection<String> lines = offered();
        PublicTypes retyped = new PublicTypes();
        for (FormerBeans.Retyped<?, ?> bean : FormerBeans.RETYPED) {
            lines.add(bean(bean.name(), "is a", bean.former()));
            lines.add(bean(bean.name(), "may be a", bean.former()));
            retyped.add(bean.former());
        }
        lines.addAll(retyped.members());

        FormerList.assertKept(
                list, lines.stream().flatMap(FormerPluginsTest::withStalls).toList());
    }

    /** A parameter of the type {@code PauseDetector} accepts its subclass. */
    private static Stream<String> withStalls(String line) {
        return Stream.of(line, line.replace("may be a common.runtime.PauseDetector", "may be a common.runtime.Stalls"));
    }

    /** A new method of an interface needs a default, because existing classes do not implement it. */
    @ParameterizedTest
    @ValueSource(strings = {"plugins-of-a5cdf23.txt", "plugins-of-d44a9946.txt"})
    void interfacesHaveNoNewAbstractMethods(String list) throws Exception {
        Set<String> former = Set.copyOf(FormerList.read(list));

        assertThat(types().toImplement().stream()
                        .filter(method -> isOfFormerType(method, former))
                        .filter(method -> !WITH_OTHER_RESULT.contains(method)))
                .as("abstract methods without a default")
                .isSubsetOf(former);
    }

    private static boolean isOfFormerType(String method, Set<String> former) {
        String type = method.substring(0, method.lastIndexOf('.', method.indexOf('(')) + 1);
        return former.stream().anyMatch(each -> each.startsWith(type));
    }

    /** An extension can take a bean as any type that it "is", and replace it by what it "may be". */
    static Collection<String> offered() throws IOException, URISyntaxException, ClassNotFoundException {
        Set<String> lines = new TreeSet<>(types().members());
        for (Method method : beans()) {
            lines.add("bean " + method.getName());
            for (Class<?> type = method.getReturnType();
                    type != null && PublicTypes.isOffered(type);
                    type = type.getSuperclass()) {
                lines.add(bean(method.getName(), "is a", type));
            }
            for (Parameter bean : method.getParameters()) {
                if (PublicTypes.isOffered(bean.getType())) {
                    lines.add(bean(bean.getName(), "may be a", bean.getType()));
                }
            }
        }
        return lines;
    }

    private static String bean(String name, String relation, Class<?> type) {
        return "bean " + name + " " + relation + " " + PublicTypes.name(type);
    }

    private static List<Method> beans() {
        return Stream.of(GatewayBeans.class.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Bean.class))
                .toList();
    }

    private static PublicTypes types() throws IOException, URISyntaxException, ClassNotFoundException {
        PublicTypes types = new PublicTypes();
        Path common = Path.of(Authenticator.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        if (Files.isDirectory(common)) {
            classesIn(common).forEach(types::add);
        } else {
            try (FileSystem jar = FileSystems.newFileSystem(common)) {
                classesIn(jar.getPath("/")).forEach(types::add);
            }
        }
        for (Method method : beans()) {
            types.add(method.getGenericReturnType());
            Stream.of(method.getGenericParameterTypes()).forEach(types::add);
        }
        return types;
    }

    /** Without nested classes, which their outer class leads to. */
    private static List<Class<?>> classesIn(Path root) throws IOException, ClassNotFoundException {
        List<Class<?>> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) {
                String name = root.relativize(file).toString();
                if (name.matches("[\\w/]+\\.class")) {
                    classes.add(Class.forName(name.replace(".class", "").replace('/', '.')));
                }
            }
        }
        return classes;
    }
}
