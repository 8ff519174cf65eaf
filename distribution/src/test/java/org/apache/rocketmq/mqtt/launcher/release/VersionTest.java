// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files that Maven does not fill in have its version. */
final class VersionTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "../mqtt-api/src/main/resources/org/apache/rocketmq/mqtt/api/openapi.json; \"version\": \"(.+)\"",
                "container/Dockerfile; (?:rocketmq-mqtt:|image.version=)(\\S+)",
                "container/compose.yaml; rocketmq-mqtt:(\\S+)"
            })
    void fileHasTheVersionOfTheProject(String file, String pattern) throws IOException {
        String version = matches("pom.xml", "<version>([^<]+)").get(0);

        assertThat(matches(file, pattern)).containsOnly(version);
    }

    @Test
    void metricsNameTheVersionAndTheCommit() {
        Build build = Build.read();

        try (PrometheusMeters meters = new PrometheusMeters()) {
            assertThat(meters.scrape())
                    .contains("\nmqtt_version{build=\"" + build.id() + "\",version=\"" + build.version() + "\"} 1");
        }
    }

    private static List<String> matches(String file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Path.of(file)))
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
