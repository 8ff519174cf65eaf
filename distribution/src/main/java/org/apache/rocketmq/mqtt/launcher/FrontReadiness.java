// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.time.Duration;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.launcher.admin.Readiness;

/**
 * Whether a load balancer should use a front. Some balancers close the connections of a server that is not ready, so a
 * front stays ready for as long as its clients may wait for a gateway. Safe for any thread.
 */
final class FrontReadiness {
    private final IntSupplier gateways;
    private final Duration patience;
    private final LongSupplier nanoTime;
    private long readyUntil;

    /** @param gateways counts those that are ready */
    FrontReadiness(IntSupplier gateways, Duration patience, LongSupplier nanoTime) {
        this.gateways = gateways;
        this.patience = patience;
        this.nanoTime = nanoTime;
        this.readyUntil = nanoTime.getAsLong();
    }

    /** Also to be called regularly, because the patience begins at the last call that found a gateway. */
    synchronized Readiness check() {
        long now = nanoTime.getAsLong();
        if (gateways.getAsInt() > 0) {
            readyUntil = now + patience.toNanos();
            return Readiness.READY;
        }
        return now - readyUntil < 0
                ? Readiness.READY.naming("clients wait for a gateway")
                : Readiness.notYet("no gateway is ready");
    }
}
