// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.collect.SlimQueue;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.SubAck;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Subscribe;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.deliver.RetainedSender;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.apache.rocketmq.mqtt.cs.session.connection.PendingRequests;
import org.apache.rocketmq.mqtt.cs.session.subscribe.PendingSubscribe.Request;
import org.jspecify.annotations.Nullable;

/**
 * Answers SUBSCRIBE. When the {@link SubscribeSteps} have decided all filters of a packet, it reads the retained messages,
 * sends the SUBACK, and then sends the retained messages. No message of a new subscription precedes its SUBACK: MQTT
 * allows that, but mosquitto never does it, and many clients install their handler only then.
 *
 * <p>Several packets take these steps in parallel, up to about one {@linkplain Slices slice} of filters, and are answered
 * in their order. If a packet makes no progress in time, the connection is closed: then the device tries again. Owns the
 * unanswered packets, until {@link #close}. Event loop only.
 */
public final class SubscribeFlow {

    /** A SUBSCRIBE takes several steps, so it waits for this many time-outs of the metadata. */
    private static final int MAX_WAITS = 5;

    /** Approximate memory for one topic filter of a pending request. */
    static final int REQUEST_SIZE = 200;

    private final ClientConnection connection;
    private final SubscribeSteps steps;
    private final SessionDelivery delivery;
    private final SubscriptionEvents events;
    private final PendingRequests requests;
    private final Runnable onFinished;
    private final ConnectSettings settings;
    private final SubscriptionMeters meters;
    private final RetainedStore retained;

    /** In the order of their arrival. */
    private final Queue<PendingSubscribe> unanswered = new SlimQueue<>();
    /** Those that wait in the {@code PacketOrder}, in the same order. */
    private final Queue<PendingSubscribe> queued = new SlimQueue<>();
    /** A SUBACK was sent, and its retained messages go out before anything else happens. */
    private boolean answering;

    private boolean isSliceScheduled;

    /** How many slices have begun after they had to wait. */
    private int lateSlices;

    /** @param onFinished called whenever a packet is answered and its retained messages are on their way */
    public SubscribeFlow(
            SubscriptionContext context, SubscribeSteps steps, PendingRequests requests, Runnable onFinished) {
        this.connection = context.connection();
        this.steps = steps;
        this.delivery = context.delivery();
        this.events = context.events();
        this.requests = requests;
        this.onFinished = onFinished;
        this.settings = context.node().settings();
        this.meters = context.meters();
        this.retained = context.node().ports().retained();
    }

    /** Whether a SUBSCRIBE is not finished. */
    public boolean isSubscribing() {
        return answering || !unanswered.isEmpty();
    }

    /** Whether a packet that is not answered has a filter for the topic. */
    public boolean awaits(TopicName topic) {
        return Stream.concat(unanswered.stream(), queued.stream())
                .flatMap(pending -> pending.requests.stream())
                .anyMatch(request -> request.wanted.filter().matches(topic));
    }

    /**
     * Whether retained messages of these filters are still being read, so that an UNSUBSCRIBE must wait. If that takes
     * as long as a SUBSCRIBE may, the connection is closed.
     * See {@code PacketOrderTest#anUnsubscribeFollowsRetainedMessagesThatWaitForTheMetadata}.
     * See {@code PacketOrderTest#anUnsubscribeClosesTheConnectionIfRetainedMessagesCannotBeRead}.
     */
    public boolean waitForRetained(List<TopicFilter> filters) {
        for (TopicFilter filter : filters) {
            SubscriptionState subscription = steps.subscriptions().find(filter);
            Duration wait = subscription == null || subscription.delivery == null
                    ? null
                    : delivery.retainedWait(subscription.delivery);
            if (wait != null) {
                if (wait.compareTo(settings.metadataTimeout().multipliedBy(MAX_WAITS)) >= 0) {
                    connection.execute(() -> connection.close(
                            DisconnectReason.SUBSCRIBE_FAILED, "its retained messages cannot be read"));
                }
                return true;
            }
        }
        return false;
    }

    /**
     * The packet waits behind others, and that counts towards its deadline.
     * See {@code PacketOrderTest#theDeadlineOfAWaitingSubscribeEndsWithItsSuback}.
     */
    public void onQueued(Subscribe packet) {
        PendingSubscribe pending = new PendingSubscribe(packet, this::decided);

        queued.add(pending);
        await(pending, 1);
    }

    public void onSubscribe(Subscribe packet) {
        PendingSubscribe pending = queued.isEmpty() ? new PendingSubscribe(packet, this::decided) : queued.remove();
        start(pending);
    }

    /**
     * Subscribes for the client, which gets no SUBACK.
     *
     * @param onAnswer called before the first message is sent, unless the session ends
     */
    public void subscribeForServer(List<Subscription> wanted, Consumer<SubAck> onAnswer) {
        PendingSubscribe pending = new PendingSubscribe(new Subscribe(0, wanted, List.of()), this::decided);
        pending.onAnswer = onAnswer;
        start(pending);
    }

    private void start(PendingSubscribe pending) {
        // A packet does not begin before the last slice of an earlier packet, nor while a whole slice is undecided.
        // (ManySubscriptionsTest#aSlowSubscribeThatAdvancesIsAnsweredBeforeLaterOnes)
        boolean mayBegin = hasRoom() && firstWithSlice() == null;
        unanswered.add(pending);
        requests.add(pending.requests.size() * REQUEST_SIZE);
        if (pending.requests.isEmpty()) { // only in MQTT 3.1
            decided();
        } else if (mayBegin) {
            steps.subscribe(pending.nextSlice());
        }
        if (!pending.isReady && pending.timeout == null) {
            await(pending, 1);
        }
    }

    private boolean hasRoom() {
        int undecided = 0;
        for (PendingSubscribe pending : unanswered) {
            undecided += pending.undecided();
        }
        return undecided < Slices.SIZE;
    }

    private @Nullable PendingSubscribe firstWithSlice() {
        for (PendingSubscribe pending : unanswered) {
            if (pending.hasNextSlice()) {
                return pending;
            }
        }
        return null;
    }

    /** A packet reads no retained messages behind an undecided one: newer ones would hold up the session until its SUBACK. */
    private void decided() {
        for (PendingSubscribe pending : List.copyOf(unanswered)) {
            if (pending.hasNextSlice() || pending.undecided() > 0) {
                break;
            } else if (pending.retained == null) {
                readRetained(pending);
            }
        }
        scheduleSlice();
    }

    private void scheduleSlice() {
        if (!isSliceScheduled && firstWithSlice() != null) {
            isSliceScheduled = true;
            Future<?> _ = connection.schedule(this::beginSlice, Duration.ZERO);
        }
    }

    private void beginSlice() {
        isSliceScheduled = false;
        PendingSubscribe next = firstWithSlice();
        if (next != null && hasRoom()) {
            lateSlices++;
            steps.subscribe(next.nextSlice());
            scheduleSlice();
        }
    }

    /** What the {@link SubscribeSteps} have not seen of the packets that have started. */
    public List<Subscribe> notBegun() {
        return unanswered.stream().map(PendingSubscribe::rest).toList();
    }

    /**
     * Changes with each slice of filters that begins late, or has got its retained messages. Progress starts the
     * deadline again, or a large SUBSCRIBE could never finish.
     * See {@code ManySubscriptionsTest#aSlowSubscribeThatAdvancesIsAnsweredBeforeLaterOnes}.
     */
    private int progress() {
        int read = 0;
        for (PendingSubscribe pending : unanswered) {
            read += pending.retained == null ? 0 : pending.retained.answered();
        }
        return lateSlices + read / Slices.SIZE;
    }

    /** @param number of this wait, from 1 */
    private void await(PendingSubscribe pending, int number) {
        int before = progress();
        pending.timeout = connection.schedule(
                () -> {
                    if (progress() == before) {
                        timedOut(pending, number);
                    } else {
                        await(pending, 1);
                    }
                },
                settings.metadataTimeout());
    }

    private void timedOut(PendingSubscribe pending, int waits) {
        if (pending.retained != null) {
            // Only the retained messages are missing. They follow the SUBACK, so that the later packets of the client
            // go on. (PacketOrderTest#aPublishIsStoredWhileRetainedMessagesWaitForTheMetadata)
            pending.retained.giveUp();
            if (pending.isReady) {
                return;
            }
            // The session has yet to store that they are due. If the client got its SUBACK now and this gateway then
            // lost its lease, no connection would send them.
            // (RetainedPrefetchTest#aNewStoredSubscriptionIsGrantedOnlyWhenItsRetainedMessagesAreSafe_MQTT_3_3_1_6)
            if (waits < MAX_WAITS) {
                await(pending, waits + 1);
            } else {
                connection.close(
                        DisconnectReason.SUBSCRIBE_FAILED,
                        "the metadata has not stored that retained messages are due");
            }
            return;
        }
        List<Request> open = pending.requests.stream()
                .filter(request -> request.code == Request.UNDECIDED)
                .toList();
        if (open.isEmpty()) {
            await(pending, 1); // an earlier packet has the deadline
            return;
        }
        TopicFilter filter = open.get(0).wanted.filter();
        SubscriptionState first = open.get(0).subscription;
        String obstacle = first == null ? "earlier packets of the client are not finished" : first.obstacle();
        if (waits < MAX_WAITS) {
            meters.delayed(connection.client().id(), filter, obstacle);
            await(pending, waits + 1);
            return;
        }
        meters.notSubscribed(connection.client().id(), filter, "connection closed, " + obstacle);
        open.forEach(request -> events.notSubscribed(request));
        connection.close(DisconnectReason.SUBSCRIBE_FAILED, obstacle);
    }

    /** Reads the retained messages before the SUBACK: later ones are delivered without RETAIN [MQTT-3.3.1-9]. */
    private void readRetained(PendingSubscribe pending) {
        if (connection.hasEnded()) {
            return;
        }
        RetainedSender.Prefetch prefetch = delivery.prefetchRetained(retainedOfClient());
        // The packet may repeat a filter, and its retained messages are sent once.
        // (SubscribeFlowTest#storesARepeatedFilterOfOnePacketOnce)
        Set<SubscriptionState> added = new LinkedHashSet<>(1);
        for (Request request : pending.requests) {
            SubscriptionState subscription = request.subscription;
            if (ReasonCode.isError(request.code) || subscription == null || subscription.delivery == null) {
                continue;
            }
            if (request.wantsRetained() && added.add(subscription)) {
                prefetch.add(subscription.delivery, subscription.filter);
            }
        }
        pending.retained = prefetch;
        prefetch.start(() -> {
            pending.isReady = true;
            pending.cancelTimeout();
            answerNext();
        });
    }

    public RetainedStore retainedOfClient() {
        return settings.protocol().hasPrivateP2p()
                ? new OwnRetainedMessages(retained, connection.client().id())
                : retained;
    }

    private void answerNext() {
        PendingSubscribe next = unanswered.peek();
        if (answering || next == null || !next.isReady) {
            return;
        }
        unanswered.remove();
        answering = true;
        if (next.onAnswer == null) {
            answer(
                    connection.client().dialect().canRefuseSubscription()
                            ? next.subAck(
                                    settings.protocol().hidesDenials(),
                                    connection.client().requested())
                            : next.subAckWithoutDenials());
        } else {
            next.onAnswer.accept(next.subAck(false, PacketProperties.NONE));
        }
        events.subscribed(next);
        // after each SUBSCRIBE, even if the subscription existed [MQTT-3.8.4-3]
        Objects.requireNonNull(next.retained).send();
        for (Request request : next.requests) {
            if (request.subscription != null) {
                request.subscription.confirmed();
            }
        }
        // Behind the task that sends the retained messages, or the next SUBACK would overtake them.
        // (PacketOrderTest#subscribesRunInParallelAndAreAnsweredInOrder)
        connection.execute(() -> answered(next));
    }

    private void answered(PendingSubscribe pending) {
        answering = false;
        requests.answered(pending.requests.size() * REQUEST_SIZE);
        answerNext();
        delivery.subscribesAnswered();
        onFinished.run();
    }

    private void answer(SubAck subAck) {
        if (subAck.hasFailure() && !connection.client().dialect().canRefuseSubscription()) {
            connection.close(DisconnectReason.SUBSCRIBE_FAILED, "MQTT 3.1 has no return code for it");
        } else {
            connection.send(subAck);
        }
    }

    public void close() {
        queued.forEach(PendingSubscribe::cancelTimeout);
        queued.clear();
        while (!unanswered.isEmpty()) {
            PendingSubscribe pending = unanswered.remove();
            pending.cancelTimeout();
            requests.answered(pending.requests.size() * REQUEST_SIZE);
        }
    }
}
