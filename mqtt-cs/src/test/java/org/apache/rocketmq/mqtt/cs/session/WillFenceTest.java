// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.junit.jupiter.api.Test;

final class WillFenceTest {

    private static final ClientId DEVICE = new ClientId("device");
    private static final Claim CLAIM = new Claim(DEVICE, 7);

    private final FakePorts fakes = new FakePorts();
    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final WillFence fence = new WillFence(fakes.ports(), new Backoff(200, 1_000));

    @Test
    void forgetsADisconnectWhenTheStoreKnowsIt() {
        fakes.releases.shut();
        fence.discard(CLAIM, clock.eventLoop());
        assertThat(fence.isDiscarded(CLAIM)).isTrue();

        fakes.releases.open();
        clock.runPendingTasks();

        assertThat(fence.discardedEpoch(DEVICE)).isZero();
    }

    @Test
    void anEarlierClaimDoesNotDisplaceTheDisconnectOfALaterClaim() {
        fakes.releases.shut();
        fence.discard(CLAIM, clock.eventLoop());

        fence.discard(new Claim(DEVICE, 6), clock.eventLoop());

        assertThat(fence.isDiscarded(CLAIM)).isTrue();
    }

    @Test
    void aDiscardedWillIsNotDueAlthoughTheStoreHasYetToLearnOfIt() {
        Will will = new Will(new TopicName("status"), Payload.ofUtf8("gone"), Qos.AT_MOST_ONCE, false);
        Claim ended = fakes.metadata
                .claim(DEVICE, true, will)
                .toCompletableFuture()
                .join()
                .claim();
        assertThat(fakes.metadata.claim(DEVICE, true, null)).isCompleted();
        assertThat(fence.isDueAfterTakeover(ended)).isCompletedWithValue(true);

        fakes.releases.shut();
        fence.discard(ended, clock.eventLoop());

        assertThat(fence.isDueAfterTakeover(ended)).isCompletedWithValue(false);
    }

    @Test
    void anAttemptNeedsTheSureLeaseWithWhichItHasBegun() {
        BooleanSupplier permit = fence.presentLease();
        assertThat(permit.getAsBoolean()).isTrue();

        fakes.member.leaseIsSure(false);
        assertThat(permit.getAsBoolean()).isFalse();

        fakes.metadata.takenForDead();
        fakes.member.leaseIsSure(true);
        assertThat(permit.getAsBoolean()).as("with a new lease").isFalse();
    }
}
