// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the asynchronous interfaces of {@code common.port} and continues on the event loop of the caller. */
public final class PortCall {

    private static final Logger LOG = LoggerFactory.getLogger(PortCall.class);

    private PortCall() {}

    /**
     * Calls a port and runs one of the callbacks on the owner's event loop. If the result is available at once, the
     * callback runs before this method returns, so the caller must update its own state first. An exception from the
     * port counts as a failed result. An exception from a callback goes to {@link SessionOwner#fail}. If the event loop
     * has ended, no callback runs.
     */
    public static <T> void call(
            SessionOwner owner,
            Supplier<CompletionStage<T>> call,
            Consumer<? super T> onSuccess,
            Consumer<Throwable> onFailure) {
        EventExecutor loop = owner.executor();
        assert loop.inEventLoop();
        Stages.invoke(call).whenComplete((value, fault) -> {
            Runnable answer = () -> {
                if (fault == null) {
                    onSuccess.accept(value);
                } else {
                    onFailure.accept(Stages.causeOf(fault));
                }
            };
            if (loop.inEventLoop()) {
                run(answer, owner);
            } else {
                execute(loop, () -> run(answer, owner));
            }
        });
    }

    /** Calls a port for a connection. An exception from a callback goes to its pipeline. */
    public static <T> void call(
            Channel channel,
            Supplier<CompletionStage<T>> call,
            Consumer<? super T> onSuccess,
            Consumer<Throwable> onFailure) {
        call(new ChannelOwner(channel), call, onSuccess, onFailure);
    }

    /** Runs a task for one session. An exception, a bug in the gateway, ends this session alone. */
    public static void run(Runnable task, SessionOwner owner) {
        try {
            task.run();
        } catch (RuntimeException e) {
            owner.fail(e);
        }
    }

    /** Runs a task on the event loop after its current task. Does nothing if the event loop has ended. */
    public static void execute(EventExecutor loop, Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("event loop has ended, task={} dropped", task, e);
        }
    }
}
