// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.Ack;
import org.apache.rocketmq.mqtt.cs.codec.PacketType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the in-flight messages of a resumed session again, in the order in which they were first sent [MQTT-4.4.0-1]
 * [MQTT-4.6.0-1], before any new message. A message that cannot be read at the first attempt is retried later and does
 * not delay the others. If the client accepts fewer messages than were in flight, the rest waits for acknowledgements,
 * and new messages of QoS 1 and 2 wait behind it.
 *
 * <p>Event loop only; done when all messages are sent or the session ends.
 */
final class InflightResender {

    private static final Logger LOG = LoggerFactory.getLogger(InflightResender.class);

    private final SessionDelivery session;
    /** Messages that are not sent again yet. */
    private final List<Delivery> pending = new ArrayList<>();
    /** Answers of the store by packet id. Empty if the broker has deleted the message. */
    private final Map<Integer, Optional<Message>> found = new HashMap<>();

    /** How many copies of retained messages were sent again, by topic, if several subscriptions match it. */
    private final Map<TopicName, Integer> copies = new HashMap<>(0);
    /** How many messages may be sent before the client acknowledges one [MQTT5-3.3.4-9]. */
    private final int window;

    private int reads;
    private boolean sending;
    private boolean waitsForRetry;
    private boolean waitsForWindow;
    /** Called once, when every message that could be read was sent, or the window is full. */
    private @Nullable Runnable onFirstAttempt;

    private Duration retryDelay;

    InflightResender(SessionDelivery session, int window) {
        this.session = session;
        this.window = window;
        this.retryDelay = session.loop.settings.retryMin();
    }

    /** @param onDone called once, when every message that could be read was sent, or the window is full */
    void start(List<Delivery> deliveries, Runnable onDone) {
        onFirstAttempt = onDone;
        for (Delivery delivery : deliveries) {
            if (delivery.released()) { // in the order of their PUBRECs [MQTT-4.6.0-4]
                Ack pubRel = new Ack(PacketType.PUBREL, delivery.packetId()); // has the same format in all versions
                session.output.send(pubRel.encode(session.channel.alloc(), Dialect.V3_1_1));
            } else {
                pending.add(delivery);
            }
        }
        session.channel.flush();
        readAll();
    }

    private void readAll() {
        reads = pending.size();
        if (reads == 0) {
            sendRead();
            return;
        }
        for (Delivery delivery : List.copyOf(pending)) {
            PortCall.call(
                    session.channel,
                    () -> read(delivery),
                    message -> {
                        found.put(delivery.packetId(), message);
                        readDone();
                    },
                    fault -> {
                        LOG.debug("delivery={} cannot be read yet", delivery, fault);
                        readDone();
                    });
        }
    }

    private CompletionStage<Optional<Message>> read(Delivery delivery) {
        if (delivery.source() instanceof Delivery.Queued queued) {
            return session.loop.queues.read(queued).thenApply(stored -> stored.map(StoredMessage::message));
        }
        return CompletableFuture.completedStage(Optional.of(((Delivery.Held) delivery.source()).message()));
    }

    private void readDone() {
        if (--reads == 0 && !session.isClosed()) {
            sendRead();
        }
    }

    /** The client has acknowledged a message. */
    void windowMoved() {
        if (waitsForWindow && !sending) {
            sendRead();
        } else if (!sending) {
            pending.removeIf(this::isAcknowledged);
        }
    }

    /** How many messages are not sent again yet, for example because they cannot be read. */
    int unsent() {
        return pending.size();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task is never cancelled
    private void sendRead() {
        sending = true;
        waitsForWindow = false;
        pending.removeIf(this::isAcknowledged);
        for (Delivery delivery : List.copyOf(pending)) {
            Optional<Message> message = found.get(delivery.packetId());
            if (message == null) {
                continue; // it could not be read
            }
            if (session.inflight().size() - pending.size() >= window) {
                waitsForWindow = true;
                break;
            }
            pending.remove(delivery);
            found.remove(delivery.packetId());
            if (session.inflight().isUnchanged(delivery)) {
                message.ifPresentOrElse(known -> send(delivery, known), () -> session.expired(delivery));
            }
        }
        sending = false;
        session.channel.flush();
        Runnable then = onFirstAttempt;
        onFirstAttempt = null;
        if (then != null) {
            then.run(); // also with a full window: messages of QoS 0 do not need it
        }
        if (!pending.isEmpty() && !waitsForWindow && !waitsForRetry) {
            waitsForRetry = true;
            session.loop.meters.readRetries.increment();
            session.loop.schedule(retryDelay, () -> {
                waitsForRetry = false;
                if (!session.isClosed()) {
                    readAll();
                }
            });
            retryDelay = session.loop.nextRetry(retryDelay);
        }
    }

    /** The client may acknowledge what it received on its last connection. */
    private boolean isAcknowledged(Delivery delivery) {
        boolean isAcknowledged = !session.inflight().isUnchanged(delivery);
        if (isAcknowledged) {
            found.remove(delivery.packetId());
        }
        return isAcknowledged;
    }

    private void send(Delivery delivery, Message message) {
        session.loop.meters.redelivered.increment();
        Object packet = session.packets.again(delivery, message, optionsFor(delivery, message));
        if (packet == null) {
            session.packets.traceOmission(message, Omission.LARGER_THAN_ACCEPTED);
            session.packets.notRepeated(delivery);
            session.inflight().remove(delivery.packetId());
            session.completed(delivery.packetId());
        } else {
            session.output.send(packet);
        }
    }

    /**
     * The options of the subscriptions for which a message was sent. Several subscriptions may have sent copies of a
     * retained message: then each copy gets the options of another one [MQTT5-3.3.4-5].
     */
    private List<SubscriptionOptions> optionsFor(Delivery delivery, Message message) {
        List<QueueSubscription> sources = session.subscriptions.stream()
                .filter(subscription -> subscription.isSourceOf(delivery))
                .toList();
        if (sources.isEmpty()) {
            return List.of();
        }
        int copy = sources.size() == 1 ? 0 : copies.merge(message.topic(), 1, Integer::sum) - 1;
        QueueSubscription source = sources.get(copy % sources.size());
        // the positions of a resumed session are behind its messages in flight
        return source.optionsWith(
                delivery.source() instanceof Delivery.Queued queued
                        ? session.overlapping(source, message, Long.MAX_VALUE, queued.broker())
                        : List.of());
    }
}
