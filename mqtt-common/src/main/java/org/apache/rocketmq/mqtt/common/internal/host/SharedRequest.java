// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets callers share a request that begins after their calls. One request runs at a time, and the callers that arrive
 * meanwhile share the next. They get its result in the order of their calls, on the thread that completes it. Safe for
 * any thread.
 */
public final class SharedRequest<T> {
    private final Supplier<CompletionStage<T>> request;
    private final BiConsumer<@Nullable T, Runnable> pause;

    // guarded by this
    private List<CompletableFuture<T>> waiting = new ArrayList<>(1);
    private boolean isRunning;

    /** @param request completes in a limited time */
    public SharedRequest(Supplier<CompletionStage<T>> request) {
        this(request, (result, next) -> next.run());
    }

    /** @param pause gets each result, or null after a failure, and runs the task when the next request may begin */
    public SharedRequest(Supplier<CompletionStage<T>> request, BiConsumer<@Nullable T, Runnable> pause) {
        this.request = request;
        this.pause = pause;
    }

    public CompletionStage<T> send() {
        CompletableFuture<T> caller = new CompletableFuture<>();
        synchronized (this) {
            waiting.add(caller);
            if (isRunning) {
                return caller;
            }
            isRunning = true;
        }
        runNext();
        return caller;
    }

    public synchronized boolean isIdle() {
        return !isRunning;
    }

    private void runNext() {
        List<CompletableFuture<T>> callers;
        synchronized (this) {
            isRunning = !waiting.isEmpty();
            if (!isRunning) {
                return;
            }
            callers = waiting;
            waiting = new ArrayList<>(0);
        }
        CompletionStage<T> _ = Stages.invoke(request).whenComplete((result, fault) -> {
            pause.accept(result, this::runNext);
            callers.forEach(fault == null ? each -> each.complete(result) : each -> each.completeExceptionally(fault));
        });
    }
}
