// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge.Phase;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What operators learn about one bridge, in the API and in the log. Its event loop writes, and any thread reads. */
final class BridgeState {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeState.class);
    private static final int MOST_LIMITS = 10;

    private final Forward forward;
    private final BridgeServices services;
    private final LogThrottle log;
    private final AtomicLong received = new AtomicLong();
    private volatile Bridge.State state;
    private volatile @Nullable String problem;
    private volatile @Nullable String waiting;
    private volatile List<String> limits = List.of();

    BridgeState(Forward forward, BridgeServices services) {
        this.forward = forward;
        this.services = services;
        this.log = LogThrottle.everyTenSeconds(services.host()::nanos);
        this.state = new Bridge.State(Phase.CONNECTING, services.host().millis(), 0, null, 0, null);
    }

    /** @param refusals of subscriptions */
    void connected(List<String> refusals, List<String> ofServer) {
        limits = ofServer;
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
                services.host().millis(),
                null);
    }

    /** It stays until the next connection. */
    void limited(String limit) {
        if (!limits.contains(limit) && limits.size() < MOST_LIMITS) {
            limits = Stream.concat(limits.stream(), Stream.of(limit)).toList();
        }
    }

    /** @param reason null if outbound messages go on */
    void waits(@Nullable String reason) {
        waiting = reason;
    }

    private void enter(Phase phase) {
        Bridge.State before = state;
        if (before.phase() != phase) {
            state = new Bridge.State(
                    phase, services.host().millis(), 0, before.lastFailure(), before.lastFailureAtMillis(), null);
        }
    }

    void stored() {
        received.incrementAndGet();
    }

    @Nullable
    String problem() {
        String own = problem;
        return own != null ? own : waiting;
    }

    Bridge.State snapshot() {
        Bridge.State now = state;
        return new Bridge.State(
                now.phase(), now.sinceMillis(), received.get(), now.lastFailure(), now.lastFailureAtMillis(), limits);
    }
}
