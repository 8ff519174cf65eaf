// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.structure.ClassGraph;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules for packages and classes inside a module. Those between modules are in style/import-control.xml. */
final class StructureTest {

    static List<String> modules() {
        return List.of(
                "mqtt-common",
                "mqtt-embedded",
                "mqtt-ds",
                "mqtt-cs",
                "mqtt-amqp",
                "mqtt-meta",
                "mqtt-api",
                "mqtt-example",
                "distribution");
    }

    @ParameterizedTest
    @MethodSource("modules")
    void hasNoPackageCycleAndNoCycleOfMoreThanFiveClasses(String module) throws Exception {
        assertThat(graphOf(module).cycles()).isEmpty();
    }

    /** The state must apply the entries of every format. All other code only asks whether the upgrade is finished. */
    @ParameterizedTest
    @MethodSource("modules")
    void onlyTheStateAsksForAFeatureOfAnOldFormat(String module) throws Exception {
        Pattern old =
                Pattern.compile("\\bFeature\\.(" + String.join("|", Feature.namesIn(DataFormat.NEWEST - 1)) + ")\\b");
        List<Path> users = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (old.matcher(Files.readString(file)).find()) {
                    users.add(file);
                }
            }
        }

        assertThat(users).allMatch(file -> file.toString().matches(".*/meta/(state/.*|member/Replica\\.java)"));
    }

    /** Another protocol can then use these packages as they are. */
    @Test
    void deliveryAndStoredSessionsKnowNeitherChannelsNorPackets() throws Exception {
        ClassGraph graph = graphOf("mqtt-cs");
        List<String> uses = new ArrayList<>();
        for (String user : List.of("cs.deliver", "cs.persist")) {
            uses.addAll(graph.uses(user, "io.netty.channel"));
            uses.addAll(graph.uses(user, "cs.codec"));
        }

        assertThat(uses).isEmpty();
    }

    /** A reader can then understand each class of the delivery from those below it. */
    @Test
    void theClassesOfTheDeliveryUseEachOtherOnlyDownwards() throws Exception {
        assertThat(inCycles(graphOf("mqtt-cs").uses("cs.deliver", "cs.deliver")))
                .isEmpty();
    }

    /** Removes the uses at the top and the bottom of the graph, until only cycles and the ways between them remain. */
    private static List<String> inCycles(List<String> uses) {
        List<List<String>> pairs = uses.stream()
                .map(use -> List.of(use.split(" uses ")))
                .filter(pair -> !pair.get(0).equals(pair.get(1)))
                .toList();
        List<String> users = pairs.stream().map(pair -> pair.get(0)).toList();
        List<String> used = pairs.stream().map(pair -> pair.get(1)).toList();
        List<String> inner = pairs.stream()
                .filter(pair -> used.contains(pair.get(0)) && users.contains(pair.get(1)))
                .map(pair -> String.join(" uses ", pair))
                .toList();
        return inner.size() == uses.size() ? inner : inCycles(inner);
    }

    private static ClassGraph graphOf(String module) throws Exception {
        return ClassGraph.of(Path.of("..", module, "target", "classes"));
    }
}
