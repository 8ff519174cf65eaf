// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a change of the stored rules takes from clients, and what it opens. */
final class RuleChangesTest extends AccessFixture {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewRightOpensOnlyLaterMessages(boolean staysPartial) throws Exception {
        rules("deny both user=" + USER + " topic=" + secret, "allow partial");
        PacketClient device = socket(gateway);
        assertThat(device.resume(id, USER, PASSWORD)).isEqualTo("CONNACK 0");
        subscribed(device, all).leave();
        service.publish(secret, "earlier");
        service.publish(open, "owed");

        rules(staysPartial ? "deny both topic=" + secret + "2\nallow partial" : "");
        service.publish(secret, "later");

        PacketClient returned = socket(other);
        assertThat(returned.resume(id, USER, PASSWORD)).isEqualTo("CONNACK session present 0");
        assertThat(returned.receiveUntil(text -> text.endsWith("later")).toString())
                .contains("owed")
                .doesNotContain("earlier");
    }

    @Test
    void aPreviewNamesTheClientsOfAllGatewaysAndChangesNothing() throws Exception {
        PacketClient device = socket(other);
        assertThat(device.begin(id, USER, PASSWORD)).isEqualTo("CONNACK 0");
        subscribed(device, secret);
        amqp(USER);
        String text = "# larger than a request between gateways\n".repeat(30_000) + "deny subscribe user=" + USER
                + " topic=" + secret + "\nallow replay\nallow both";

        JsonObject preview = admin("POST", "/rules/preview", "{\"text\":" + new JsonPrimitive(text) + "}");

        assertThat(preview.getAsJsonArray("unreached")).isEmpty();
        assertThat(preview.getAsJsonArray("items").toString())
                .contains("\"client\":\"" + id, "\"isSubscribed\":true", "amqp")
                .doesNotContain(SERVICE);
        service.publish(secret, "still");
        assertThat(device.receive().text()).endsWith("still");
    }
}
