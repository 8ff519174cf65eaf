// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.topic.AmqpProperty;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;

final class BridgedMessageTest {
    private static Message to(String topic) {
        return new Message(new TopicName(topic), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null);
    }

    @Test
    void staysInTheTenantOfItsBridge() {
        Bridge bridge = new Bridge(
                List.of(new TopicFilter("old/#")),
                List.of(),
                "",
                "old/",
                Qos.AT_LEAST_ONCE,
                true,
                new ClientId("b"),
                Bridge.Credentials.NONE,
                true,
                false);
        ClientId ofAcme = Forward.sessionOf("$tenant:acme/f");

        assertThat(bridge.toLocal(to("old/a"), ofAcme).topic().value()).isEqualTo("$tenant:acme/a");
        assertThat(bridge.toRemote(to("$tenant:acme/a")).topic().value()).isEqualTo("old/a");
        assertThat(bridge.toLocal(to("old/$tenant:other/a"), ofAcme)).isNull();
        assertThat(bridge.toLocal(to("old/$tenant:acme/a"), Forward.sessionOf("f")))
                .isNull();
        assertThat(bridge.toLocal(to("old/" + "a".repeat(65_530)), ofAcme)).isNull();
    }

    @Test
    void hasNoHiddenPropertiesInEitherDirection() {
        ClientId id = new ClientId("b");
        Bridge bridge = new Bridge(
                List.of(new TopicFilter("#")),
                List.of(),
                "",
                "",
                Qos.AT_LEAST_ONCE,
                true,
                id,
                Bridge.Credentials.NONE,
                true,
                false);
        UserProperty own = new UserProperty("unit", "kW");
        Message plain = new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, id);
        Message message = plain.with(plain.properties()
                .withUserProperties(List.of(
                        new UserProperty(AmqpProperty.NAME, "x"), own, new UserProperty(AmqpProperty.ROUTING, "y"))));

        assertThat(bridge.toLocal(message, id).properties().userProperties()).containsExactly(own);
        assertThat(bridge.toRemote(message).properties().userProperties()).containsExactly(own);
    }
}
