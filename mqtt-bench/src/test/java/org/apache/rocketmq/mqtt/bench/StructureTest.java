// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.apache.rocketmq.mqtt.common.structure.ClassGraph;
import org.junit.jupiter.api.Test;

/** The distribution checks the other modules; it does not depend on this one. */
final class StructureTest {

    @Test
    void hasNoPackageCycleAndNoCycleOfMoreThanFiveClasses() throws Exception {
        assertThat(ClassGraph.of(Path.of("target", "classes")).cycles()).isEmpty();
    }
}
