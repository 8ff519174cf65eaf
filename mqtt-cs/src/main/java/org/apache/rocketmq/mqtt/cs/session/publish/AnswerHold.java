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
 * Keeps the answers to a client's message behind its PUBACK.
 *
 * <p>A device publishes a report, and blocks until the PUBACK. The report is offered to a service before it is stored,
 * and the service's answer is offered to the device, so the answer would arrive before the PUBACK. The device's library
 * runs its handler inside the publish call. The handler publishes too, and discards the first PUBACK, so the device
 * hangs. See {@code AnswerHoldTest#anAnswerFollowsThePubAckAndHurriesTheWrite}.
 *
 * <p>A gateway cannot tell which message is an answer, so all messages to the client wait. That would slow a client
 * that streams in both directions. But such a client does not block, and only its first message can be offered. So a
 * hold begins only for a message that is published while no other awaits its PUBACK. It ends at a second message,
 * unless the first message was offered. See {@code AnswerHoldTest#aClientThatStreamsIsNotSlowed}.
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
        // At first, even a message that is not offered holds deliveries back, because it may be offered or stored at
        // any moment. If the broker takes longer, only an offered message can have an answer.
        // (AnswerHoldTest#aReportThatCannotBeStoredDoesNotStopDeliveries)
        // (AnswerHoldTest#aReportThatSubscribersHaveIsAwaitedAtASlowBroker)
        // During a failure of the cluster, the PUBACK may take very long, and deliveries go on.
        // (AnswerHoldTest#aFailureOfTheClusterEndsTheWaitForAReportThatSubscribersHave)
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
            // The write of the client's message may be waiting for a batch, which would now delay a delivery.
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
