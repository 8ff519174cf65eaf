// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.Carried;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.memory.CachedMessage;
import org.apache.rocketmq.mqtt.cs.memory.MessageCache;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the in-flight messages of a resumed session again, in the order in which they were first sent [MQTT-4.4.0-1]
 * [MQTT-4.6.0-1], before any new message. A message that cannot be read at the first attempt is retried later, and
 * delays only the messages of its broker. If the client accepts fewer messages than were in flight, the rest waits for
 * acknowledgements, and new messages of QoS 1 and 2 wait behind the rest. They also wait while the socket is full.
 *
 * <p>Event loop only; done when all messages are sent or the session ends.
 */
final class InflightResender {

    private static final Logger LOG = LoggerFactory.getLogger(InflightResender.class);

    private final DeliveryContext context;
    private final Inflight inflight;
    private final Options options;
    private final IntConsumer sendRelease;
    private final BiConsumer<Delivery, Omission> onDropped;
    private final Runnable onRoom;
    /** Messages that are not sent again yet. */
    private final List<Delivery> pending = new ArrayList<>();
    /** Answers of the store by packet id. Empty if the broker has deleted the message. */
    private final Map<Integer, Optional<Found>> found = new HashMap<>();

    /** How many messages may be sent before the client acknowledges one [MQTT5-3.3.4-9]. */
    private final int window;

    /** Brokers at which a read must be repeated. */
    private Set<String> unreadAt = Set.of();

    private final Map<MessageSource, Runnable> heldUp = new LinkedHashMap<>(0);
    private int reads;
    private int allowance;
    /** Whether {@link #sendRead} is running. A dropped message or a flush calls {@link #proceed} from inside it. */
    private boolean sending;

    private boolean waitsForRetry;
    private boolean waitsForWindow;
    private boolean waitsForOutlet;
    private boolean waitsForPayload;
    /** Called once, when every message that could be read was sent, or the window is full. */
    private @Nullable Runnable onFirstAttempt;

    private Duration retryDelay;

    /** Null unless all else waits for the answer to one PUBREL. */
    private @Nullable Probe probe;

    private record Probe(int packetId, List<Delivery> others, Future<?> timer) {}

    private record Found(
            CachedMessage content,
            long storedAtMillis,
            int attempts,
            @Nullable Carried carried) {}

    interface Options {
        /** The message as its subscription shows it. Called once for each message, in their order. */
        Message shown(Delivery delivery, StoredMessage stored);

        /** The options of the subscriptions for which a message was sent. Called once for each message. */
        List<SubscriptionOptions> of(Delivery delivery, Message message);
    }

    /** @param onDropped gets a message that the broker has deleted, or that the receiver must not get */
    InflightResender(
            DeliveryContext context,
            Inflight inflight,
            Options options,
            IntConsumer sendRelease,
            BiConsumer<Delivery, Omission> onDropped,
            Runnable onRoom) {
        this.sendRelease = sendRelease;
        this.onRoom = onRoom;
        this.context = context;
        this.inflight = inflight;
        this.options = options;
        this.onDropped = onDropped;
        this.window = context.receiver.limitsResends() ? context.receiver.window() : Integer.MAX_VALUE;
        this.retryDelay = context.loop.settings.retryMin();
    }

    /**
     * @param allowed how many messages may be sent until {@link #endAllowance}
     * @param alone null if no PUBREL is sent alone: see {@link RepeatedReleases}
     * @param onDone called once, when every message that could be read was sent, or the window is full
     */
    void start(List<Delivery> deliveries, int allowed, RepeatedReleases.@Nullable Alone alone, Runnable onDone) {
        allowance = allowed;
        onFirstAttempt = onDone;
        deliveries.stream().filter(each -> !each.released()).forEach(pending::add);
        List<Delivery> released = deliveries.stream().filter(Delivery::released).toList();
        // An earlier connection was reset at this PUBREL. Any further packet would stay unread in the client, and turn
        // its close into a reset again. So the PUBREL goes alone, and all else waits for the PUBCOMP or the timer
        // (RepeatedReleasesTest#theOtherPacketsFollowThePubComp).
        if (alone != null && released.stream().anyMatch(each -> each.packetId() == alone.packetId())) {
            int suspect = alone.packetId();
            List<Delivery> others =
                    released.stream().filter(each -> each.packetId() != suspect).toList();
            probe = new Probe(suspect, others, context.schedule(alone.time(), this::endProbe));
            sendRelease.accept(suspect);
            context.output.flush();
        } else {
            sendAll(released);
        }
    }

    private void endProbe() {
        Probe ended = probe;
        probe = null;
        if (ended != null && !context.isClosed()) {
            ended.timer.cancel(false);
            sendAll(ended.others);
        }
    }

    boolean isProbing() {
        return probe != null;
    }

    /** @param released in the order of their PUBRECs [MQTT-4.6.0-4] */
    private void sendAll(List<Delivery> released) {
        for (Delivery each : released) {
            // During a probe, the client may have answered a PUBREL of its last connection, and forgotten that id
            // (InflightResenderTest#aPubRelThatIsAnsweredDuringAProbeIsNotSent).
            if (inflight.get(each.packetId()) != null) {
                sendRelease.accept(each.packetId());
            }
        }
        context.output.flush();
        readAll();
    }

    private void readAll() {
        List<Delivery> unread = pending.stream()
                .filter(each -> !found.containsKey(each.packetId()))
                .toList();
        reads = unread.size();
        Set<String> failedAt = new HashSet<>(0);
        if (reads == 0) {
            unreadAt = failedAt;
            sendRead();
            return;
        }
        for (Delivery delivery : unread) {
            context.call(
                    () -> read(delivery),
                    message -> {
                        forget(delivery);
                        found.put(delivery.packetId(), message);
                        // The session has ended, or the client has acknowledged the message, during the read. Nothing
                        // else would free the payload.
                        if (context.isClosed() || !inflight.isUnchanged(delivery)) {
                            forget(delivery);
                        }
                        readDone(failedAt);
                    },
                    fault -> {
                        LOG.debug("delivery={} cannot be read yet", delivery, fault);
                        // Only a failure that will pass holds up the new messages of the broker. After a refusal they
                        // could wait for ever (InflightResenderTest#aMessageThatTheBrokerRefusesHoldsUpNoNewOne).
                        if (delivery.source() instanceof Delivery.Queued queued
                                && GatewayException.of(fault).category() == GatewayException.Category.RETRY) {
                            failedAt.add(queued.broker());
                        }
                        readDone(failedAt);
                    });
        }
    }

    private CompletionStage<Optional<Found>> read(Delivery delivery) {
        MessageCache cache = context.loop.cache;
        return cache.read(delivery.source())
                .thenApply(read -> read.map(stored -> new Found(
                        cache.keep(stored.message(), delivery.source()),
                        stored.storedAtMillis(),
                        stored.attempts(),
                        stored.carried())));
    }

    private void forget(Delivery delivery) {
        Optional<Found> known = found.remove(delivery.packetId());
        if (known != null) {
            known.ifPresent(each -> each.content.release());
        }
    }

    void close() {
        if (probe != null) {
            probe.timer.cancel(false);
        }
        List.copyOf(pending).forEach(this::forget);
    }

    /** Whether the next message could be sent, if the outlet had room and its payload were in memory. */
    boolean isDelayed() {
        return waitsForOutlet || waitsForPayload;
    }

    /**
     * Whether the messages are being read for the first time, or still wait behind a probe. The first answer to the
     * client must follow them. See {@code OrderAcrossQueuesTest#sendsAFullWindowAgainBeforeTheFirstSubAck}.
     */
    boolean isStarting() {
        return onFirstAttempt != null && (reads > 0 || probe != null);
    }

    /** Wakes a source once, after the next attempt to send the messages. */
    void wakeAfterAttempt(MessageSource source, Runnable wake) {
        heldUp.put(source, wake);
    }

    /** Whether new messages of a broker must wait for earlier ones that cannot be read yet [MQTT-4.6.0-5]. */
    boolean awaitsRead(String broker) {
        return unreadAt.contains(broker) && !pending.isEmpty();
    }

    private void readDone(Set<String> failedAt) {
        // Reads end in any order. Nothing is sent before the last, so that the messages keep their order.
        if (--reads == 0 && !context.isClosed()) {
            unreadAt = failedAt;
            sendRead();
        }
    }

    /** The client has acknowledged a message, or its outlet is writable again. */
    void proceed() {
        if (probe != null && inflight.get(probe.packetId) == null) {
            endProbe();
        } else if ((waitsForWindow || waitsForOutlet) && !sending && !context.isClosed()) {
            sendRead();
        } else if (!sending) {
            // The client may have acknowledged the message that cannot be read. Then the new messages of its broker
            // need not wait (InflightResenderTest#anAcknowledgedMessageThatCannotBeReadHoldsUpNoNewOne).
            pending.removeIf(this::forgetIfAcknowledged);
        }
    }

    void endAllowance() {
        allowance = Integer.MAX_VALUE;
        proceed();
    }

    boolean isDone() {
        return pending.isEmpty() && onFirstAttempt == null && !sending && !isDelayed();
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
        if (waitsForPayload || context.isClosed()) {
            return;
        }
        sending = true;
        do {
            waitsForWindow = false;
            waitsForOutlet = false;
            pending.removeIf(this::forgetIfAcknowledged);
            for (Delivery delivery : List.copyOf(pending)) {
                Optional<Found> message = found.get(delivery.packetId()); // null if it could not be read
                // This message was read, but an earlier message of its broker may not be
                // (PersistentSessionTest#oneFailedReadChangesNoOrder).
                boolean mustWait = delivery.source() instanceof Delivery.Queued queued && awaitsRead(queued.broker());
                if (message != null && !mustWait && !trySend(delivery, message.orElse(null))) {
                    break;
                }
            }
            // The flush may empty the socket at once. Its call of proceed is ignored while this method runs, so the
            // loop goes on by itself.
            context.output.flush();
        } while (waitsForOutlet && !context.output.isCongested());
        sending = false;
        // New messages, also those of QoS 0, stay behind the rest
        // (InflightResenderTest#reportsTheEndOnlyWhenTheSocketHasTakenAll).
        if (isDelayed()) {
            return;
        }
        heldUp.values().forEach(Runnable::run);
        heldUp.clear();
        onRoom.run();
        Runnable then = onFirstAttempt;
        onFirstAttempt = null;
        // Also with a full window: messages of QoS 0 do not need it.
        if (then != null) {
            then.run();
        }
        // The rest could not be read. A rest that waits for the window needs no timer: an acknowledgement continues it.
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

    /** Returns false if this message and the later ones must wait. */
    private boolean trySend(Delivery delivery, @Nullable Found message) {
        // The client may have come back with a lower Receive Maximum. It counts only the messages that this connection
        // was sent [MQTT5-3.3.4-9].
        waitsForWindow = allowance == 0 || inflight.size() - pending.size() >= window;
        // A group is not writable before it has all its messages, so it would wait for ever
        // (InflightResenderTest#aGroupGetsAllItsMessagesAlthoughItIsNotWritable).
        waitsForOutlet = context.receiver.isClient() && context.output.isCongested();
        if (waitsForWindow || waitsForOutlet) {
            return false;
        }
        Message whole = message == null ? null : message.content.get();
        // The memory budget has evicted the payload since it was read. The later messages wait until it is back
        // (EvictionTest#aWindowThatIsLargerThanTheBudgetIsSentAgainInOrder_MQTT_4_6_0_1).
        if (whole == null && message != null && !message.content.isGone()) {
            waitsForPayload = true;
            context.reread(message.content, () -> {
                waitsForPayload = false;
                sendRead();
            });
            return false;
        }
        pending.remove(delivery);
        allowance--;
        if (inflight.isUnchanged(delivery)) {
            if (message == null || whole == null) {
                expired(delivery);
            } else {
                send(
                        delivery,
                        new StoredMessage(
                                whole,
                                0,
                                0,
                                message.storedAtMillis,
                                message.attempts,
                                List.of(),
                                true,
                                message.carried));
            }
        }
        forget(delivery);
        return true;
    }

    /**
     * The client may acknowledge what it received on its last connection, before it is sent again.
     * See {@code FlowControl5ConformanceTest#acceptsAcknowledgementsOfTheLastConnectionAfterAResume_MQTT5_3_3_4_9}.
     */
    private boolean forgetIfAcknowledged(Delivery delivery) {
        boolean isAcknowledged = !inflight.isUnchanged(delivery);
        if (isAcknowledged) {
            forget(delivery);
        }
        return isAcknowledged;
    }

    private void expired(Delivery delivery) {
        context.meters.gone(delivery.source()).increment();
        onDropped.accept(delivery, Omission.NOT_REPEATED);
    }

    /**
     * A group decides later, because a member may still work on the message. A replay asks for old messages on purpose.
     */
    private boolean isTooOld(Delivery delivery, StoredMessage stored) {
        return context.receiver.isClient()
                && !ReplayFilter.isSourceOf(delivery.source())
                && context.omissions.isTooOld(stored.message(), stored.storedAtMillis());
    }

    private void send(Delivery delivery, StoredMessage stored) {
        if (context.isDenied(delivery, stored)) {
            onDropped.accept(delivery, Omission.DENIED);
            return;
        }
        // A client that closes its connection at this topic would be sent it first on each new connection, and be
        // locked out (StrictStringsTest#freesAClientThatAMessageInFlightHasLockedOut).
        boolean isTooOld = isTooOld(delivery, stored);
        if (isTooOld || !context.omissions.acceptsTopic(stored.message())) {
            Omission why = isTooOld ? Omission.TOO_OLD : Omission.DISALLOWED_TOPIC;
            context.omissions.count(why, 1);
            context.omissions.trace(stored.message(), why);
            onDropped.accept(delivery, why);
            return;
        }
        Message message = options.shown(delivery, stored);
        List<SubscriptionOptions> sentFor = options.of(DeliveryContext.withOrigin(delivery, stored), message);
        // This connection may accept only smaller packets than the last one
        // (PacketSize5ConformanceTest#aMessageInFlightMayBeTooLargeForTheNextConnection_MQTT5_3_1_2_25).
        if (context.omissions.accepts(message, delivery.qos(), sentFor)) {
            context.output.repeat(OutgoingMessage.repeated(message, stored.storedAtMillis(), delivery, sentFor));
        } else {
            context.omissions.count(Omission.LARGER_THAN_ACCEPTED, 1);
            context.omissions.trace(message, Omission.LARGER_THAN_ACCEPTED);
            context.receipts.report(message, Receipts.Outcome.TOO_LARGE);
            onDropped.accept(delivery, Omission.NOT_REPEATED);
        }
    }
}
