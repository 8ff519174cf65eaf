// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class SecretProofTest {

    @Test
    void holdsOnlyForItsMemberAndItsChallenge() {
        SecretProof proof = new SecretProof("a.example:8081", List.of("the secret of a test"));
        byte[] challenge = {1};

        byte[] answer = proof.answer(challenge);

        assertThat(proof.isIn(answer, challenge)).isTrue();
        assertThat(proof.isIn(answer, new byte[] {2})).isFalse();
        assertThat(new SecretProof("b.example:8081", proof.secrets()).isIn(answer, challenge))
                .isFalse();
    }
}
