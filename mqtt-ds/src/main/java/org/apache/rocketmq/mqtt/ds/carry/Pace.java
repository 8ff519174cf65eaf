// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;

/**
 * Limits what one pass costs the brokers and the metadata, and ends the pass with the duty. Each request takes a share of a
 * second, and waits until the earlier shares are over. Owned by the scheduler's thread.
 */
final class Pace {
    private static final long READS_PER_SECOND = 1_000;
    private static final long COPIES_PER_SECOND = 1_000;
    private static final long BYTES_PER_SECOND = 4 << 20;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** Time that was not used counts up to this, so that a coarse timer does not lower the rate. */
    private static final long CREDIT_NANOS = SECOND / 10;

    private final CarryContext context;
    private final BooleanSupplier hasDuty;
    private long freeAtNanos;

    Pace(CarryContext context, BooleanSupplier hasDuty) {
        this.context = context;
        this.hasDuty = hasDuty;
        this.freeAtNanos = context.host().nanos();
    }

    boolean hasDuty() {
        return hasDuty.getAsBoolean();
    }

    /** The result completes on the owner. */
    <T> CompletionStage<T> read(Supplier<CompletionStage<T>> request) {
        return after(SECOND / READS_PER_SECOND, request);
    }

    CompletionStage<Void> write(int copies, long bytes, Supplier<CompletionStage<Void>> request) {
        spend(bytes);
        return after(copies * SECOND / COPIES_PER_SECOND, request);
    }

    /** For bytes that were read. */
    void spend(long bytes) {
        freeAtNanos += bytes * SECOND / BYTES_PER_SECOND;
    }

    private <T> CompletionStage<T> after(long costNanos, Supplier<CompletionStage<T>> request) {
        long now = context.host().nanos();
        long wait = Math.max(-CREDIT_NANOS, freeAtNanos - now);
        freeAtNanos = now + wait + costNanos;
        Executor delayed = task -> context.scheduler().after(TimeUnit.NANOSECONDS.toMillis(Math.max(0, wait)), task);
        return Stages.<T>start(
                        () -> hasDuty()
                                ? request.get()
                                : Stages.failed(GatewayException.Category.RETRY, "this gateway no longer has the duty"),
                        delayed)
                .thenApplyAsync(answer -> answer, context.owner());
    }
}
