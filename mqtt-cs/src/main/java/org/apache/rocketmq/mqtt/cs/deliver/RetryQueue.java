// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.cs.deliver.AckTimeouts.Wait;
import org.apache.rocketmq.mqtt.cs.deliver.memory.DeliveryMemory;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Fingerprint;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages of QoS 1 again that a connected client does not acknowledge. Those that it has skipped move to its retry
 * queue. They are delivered from there, after a delay that doubles each time, unless the client acknowledges them late.
 * Others are repeated with their packet ids. After the last attempt a message goes to the dead-letter queue. Event loop
 * only; ends with the session.
 */
final class RetryQueue {
    /** A session stores so many. A copy that was never stored stays until its message is moved again. */
    private static final int MOST_UNWANTED = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(RetryQueue.class);

    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(10);

    private final DeliveryContext context;
    private final ClientId client;
    private final Inflight inflight;
    private final Runnable beforeStore;
    private final IntConsumer onMoved;
    private final BiConsumer<Delivery, Omission> onDropped;

    /** The messages that have copies. */
    private final Map<Fingerprint, Copies> copies = new LinkedHashMap<>(0);

    /** When the client last acknowledged a moved message, on the clock of the event loop; null if it has not. */
    private @Nullable Long lateAckNanos;

    private int storing;
    private boolean repeating;

    /** One for each broker with copies. */
    private final List<Runnable> lateAckListeners = new ArrayList<>(0);

    /** Counts the copies of one message. */
    private static final class Copies {
        int moving; // on their way to the retry queue
        int stored; // by this connection, and not read back
        int acknowledged; // of the stored ones: the client has acknowledged the message late
        int inherited; // unwanted copies of earlier connections; some may never have been stored

        int unwanted() {
            return acknowledged + inherited;
        }
    }

    /**
     * @param onMoved gets the packet id of a message that has left the window
     * @param onDropped gets a message in flight that the broker has deleted, or that the rules deny now
     */
    RetryQueue(
            DeliveryContext context,
            Inflight inflight,
            Runnable beforeStore,
            IntConsumer onMoved,
            BiConsumer<Delivery, Omission> onDropped) {
        this.context = context;
        this.client = context.receiver.id();
        this.inflight = inflight;
        this.beforeStore = beforeStore;
        this.onMoved = onMoved;
        this.onDropped = onDropped;
    }

    void move(Wait wait) {
        read(
                wait.delivery,
                stored -> {
                    if (context.omissions.mayRepeat(stored.message(), wait.delivery.qos(), false)) {
                        store(wait, stored);
                    } else if (wait.isRepeatDue()) {
                        // The message is allowed only because it is addressed to this client. Its copy in the retry
                        // queue would not show that, and be denied. So it is repeated with its packet id
                        // (QueueDeliveryTest#aSkippedMessageToTheClientAloneIsRepeatedWithItsPacketId).
                        sendAgain(wait, stored);
                    }
                },
                () -> {});
    }

    private static int attempts(Wait wait, StoredMessage stored) {
        return stored.attempts() + 1 + wait.repeats;
    }

    /** Sends messages again in their order, while the client takes them. The others time out again. */
    void repeat(List<Wait> late) {
        if (!repeating) {
            repeatNext(late.iterator());
        }
    }

    private void repeatNext(Iterator<Wait> rest) {
        repeating = rest.hasNext() && !context.isClosed() && context.output.isWritable() && !context.output.isWaiting();
        if (repeating) {
            Wait wait = rest.next();
            read(
                    wait.delivery,
                    stored -> {
                        sendAgain(wait, stored);
                        context.execute(() -> repeatNext(rest));
                    },
                    () -> repeating = false);
        }
    }

    private void sendAgain(Wait wait, StoredMessage stored) {
        Message message = stored.message();
        boolean hasExpired = message.properties().isExpired(context.loop.host.millis())
                || context.omissions.isTooOld(message, stored.storedAtMillis());
        if (hasExpired || attempts(wait, stored) >= context.loop.settings.maxAttempts()) {
            if (wait.isStillIgnored() && inflight.canMove()) { // the retry queue drops and reports an expired message
                store(wait, stored);
            }
        } else if (!context.isClosed() && inflight.isUnchanged(wait.delivery)) {
            wait.repeated();
            context.output.repeat(OutgoingMessage.repeated(message, stored.storedAtMillis(), wait.delivery, List.of()));
            context.output.flush();
        }
    }

    private void read(Delivery delivery, Consumer<StoredMessage> onFound, Runnable otherwise) {
        context.call(
                () -> context.loop.cache.read(delivery.source()),
                found -> {
                    if (found.isEmpty()) {
                        expired(delivery);
                        otherwise.run();
                    } else if (!context.isClosed()
                            && inflight.isUnchanged(delivery)
                            && context.isDenied(delivery, found.get())) {
                        onDropped.accept(delivery, Omission.DENIED);
                        otherwise.run();
                    } else {
                        onFound.accept(found.get());
                    }
                },
                fault -> {
                    LOG.debug("client={} delivery={} cannot be read", client, delivery, fault);
                    otherwise.run();
                });
    }

    private void expired(Delivery delivery) {
        if (!context.isClosed() && inflight.isUnchanged(delivery)) {
            context.meters.gone(delivery.source()).increment();
            onDropped.accept(delivery, Omission.NOT_REPEATED);
        }
    }

    private void store(Wait wait, StoredMessage stored) {
        Delivery delivery = wait.delivery;
        Message message = stored.message();
        int attempt = attempts(wait, stored);
        boolean last = attempt >= context.loop.settings.maxAttempts();
        // The client may have acknowledged the message while it was read. A dead letter is final, so a link that is
        // only dead must not cause it (AckTimeoutsTest#aLinkThatDiesJustAfterASkipMakesNoDeadLetter).
        if (context.isClosed() || !inflight.isUnchanged(delivery) || (last && !wait.isStillIgnored())) {
            return;
        }
        RetryStore store = context.loop.retries;
        beforeStore.run();
        storing++;
        Fingerprint fingerprint = Fingerprint.of(message);
        if (!last) {
            change(fingerprint, its -> {
                its.moving++;
                // The last connection has left a copy of this message as unwanted, but its write may have failed. That
                // note would then hide the new copy, and the message would be lost
                // (AckTimeoutsTest#aCopyThatWasNeverStoredHidesNoLaterOne).
                its.inherited = 0;
            });
        }
        Runnable finished = () -> {
            storing--;
            if (!last) {
                change(fingerprint, its -> its.moving--);
            }
        };
        context.call(
                () -> last
                        ? store.bury(client, message, "not acknowledged, sent " + attempt + " times")
                        : store.setAside(
                                client, context.loop.limits.forCopy(message, stored.storedAtMillis()), attempt),
                nothing -> {
                    finished.run();
                    if (last) {
                        context.meters.deadLetters.increment();
                        context.receipts.report(message, Receipts.Outcome.DEAD_LETTER);
                        LOG.warn(
                                "client={} topic={} not acknowledged, sent {} times: moved to the dead-letter queue",
                                client,
                                message.topic(),
                                attempt);
                    } else {
                        context.meters.movedToRetryQueue.increment();
                    }
                    stored(delivery, fingerprint, !last);
                },
                fault -> {
                    finished.run();
                    LOG.debug(
                            "client={} delivery={} not moved to the retry queue, tried again later",
                            client,
                            delivery,
                            fault);
                });
    }

    boolean isStoring() {
        return storing > 0;
    }

    private void stored(Delivery delivery, Fingerprint fingerprint, boolean inRetryQueue) {
        if (context.isClosed()) {
            return;
        }
        if (inRetryQueue) {
            change(fingerprint, its -> its.stored++);
        }
        if (!inflight.move(delivery, fingerprint)) {
            // The client has acknowledged the message while its copy was being stored. The copy would bring it again
            // (AckTimeoutsTest#skipsTheCopyOfAMessageThatWasAcknowledgedWhileTheCopyWasStored).
            acknowledgedLate(fingerprint);
            return;
        }
        onMoved.accept(delivery.packetId());
    }

    /** Handles a PUBACK. Returns false if its packet id is not that of a moved message. */
    boolean acknowledgeLate(int packetId) {
        Fingerprint moved = inflight.removeMoved(packetId);
        if (moved != null) {
            context.meters.lateAcks.increment();
            acknowledgedLate(moved);
        }
        return moved != null;
    }

    /** The client has acknowledged a message that was moved to the retry queue: its copy is not delivered. */
    private void acknowledgedLate(Fingerprint fingerprint) {
        lateAckNanos = context.loop.executor.ticker().nanoTime();
        Copies its = copies.get(fingerprint);
        // If the copy has been delivered already, a note would hide the copy of a later equal message
        // (AckTimeoutsTest#aLateAcknowledgementAfterTheCopyHidesNoLaterCopy).
        if (its != null && its.stored > its.acknowledged) {
            its.acknowledged++;
            lateAckListeners.forEach(Runnable::run);
        }
    }

    /** The listener is called when a copy has become {@linkplain #isUnwanted unwanted}. */
    void onLateAck(Runnable listener) {
        lateAckListeners.add(listener);
    }

    /** Whether the client has acknowledged the message of a copy. */
    boolean isUnwanted(Fingerprint copy) {
        Copies its = copies.get(copy);
        return its != null && its.unwanted() > 0;
    }

    /**
     * Forgets a copy, and returns whether the client has acknowledged its message. To be called once for each copy that
     * the retry queue returns.
     */
    boolean take(StoredMessage copy) {
        if (copies.isEmpty()) {
            return false; // the copy is from an earlier connection
        }
        return remove(Fingerprint.of(copy.message()));
    }

    /** Forgets one copy. Returns whether the client has acknowledged its message. */
    boolean remove(Fingerprint fingerprint) {
        boolean isUnwanted = isUnwanted(fingerprint);
        change(fingerprint, its -> {
            its.stored = Math.max(0, its.stored - 1);
            if (its.acknowledged > 0) {
                its.acknowledged--;
            } else if (its.inherited > 0) {
                its.inherited--;
            }
        });
        return isUnwanted;
    }

    private void change(Fingerprint fingerprint, Consumer<Copies> change) {
        Copies its = copies.computeIfAbsent(fingerprint, first -> new Copies());
        change.accept(its);
        if (its.moving + its.stored + its.unwanted() == 0) {
            copies.remove(fingerprint);
        }
    }

    /** For the next connection. The message of a copy that is still on its way is acknowledged, or stays in flight. */
    Stream<SessionChange> unwanted() {
        List<SessionChange> counts = new ArrayList<>();
        copies.forEach((copy, its) -> {
            if (its.moving + its.unwanted() > 0 && counts.size() < MOST_UNWANTED) {
                counts.add(SessionField.UNWANTED_COPIES.put(copy.text(), (long) its.moving + its.unwanted()));
            }
        });
        return counts.stream();
    }

    void inherit(Map<String, Long> earlier) {
        earlier.forEach((copy, count) -> change(Fingerprint.parse(copy), its -> its.inherited += count.intValue()));
    }

    /**
     * How long all copies wait because the client works through their originals after a pause.
     * See {@code AckTimeoutsTest#aCopyWaitsWhileTheClientAcknowledgesOtherMovedMessages}.
     */
    Duration catchUpDelay() {
        if (lateAckNanos == null || !inflight.hasMoved()) {
            return Duration.ZERO;
        }
        Duration left = context.loop
                .settings
                .retryAfter()
                .minusNanos(context.loop.executor.ticker().nanoTime() - lateAckNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** How long a copy must still wait in the retry queue. */
    Duration retryDelay(StoredMessage copy) {
        Duration delay = context.loop.settings.retryAfter();
        for (int i = 1; i < copy.attempts() && delay.compareTo(MAX_RETRY_DELAY) < 0; i++) {
            delay = delay.multipliedBy(2);
        }
        long waited = Math.max(0, context.loop.host.millis() - copy.storedAtMillis());
        return waited >= delay.toMillis() ? Duration.ZERO : delay.minusMillis(waited);
    }

    DeliveryMemory.Retries memory() {
        return new DeliveryMemory.Retries(each(its -> its.stored), each(its -> its.acknowledged));
    }

    private List<Fingerprint> each(ToIntFunction<Copies> count) {
        List<Fingerprint> all = new ArrayList<>();
        copies.forEach((copy, its) -> all.addAll(Collections.nCopies(count.applyAsInt(its), copy)));
        return all;
    }

    void restore(DeliveryMemory.Retries memory) {
        memory.copies().forEach(copy -> change(copy, its -> its.stored++));
        memory.acknowledged().forEach(copy -> change(copy, its -> its.acknowledged++));
    }
}
