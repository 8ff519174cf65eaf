// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/** Passes calls to a port at once, or holds them until the test lets them run or fail. Thread-safe. */
public final class PortControl {

    private final List<Held<?>> held = new ArrayList<>();
    private boolean shut;
    private boolean broken;

    private record Held<T>(Supplier<CompletionStage<T>> call, CompletableFuture<T> answer) {
        void carryOut() {
            call.get().whenComplete((value, fault) -> {
                if (fault == null) {
                    answer.complete(value);
                } else {
                    answer.completeExceptionally(fault);
                }
            });
        }
    }

    synchronized <T> CompletionStage<T> pass(Supplier<CompletionStage<T>> call) {
        if (broken) {
            return CompletableFuture.failedStage(new GatewayException(Category.RETRY, "port is away"));
        }
        if (!shut) {
            return call.get();
        }
        Held<T> next = new Held<>(call, new CompletableFuture<>());
        held.add(next);
        return next.answer();
    }

    public synchronized void shut() {
        ConformanceRun.needsFakes();
        shut = true;
    }

    /** Runs the held calls in order, and later calls at once. */
    public synchronized void open() {
        shut = false;
        while (!held.isEmpty()) {
            carryOut(0);
        }
    }

    /** Fails the held calls and all later ones. */
    public synchronized void breakDown() {
        ConformanceRun.needsFakes();
        broken = true;
        while (!held.isEmpty()) {
            fail(0);
        }
    }

    public synchronized void repair() {
        broken = false;
    }

    /** Drops the held calls without an answer, and runs later calls at once. */
    public synchronized void forget() {
        shut = false;
        held.clear();
    }

    /** Number of held calls. */
    public synchronized int size() {
        ConformanceRun.needsFakes();
        return held.size();
    }

    /** @param index 0: the oldest held call */
    public synchronized void carryOut(int index) {
        held.remove(index).carryOut();
    }

    /** Fails a held call for good. */
    public synchronized void refuse(int index) {
        held.remove(index).answer().completeExceptionally(new GatewayException(Category.REFUSED, "port refuses"));
    }

    /** @param index 0: the oldest held call */
    public synchronized void fail(int index) {
        held.remove(index).answer().completeExceptionally(new GatewayException(Category.RETRY, "port is away"));
    }
}
