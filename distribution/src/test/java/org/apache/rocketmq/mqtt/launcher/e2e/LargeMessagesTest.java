// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAckReasonCode;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages at the default size limit of a broker. */
@Tag(RocketMqUnderTest.ANY)
final class LargeMessagesTest extends ApiFixture {

    private static final int LARGEST = 4_160_512;

    private final String first = GatewayUnderTest.fresh();

    @ParameterizedTest
    @ValueSource(strings = {"", "$delayed/0/"})
    void deliversAndRetainsTheLargestMessage(String prefix) throws Exception {
        byte[] payload = new byte[LARGEST];
        new Random(1).nextBytes(payload);
        try (Device device = new Device(gateway).subscribe(first + "/map");
                Device later = new Device(gateway)) {
            retain(device, prefix + first + "/map", payload);

            assertReceives(device, payload);
            assertReceives(later.subscribe(first + "/+"), payload);
        }
    }

    @Test
    void retainsTheLargestMessageOfTheApiWithoutSubscribers() throws Exception {
        publish(first + "&retain=true", "\0".repeat(LARGEST));

        try (Device device = new Device(gateway).subscribe(first)) {
            assertReceives(device, new byte[LARGEST]);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "$delayed/0/"})
    void refusesALargerMessageAndKeepsTheRetainedOne(String prefix) throws Exception {
        byte[] earlier = {1};
        try (Device device = new Device(gateway)) {
            retain(device, first, earlier);
            device.client
                    .publishWith()
                    .topic(first)
                    .retain(true)
                    .payload(new byte[LARGEST + 1])
                    .send();

            assertThatThrownBy(() -> retain(device, prefix + first, new byte[LARGEST + 1]))
                    .isInstanceOfSatisfying(Mqtt5PubAckException.class, refusal -> {
                        assertThat(refusal.getMqttMessage().getReasonCode())
                                .isEqualTo(Mqtt5PubAckReasonCode.QUOTA_EXCEEDED);
                        assertThat(refusal.getMqttMessage().getReasonString().map(Object::toString))
                                .hasValue("the message is too large to be stored");
                    });

            assertReceives(device.subscribe(first), earlier);
        }
    }

    private static void retain(Device device, String topic, byte[] payload) {
        device.client
                .publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .payload(payload)
                .send();
    }

    private static void assertReceives(Device device, byte[] payload) throws Exception {
        assertThat(Arrays.mismatch(device.next().getPayloadAsBytes(), payload))
                .as("first wrong byte")
                .isEqualTo(-1);
    }
}
