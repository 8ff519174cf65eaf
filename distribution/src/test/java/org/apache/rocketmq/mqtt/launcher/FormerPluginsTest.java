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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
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

    /** These have been abstract since their interfaces exist. They need internal types, so no list has them. */
    private static final List<String> WITH_INTERNAL_TYPES = List.of(
            "cs.bridge.RemoteClient.connect(",
            "cs.deliver.ReceiptReporter$Sink.report(",
            "launcher.storage.Storage.receiptPublisher(",
            "launcher.storage.Storage.replays(",
            "launcher.storage.Storage.search(");

    private static final Pattern TYPE = Pattern.compile("(\\S+) is (a class|an interface)");

    /** In the order of their age. The list of a release leaves out what an earlier list has. */
    static List<String> releases() throws IOException {
        return FormerList.read("releases.txt");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void typesAndBeansAreKept(String release) throws Exception {
        PublicTypes types = typesWith(promisedBy(release));
        Set<String> lines = beanLines();
        for (FormerBeans.Retyped<?, ?> bean : FormerBeans.RETYPED) {
            lines.add(bean(bean.name(), "is a", bean.former()));
            lines.add(bean(bean.name(), "may be a", bean.former()));
            types.add(bean.former());
        }
        lines.addAll(types.members());

        FormerList.assertKept(
                listOf(release),
                lines.stream().flatMap(FormerPluginsTest::withStalls).collect(Collectors.toSet()));
    }

    /** A parameter of the type {@code PauseDetector} accepts its subclass. */
    private static Stream<String> withStalls(String line) {
        return Stream.of(line, line.replace("may be a common.runtime.PauseDetector", "may be a common.runtime.Stalls"));
    }

    /** A new method of an interface needs a default, because existing classes do not implement it. */
    @ParameterizedTest
    @MethodSource("releases")
    void interfacesHaveNoNewAbstractMethods(String release) throws Exception {
        Set<String> former = promisedBy(release);
        Set<String> formerTypes = typesIn(former);

        assertThat(typesWith(former).toImplement().stream()
                        .filter(method -> formerTypes.contains(typeOf(method)))
                        .filter(method -> !former.contains(method) && !WITH_OTHER_RESULT.contains(method))
                        .filter(method -> WITH_INTERNAL_TYPES.stream().noneMatch(method::startsWith)))
                .as("new abstract methods without a default")
                .isEmpty();
    }

    private static String typeOf(String method) {
        return method.substring(0, method.lastIndexOf('.', method.indexOf('(')));
    }

    private static String listOf(String release) {
        return "plugins-of-" + release + ".txt";
    }

    private static Set<String> promisedBy(String release) throws IOException {
        List<String> releases = releases();
        Set<String> lines = new HashSet<>();
        for (String each : releases.subList(0, releases.indexOf(release) + 1)) {
            lines.addAll(FormerList.read(listOf(each)));
        }
        return lines;
    }

    private static Set<String> typesIn(Set<String> lines) {
        return lines.stream()
                .map(TYPE::matcher)
                .filter(Matcher::matches)
                .map(line -> line.group(1))
                .collect(Collectors.toSet());
    }

    /** A promised type is also kept if no bean leads to it any longer. */
    private static PublicTypes typesWith(Set<String> promised)
            throws IOException, URISyntaxException, ClassNotFoundException {
        PublicTypes types = types();
        for (String name : typesIn(promised)) {
            types.add(name);
        }
        return types;
    }

    static Collection<String> offered() throws IOException, URISyntaxException, ClassNotFoundException {
        Set<String> lines = beanLines();
        lines.addAll(types().members());
        return lines;
    }

    /** An extension can take a bean as any type that it "is", and replace it by what it "may be". */
    private static Set<String> beanLines() {
        Set<String> lines = new TreeSet<>();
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
