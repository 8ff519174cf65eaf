// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.Future;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles messages that a connected client does not acknowledge in time, so that they do not block the in-flight
 * window.
 *
 * <p>QoS 1: the message is stored in the client's retry queue and delivered again from there, after a delay that
 * doubles each time. After the last attempt it goes to the dead-letter queue. QoS 2: the message stays in flight,
 * because only its packet id prevents a duplicate, but no longer counts in the window.
 *
 * <p>Checks at a fixed interval. The messages of the last check time out if the client has acknowledged nothing since:
 * one to two intervals after its last acknowledgement. So a slow client that makes progress gets nothing twice. Only a
 * message that it skips, by acknowledging later ones, times out all the same, after {@value #MAX_SKIPPED_CHECKS}
 * intervals. Event loop only; ends with the session.
 */
final class AckTimeouts {

    private static final Logger LOG = LoggerFactory.getLogger(AckTimeouts.class);

    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(10);

    /** High, because a worker with several threads finishes short jobs before a long one. */
    private static final int MAX_SKIPPED_CHECKS = 10;

    private final SessionDelivery session;
    private final ClientId client;
    /** How many copies of each message this session has stored in the retry queue and not read back. */
    private final Map<Fingerprint, Integer> copies = new HashMap<>(0);

    /** Messages with copies that the client has acknowledged late. */
    private final Set<Fingerprint> acknowledged = new HashSet<>(0);

    private List<Delivery> lastCheck = List.of();
    private long acknowledgementsAtLastCheck;
    /** How many checks have found each skipped message, by packet id. */
    private Map<Integer, Integer> skipped = Map.of();

    /** When the client last acknowledged a moved message, on the clock of the event loop; null if it has not. */
    private @Nullable Long lateAckNanos;

    private @Nullable QueueSubscription retryQueue;
    private @Nullable Future<?> timer;

    /** Identifies the stored copy of a message without keeping it: 128 bits of the SHA-256 of its topic and payload. */
    record Fingerprint(long high, long low) {

        static Fingerprint of(Message message) {
            MessageDigest digest = Sha256.digest();
            digest.update(message.topic().value().getBytes(StandardCharsets.UTF_8));
            digest.update((byte) 0); // separates topic and payload: no topic contains it
            ByteBuffer sum = ByteBuffer.wrap(digest.digest(message.payload().bytes()));
            return new Fingerprint(sum.getLong(), sum.getLong());
        }
    }

    AckTimeouts(SessionDelivery session, ClientId client) {
        this.session = session;
        this.client = client;
    }

    /**
     * Continues to read the retry queue of a resumed session. Messages from before the client connected again are
     * delivered without delay.
     */
    void resume(StartPoint from, Absence absence) {
        retryQueue = session.subscribeToRetries(queue(), from, absence);
    }

    private QueueName queue() {
        return session.loop.queues.retryQueueOf(client);
    }

    /** To be called when a message is in flight. */
    void start() {
        if (timer == null && !session.isClosed() && (mayRepeat() || session.shared.exist())) {
            timer = session.loop.schedule(session.loop.settings.retryAfter(), this::check);
        }
    }

    /** MQTT 5.0 forbids to send a message again on the same connection [MQTT5-4.4.0-1]. */
    private boolean mayRepeat() {
        return !session.packets.areMqtt5();
    }

    void close() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void check() {
        timer = null;
        Inflight inflight = session.inflight();
        List<Delivery> unchanged =
                lastCheck.stream().filter(inflight::isUnchanged).toList();
        if (inflight.acknowledgements() != acknowledgementsAtLastCheck) {
            checkSkipped(unchanged.stream().filter(inflight::isSkipped).toList());
        } else if (!unchanged.isEmpty() && !mayHaveUnreadAcknowledgements()) {
            skipped = Map.of();
            unchanged.forEach(this::timedOut);
            session.shared.stall();
        }
        acknowledgementsAtLastCheck = inflight.acknowledgements();
        lastCheck = inflight.snapshot();
        if (!lastCheck.isEmpty()) {
            start();
        }
    }

    /** The gateway does not read from the client, although the client reads. */
    private boolean mayHaveUnreadAcknowledgements() {
        return !session.channel.config().isAutoRead() && session.channel.isWritable();
    }

    private void checkSkipped(List<Delivery> deliveries) {
        Map<Integer, Integer> before = skipped;
        skipped = deliveries.isEmpty() ? Map.of() : new HashMap<>();
        for (Delivery delivery : deliveries) {
            int checks = before.getOrDefault(delivery.packetId(), 0) + 1;
            if (checks < MAX_SKIPPED_CHECKS) {
                skipped.put(delivery.packetId(), checks);
            } else {
                timedOut(delivery);
            }
        }
    }

    private void timedOut(Delivery delivery) {
        boolean isOfGroup = session.shared.giveBack(delivery.packetId());
        if (isOfGroup || !mayRepeat()) {
            return;
        }
        if (delivery.qos() == Qos.EXACTLY_ONCE) {
            boolean inMemory = delivery.source() instanceof Delivery.Held;
            if (!inMemory && session.inflight().markOverdue(delivery)) {
                session.loop.meters.overdueQos2.increment();
                LOG.debug("client={} delivery={} is overdue", client, delivery);
                session.windowMoved();
            }
        } else if (session.inflight().canMove()) {
            moveToRetryQueue(delivery);
        }
    }

    private void moveToRetryQueue(Delivery delivery) {
        subscribeToRetryQueue();
        if (delivery.source() instanceof Delivery.Queued queued) {
            PortCall.call(
                    session.channel,
                    () -> session.loop.queues.read(queued),
                    found -> found.ifPresentOrElse(
                            stored -> store(delivery, stored.message(), stored.attempts() + 1),
                            () -> expired(delivery)),
                    fault -> LOG.debug("client={} delivery={} cannot be read", client, delivery, fault));
        } else {
            store(delivery, ((Delivery.Held) delivery.source()).message(), 1);
        }
    }

    private void expired(Delivery delivery) {
        if (!session.isClosed() && session.inflight().isUnchanged(delivery)) {
            session.expired(delivery);
        }
    }

    private void store(Delivery delivery, Message message, int attempt) {
        if (session.isClosed() || !session.inflight().isUnchanged(delivery)) {
            return;
        }
        RetryStore store = session.loop.retries;
        boolean last = attempt >= session.loop.settings.maxAttempts();
        PortCall.call(
                session.channel,
                () -> last
                        ? store.bury(client, message, "not acknowledged, sent " + attempt + " times")
                        : store.setAside(client, message, attempt),
                nothing -> {
                    if (last) {
                        session.loop.meters.deadLetters.increment();
                        LOG.warn(
                                "client={} topic={} not acknowledged, sent {} times: moved to the dead-letter queue",
                                client,
                                message.topic(),
                                attempt);
                    } else {
                        session.loop.meters.movedToRetryQueue.increment();
                    }
                    stored(delivery, message, !last);
                },
                fault -> LOG.debug(
                        "client={} delivery={} not moved to the retry queue, tried again later",
                        client,
                        delivery,
                        fault));
    }

    private void stored(Delivery delivery, Message message, boolean inRetryQueue) {
        if (session.isClosed()) {
            return;
        }
        Fingerprint fingerprint = Fingerprint.of(message);
        if (inRetryQueue) {
            copies.merge(fingerprint, 1, Integer::sum);
        }
        if (!session.inflight().move(delivery, fingerprint)) {
            acknowledgedLate(fingerprint); // while the message was being stored
            return;
        }
        session.completed(delivery.packetId());
    }

    private void subscribeToRetryQueue() {
        if (retryQueue != null) {
            return;
        }
        StartPoint from = session.loop.queues.recentPoint();
        retryQueue = session.subscribeToRetries(queue(), from, null);
        if (session.writer != null) {
            session.writer.queueStarted(queue(), from);
        }
    }

    /** The client has acknowledged a message that was moved to the retry queue: its copy is not delivered. */
    void acknowledgedLate(Fingerprint fingerprint) {
        lateAckNanos = session.loop.executor.ticker().nanoTime();
        if (copies.containsKey(fingerprint)) {
            acknowledged.add(fingerprint);
        }
    }

    /**
     * Whether the client has acknowledged the message of this copy. To be called once for each copy that the retry
     * queue returns.
     */
    boolean isAcknowledged(StoredMessage copy) {
        if (copies.isEmpty()) {
            return false; // the copy is from an earlier connection
        }
        Fingerprint fingerprint = Fingerprint.of(copy.message());
        boolean isLast = copies.computeIfPresent(fingerprint, (key, count) -> count == 1 ? null : count - 1) == null;
        boolean isAcknowledged = acknowledged.contains(fingerprint);
        if (isLast || isAcknowledged) {
            acknowledged.remove(fingerprint);
        }
        return isAcknowledged;
    }

    /** How long all copies wait because the client works through their originals after a pause. */
    Duration catchUpDelay() {
        if (lateAckNanos == null || !session.inflight().hasMoved()) {
            return Duration.ZERO;
        }
        Duration left = session.loop
                .settings
                .retryAfter()
                .minusNanos(session.loop.executor.ticker().nanoTime() - lateAckNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** How long a copy must still wait in the retry queue. */
    Duration retryDelay(StoredMessage copy) {
        Duration delay = session.loop.settings.retryAfter();
        for (int i = 1; i < copy.attempts() && delay.compareTo(MAX_RETRY_DELAY) < 0; i++) {
            delay = delay.multipliedBy(2);
        }
        long waited = Math.max(0, System.currentTimeMillis() - copy.storedAtMillis());
        return waited >= delay.toMillis() ? Duration.ZERO : delay.minusMillis(waited);
    }
}
