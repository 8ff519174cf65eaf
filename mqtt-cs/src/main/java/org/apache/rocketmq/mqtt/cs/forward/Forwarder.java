// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.forward;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.forward.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.port.Duties.Duty;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link ForwardSession} running while this node holds the duty of a forward, and the forward exists. Its event
 * loop owns the state; the methods hand over.
 */
final class Forwarder implements Duty {
    private static final long RESTART_MILLIS = 1_000;

    private final GroupServices loop;
    private final Function<Forward, ForwardTarget> targets;
    private final Function<Forward, CompletionStage<Boolean>> isCurrent;
    private volatile @Nullable Forward wanted;
    private boolean holdsDuty;
    private volatile @Nullable ForwardSession session;

    Forwarder(
            GroupServices loop,
            Function<Forward, ForwardTarget> targets,
            Function<Forward, CompletionStage<Boolean>> isCurrent) {
        this.loop = loop;
        this.targets = targets;
        this.isCurrent = isCurrent;
    }

    /**
     * @param forward null if the gateway stops, or the tenant is suspended. The stored session keeps the messages
     * @return completes when no earlier version runs
     */
    CompletionStage<Void> use(@Nullable Forward forward) {
        wanted = forward;
        return Stages.start(this::update, loop.executor());
    }

    /** Does not wait for the present request, since no later session could repeat it. */
    CompletionStage<Void> delete() {
        wanted = null;
        return Stages.start(
                () -> {
                    ForwardSession present = session;
                    if (present != null) {
                        present.abort();
                    }
                    return CompletableFuture.completedStage(null);
                },
                loop.executor());
    }

    @Override
    public void begin(BooleanSupplier sure) {
        PortCall.execute(loop.executor(), () -> {
            holdsDuty = true;
            var _ = update();
        });
    }

    /** The claim of the session fences this node, whatever it believes about its duty. */
    @Override
    public CompletionStage<Void> end() {
        if (loop.executor().isShuttingDown()) {
            return CompletableFuture.completedStage(null);
        }
        return Stages.start(
                () -> {
                    holdsDuty = false;
                    return update();
                },
                loop.executor());
    }

    private CompletionStage<Void> update() {
        Forward forward = holdsDuty ? wanted : null;
        ForwardSession present = session;
        if (present != null && !present.forward.equals(forward)) {
            return present.stop();
        }
        if (present == null && forward != null) {
            ForwardSession started = new ForwardSession(
                    forward, targets.apply(forward), loop, () -> isCurrent.apply(forward), this::ended);
            session = started;
            started.start();
        }
        return CompletableFuture.completedStage(null);
    }

    private void ended(boolean hasFailed) {
        session = null;
        if (!loop.executor().isShuttingDown()) {
            Timers.after(loop.executor(), hasFailed ? RESTART_MILLIS : 0, this::update);
        }
    }

    CompletionStage<Void> storeProgress() {
        ForwardSession present = session;
        return present == null
                ? CompletableFuture.completedStage(null)
                : Stages.start(present::storeProgress, loop.executor());
    }

    CompletableFuture<Optional<Forwarding.Status>> status() {
        ForwardSession present = session;
        return present == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.supplyAsync(present::status, loop.executor());
    }
}
