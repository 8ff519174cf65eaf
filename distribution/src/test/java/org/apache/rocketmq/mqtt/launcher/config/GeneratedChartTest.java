// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.launcher.docs.GeneratedFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generates the chart's list of keys from the code, and then the plain manifests from the chart. */
final class GeneratedChartTest {

    @Test
    void chartKnowsEachKey() throws IOException {
        GeneratedFile.check(
                "distribution/helm/rocketmq-mqtt/keys.yaml",
                Keys.ALL.stream()
                        .filter(Key::hasEffect)
                        .map(key -> key.name() + (key.support() == Key.Support.SECRET ? ": secret\n" : ": plain\n"))
                        .collect(Collectors.joining("", """
                                # SPDX-License-Identifier: Apache-2.0
                                #
                                # The keys that the chart accepts. GeneratedChartTest writes this file from the code.
                                """, "")));
    }

    @Test
    @Tag("slow")
    void plainManifestsAreThoseOfTheChart(@TempDir Path folder) throws IOException, InterruptedException {
        Manifests.requireHelm();

        Outcome outcome = Outcome.of(new ProcessBuilder("sh", "helm/manifests.sh", folder.toString()));

        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        for (String layout : Manifests.LAYOUTS) {
            assertThat(Manifests.shipped(layout).objects())
                    .as(
                            "kubernetes/%s differs from the chart. To write it again, run distribution/helm/manifests.sh",
                            layout)
                    .containsExactlyInAnyOrderElementsOf(
                            Manifests.read(folder, layout).objects());
        }
    }
}
