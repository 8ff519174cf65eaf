// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the manifests with the models of Kubernetes' own client, which are generated from the schemas of its API. */
final class KubernetesSchemaTest {
    static List<Path> manifests() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("kubernetes"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("manifests")
    void manifestHasAllRequiredFieldsAndNoUnknownOne(Path file) throws IOException {
        assertThat(DeploymentExamplesTest.documents(file))
                .isNotEmpty()
                .allSatisfy(document -> assertThatCode(() -> validate(new Gson().toJson(document)))
                        .doesNotThrowAnyException());
    }

    @Test
    void misspelledFieldIsFound() throws IOException {
        String autoscaler = new Gson()
                .toJson(DeploymentExamplesTest.documents(Path.of("kubernetes/autoscaler.yaml"))
                        .get(0));

        assertThatThrownBy(() -> validate(autoscaler.replace("averageValue", "avarageValue")))
                .cause()
                .hasMessageContaining("avarageValue");
    }

    private static void validate(String json) throws ReflectiveOperationException {
        JsonObject document = JsonParser.parseString(json).getAsJsonObject();
        String model = document.get("apiVersion").getAsString().replaceFirst("(.*/)?v", "V")
                + document.get("kind").getAsString();
        Class.forName("io.kubernetes.client.openapi.models." + model)
                .getMethod("validateJsonElement", JsonElement.class)
                .invoke(null, document);
    }
}
