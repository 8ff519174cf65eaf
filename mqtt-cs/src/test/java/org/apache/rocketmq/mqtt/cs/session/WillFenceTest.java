// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WillFenceTest {

    private static final ClientId DEVICE = new ClientId("device");
    private static final Claim CLAIM = new Claim(DEVICE, 7);

    private final FakePorts fakes = new FakePorts();
    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final WillFence fence = new WillFence(fakes.ports(), new Backoff(200, 1_000));
    private final CompletableFuture<Void> claimEnded = new CompletableFuture<>();

    @BeforeEach
    void freezeTime() {
        clock.freezeTime();
    }

    private void passSeconds(int seconds) {
        clock.advanceTimeBy(seconds, TimeUnit.SECONDS);
        clock.runPendingTasks();
    }

    @Test
    void forgetsADisconnectWhenAFencingStoreKnowsIt() {
        fakes.fencesWills = true;
        fakes.releases.shut();
        fence.discard(CLAIM, claimEnded, clock.eventLoop());
        assertThat(fence.isDiscarded(CLAIM)).isTrue();

        fakes.releases.open();
        clock.runPendingTasks();

        assertThat(fence.discardedEpoch(DEVICE)).isZero();
    }

    @Test
    void remembersADisconnectBeyondTheEndOfItsClaimWithoutFencing() {
        fence.discard(CLAIM, claimEnded, clock.eventLoop());
        passSeconds(60);
        claimEnded.complete(null);

        passSeconds(9);
        assertThat(fence.isDiscarded(CLAIM)).isTrue();
        passSeconds(1);
        assertThat(fence.isDiscarded(CLAIM)).isFalse();
    }

    @Test
    void anEarlierClaimDoesNotDisplaceTheDisconnectOfALaterClaim() {
        fence.discard(CLAIM, claimEnded, clock.eventLoop());

        fence.discard(new Claim(DEVICE, 6), CompletableFuture.completedStage(null), clock.eventLoop());
        passSeconds(60);

        assertThat(fence.isDiscarded(CLAIM)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDiscardedWillMustStillBeReportedOnlyWithoutFencing(boolean isFencing) {
        fakes.fencesWills = isFencing;
        fakes.releases.shut();

        fence.discard(CLAIM, claimEnded, clock.eventLoop());

        assertThat(fence.isDueAfterTakeover(CLAIM)).isCompletedWithValue(!isFencing);
    }

    @Test
    void asksAStoreWithoutFencingOnlyAfterALostLease() {
        Supplier<CompletionStage<Boolean>> staysDue = fence.staysDue(CLAIM);
        fakes.foreignWills.add(DEVICE);
        assertThat(staysDue.get()).isCompletedWithValue(true);

        fakes.metadata.takenForDead();

        assertThat(staysDue.get()).isCompletedWithValue(false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAttemptMayBeginInDoubtOnlyWithoutFencing(boolean isFencing) {
        fakes.fencesWills = isFencing;
        fakes.member.leaseIsSure(false);

        BooleanSupplier permit = fence.permit();

        assertThat(permit.getAsBoolean()).isEqualTo(!isFencing);
        fakes.metadata.takenForDead();
        fakes.member.leaseIsSure(true);
        assertThat(permit.getAsBoolean()).as("with a new lease").isFalse();
    }
}
