// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.Carried;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Outlet;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.memory.CachedMessage;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;

/** What all parts of the delivery to one session use. It refers to none of them. Event loop only. */
final class DeliveryContext {

    final EventLoopDelivery loop;
    final DeliveryMeters meters;
    final SessionOwner owner;
    final Receiver receiver;
    final SessionWriter writer;
    final SessionOutput output;
    final Omissions omissions;
    final ReceiptReporter receipts;

    DeliveryContext(
            EventLoopDelivery loop, SessionOwner owner, Outlet outlet, Receiver receiver, SessionWriter writer) {

        this.loop = loop;
        this.meters = loop.meters;
        this.owner = owner;
        this.receiver = receiver;
        this.writer = writer;
        this.receipts = new ReceiptReporter(loop.queues, loop.receipts, receiver);
        this.output = new SessionOutput(loop, owner, outlet, receiver, writer, receipts);
        this.omissions = new Omissions(loop, outlet, receiver);
    }

    /** Whether the session has ended. */
    boolean isClosed() {
        return output.isClosed();
    }

    /** See {@link PortCall#call}. */
    <T> void call(Supplier<CompletionStage<T>> port, Consumer<? super T> onSuccess, Consumer<Throwable> onFailure) {
        PortCall.call(owner, port, onSuccess, onFailure);
    }

    /** See {@link CachedMessage#read}. */
    void reread(CachedMessage evicted, Runnable then) {
        evicted.read(loop.executor, () -> !isClosed(), () -> PortCall.run(then, owner));
    }

    /** For a {@link Carried} copy in flight, the same delivery with the queue in which its original has waited. */
    static Delivery withOrigin(Delivery delivery, StoredMessage stored) {
        Carried carried = stored.carried();
        return carried != null && delivery.source() instanceof Delivery.Queued copy
                ? new Delivery(
                        delivery.packetId(),
                        delivery.qos(),
                        delivery.released(),
                        new Delivery.Queued(carried.origins().getFirst(), copy.broker(), copy.offset(), copy.place()))
                : delivery;
    }

    /** Runs a task after the present one of the event loop. Safe for any thread. */
    void execute(Runnable task) {
        PortCall.execute(loop.executor, () -> PortCall.run(task, owner));
    }

    Future<?> schedule(Duration delay, Runnable task) {
        return loop.executor.schedule(() -> PortCall.run(task, owner), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Whether the rules forbid to repeat a message in flight, which is counted. A message to this client alone needs no
     * rule. A dead letter in the same queue has attempts, and needs a rule.
     * See {@code QueueDeliveryTest#aMessageInFlightToTheClientAloneNeedsNoRuleButADeadLetterDoes}.
     */
    boolean isDenied(Delivery delivery, StoredMessage stored) {
        boolean isDirect = stored.attempts() == 0
                && withOrigin(delivery, stored).source() instanceof Delivery.Queued queued
                && queued.queue().equals(loop.queues.peerQueueOf(receiver.id()));
        if (isDirect
                || omissions.mayRepeat(stored.message(), delivery.qos(), ReplayFilter.isSourceOf(delivery.source()))) {
            return false;
        }
        omissions.count(Omission.DENIED, 1);
        omissions.trace(stored.message(), Omission.DENIED);
        return true;
    }
}
