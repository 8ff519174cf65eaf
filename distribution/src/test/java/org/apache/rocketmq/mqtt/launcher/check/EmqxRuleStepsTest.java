// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EmqxRuleStepsTest {

    @TempDir
    private Path home;

    @Test
    void namesOnlyTheImportsThatDenyWithALeadingWildcard() {
        String rules = """
                deny both user=own topic="#"
                # begin: rules of /etc/first
                deny both user=guest topic=a/#
                # end: rules of /etc/first
                # begin: rules of /etc/second
                deny both user=guest topic="#"
                # end: rules of /etc/second
                """;

        assertThat(EmqxRuleSteps.of(Settings.load(home, home, Map.of("MQTT_AUTH", "anonymous")), rules))
                .singleElement()
                .asString()
                .contains("/etc/second");
    }

    @Test
    void namesTheRulesOfLogins() {
        Map<String, String> keys = Map.of(
                "MQTT_AUTH", "http", "MQTT_HTTP_AUTH_URL", "http://127.0.0.1:1/login", "MQTT_LOGIN_RULES_FIELD", "acl");

        assertThat(EmqxRuleSteps.of(Settings.load(home, home, keys), ""))
                .satisfiesExactly(
                        step -> assertThat(step).contains("a deny of #"),
                        step -> assertThat(step).contains("denied the rest"));
    }
}
