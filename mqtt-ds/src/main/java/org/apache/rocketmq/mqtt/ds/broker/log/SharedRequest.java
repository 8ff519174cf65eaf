// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.jspecify.annotations.Nullable;

/** Lets callers share a request that starts after their calls. One request runs at a time. One thread owns it. */
public final class SharedRequest {

    private final Supplier<CompletionStage<Void>> request;
    private boolean isRunning;
    private @Nullable CompletableFuture<Void> next;

    /** @param request completes in a limited time, on the owner's thread */
    public SharedRequest(Supplier<CompletionStage<Void>> request) {
        this.request = request;
    }

    /** Completes when a request that started after this call is done, also if it failed. */
    public CompletionStage<Void> send() {
        CompletableFuture<Void> mine = next == null ? new CompletableFuture<>() : next;
        next = mine;
        if (!isRunning) {
            runNext();
        }
        return mine;
    }

    private void runNext() {
        CompletableFuture<Void> callers = next;
        next = null;
        isRunning = callers != null;
        if (callers != null) {
            CompletionStage<Void> unused = Stages.start(request, Runnable::run).whenComplete((done, fault) -> {
                callers.complete(null);
                runNext();
            });
        }
    }
}
