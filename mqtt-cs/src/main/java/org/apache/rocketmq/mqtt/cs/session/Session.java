// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.ConnAck;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.ConnAck.ReturnCode;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.SubAck;
import org.apache.rocketmq.mqtt.cs.codec.Packet;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryMove;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.apache.rocketmq.mqtt.cs.session.SessionOwnership.Owned;
import org.apache.rocketmq.mqtt.cs.session.connection.AckFlow;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.apache.rocketmq.mqtt.cs.session.connection.ConnectedClient;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.apache.rocketmq.mqtt.cs.session.connection.PendingRequests;
import org.apache.rocketmq.mqtt.cs.session.connection.Ticket;
import org.apache.rocketmq.mqtt.cs.session.publish.MessageHold;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishFlow;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscribeFlow;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscribeSteps;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionContext;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionMemory;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionResume;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionState;
import org.apache.rocketmq.mqtt.cs.session.subscribe.Subscriptions;
import org.apache.rocketmq.mqtt.cs.session.subscribe.UnsubscribeFlow;
import org.jspecify.annotations.Nullable;

/**
 * The session of a connected client. It creates the parts that own the session's state, starts them, or resumes them
 * from the stored session, and ends them. The parts do not know it. Event loop only.
 */
final class Session {
    /** The time in which a gateway that has delivered a message tells all its other subscribers of it. */
    private static final Duration ANNOUNCING = Duration.ofMillis(250);

    private static final Duration OWN_WILL = Duration.ofSeconds(1);

    final SessionWriter writer;
    final SessionDelivery delivery;
    final Subscriptions subscriptions;
    private final SubscribeSteps steps;
    final PublishFlow publishes;
    final SubscribeFlow subscribes;

    private final ClientConnection connection;
    private final NodeServices node;
    private final ConnectQueue connects;
    private final SessionOwnership ownership;
    private final SessionEvents events;
    private final PendingRequests requests;
    private final Runnable onFinished;

    /** Null until the client unsubscribes; most never do. */
    private @Nullable UnsubscribeFlow unsubscribes;

    /** Null unless the CONNACK waits for the metadata. */
    private @Nullable Future<?> startTimeout;

    private Phase phase = Phase.STARTING;
    private boolean isResuming;

    /** Null unless the session ends with subscriptions that have no start point. */
    private @Nullable Set<TopicFilter> unstarted;

    /**
     * They fail if the session ends before its answer, or the operator would wait for ever.
     * See {@code SessionTest#theRequestOfAnOperatorFailsWithTheConnection}.
     */
    private List<CompletableFuture<Void>> operatorRequests = List.of();

    private enum Phase {
        STARTING,
        /** The client was sent a CONNACK that accepts it. */
        ACCEPTED,
        /** The state is final, because a {@link Departure} parks it. */
        PARKING
    }

    /** Is told that the CONNACK is sent and the session is ready for the client's packets. */
    interface StartListener {
        /** @param backlogSent null unless the session is resumed; completes on the event loop */
        void started(@Nullable CompletionStage<Void> backlogSent);
    }

    /**
     * @param deliveries creates the delivery to the client
     * @param onFinished called whenever a request of the client is finished
     */
    Session(
            ClientConnection connection,
            EventLoopServices loop,
            SessionOwnership ownership,
            Owned owned,
            Function<SessionWriter, SessionDelivery> deliveries,
            PendingRequests requests,
            Runnable onFinished) {
        this.connection = connection;
        this.node = loop.node();
        this.connects = loop.connects();
        this.ownership = ownership;
        this.requests = requests;
        this.onFinished = onFinished;
        this.events = new SessionEvents(connection, ownership, node);
        this.writer = connection.client().isStored()
                ? loop.commits()
                        .open(ownership.slot().claim(), ownership.owner(), owned.unwritten(), this::writeRefused)
                : SessionWriter.NONE;
        this.delivery = deliveries.apply(writer);
        // Without a sure lease, the client's next connection may not have waited for this one, and may use the reserved
        // packet id for another message. (SessionTest#usesAReservedPacketIdOnlyWithASureLease)
        if (writer.isStored()) {
            delivery.reserveIdsWhile(node.ports().nodes()::isLeaseSure);
        }
        SubscriptionContext context = new SubscriptionContext(
                connection,
                ownership.owner(),
                node.subscriptions(),
                loop::forGroups,
                delivery,
                writer,
                events.ofSubscriptions,
                ownership.slot().claim());
        this.subscriptions = new Subscriptions(context);
        this.steps = new SubscribeSteps(context, subscriptions);

        this.publishes = new PublishFlow(
                connection,
                node.publishing(),
                new RegisteredClaim(ownership.slot(), node.takeovers(), loop.executor()),
                writer,
                delivery,
                requests,
                onFinished);
        // The client will not repeat messages of this session, so a takeover must not withdraw them.
        // (PacketOrderTest#waitingMessagesOfACleanSessionAreStoredIfItsClientReturnsAtOnce)
        if (ownership.expirySeconds == 0) {
            ownership.slot().permit.sessionEnds();
        }
        this.subscribes = new SubscribeFlow(context, steps, requests, onFinished);
    }

    /**
     * Whether a SUBSCRIBE must wait for the will of the client's last connection. If that will were stored after the
     * SUBSCRIBE, the client would get its own old will as a new message.
     * See {@code WillOrderTest#aClientThatSubscribesAfterATakeoverDoesNotGetItsOldWill}.
     */
    boolean awaitsWill(Packet.Subscribe packet) {
        MessageHold hold = ownership.slot().hold;
        return hold != null && packet.requests().stream().anyMatch(each -> hold.concerns(each.filter()));
    }

    /**
     * The client was sent a command of another publisher, and this message may be its answer. A subscriber of both must
     * get the command first. If the command was offered and is not stored yet, the answer could get the lower log
     * position, so the answer waits in a {@link MessageHold}.
     * See {@code OfferedCommandTest#theAnswerIsStoredAfterTheCommand}.
     *
     * <p>Other subscribers may not know of the command yet, so they must read the answer from the broker, where they
     * find the command first. After {@link #ANNOUNCING}, only the subscribers at other gateways must do that.
     * See {@code SessionTest#subscribersReadAMessageFromTheBrokerIfItMayAnswerACommand}.
     */
    void publish(Packet.Publish packet) {
        Duration sinceDelivery = delivery.takeSentForeign();
        if (sinceDelivery != null) {
            publishes.followDelivery(delivery.awaitsPlaces() || sinceDelivery.compareTo(ANNOUNCING) < 0);
            if (delivery.awaitsPlaces()) {
                CompletableFuture<Void> stored = new CompletableFuture<>();
                ownership.holdMessagesUntil(stored);
                delivery.afterPlaces(missed -> stored.complete(null));
            }
        }
        publishes.onPublish(packet);
    }

    ConnectedClient client() {
        return connection.client();
    }

    /** It has no state, so no session keeps one. */
    AckFlow acks() {
        return new AckFlow(
                connection, delivery, node.meters().acks, node.ports().tracer());
    }

    UnsubscribeFlow unsubscribes() {
        if (unsubscribes == null) {
            unsubscribes = new UnsubscribeFlow(
                    connection, subscriptions, writer, requests, node.settings().metadataTimeout(), onFinished);
        }
        return unsubscribes;
    }

    /** Whether an UNSUBSCRIBE is not answered. */
    boolean isUnsubscribing() {
        return unsubscribes != null && unsubscribes.isUnsubscribing();
    }

    boolean isAccepted() {
        return phase != Phase.STARTING;
    }

    boolean isParking() {
        return phase == Phase.PARKING;
    }

    void park() {
        phase = Phase.PARKING;
    }

    /**
     * Sends the CONNACK as soon as the session is stored, and continues what a stored session has. To be called once.
     *
     * @param answer properties for the CONNACK
     */
    void start(Owned owned, PacketProperties answer, StartListener listener) {
        LightQueues queues = node.ports().queues();
        QueueName directQueue = queues.peerQueueOf(client().id());
        MessageHold hold = ownership.slot().hold;
        // A SUBSCRIBE may be waiting for the will: see awaitsWill. No request ends with the hold, so nothing else would
        // let that SUBSCRIBE go on. (WillOrderTest#aClientThatSubscribesAfterATakeoverDoesNotGetItsOldWill)
        if (hold != null) {
            CompletionStage<Void> _ = hold.released.thenRun(() -> connection.execute(onFinished));
        }
        StartPoint now = queues.recentPoint();
        if (!writer.isStored()) {
            begin(directQueue, now, answer, listener);
            return;
        }
        SessionState state = owned.claimed().state().after(owned.unwritten());
        // A session that an earlier release has stored may lack the start of its direct queue. The next connection
        // would then start that queue at its own CONNECT, and miss the direct messages of the absence.
        // (SessionTest#storesTheStartOfTheDirectQueueIfTheClaimHasNot)
        if (!state.positions().containsKey(directQueue)) {
            writer.queueStarted(directQueue, now);
        }
        startTimeout = connection.schedule(
                () -> refuse("the metadata does not store the session"),
                node.settings().metadataTimeout());
        if (owned.claimed().isPresent()) {
            afterOwnWill(state, () -> continueStored(state, now, answer, listener));
        } else {
            StartPoint from = state.positions().getOrDefault(directQueue, now);
            events.storedSessionStarted(from);
            writer.flush(() -> begin(directQueue, from, answer, listener));
        }
    }

    /**
     * A device subscribes to the topic of its own will, and takes over its old connection. If the will were stored
     * after the session has resumed, the device would get it as a new message, even at QoS 0. So the session resumes
     * after the will, which then belongs to the absence.
     * See {@code WillOrderTest#aSessionThatIsTakenOverDoesNotGetItsOldWillWithQos0}.
     *
     * <p>Sessions without such a subscription do not wait.
     * See {@code WillOrderTest#aSessionThatDoesNotSubscribeToItsWillIsResumedAtOnce}.
     */
    private void afterOwnWill(SessionState state, Runnable then) {
        MessageHold hold = ownership.slot().hold;
        if (hold == null || state.subscriptions().keySet().stream().noneMatch(hold::concerns)) {
            then.run();
        } else {
            // The wait is short, because a broker that is away must not keep the client out. The client may leave
            // meanwhile. (WillOrderTest#aSessionThatEndsWhileItWaitsForItsWillIsNotResumed)
            Runnable unlessClosed = () -> {
                if (!connection.hasEnded()) {
                    then.run();
                }
            };
            PortCall.call(
                    ownership.owner(),
                    () -> node.host().within(OWN_WILL, hold.released),
                    stored -> unlessClosed.run(),
                    late -> unlessClosed.run());
        }
    }

    /**
     * Resumes a session in this order: the brokers report the ends of their logs, which end the {@link Absence}; the
     * inherited changes are written; the CONNACK is sent; the subscriptions continue; the messages in flight are sent
     * again.
     */
    private void continueStored(SessionState state, StartPoint now, PacketProperties answer, StartListener listener) {
        LightQueues queues = node.ports().queues();
        // An operator has prepared this session. The client has never had it, so its CONNACK must not report a present
        // session. (SessionTest#aSessionThatAnOperatorHasPreparedIsNotPresentAtItsFirstConnect)
        boolean isKnownToClient = !SessionField.NEVER_CONNECTED.isIn(state);
        if (!isKnownToClient) {
            writer.add(SessionField.NEVER_CONNECTED.removal());
        }
        Absence absence = new Absence(node.host(), queues, ownership.owner());
        SubscriptionResume resumption = new SubscriptionResume(steps);
        resumption.announce(state);
        absence.end(
                () -> writer.flush(() -> prepareResume(resumption, state, now, absence, () -> {
                    events.connected();
                    accept(isKnownToClient, answer); // [MQTT-3.2.2-2]
                    node.meters().resumed.increment();
                    resume(resumption, state, now, absence, Collections.emptySet());
                    CompletableFuture<Void> resent = new CompletableFuture<>();
                    delivery.resume(
                            state.inflight(), () -> resent.complete(null)); // with the options of the subscriptions
                    delivery.resumeRetained(state, subscribes.retainedOfClient());
                    countAsResuming(now);
                    listener.started(afterBacklog(resent, absence));
                })),
                fault -> connection.close(DisconnectReason.INTERNAL_ERROR, fault.toString()));
    }

    /** @param resent completes when the messages in flight are sent again */
    private CompletionStage<Void> afterBacklog(CompletionStage<Void> resent, Absence absence) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        CompletionStage<Void> _ = resent.thenRun(() -> delivery.afterAbsence(
                absence, () -> sent.complete(null), node.ports().nodes()::isLeaseSure, publishes::hasSentPubAck));
        return sent;
    }

    /**
     * Lets new clients wait while many sessions read their backlogs: see {@link ConnectQueue#MOST_RESUMES}. With a
     * failed broker, these reads do not finish, and would keep all new clients out.
     * See {@code ReturningFleetTest#newClientsWaitWhileManySessionsWaitForABrokerThatHasNotFailed}.
     */
    private void countAsResuming(StartPoint now) {
        if (!connection.hasEnded()
                && now.marks().keySet().stream().noneMatch(node.ports().queues()::hasFailed)) {
            isResuming = true;
            connects.resumeBegins();
            delivery.afterKnownMessages(this::endResuming);
        }
    }

    private void endResuming() {
        if (isResuming) {
            isResuming = false;
            connects.resumeEnded();
        }
    }

    private void prepareResume(
            SubscriptionResume resumption, SessionState state, StartPoint now, Absence absence, Runnable then) {
        if (node.subscribeChecks().memory().allows(state.subscriptions().size())) {
            resumption.prepare(state, now, absence, () -> subscribeAutomatically(state, then));
        } else {
            refuse(SubscriptionMemory.FULL);
        }
    }

    private void begin(QueueName directQueue, StartPoint from, PacketProperties answer, StartListener listener) {
        subscribeAutomatically(SessionState.EMPTY, () -> {
            events.connected();
            delivery.subscribe(directQueue, from, Qos.EXACTLY_ONCE);
            accept(false, answer); // [MQTT-3.2.2-3]
            listener.started(null);
        });
    }

    /**
     * Precedes the CONNACK, so that a client that counts as connected gets all messages.
     * See {@code AutoSubscribeTest#theConnAckWaitsForTheSubscriptions}.
     */
    private void subscribeAutomatically(SessionState stored, Runnable then) {
        List<Subscription> missing = node.autoSubscriptions().of(client().person());
        // The client may have subscribed to the same filter itself, and its QoS and options must stay.
        // (AutoSubscribeTest#aStoredSubscriptionKeepsItsQos)
        missing.removeIf(each -> stored.subscriptions().containsKey(each.filter()));
        if (missing.isEmpty()) {
            then.run();
            return;
        }
        subscribes.subscribeForServer(missing, answer -> {
            // The brokers have refused a subscription. The client gets no SUBACK, so it would stay connected without
            // its messages, and never learn of that.
            // (AutoSubscribeTest#refusesTheClientIfTheBrokersRefuseASubscription)
            if (answer.codes().contains(ReasonCode.UNSPECIFIED_ERROR)) {
                refuse("it cannot get the subscriptions of autoSubscribe");
            } else {
                then.run();
            }
        });
    }

    /**
     * See {@link SubscriptionEditor}. An existing subscription keeps its options.
     *
     * <p>A session that is being parked has sent its last changes, so the next gateway would not know of the
     * subscription. The operator is told to try again, as for the end of a subscription.
     * See {@code SessionTest#anOperatorCannotChangeASessionThatIsBeingParked}.
     */
    CompletionStage<Void> subscribeForOperator(TopicFilter filter, Qos qos) {
        if (isParking()) {
            return CompletableFuture.failedStage(notConnected(client().id()));
        }
        SubscriptionState existing = subscriptions.find(filter);
        Subscription wanted = new Subscription(
                filter,
                qos,
                existing == null ? SubscriptionOptions.NONE : existing.wanted.options(),
                Subscription.RetainHandling.IF_NEW);
        CompletableFuture<Void> done = new CompletableFuture<>();
        operatorRequests = Stream.concat(operatorRequests.stream().filter(each -> !each.isDone()), Stream.of(done))
                .toList();
        subscribes.subscribeForServer(List.of(wanted), answer -> {
            if (answer.hasFailure()) {
                done.completeExceptionally(
                        new GatewayException(Category.REFUSED, "filter: " + filter + ": " + whyRefused(answer)));
            } else {
                done.complete(null);
            }
        });
        return done;
    }

    private static String whyRefused(SubAck answer) {
        return !answer.reason().isEmpty()
                ? answer.reason()
                : switch (answer.codes().get(0)) {
                    case ReasonCode.NOT_AUTHORIZED -> "denied (expected: an access rule lets the client subscribe)";
                    case ReasonCode.UNSPECIFIED_ERROR -> "not granted (expected: a broker with light queues)";
                    default -> "over a limit of the client (expected: see the log)";
                };
    }

    /** @return whether the client had the subscription */
    CompletionStage<Boolean> unsubscribeForOperator(TopicFilter filter) {
        if (isParking()) {
            return CompletableFuture.failedStage(notConnected(client().id()));
        }
        boolean existed = subscriptions.unsubscribe(List.of(filter)).contains(ReasonCode.SUCCESS);
        return writer.flush().handle((stored, fault) -> {
            if (fault != null) {
                throw notConnected(client().id());
            }
            return existed;
        });
    }

    static GatewayException notConnected(ClientId client) {
        return new GatewayException(
                Category.RETRY, "client " + client + " is connecting or leaving (expected: try again)");
    }

    /** Continues a session that has moved here with its connection, instead of {@link #start}. */
    void arrive(SessionState state, Ticket ticket, Set<TopicFilter> routed) {
        LightQueues queues = node.ports().queues();
        phase = Phase.ACCEPTED;
        events.arrived(ticket.events());
        new DeliveryMove(delivery).rejoinGroups(ticket.delivery());
        resume(
                new SubscriptionResume(steps),
                state,
                queues.recentPoint(),
                new Absence(
                        node.host(),
                        queues,
                        ownership.owner(),
                        ticket.delivery().absence()),
                routed);
        publishes.arrive(ticket.input().unreleased());
        new DeliveryMove(delivery).arrive(state.inflight(), ticket.delivery(), subscribes.retainedOfClient());
        delivery.resumeRetained(state, subscribes.retainedOfClient());
    }

    /** @param now where queues start that have no stored position */
    private void resume(
            SubscriptionResume resumption,
            SessionState state,
            StartPoint now,
            Absence absence,
            Set<TopicFilter> routed) {
        QueueName directQueue = node.ports().queues().peerQueueOf(client().id());
        publishes.resume(state);
        if (writer.isStored()) {
            delivery.resumeReleases(state);
        }
        delivery.resume(
                directQueue,
                state.positions().getOrDefault(directQueue, now),
                state.knownEntriesOf(directQueue),
                absence,
                Qos.EXACTLY_ONCE);
        resumption.resume(state, now, absence, routed);
        StartPoint retries = state.positions().get(node.ports().queues().retryQueueOf(client().id()));
        if (retries != null) {
            delivery.resumeRetries(retries, absence, SessionField.UNWANTED_COPIES.valuesIn(state));
        }
        delivery.resumeCarried(state, absence);
        delivery.skipSent(state);
        delivery.resumeReservedId(state, absence);
        delivery.countExpired(state, events.ofSubscriptions::messagesExpired);
    }

    private void accept(boolean sessionPresent, PacketProperties answer) {
        phase = Phase.ACCEPTED;
        cancelStartTimeout();
        connection.send(new ConnAck(ReturnCode.ACCEPTED, sessionPresent, answer)); // the first packet [MQTT-3.2.0-1]
    }

    private void refuse(String why) {
        // The gateway is to blame, so the client's next attempts must not get it banned.
        // (RejectedConnectTest#doesNotCountConnectsWhoseSessionCouldNotBeResumed)
        node.connectionLimiter().forgive(client().id());
        connection.send(new ConnAck(ReturnCode.SERVER_UNAVAILABLE));
        connection.close(DisconnectReason.UNAVAILABLE, why);
    }

    private void cancelStartTimeout() {
        Timers.cancel(startTimeout);
        startTimeout = null;
    }

    private void writeRefused(Throwable fault) {
        // Parking has ended the claim, so a late write is refused without a takeover. If there is a takeover, parking
        // is refused too, and Departure ends the connection.
        if (isParking()) {
            return;
        }
        // The metadata refuses a write when the claim has ended, usually by a takeover whose request has not come yet.
        // (PersistentSessionTest#closesWhenAWriteIsRefused)
        if (GatewayException.of(fault).category() == Category.REFUSED) {
            connection.closeAfterAcks(ownership.takeoverReason(), fault.toString());
        } else {
            connection.close(DisconnectReason.INTERNAL_ERROR, fault.toString());
        }
    }

    /**
     * Retains the waiting messages of a client that has left: see {@link PublishFlow#retainAhead}. It stops at a
     * message that matches an unanswered SUBSCRIBE of a stored session. If that message were retained now, the
     * SUBSCRIBE would find it as retained message, and the next connection would get it again from the queue.
     * See {@code PacketOrderTest#aRetainedMessageBetweenSubscribeAndDisconnectReachesTheSubscriptionOnce}.
     */
    void retainAhead(List<Packet.Publish> waiting) {
        publishes.retainAhead(waiting.stream()
                .takeWhile(publish -> !(writer.isStored() && publish.retain() && subscribes.awaits(publish.topic())))
                .toList());
    }

    /**
     * The session cannot wait any longer. What outlasts the connection takes effect without the answers.
     *
     * @param waiting the packets in the {@link PacketOrder}
     * @param hasDisconnected whether the client has sent DISCONNECT
     */
    void applyAtEnd(List<Packet> waiting, DisconnectReason cause, boolean hasDisconnected) {
        // A client that has left does not wait for answers, and may never repeat its waiting messages. A client whose
        // link is silent or was replaced repeats them, unless its session ends too.
        // (LastMessagesTest#aKeepAliveTimeoutStoresWaitingMessagesOnlyIfTheSessionEnds)
        boolean isBroken = cause == DisconnectReason.TAKEN_OVER || cause == DisconnectReason.KEEP_ALIVE;
        boolean hasLeft = hasDisconnected
                || cause == DisconnectReason.CONNECTION_LOST
                || (isBroken && ownership.slot().permit.endsSession());
        if (hasLeft) {
            publishes.clientLeft();
        }
        // A large SUBSCRIBE or UNSUBSCRIBE takes effect in slices. Many clients do not repeat it if their session is
        // present, so the slices that have not begun are stored too.
        // (ManySubscriptionsTest#aTakeoverKeepsTheSlicesThatHaveNotBegun)
        if (writer.isStored()) {
            subscribes.notBegun().forEach(subscriptions::subscribeAtEnd);
            if (unsubscribes != null) {
                unsubscribes.applyRest();
            }
        }
        boolean hasPublished = false;
        for (Packet input : waiting) {
            if (connection.hasEnded()) {
                return;
            } else if (input instanceof Packet.Publish publish && (hasLeft || publish.qos() == Qos.AT_MOST_ONCE)) {
                // A client that is still there sends messages of QoS 1 and 2 again.
                // (MetadataOutageTest#closesIfASubscriptionIsNotFinishedInTimeAndRemovesItsLateRoute)
                publish(publish);
                hasPublished = true;
            } else if (input instanceof Packet.Ack pubRel && hasLeft) {
                // A client that has left may never repeat its PUBREL, and the packet id would stay in use.
                // (SessionTest#aPubRelThatWaitsFreesItsPacketIdWhenTheClientLeaves)
                publishes.onPubRelAtEnd(pubRel.packetId());
            } else if (input instanceof Packet.Subscribe subscribe && writer.isStored()) {
                // A client may not repeat a waiting SUBSCRIBE or UNSUBSCRIBE either, so the stored session gets it
                // without an answer. (PacketOrderTest#packetsBeforeADisconnectTakeEffectIfTheClientReturnsAtOnce)
                // (PacketOrderTest#packetsBeforeABrokenConnectionTakeEffectBeforeTheWill)
                subscriptions.subscribeAtEnd(subscribe);
            } else if (input instanceof Packet.Unsubscribe unsubscribe && writer.isStored()) {
                subscriptions.unsubscribe(unsubscribe.filters());
            }
        }
        Set<TopicFilter> filters = subscriptions.storeUnfinished();
        // Unfinished subscriptions usually start at the ends of the logs that the brokers report after this call: see
        // withStartPoints. If messages were published above, they and their answers may be stored before these ends,
        // and the subscriptions would miss them. So the subscriptions keep the older ends that this gateway knows.
        // (SessionTest#anUnfinishedSubscriptionGetsTheAnswerToAMessageBehindIt)
        unstarted = filters.isEmpty() || hasPublished ? null : filters;
    }

    /**
     * Releases all resources, gives the client up, and publishes the will if necessary. To be called once.
     *
     * @param reason the cause, unless the client has sent DISCONNECT before
     * @param newExpirySeconds session expiry that the client chose in its DISCONNECT; null if it chose none
     */
    void end(DisconnectReason cause, DisconnectReason reason, String detail, @Nullable Long newExpirySeconds) {
        cancelStartTimeout();
        // A program may connect for each message and close without DISCONNECT. That is not flapping.
        // (RejectedConnectTest#doesNotBanAProgramThatConnectsForEachMessage)
        if (reason == DisconnectReason.CONNECTION_LOST && publishes.rate() != null) {
            node.connectionLimiter().forgive(client().id());
        }
        try {
            // The client's next claim may reach the metadata before our release, and make the will due.
            // (DiscardedWillTest#aDisconnectThatIsReadAfterTheNextClaimDiscardsTheWill)
            if (isAccepted() && reason.discardsWill()) {
                ownership.discardWill();
            }
            if (isAccepted()) {
                events.disconnected(reason, detail, subscriptions.all());
            }
        } finally { // plug-ins may throw anything
            // A DISCONNECT was read, but a takeover or the end of the lease came before it took effect. The claim is
            // lost then, and cannot be ended as after a DISCONNECT.
            // (SessionTest#aDisconnectThatATakeoverHasOvertakenSendsNoRelease)
            release(cause.isClaimLost() ? cause : reason, newExpirySeconds);
        }
    }

    /** Releases all resources of a parked session, instead of {@link #end}. */
    void leave() {
        events.left();
        List<SessionChange> unusedSinceParking = writer.close();
        try {
            closeParts();
        } finally {
            ownership.leave();
        }
    }

    private void closeParts() {
        endResuming();
        delivery.close(); // first, so that no subscription has to search its part in a long list
        subscriptions.close();
        subscribes.close();
        publishes.close();
        operatorRequests.forEach(each -> each.completeExceptionally(notConnected(client().id())));
    }

    private void release(DisconnectReason reason, @Nullable Long newExpirySeconds) {
        publishes.cancelReservation().forEach(writer::add);
        List<SessionChange> unwritten =
                delivery.withOffsets(delivery.withReleases(delivery.withUnwantedCopies(writer.close())));
        try {
            closeParts();
        } finally { // [MQTT-3.1.2-8] [MQTT-3.14.4-3]
            withPlaces(
                    unwritten,
                    placed -> withStartPoints(
                            placed, last -> ownership.end(last, reason, isAccepted(), newExpirySeconds)));
        }
    }

    /**
     * The client was sent offered messages whose log positions are not known yet. The claim ends when the session has
     * these positions. Otherwise the next connection would find the messages in its queues, and send them again.
     * See {@code OfferedCommandTest#theNextConnectionDoesNotGetTheCommandAgain}.
     */
    private void withPlaces(List<SessionChange> changes, Consumer<List<SessionChange>> then) {
        if (!delivery.awaitsPlaces()) {
            then.accept(changes);
            return;
        }
        CompletableFuture<List<SessionChange>> places = new CompletableFuture<>();
        CompletionStage<Void> _ = node.pendingWrites()
                .add(
                        "last messages of " + client().id(),
                        () -> places.thenAccept(more -> then.accept(
                                writer.isStored()
                                        ? Stream.concat(changes.stream(), more.stream())
                                                .toList()
                                        : changes)));
        delivery.afterPlaces(places::complete);
    }

    /**
     * The session ends with subscriptions that have no start point yet. The ends of the logs that this gateway knows
     * may be old, so the client would get messages from before its SUBSCRIBE. So the claim ends after the brokers have
     * reported their present ends. See {@code StoredFirstTest#sessionThatEndsBeforeItsStartPointGetsNoOlderMessage}.
     */
    private void withStartPoints(List<SessionChange> changes, Consumer<List<SessionChange>> then) {
        Set<TopicFilter> filters = unstarted;
        if (filters == null) {
            then.accept(changes);
            return;
        }
        LightQueues queues = node.ports().queues();
        long since = node.host().nanos();
        CompletionStage<Void> _ = node.pendingWrites()
                .add(
                        "subscriptions of " + client().id(),
                        () -> node.host()
                                .within(
                                        node.settings().takeoverTimeout(),
                                        Stages.invoke(() -> queues.currentPoint(since)))
                                .handleAsync(
                                        (ends, late) -> late == null ? ends : queues.pointSince(since),
                                        connection.executor())
                                .thenAccept(ends -> then.accept(changes.stream()
                                        .map(each -> each instanceof SessionChange.Subscribed added
                                                        && filters.contains(added.filter())
                                                ? startAt(added, ends)
                                                : each)
                                        .toList())));
    }

    /**
     * A broker that has not reported its end in time keeps the older end that this gateway knows: the client may get
     * older messages, but misses none.
     * See {@code SessionTest#anUnfinishedSubscriptionKeepsItsOlderStartAtASilentBroker}.
     */
    private static SessionChange startAt(SessionChange.Subscribed added, StartPoint ends) {
        StartPoint from = added.from();
        for (String broker : ends.marks().keySet()) {
            from = ends.at(broker) == StartPoint.UNKNOWN ? from : from.with(broker, ends.at(broker));
        }
        return new SessionChange.Subscribed(added.filter(), added.qos(), added.queue(), from, added.options());
    }
}
