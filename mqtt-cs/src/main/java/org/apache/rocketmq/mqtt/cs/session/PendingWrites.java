// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes of closed connections that are not finished. A gateway that stops waits for them. Safe for any thread. */
public final class PendingWrites {

    private static final Logger LOG = LoggerFactory.getLogger(PendingWrites.class);

    private final Counter failed;
    private final LogThrottle warnings;
    private final Set<CompletableFuture<Void>> unfinished = ConcurrentHashMap.newKeySet();

    /** @param failed counts failed writes */
    PendingWrites(Counter failed, LongSupplier nanoClock) {
        this.failed = failed;
        this.warnings = LogThrottle.everyTenSeconds(nanoClock);
    }

    /** @param what description for the log */
    @SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"}) // compared by identity
    CompletionStage<Void> add(String what, Supplier<CompletionStage<Void>> write) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        unfinished.add(done);
        Stages.invoke(write).whenComplete((nothing, fault) -> {
            unfinished.remove(done);
            if (fault == null) {
                done.complete(null);
            } else {
                failed.increment();
                if (warnings.isDue()) { // without the metadata, the writes of all clients fail together
                    LOG.warn("{} not stored; {} others since the last such line", what, warnings.suppressed(), fault);
                }
                done.completeExceptionally(fault);
            }
        });
        return done;
    }

    /** Completes when all writes are finished, including those that follow from them at once. */
    public CompletionStage<Void> finished() {
        return CompletableFuture.allOf(unfinished.toArray(CompletableFuture[]::new))
                .exceptionally(fault -> null)
                .thenCompose(done -> unfinished.isEmpty() ? CompletableFuture.completedStage(null) : finished());
    }
}
