// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;

final class TestChains {
    private TestChains() {}

    /** A chain without methods, whose logins wait for no rules. */
    static AuthenticatorChain empty(Meters meters) {
        return new AuthenticatorChain(Host.system(), meters, () -> CompletableFuture.completedStage(null));
    }
}
