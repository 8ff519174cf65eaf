// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.AwaitedAck;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the answers to a client's message behind its PUBACK. A device publishes a report, and blocks until the PUBACK. A
 * service gets the report before it is stored, and its answer takes the same shortcut. The device's library runs the handler
 * inside its publish call; the handler publishes too, and discards the first PUBACK, so the device hangs.
 *
 * <p>No gateway can tell an answer, so all messages wait. That would slow a client that streams in both directions. Such a
 * client does not block, and only the first of its messages can take the shortcut. So only a message that is published
 * while no other awaits its PUBACK has a hold, and the hold ends at a second message unless it took the shortcut.
 *
 * <p>Event loop only; ends with the PUBACK.
 */
final class AnswerHold implements AwaitedAck {

    /** After this time, a message that is not stored holds nothing back, unless subscribers have it. */
    static final Duration PATIENCE = Duration.ofSeconds(1);

    private final ClientConnection connection;
    private final PublishHistory history;
    private final BooleanSupplier brokersAnswer;
    private final long begunAtNanos;
    private final List<Runnable> waiting = new ArrayList<>(0);

    /** Null while nothing waits. */
    private @Nullable Future<?> check;

    private boolean isOnlyMessage = true;
    private boolean hasEnded;

    /** @param brokersAnswer false during a failure, which must not stop the deliveries to the client */
    AnswerHold(ClientConnection connection, PublishHistory history, BooleanSupplier brokersAnswer) {
        this.connection = connection;
        this.history = history;
        this.brokersAnswer = brokersAnswer;
        this.begunAtNanos = now();
    }

    /** The client publishes a further message of QoS 1. */
    void followed() {
        isOnlyMessage = false;
    }

    @Override
    public boolean holdsBack() {
        if (hasEnded) {
            return false;
        }
        return nanosOfPatience() > 0
                ? isOnlyMessage || history.isOffered()
                : history.isOffered() && brokersAnswer.getAsBoolean();
    }

    @Override
    public void hurry() {
        if (!hasEnded) {
            history.hurry();
        }
    }

    @Override
    public void after(Runnable task) {
        if (!holdsBack()) {
            task.run();
            return;
        }
        waiting.add(task);
        if (check == null) {
            hurry();
            checkLater();
        }
    }

    private void checkLater() {
        long left = nanosOfPatience();
        check = connection.schedule(
                () -> {
                    if (holdsBack()) {
                        checkLater();
                    } else {
                        end();
                    }
                },
                left > 0 ? Duration.ofNanos(left) : PATIENCE);
    }

    /** The message has its answer, or gets none. */
    void end() {
        hasEnded = true;
        Timers.cancel(check);
        List<Runnable> tasks = List.copyOf(waiting);
        waiting.clear();
        tasks.forEach(Runnable::run);
    }

    private long nanosOfPatience() {
        return begunAtNanos + PATIENCE.toNanos() - now();
    }

    private long now() {
        return connection.executor().ticker().nanoTime();
    }
}
