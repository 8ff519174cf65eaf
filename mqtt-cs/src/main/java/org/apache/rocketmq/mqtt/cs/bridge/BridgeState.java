// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.internal.Bridge;
import org.apache.rocketmq.mqtt.common.internal.Bridge.Phase;
import org.apache.rocketmq.mqtt.common.internal.Forward;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What operators learn about one bridge, in the API and in the log. Its event loop writes, and any thread reads. */
final class BridgeState {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeState.class);

    private final Forward forward;
    private final BridgeServices services;
    private final LogThrottle log;
    private final AtomicLong received = new AtomicLong();
    private volatile Bridge.State state;
    private volatile @Nullable String problem;

    BridgeState(Forward forward, BridgeServices services) {
        this.forward = forward;
        this.services = services;
        this.log = LogThrottle.everyTenSeconds(services.host()::nanos);
        this.state = new Bridge.State(Phase.CONNECTING, services.host().millis(), 0, null, 0);
    }

    /** @param refusals of subscriptions */
    void connected(List<String> refusals) {
        LOG.info("{} is connected", forward);
        problem = refusals.isEmpty() ? null : String.join("; ", refusals);
        refusals.forEach(this::failed);
        enter(Phase.CONNECTED);
    }

    void disconnected(String reason) {
        problem = "not connected: " + reason;
        failed(reason);
        enter(Phase.DISCONNECTED);
    }

    void failed(String failure) {
        services.counters().failures().increment();
        if (log.isDue()) {
            LOG.warn("{}: {}", forward, failure);
        }
        Bridge.State before = state;
        state = new Bridge.State(
                before.phase(),
                before.sinceMillis(),
                0,
                failure,
                services.host().millis());
    }

    private void enter(Phase phase) {
        Bridge.State before = state;
        if (before.phase() != phase) {
            state = new Bridge.State(
                    phase, services.host().millis(), 0, before.lastFailure(), before.lastFailureAtMillis());
        }
    }

    void stored() {
        received.incrementAndGet();
    }

    @Nullable
    String problem() {
        return problem;
    }

    Bridge.State snapshot() {
        Bridge.State now = state;
        return new Bridge.State(
                now.phase(), now.sinceMillis(), received.get(), now.lastFailure(), now.lastFailureAtMillis());
    }
}
