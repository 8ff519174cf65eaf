// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the manifests with the models of Kubernetes' own client, which are generated from the schemas of its API. */
final class KubernetesSchemaTest {
    @ParameterizedTest
    @ValueSource(strings = {"three-nodes", "separate-members"})
    void manifestHasAllRequiredFieldsAndNoUnknownOne(String layout) throws IOException {
        assertThat(Manifests.shipped(layout).objects())
                .isNotEmpty()
                .allSatisfy(object ->
                        assertThatCode(() -> validate(object.toString())).doesNotThrowAnyException());
    }

    @Test
    void misspelledFieldIsFound() throws IOException {
        String autoscaler = Manifests.shipped("separate-members")
                .find("HorizontalPodAutoscaler", "mqtt-gateway")
                .toString();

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
