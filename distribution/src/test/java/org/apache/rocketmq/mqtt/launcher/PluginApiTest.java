// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.apache.rocketmq.mqtt.common.kit.StoreKit;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The types that plug-ins may use stay as they were released. {@link FormerExamplesTest} runs compiled plug-ins. */
final class PluginApiTest {

    private static final String LIST = "plugin-api.txt";
    private static final String COMMON = "org.apache.rocketmq.mqtt.common.";
    private static final Pattern OUR_TYPE = Pattern.compile("org\\.apache\\.rocketmq\\.mqtt\\.[\\w.$]+");
    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");

    /** Each with its nested types. */
    private static final List<String> API = List.of(
            "port.Authenticator",
            "port.Authorizer",
            "port.LoginRules",
            "port.Store",
            "port.StoredQueues",
            "port.SharedQueue",
            "port.MessageArchive",
            "port.LightQueues$Interest",
            "port.LightQueues$QueueListener",
            "port.Meters",
            "model.Carried",
            "model.ClientId",
            "model.Delivery",
            "model.FormerPlace",
            "model.KnownEntry",
            "model.Lifetimes",
            "model.Message",
            "model.MessageWindow",
            "model.Payload",
            "model.PublishProperties",
            "model.Qos",
            "model.QueueName",
            "model.ReceiptRequest",
            "model.Serial",
            "model.Skipped",
            "model.StartPoint",
            "model.StoredMessage",
            "model.Tenant",
            "model.TopicFilter",
            "model.TopicName",
            "model.Unwanted",
            "runtime.GatewayException");

    static List<String> offered() throws ClassNotFoundException {
        return lines().stream().map(PluginApiTest::withoutPackages).sorted().toList();
    }

    @Test
    void keepsAllMembers() throws Exception {
        FormerList.assertKept(LIST, offered());
    }

    @Test
    void demandsNoNewMethodOfAPlugin() throws Exception {
        List<String> recorded = FormerList.read(LIST);
        List<String> demanded = types().stream()
                .filter(type -> !type.isSealed() && recorded.contains(withoutPackages(kindOf(type))))
                .flatMap(type -> methodsOf(type)
                        .filter(method -> Modifier.isAbstract(method.getModifiers()))
                        .map(method -> withoutPackages(lineOf(type, method))))
                .toList();

        assertThat(demanded).isNotEmpty().isSubsetOf(recorded);
    }

    @Test
    void noSignatureLeadsToAnInternalType() throws Exception {
        List<String> api = types().stream().map(Class::getName).toList();

        assertThat(lines())
                .filteredOn(line -> !line.startsWith(InsideBroker.class.getName()))
                .allSatisfy(line -> assertThat(OUR_TYPE.matcher(line).results().map(MatchResult::group))
                        .as(line)
                        .isSubsetOf(api));
    }

    @Test
    void theKitAsksAStoreForTwoThings() throws NoSuchMethodException {
        Method create = StoreKit.class.getDeclaredMethod("create");

        assertThat(create.getReturnType()).isEqualTo(Store.class);
        assertThat(StoreKit.class.getDeclaredMethod("isDurable").getReturnType())
                .isEqualTo(boolean.class);
        assertThat(StoreKit.class.getDeclaredMethods())
                .filteredOn(method -> Modifier.isAbstract(method.getModifiers()))
                .containsExactly(create);
    }

    @ParameterizedTest
    @ValueSource(strings = {"port", "model", "runtime"})
    void theManualAndTheJavadocListTheTypes(String name) throws IOException {
        List<String> types = API.stream()
                .filter(type -> type.startsWith(name + "."))
                .map(type -> type.substring(name.length() + 1).replace('$', '.'))
                .toList();
        String row = Files.readAllLines(Path.of("../docs/start/installation.md")).stream()
                .filter(line -> line.startsWith("| `" + name + "` |"))
                .collect(Collectors.joining());
        String javadoc = Files.readString(
                Path.of("../mqtt-common/src/main/java", (COMMON + name).replace('.', '/'), "package-info.java"));

        assertThat(found("`([A-Z][\\w.]*)`", row)).containsExactlyInAnyOrderElementsOf(types);
        assertThat(found("\\{@link[\\s*]+([\\w.]+)}", javadoc)).containsExactlyInAnyOrderElementsOf(types);
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static List<Class<?>> types() throws ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        for (String name : API) {
            types.add(Class.forName(COMMON + name));
        }
        for (int i = 0; i < types.size(); i++) {
            Stream.of(types.get(i).getDeclaredClasses())
                    .filter(nested -> Modifier.isPublic(nested.getModifiers()))
                    .forEach(types::add);
        }
        return types;
    }

    /** One for each type and each public member, with whole names. */
    private static List<String> lines() throws ClassNotFoundException {
        List<String> lines = new ArrayList<>();
        for (Class<?> type : types()) {
            lines.add(kindOf(type));
            for (Type parent : type.getGenericInterfaces()) {
                lines.add(type.getName() + " is a " + parent.getTypeName());
            }
            for (Constructor<?> constructor : type.getConstructors()) {
                lines.add(type.getName() + textOf(constructor.getGenericParameterTypes()));
            }
            for (Field field : type.getFields()) {
                lines.add(type.getName() + "#" + field.getName() + ": "
                        + field.getGenericType().getTypeName());
            }
            methodsOf(type).forEach(method -> lines.add(lineOf(type, method)));
        }
        methodsOf(InsideBroker.class).forEach(method -> lines.add(lineOf(InsideBroker.class, method)));
        return lines;
    }

    private static String kindOf(Class<?> type) {
        return type.getName() + (type.isInterface() ? " is an interface" : " is a class");
    }

    private static Stream<Method> methodsOf(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method ->
                        OUR_TYPE.matcher(method.getDeclaringClass().getName()).matches())
                .filter(method -> !method.isSynthetic() && !OF_EVERY_OBJECT.contains(method.getName()));
    }

    private static String lineOf(Class<?> type, Method method) {
        return type.getName() + "#" + method.getName() + textOf(method.getGenericParameterTypes()) + ": "
                + method.getGenericReturnType().getTypeName()
                + (method.isDefault() ? ", default" : Modifier.isStatic(method.getModifiers()) ? ", static" : "");
    }

    private static String textOf(Type[] parameters) {
        return Stream.of(parameters).map(Type::getTypeName).collect(Collectors.joining(", ", "(", ")"));
    }

    private static String withoutPackages(String line) {
        return line.replaceAll("\\b([a-z]\\w*\\.)+", "");
    }
}
