// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/** Combines completion stages. */
public final class Stages {

    private Stages() {}

    /** Completes when all stages are done; fails if one of them fails. */
    public static CompletionStage<Void> all(Collection<? extends CompletionStage<?>> stages) {
        return CompletableFuture.allOf(
                stages.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
    }

    /** Like {@link #all}, with the results in the order of the stages. */
    public static <T> CompletionStage<List<T>> results(List<? extends CompletionStage<T>> stages) {
        return all(stages)
                .thenApply(done -> stages.stream()
                        .map(each -> each.toCompletableFuture().join())
                        .toList());
    }

    /** Like {@link #results}, without the empty ones. */
    public static <T> CompletionStage<List<T>> found(List<? extends CompletionStage<Optional<T>>> stages) {
        return results(stages)
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    /** Starts each action when the one before has succeeded. */
    public static <T> CompletionStage<Void> inTurn(Collection<T> all, Function<T, CompletionStage<?>> action) {
        CompletionStage<?> done = CompletableFuture.completedStage(null);
        for (T each : all) {
            done = done.thenCompose(before -> action.apply(each));
        }
        return done.thenApply(last -> null);
    }

    /** The fault itself, which a dependent stage passes on inside another exception. */
    public static Throwable causeOf(Throwable fault) {
        return fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
    }

    /** Returns the fault and all its causes, the outermost first. */
    public static Stream<Throwable> causesOf(@Nullable Throwable fault) {
        return Stream.iterate(fault, Objects::nonNull, Throwable::getCause);
    }

    /** Starts an asynchronous operation on the thread of an executor. */
    public static <T> CompletableFuture<T> start(Supplier<CompletionStage<T>> operation, Executor executor) {
        return CompletableFuture.supplyAsync(operation, executor).thenCompose(stage -> stage);
    }

    /** Starts an asynchronous operation on this thread. An exception from it becomes a failed stage. */
    public static <T> CompletionStage<T> invoke(Supplier<CompletionStage<T>> operation) {
        try {
            return operation.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    /** Returns a stage that has failed with a {@link GatewayException}. */
    public static <T> CompletionStage<T> failed(Category category, String text) {
        return CompletableFuture.failedStage(new GatewayException(category, text));
    }

    /** Passes the end of a stage on to a future. */
    public static void complete(CompletableFuture<Void> future, @Nullable Throwable fault) {
        if (fault == null) {
            future.complete(null);
        } else {
            future.completeExceptionally(fault);
        }
    }
}
