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
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.Receipts;
import org.apache.rocketmq.mqtt.common.internal.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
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

    private final DeliveryContext context;
    private final Inflight inflight;
    private final Options options;
    private final Consumer<Delivery> onDropped;
    /** Messages that are not sent again yet. */
    private final List<Delivery> pending = new ArrayList<>();
    /** Answers of the store by packet id. Empty if the broker has deleted the message. */
    private final Map<Integer, Optional<StoredMessage>> found = new HashMap<>();

    /** How many messages may be sent before the client acknowledges one [MQTT5-3.3.4-9]. */
    private final int window;

    private int reads;
    private boolean sending;
    private boolean waitsForRetry;
    private boolean waitsForWindow;
    /** Called once, when every message that could be read was sent, or the window is full. */
    private @Nullable Runnable onFirstAttempt;

    private Duration retryDelay;

    interface Options {
        /** The message as its subscription shows it. Called once for each message, in their order. */
        Message shown(Delivery delivery, StoredMessage stored);

        /** The options of the subscriptions for which a message was sent. Called once for each message. */
        List<SubscriptionOptions> of(Delivery delivery, Message message);
    }

    /** @param onDropped gets a message that the broker has deleted, or that is too large for this connection */
    InflightResender(DeliveryContext context, Inflight inflight, Options options, Consumer<Delivery> onDropped) {
        this.context = context;
        this.inflight = inflight;
        this.options = options;
        this.onDropped = onDropped;
        this.window = context.receiver.limitsResends() ? context.receiver.window() : Integer.MAX_VALUE;
        this.retryDelay = context.loop.settings.retryMin();
    }

    /** @param onDone called once, when every message that could be read was sent, or the window is full */
    void start(List<Delivery> deliveries, Runnable onDone) {
        onFirstAttempt = onDone;
        for (Delivery delivery : deliveries) {
            if (delivery.released()) { // in the order of their PUBRECs [MQTT-4.6.0-4]
                context.output.repeatRelease(delivery.packetId());
            } else {
                pending.add(delivery);
            }
        }
        context.output.flush();
        readAll();
    }

    private void readAll() {
        reads = pending.size();
        if (reads == 0) {
            sendRead();
            return;
        }
        for (Delivery delivery : List.copyOf(pending)) {
            context.call(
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

    private CompletionStage<Optional<StoredMessage>> read(Delivery delivery) {
        if (delivery.source() instanceof Delivery.Queued queued) {
            return ReplayFilter.isSourceOf(queued)
                    ? context.loop.replays.read(queued)
                    : context.loop.queues.read(queued);
        }
        return CompletableFuture.completedStage(
                Optional.of(new StoredMessage(((Delivery.Held) delivery.source()).message(), 0, 0, 0)));
    }

    private void readDone() {
        if (--reads == 0 && !context.isClosed()) {
            sendRead();
        }
    }

    /** The client has acknowledged a message. */
    void windowMoved() {
        if (waitsForWindow && !sending && !context.isClosed()) {
            sendRead();
        } else if (!sending) {
            pending.removeIf(this::isAcknowledged);
        }
    }

    /** How many messages are not sent again yet, for example because they cannot be read. */
    int unsent() {
        return pending.size();
    }

    List<Integer> unsentIds() {
        return pending.stream()
                .filter(inflight::isUnchanged)
                .map(Delivery::packetId)
                .toList();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task is never cancelled
    private void sendRead() {
        sending = true;
        waitsForWindow = false;
        pending.removeIf(this::isAcknowledged);
        for (Delivery delivery : List.copyOf(pending)) {
            Optional<StoredMessage> message = found.get(delivery.packetId());
            if (message == null) {
                continue; // it could not be read
            }
            if (inflight.size() - pending.size() >= window) {
                waitsForWindow = true;
                break;
            }
            pending.remove(delivery);
            found.remove(delivery.packetId());
            if (inflight.isUnchanged(delivery)) {
                message.ifPresentOrElse(known -> send(delivery, known), () -> expired(delivery));
            }
        }
        sending = false;
        context.output.flush();
        Runnable then = onFirstAttempt;
        onFirstAttempt = null;
        if (then != null) {
            then.run(); // also with a full window: messages of QoS 0 do not need it
        }
        if (!pending.isEmpty() && !waitsForWindow && !waitsForRetry) {
            waitsForRetry = true;
            context.meters.readRetries.increment();
            context.schedule(retryDelay, () -> {
                waitsForRetry = false;
                if (!context.isClosed()) {
                    readAll();
                }
            });
            retryDelay = context.loop.nextRetry(retryDelay);
        }
    }

    /** The client may acknowledge what it received on its last connection. */
    private boolean isAcknowledged(Delivery delivery) {
        boolean isAcknowledged = !inflight.isUnchanged(delivery);
        if (isAcknowledged) {
            found.remove(delivery.packetId());
        }
        return isAcknowledged;
    }

    private void expired(Delivery delivery) {
        context.meters.expiredAtBroker.increment();
        onDropped.accept(delivery);
    }

    private void send(Delivery delivery, StoredMessage stored) {
        Message message = options.shown(delivery, stored);
        List<SubscriptionOptions> sentFor = options.of(delivery, message);
        Omission omission = context.omissions.checkSize(message, delivery.qos(), sentFor);
        if (omission == null) {
            context.output.repeat(OutgoingMessage.repeated(message, stored.storedAtMillis(), delivery, sentFor));
        } else {
            context.omissions.trace(message, omission);
            context.receipts.report(message, Receipts.Outcome.TOO_LARGE);
            onDropped.accept(delivery);
        }
    }
}
