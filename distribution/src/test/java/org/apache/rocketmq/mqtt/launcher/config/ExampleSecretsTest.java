// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExampleSecretsTest {

    private static final Path NO_FILES = Path.of("no-such-folder");
    private static final String EXAMPLE = "change-me-to-a-long-random-text";

    @ParameterizedTest
    @CsvSource({
        "MQTT_SECRET_KEY, choose-one",
        "MQTT_SECRET_KEY, CHANGE-ME",
        "MQTT_CLUSTER_SECRET, 0123456789abcdef0123456789abcdef",
        "MQTT_ADMIN_TOKEN, change-me-to-another-long-random-text",
        "MQTT_WEBHOOK_SECRET, whsec_cmVwbGFjZSB0aGlzIGV4YW1wbGUga2V5",
        "MQTT_WEBHOOK_TOKEN, token-of-the-receiver",
        "MQTT_OIDC_CLIENT_SECRET, the-secret-of-this-client"
    })
    void refusesAnExampleWithoutShowingIt(String variable, String example) {
        assertThatThrownBy(() -> Settings.load(NO_FILES, NO_FILES, Map.of("MQTT_AUTH", "anonymous", variable, example)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(variable + ": a public secret from an example")
                .hasMessageContaining("openssl rand -hex 32")
                .hasMessageNotContaining(example);
    }

    @Test
    void frontsAndMembersRefuseItToo() {
        Map<String, String> environment = Map.of(
                "MQTT_FRONT_GATEWAYS", "127.0.0.1:7002",
                "MQTT_SELF_ADDRESS", "127.0.0.1:8081",
                "MQTT_FRONT_SECRET", EXAMPLE);

        assertThatThrownBy(() -> FrontProcessSettings.load(NO_FILES, NO_FILES, environment))
                .hasMessageContaining("MQTT_FRONT_SECRET: a public secret");
        assertThatThrownBy(() -> MemberSettings.load(NO_FILES, NO_FILES, environment))
                .hasMessageContaining("MQTT_FRONT_SECRET: a public secret");
    }

    @Test
    void acceptsAnExampleOnlyIfTheKeySaysSo() {
        Settings settings = Settings.load(
                NO_FILES,
                NO_FILES,
                Map.of("MQTT_USERNAME", "devices", "MQTT_SECRET_KEY", EXAMPLE, "MQTT_REFUSE_EXAMPLE_SECRETS", "false"));

        assertThat(settings.access().methods()).containsExactly(new AccessSettings.Hmac("devices", EXAMPLE));
    }

    @Test
    void otherSecretsAndOtherKeysAreAccepted() {
        Settings settings =
                Settings.load(NO_FILES, NO_FILES, Map.of("MQTT_USERNAME", "change-me", "MQTT_SECRET_KEY", "9f3c-mine"));

        assertThat(settings.access().methods()).containsExactly(new AccessSettings.Hmac("change-me", "9f3c-mine"));
    }
}
