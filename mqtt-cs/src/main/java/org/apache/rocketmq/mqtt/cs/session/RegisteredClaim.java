// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;
import org.apache.rocketmq.mqtt.cs.session.publish.MessageHold;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishPermit;
import org.apache.rocketmq.mqtt.cs.session.publish.PublisherClaim;
import org.jspecify.annotations.Nullable;

/** The claim of a connection in the {@link ConnectionRegistry}, as its {@code PublishFlow} uses it. */
record RegisteredClaim(ConnectionSlot slot, Takeovers takeovers, EventExecutor loop) implements PublisherClaim {
    @Override
    public Claim value() {
        return slot.claim();
    }

    @Override
    public PublishPermit permit() {
        return slot.permit;
    }

    @Override
    public @Nullable MessageHold hold() {
        return slot.hold;
    }

    @Override
    public boolean isTakenOver() {
        return slot.successor != null;
    }

    @Override
    public boolean hasLostLease() {
        return slot.hasLostLease();
    }

    @Override
    public CompletionStage<Void> awaitEarlierSends(Map<String, Long> incarnations) {
        return takeovers.sends.await(incarnations, slot.claim(), slot.permit, loop);
    }

    @Override
    public CompletionStage<Boolean> announceSessionEnd() {
        return takeovers.tellEnd(slot);
    }
}
