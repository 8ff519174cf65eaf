// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The API shows what the defaults mean at this site now. */
final class SettingsInEffectTest {

    @Test
    void followsTheRulesTheTopicsAndThePorts() throws Exception {
        try (GatewayUnderTest gateway =
                GatewayUnderTest.beside(RocketMqUnderTest.nameServer(), Map.of("MQTT_OPEN_TOPICS", ""))) {
            assertThat(shown(gateway, "otherTopics")).startsWith("closed, in place of closedIfNew: ");
            assertThat(shown(gateway, "mqttPort")).startsWith(gateway.address().getPort() + ", in place of 0: ");
            assertThat(shown(gateway, "aclDefault")).isEqualTo("allow, in place of denyIfNew: there are no rules");

            gateway.api().done("PUT", "/rules/stored", "{\"text\":\"allow both topic=a\"}");

            await().untilAsserted(() ->
                    assertThat(shown(gateway, "aclDefault")).isEqualTo("deny, in place of denyIfNew: there are rules"));
        }
    }

    @Test
    void showsThatAListOfAllTopicsClosesNone() throws Exception {
        try (GatewayUnderTest gateway =
                GatewayUnderTest.beside(RocketMqUnderTest.nameServer(), Map.of("MQTT_OPEN_TOPICS", "*"))) {
            assertThat(shown(gateway, "otherTopics")).isEqualTo("open, in place of closedIfNew: openTopics is *");
        }
    }

    /** The value and the note. */
    private static String shown(GatewayUnderTest gateway, String key) throws Exception {
        JsonObject setting = JsonParser.parseString(gateway.api().done("GET", "/settings", ""))
                .getAsJsonObject()
                .getAsJsonArray("items")
                .asList()
                .stream()
                .map(JsonElement::getAsJsonObject)
                .filter(each -> each.get("key").getAsString().equals(key))
                .findFirst()
                .orElseThrow();
        return setting.get("value").getAsString() + ", " + setting.get("note").getAsString();
    }
}
