// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.AbsentSessions;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.send.CarriedWriter;

/**
 * What the parts of the {@link Carrier} need.
 *
 * @param readers open a light queue at a broker, and never create it
 * @param writable the brokers that may get new messages
 */
public record CarryContext(
        Cluster cluster,
        BiFunction<QueueName, Broker, QueueReader> readers,
        Supplier<List<Broker>> writable,
        BacklogCounter counter,
        CarriedWriter writer,
        ClientDirectory clients,
        AbsentSessions sessions,
        Supplier<BacklogLimits> limits,
        Scheduler scheduler,
        Meters meters) {
    /** So many sessions are checked or copied at a time. Each may have some megabytes in memory. */
    private static final int AT_ONCE = 4;

    Executor owner() {
        return task -> scheduler.after(0, task);
    }

    Meters.Counter checked() {
        return meters.counter("mqtt_backlogs_checked");
    }

    Meters.Counter carried() {
        return meters.counter("mqtt_backlogs_carried");
    }

    Meters.Counter copies() {
        return meters.counter("mqtt_backlogs_carried_messages");
    }

    Host host() {
        return cluster.host();
    }

    /** Runs an action for each element on the owner, a few at a time. */
    <T> CompletionStage<Void> forEach(List<T> all, Function<T, CompletionStage<?>> action) {
        Iterator<T> rest = all.iterator();
        return Stages.all(IntStream.range(0, AT_ONCE)
                .mapToObj(worker -> repeat(rest::hasNext, () -> action.apply(rest.next())))
                .toList());
    }

    /** Like {@link #forEach}, one after the other. */
    <T> CompletionStage<Void> inTurn(Collection<T> all, Function<T, CompletionStage<?>> action) {
        Iterator<T> rest = all.iterator();
        return repeat(rest::hasNext, () -> action.apply(rest.next()));
    }

    /** A loop on the owner. Ends with the first failure. */
    CompletionStage<Void> repeat(BooleanSupplier goesOn, Supplier<CompletionStage<?>> step) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        owner().execute(() -> repeat(goesOn, step, done));
        return done;
    }

    private void repeat(BooleanSupplier goesOn, Supplier<CompletionStage<?>> step, CompletableFuture<Void> done) {
        CompletionStage<Boolean> hasStepped = Stages.invoke(() ->
                goesOn.getAsBoolean() ? step.get().thenApply(result -> true) : CompletableFuture.completedStage(false));
        var _ = hasStepped.whenComplete((isOpen, fault) -> {
            if (fault == null && isOpen) {
                owner().execute(() -> repeat(goesOn, step, done));
            } else {
                Stages.complete(done, fault);
            }
        });
    }
}
