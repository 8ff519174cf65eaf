// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.util.Timestamp;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LeaderProofTest {
    private static final Duration LEASE = Duration.ofHours(1);
    private static final List<RaftPeerId> OTHERS = List.of(RaftPeerId.valueOf("b"), RaftPeerId.valueOf("c"));

    private final LeaderProof proof = new LeaderProof(Host.system());
    private volatile Timestamp confirmed = Timestamp.currentTime();

    @BeforeEach
    void followOne() {
        proof.follow(OTHERS.getFirst(), () -> confirmed);
    }

    @Test
    void aLeaderAnswersAtOnceWithinItsLeaseOrAlone() {
        assertThat(proof.await(OTHERS, LEASE)).isCompleted();
        assertThat(proof.await(List.of(), Duration.ZERO)).isCompleted();
    }

    @Test
    void aLeaderWithoutAMajorityAnswersNoRead() {
        confirmed = Timestamp.currentTime().addTimeMs(-2 * LEASE.toMillis());

        assertThatThrownBy(proof.await(OTHERS, LEASE)::join).hasCauseInstanceOf(StateMachineException.class);
    }

    @Test
    void duringATransferAReadNeedsALaterConfirmation() {
        proof.beginTransfer();
        CompletableFuture<Void> read = proof.await(OTHERS, LEASE);
        assertThat(read).isNotCompleted();

        confirmed = Timestamp.currentTime();

        assertThatCode(read::join).doesNotThrowAnyException();
    }
}
