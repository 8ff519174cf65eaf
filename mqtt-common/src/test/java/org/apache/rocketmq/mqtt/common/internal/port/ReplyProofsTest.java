// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.UUID;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ReplyProofsTest {

    private static final TopicName ASKED = new TopicName("$reply/broker/producer/request");

    private long nowMillis = 1_800_000_000_000L;
    private final ReplyProofs proofs = gateway("secret");

    private ReplyProofs gateway(String secret) {
        ReplyProofs created = new ReplyProofs(() -> nowMillis, UUID.randomUUID());
        created.share(secret);
        return created;
    }

    private static Message message(TopicName topic, @Nullable ClientId publisher) {
        return new Message(topic, Payload.EMPTY, Qos.AT_LEAST_ONCE, false, publisher);
    }

    private TopicName delivered(@Nullable ClientId publisher) {
        Message request = message(new TopicName("a"), publisher)
                .with(PublishProperties.NONE.withResponseTopic(ASKED).expiringAt(nowMillis + 3_600_000));
        return Objects.requireNonNull(proofs.addTo(request).properties().responseTopic());
    }

    @Test
    void eachGatewayOfTheClusterTakesTheAnswer() {
        Message answer = message(delivered(null), null);
        assertThat(gateway("secret").removeFrom(answer, true)).isEqualTo(message(ASKED, null));
        assertThat(gateway("of another cluster").removeFrom(answer, true)).isNull();
    }

    @Test
    void aProofIsValidOnlyInTheTenantOfTheRequest() {
        Tenant acme = new Tenant("acme");
        Message request =
                message(acme.qualify(new TopicName("a")), null).with(PublishProperties.NONE.withResponseTopic(ASKED));
        TopicName shown =
                Objects.requireNonNull(proofs.addTo(request).properties().responseTopic());

        assertThat(shown.value()).startsWith(ASKED + "/");
        assertThat(proofs.removeFrom(message(acme.admit(shown), null), true))
                .isEqualTo(message(acme.qualify(ASKED), null));
        assertThat(proofs.isGenuine(shown)).isFalse();
        assertThat(proofs.isGenuine(new Tenant("other").admit(shown))).isFalse();
        assertThat(proofs.isGenuine(acme.admit(delivered(null)))).isFalse();
    }

    @Test
    void aQualifiedResponseTopicGetsNoProof() {
        Message request = message(new TopicName("a"), null)
                .with(PublishProperties.NONE.withResponseTopic(new Tenant("acme").qualify(ASKED)));

        assertThat(proofs.addTo(request)).isEqualTo(request);
    }

    @Test
    void noCharacterCanBeChanged() {
        String topic = delivered(null).value();
        for (int i = 0; i < topic.length(); i++) {
            String changed = topic.substring(0, i) + (topic.charAt(i) == 'a' ? 'b' : 'a') + topic.substring(i + 1);
            assertThat(proofs.isGenuine(new TopicName(changed))).as(changed).isFalse();
        }
    }

    @Test
    void aClientCannotGetAProofByAskingItself() {
        assertThat(delivered(new ClientId("c"))).isEqualTo(ASKED);
    }

    @Test
    void aLateAnswerIsDroppedButNotDenied() {
        Message answer = message(delivered(null), null);
        nowMillis += 3_600_000;
        assertThat(proofs.removeFrom(answer, true)).isNotNull();
        nowMillis += 301_000;
        assertThat(proofs.removeFrom(answer, true)).isNull();
        assertThat(proofs.isGenuine(answer.topic())).isTrue();
    }

    @Test
    void anAnswerOfAClientNeedsAProof() {
        assertThat(proofs.isGenuine(ASKED)).isFalse();
        assertThat(proofs.removeFrom(message(ASKED, null), true)).isNull();
    }
}
