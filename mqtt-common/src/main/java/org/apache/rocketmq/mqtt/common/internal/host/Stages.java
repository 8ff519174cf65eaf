// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Combines completion stages. */
public final class Stages {

    private Stages() {}

    /** Completes when all stages are done; fails if one of them fails. */
    public static CompletionStage<Void> all(Collection<? extends CompletionStage<?>> stages) {
        return CompletableFuture.allOf(
                stages.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
    }

    /** Starts each action when the one before has succeeded. */
    public static <T> CompletionStage<Void> inTurn(Collection<T> all, Function<T, CompletionStage<Void>> action) {
        CompletionStage<Void> done = CompletableFuture.completedStage(null);
        for (T each : all) {
            done = done.thenCompose(before -> action.apply(each));
        }
        return done;
    }

    /** The fault itself, which a dependent stage passes on inside another exception. */
    public static Throwable causeOf(Throwable fault) {
        return fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
    }

    /** Starts an asynchronous operation on the thread of an executor. */
    public static <T> CompletableFuture<T> start(Supplier<CompletionStage<T>> operation, Executor executor) {
        return CompletableFuture.supplyAsync(operation, executor).thenCompose(stage -> stage);
    }
}
