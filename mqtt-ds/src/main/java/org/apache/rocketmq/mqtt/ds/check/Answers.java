// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;

/** Waits for the answers of brokers and name servers. Each call has its own timeout. */
final class Answers {

    /** A busy server may miss a timeout. */
    private static final int ATTEMPTS = 3;

    private Answers() {}

    /** @throws GatewayException if there is no answer, even after repeated calls */
    static <T> T to(Supplier<CompletionStage<T>> call) {
        for (int attempt = 1; ; attempt++) {
            try {
                return call.get().toCompletableFuture().join();
            } catch (CompletionException e) {
                if (attempt == ATTEMPTS) {
                    throw GatewayException.of(e);
                }
            }
        }
    }
}
