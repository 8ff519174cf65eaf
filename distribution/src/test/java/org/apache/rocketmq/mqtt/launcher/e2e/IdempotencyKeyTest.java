// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Repeated requests to publish a message. The second gateway knows only what RocketMQ has. */
@Tag(RocketMqUnderTest.ANY)
final class IdempotencyKeyTest {

    private static GatewayUnderTest first;
    private static GatewayUnderTest second;

    @BeforeAll
    static void start() {
        first = GatewayUnderTest.beside(RocketMqUnderTest.nameServer());
        second = GatewayUnderTest.beside(RocketMqUnderTest.nameServer());
    }

    @AfterAll
    static void stop() {
        first.close();
        second.close();
    }

    private HttpResponse<String> publish(GatewayUnderTest gateway, String json) throws Exception {
        return gateway.api().send("POST", "/publish", json, "Idempotency-Key", "order-7");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ",\"qos\":0",
                ",\"retain\":true",
                ",\"qos\":2,\"expirySeconds\":3600,\"contentType\":\"\","
                        + "\"userProperties\":[{\"name\":\"é\",\"value\":\"\"},{\"name\":\"TAGS\",\"value\":\"x\"}]",
            })
    void aKeyBelongsToOneMessage(String properties) throws Exception {
        String message = "{\"topic\":\"" + GatewayUnderTest.fresh() + "\",\"payload\":\"on\"" + properties + "}";
        HttpResponse<String> stored = publish(first, message);
        assertThat(stored.statusCode()).as(stored.body()).isEqualTo(200);

        assertThat(publish(first, message).body()).isEqualTo(stored.body());
        assertThat(publish(second, message).body()).isEqualTo(stored.body());

        String other = message.replace("\"on\"", "\"off\"");
        for (GatewayUnderTest gateway : new GatewayUnderTest[] {first, second}) {
            HttpResponse<String> refused = publish(gateway, other);
            assertThat(refused.statusCode()).as(refused.body()).isEqualTo(422);
        }
    }
}
