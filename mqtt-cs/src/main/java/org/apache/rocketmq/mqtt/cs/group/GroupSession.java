// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.deliver.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.deliver.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.Outlet;
import org.apache.rocketmq.mqtt.cs.deliver.Receiver;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.group.GroupClaim.End;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of a group to its stored session. Works like the session of a client: claims it, which ends the connection
 * of any other gateway, continues at the stored position, and stores which messages are in flight. Event loop only.
 */
final class GroupSession implements Outlet, SessionOwner {

    private static final Logger LOG = LoggerFactory.getLogger(GroupSession.class);

    /** Most messages that the members of a group have not finished. */
    private static final int MAX_IN_FLIGHT = 4_096;

    /** The stored session has this subscription, which matches no topic, if the session of a member was ever stored. */
    private static final TopicFilter OF_STORED_MEMBER = new TopicFilter("$stored-member");

    /** The stored session has this subscription after the last connected member has left, if empty groups end. */
    private static final TopicFilter WITHOUT_CONNECTED_MEMBER = new TopicFilter("$no-connected-member");

    private final GroupName name;
    private final GroupServices loop;
    private final Listener listener;
    private final GroupClaim ownership;
    private final LightQueues queues;
    private final QueueName queue;
    private @Nullable Claim claim;
    private @Nullable SessionWriter writer;
    private @Nullable SessionDelivery delivery;
    private OrderBy order = OrderBy.NONE;
    private boolean hadStoredMember;
    private boolean writable = true;
    private boolean isStarted;
    private boolean routed;
    private boolean ended;

    /** Called on the event loop. */
    interface Listener {
        /**
         * The session begins to deliver.
         *
         * @param inflight messages that it delivers again
         */
        void ready(GroupSession session, Set<Delivery.Source> inflight);

        /** The session has received a message. */
        void received(GroupMessage message);

        /** The session has ended, because another gateway has it or after a failure. */
        void lost(GroupSession session, End reason);
    }

    GroupSession(GroupName name, GroupServices loop, Listener listener) {
        this.name = name;
        this.loop = loop;
        this.listener = listener;
        this.queues = loop.ports().queues();
        this.queue = queues.queueOf(name.filter());
        this.ownership = loop.claims().create(this, name.session(), longestExpiry(loop.settings()));
    }

    /** If this gateway fails, it cannot choose how long the group is kept. */
    private static long longestExpiry(ConnectSettings settings) {
        return Math.max(
                settings.sharedGroupExpiry().toSeconds(),
                settings.sessionExpiry().toSeconds());
    }

    void start() {
        if (ended) {
            return;
        }
        isStarted = true;
        ownership.acquire(
                owned -> {
                    if (owned == null) {
                        end(End.TAKEN_OVER, "another gateway has the group");
                    } else {
                        begin(owned);
                    }
                },
                this::failed);
    }

    private void begin(GroupClaim.Acquired owned) {
        claim = owned.claimed().claim();
        SessionState stored = owned.claimed().state().after(owned.unwritten());
        List<SessionChange> first = firstChanges(stored);
        SessionState state = stored.after(first);
        SessionWriter opened = loop.commits().open(claim, this, owned.unwritten(), this::failed);
        // The members have time-outs of their own, so the group repeats nothing.
        Receiver receiver = new Receiver(claim.client(), MAX_IN_FLIGHT, false, true, false, false);
        SessionDelivery started = new SessionDelivery(loop.delivery(), this, this, receiver, opened);
        first.forEach(opened::add);
        writer = opened;
        delivery = started;
        order = OrderBy.of(state.subscriptions().keySet());
        hadStoredMember = state.subscriptions().containsKey(OF_STORED_MEMBER);
        call(() -> loop.ports().routes().add(name.filter()), added -> {
            if (ended) {
                loop.ports().routes().remove(name.filter());
                return;
            }
            routed = true;
            if (state.subscriptions().containsKey(name.filter())) {
                Absence absence = new Absence(queues, this);
                absence.end(
                        () -> opened.flush( // members take messages that the store must know
                                () -> resume(state, started, absence)),
                        this::failed);
            } else {
                call(() -> queues.startPoint(name.filter()), from -> subscribe(from, opened, started));
            }
        });
    }

    /**
     * Empties the stored session if the group has ended: the metadata does not tell a group when the last stored session
     * with its subscription ends. The routes of this gateway are at least as new as the claim.
     */
    private List<SessionChange> firstChanges(SessionState stored) {
        if (!stored.subscriptions().containsKey(WITHOUT_CONNECTED_MEMBER)) {
            return List.of();
        }
        if (!loop.settings().protocol().endsEmptyGroups()
                || name.hasStoredMember(loop.ports().routes())) {
            return List.of(unsubscribed(WITHOUT_CONNECTED_MEMBER));
        }
        return Stream.concat(
                        stored.subscriptions().keySet().stream().map(this::unsubscribed),
                        stored.inflight().stream().map(sent -> new SessionChange.Completed(sent.packetId())))
                .toList();
    }

    private SessionChange unsubscribed(TopicFilter filter) {
        return new SessionChange.Unsubscribed(filter, queues.queueOf(filter));
    }

    /** From now on the group exists only as long as a stored session subscribes to it. */
    void lastConnectedMemberLeft() {
        if (writer != null && !ended) {
            writer.add(mark(WITHOUT_CONNECTED_MEMBER));
        }
    }

    private <T> void call(Supplier<CompletionStage<T>> port, Consumer<? super T> then) {
        PortCall.call(this, port, then, this::failed);
    }

    private void subscribe(StartPoint from, SessionWriter opened, SessionDelivery started) {
        if (!ended) {
            loop.ports().events().subscriptionStarted(name.session(), true, name.filter(), from);
            opened.add(new SessionChange.Subscribed(name.filter(), Qos.EXACTLY_ONCE, queue, from));
            opened.flush(() -> {
                listener.ready(this, Set.of());
                started.subscribe(queue, from, Qos.EXACTLY_ONCE);
            });
        }
    }

    private void resume(SessionState state, SessionDelivery started, Absence absence) {
        StartPoint now = queues.recentPoint();
        listener.ready(this, state.inflight().stream().map(Delivery::source).collect(Collectors.toSet()));
        started.resume(queue, state.positions().getOrDefault(queue, now), absence, Qos.EXACTLY_ONCE);
        started.skipSent(state);
        started.countExpired(state, expired -> {}); // a group has no events
        started.resume(state.inflight());
    }

    /** The order that a member has asked for since the session exists. */
    OrderBy order() {
        return order;
    }

    /** Remembers the order for the next gateway that holds the session. */
    void storeOrder(OrderBy wanted) {
        if (writer != null && !ended && !wanted.equals(order)) {
            if (order.isKept()) {
                writer.add(unsubscribed(order.stored()));
            }
            writer.add(mark(wanted.stored()));
            order = wanted;
        }
    }

    /** A subscription that matches no topic, and tells the next gateway with the session something. */
    private SessionChange mark(TopicFilter filter) {
        return new SessionChange.Subscribed(filter, Qos.AT_MOST_ONCE, queues.queueOf(filter), StartPoint.EARLIEST);
    }

    /** Whether the group belongs to clients that may be away. */
    boolean hadStoredMember() {
        return hadStoredMember;
    }

    void storedMemberJoined() {
        boolean isNew = !hadStoredMember;
        hadStoredMember = true;
        if (isNew && writer != null && !ended) {
            writer.add(mark(OF_STORED_MEMBER));
        }
    }

    /** How many messages are in the group's light queue behind the last one that was received. */
    long backlog() {
        return delivery == null || ended ? 0 : delivery.backlog();
    }

    @Override
    public void send(OutgoingMessage outgoing) {
        listener.received(new GroupMessage(
                Objects.requireNonNull(claim),
                outgoing.packetId(),
                outgoing.qos(),
                (Delivery.Queued) outgoing.source(), // a group subscribes to a queue, and to no retained messages
                outgoing.message(),
                outgoing.expiresAtMillis()));
    }

    @Override
    public void sendRelease(int packetId) {
        // members take messages of QoS 2 over in one step, so the group has none to release
    }

    @Override
    public void flush() {
        // the messages are given to the members together
    }

    /** Whether the session may deliver further messages. */
    void setWritable(boolean now) {
        boolean continues = now && !writable;
        writable = now;
        if (continues && delivery != null) {
            delivery.writabilityChanged();
        }
    }

    @Override
    public boolean isWritable() {
        return writable && !ended;
    }

    /** The group has no buffer, but the limit also applies to messages of QoS 2 that wait until they are recorded. */
    @Override
    public long writableBytes() {
        return isWritable() ? loop.settings().writeBufferHigh() : 0;
    }

    @Override
    public boolean accepts(Message message, Qos qos, List<SubscriptionOptions> options) {
        return true; // each member checks the size for its client
    }

    @Override
    public boolean mayHaveUnreadAcknowledgements() {
        return false;
    }

    /** A member has finished a message. */
    void finished(GroupMessage message) {
        if (delivery != null && !ended && message.packetId() != 0 && isOfThisSession(message)) {
            delivery.pubComp(message.packetId());
        }
    }

    private boolean isOfThisSession(GroupMessage message) {
        Delivery sent = delivery == null ? null : delivery.inFlight(message.packetId());
        return sent != null && sent.source().equals(message.source());
    }

    /** Stores changes. Completes on the event loop; fails if the session ends before. */
    CompletionStage<Void> write(List<SessionChange> changes) {
        if (writer == null || ended) {
            return CompletableFuture.failedStage(
                    new GatewayException(Category.REFUSED, "the group's session has ended"));
        }
        changes.forEach(writer::add);
        return writer.flush();
    }

    @Override
    public EventExecutor executor() {
        return loop.executor();
    }

    @Override
    public void end(EndRequest request) {
        if (request == EndRequest.TAKEN_OVER) {
            endOnLoop(End.TAKEN_OVER, "another gateway has the group");
        } else if (request == EndRequest.LEASE_LOST) {
            endOnLoop(End.LEASE_LOST, "another gateway may have the group");
        }
    }

    @Override
    public void fail(Throwable fault) {
        LOG.error("group={} failed", name, fault);
        endOnLoop(End.INTERNAL_ERROR, fault.toString());
    }

    private void endOnLoop(End reason, String detail) {
        if (executor().inEventLoop()) {
            end(reason, detail);
        } else {
            PortCall.execute(executor(), () -> end(reason, detail));
        }
    }

    private void failed(Throwable fault) {
        if (!ended && GatewayException.of(fault).category() != Category.REFUSED) { // refused: another gateway has it
            loop.delays()
                    .accept(name, "the group's session fails, and starts again: " + GatewayException.plainText(fault));
        }
        end(End.UNAVAILABLE, fault.toString());
    }

    private void end(End reason, String detail) {
        if (!ended) {
            LOG.debug("group={} session ended: {} {}", name, reason, detail);
            close(reason, null);
            listener.lost(this, reason);
        }
    }

    /**
     * Leaves the session to the next gateway, or to expire.
     *
     * @param expirySeconds how long the store keeps it now; null: as long as when it began
     */
    void close(End reason, @Nullable Long expirySeconds) {
        if (ended) {
            return;
        }
        ended = true;
        if (!isStarted) {
            return;
        }
        if (writer == null || delivery == null) {
            ownership.cancel();
        } else {
            List<SessionChange> unwritten = delivery.withOffsets(writer.close());
            delivery.close();
            if (routed) {
                loop.ports().events().subscriptionEnded(name.session(), true, name.filter());
                loop.ports().routes().remove(name.filter());
            }
            ownership.end(unwritten, reason, expirySeconds);
        }
    }
}
