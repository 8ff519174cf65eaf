// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.memory.DeliveryMemory;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.group.GroupFields.Flag;
import org.apache.rocketmq.mqtt.cs.group.dispatch.GroupHandover;
import org.apache.rocketmq.mqtt.cs.group.dispatch.PendingMessage;
import org.jspecify.annotations.Nullable;

/** The session of a shared subscription: it reads one filter, and expires after its members. Event loop only. */
final class FilterSession extends GroupSession {

    private static final int LAST_PACKET_ID = 65_535;

    private final QueueName queue;
    /** What members have finished while this session was starting, by packet id. */
    private final Map<Integer, Delivery.Source> finishedEarly = new HashMap<>(0);

    private OrderBy order = OrderBy.NONE;

    /** Whether the group belongs to clients that may be away. */
    private boolean hadStoredMember;

    private boolean isReady;
    private boolean wasHandedOver;
    private DeliveryMemory.AbsenceEnd absenceEnd = DeliveryMemory.AbsenceEnd.NONE;

    /** From the last holder until the session is ready, and for the next one at the end. */
    private @Nullable GroupHandover handover;

    FilterSession(GroupName name, GroupServices loop, GroupSession.Listener listener) {
        super(name, loop, listener, longestExpiry(loop.settings()));
        this.queue = queues.queueOf(name.filter());
    }

    /** If this gateway fails, it cannot choose how long the group is kept. */
    private static long longestExpiry(ConnectSettings settings) {
        return Math.max(
                settings.sharedGroupExpiry().toSeconds(),
                settings.sessionExpiry().toSeconds());
    }

    /** The members have time-outs of their own, so the group repeats nothing. */
    @Override
    protected Receiver receiver() {
        return new Receiver(name.session(), MAX_IN_FLIGHT, false, false, false, false);
    }

    @Override
    protected void startReading(SessionState stored) {
        List<SessionChange> first = firstChanges(stored);
        SessionState state = stored.after(first);
        first.forEach(writer()::add);
        GroupHandover left = GroupFields.handoverIn(state);
        if (left != null) {
            writer().add(GroupFields.setHandover(null));
            wasHandedOver = left.secondsLeft(loop.host().millis()) > 0;
            handover = wasHandedOver ? left : null;
        }
        order = GroupFields.orderIn(state);
        hadStoredMember = Flag.HAD_STORED_MEMBER.isIn(state);
        addRoute(name.filter(), () -> {
            if (handover != null) {
                Absence absence = new Absence(loop.host(), queues, this, handover.absenceEnd());
                writer().flush(() -> resume(state, absence));
            } else if (state.subscriptions().containsKey(name.filter())) {
                Absence absence = new Absence(loop.host(), queues, this);
                // members take messages that the store must know
                absence.end(() -> writer().flush(() -> resume(state, absence)), this::failed);
            } else {
                call(() -> queues.startPoint(name.filter()), this::subscribe);
            }
        });
    }

    /**
     * Empties the stored session if the group has ended: the metadata does not tell a group when the last stored
     * session with its subscription ends. The routes of this gateway are at least as new as the claim, so they show
     * whether a stored member still waits for the backlog.
     * See {@code EmptyGroupTest#endsWithTheStoredSessionOfItsLastMember}.
     * See {@code EmptyGroupTest#waitsForAStoredMemberThatIsAway}.
     */
    private List<SessionChange> firstChanges(SessionState stored) {
        if (!Flag.WITHOUT_CONNECTED_MEMBER.isIn(stored)) {
            return List.of();
        }
        if (!loop.settings().protocol().endsEmptyGroups()
                || name.hasStoredMember(loop.ports().routes())) {
            return List.of(fields().set(Flag.WITHOUT_CONNECTED_MEMBER, false));
        }
        return Stream.concat(
                        stored.subscriptions().keySet().stream().map(this::unsubscribed),
                        stored.inflight().stream().map(sent -> new SessionChange.Completed(sent.packetId())))
                .toList();
    }

    private void subscribe(StartPoint from) {
        if (isOpen()) {
            loop.ports().events().subscriptionStarted(name.session(), true, name.filter(), from);
            writer().add(new SessionChange.Subscribed(name.filter(), Qos.EXACTLY_ONCE, queue, from));
            writer().flush(() -> {
                ready(List.of());
                delivery().subscribe(queue, from, Qos.EXACTLY_ONCE).grant(subscription());
            });
        }
    }

    private Subscription subscription() {
        return new Subscription(name.filter(), Qos.EXACTLY_ONCE);
    }

    private void resume(SessionState state, Absence absence) {
        StartPoint now = queues.recentPoint();
        absenceEnd = absence.memory();
        GroupHandover left = handover;
        if (left == null) {
            ready(state.inflight());
        }
        delivery()
                .resume(queue, state.positions().getOrDefault(queue, now), absence, Qos.EXACTLY_ONCE)
                .grant(subscription());
        delivery().skipSent(state);
        delivery().countExpired(state, expired -> {}); // a group has no events
        List<Delivery> unfinished = completeFinished(state.inflight());
        if (left == null) {
            delivery().resume(unfinished);
        } else { // members can answer only messages that the dispatcher has
            delivery().resume(left.sorted(unfinished), () -> ready(unfinished));
        }
    }

    /** A member has finished a message of the session that this one is about to replace. */
    void finishedEarly(GroupMessage message) {
        finishedEarly.put(message.packetId(), message.source());
    }

    /** Returns the messages that are still in flight. */
    private List<Delivery> completeFinished(List<Delivery> inflight) {
        List<Delivery> unfinished = new ArrayList<>();
        for (Delivery sent : inflight) {
            if (sent.source().equals(finishedEarly.get(sent.packetId()))) {
                writer().add(new SessionChange.Completed(sent.packetId()));
            } else {
                unfinished.add(sent);
            }
        }
        finishedEarly.clear();
        return unfinished;
    }

    @Override
    protected void ready(List<Delivery> inflight) {
        super.ready(inflight);
        isReady = true;
        handover = null;
    }

    @Override
    @Nullable
    GroupHandover handover() {
        return handover;
    }

    @Override
    void handOver(Map<Long, Long> moves, List<PendingMessage> unfinished) {
        if (!isReady || !isOpen()) {
            return;
        }
        Iterator<Integer> freeIds = IntStream.rangeClosed(1, LAST_PACKET_ID)
                .filter(id -> delivery().inFlight(id) == null)
                .iterator();
        List<Integer> all = new ArrayList<>();
        List<Integer> held = new ArrayList<>();
        for (PendingMessage pending : unfinished) {
            int packetId = pending.message.packetId();
            if (pending.message.qos() == Qos.AT_MOST_ONCE && !isOfThisSession(pending.message) && freeIds.hasNext()) {
                packetId = freeIds.next();
                writer().add(new SessionChange.Sent(
                        new Delivery(packetId, Qos.AT_LEAST_ONCE, false, pending.message.source())));
            }
            all.add(packetId);
            if (pending.holder != null) {
                held.add(packetId);
            }
        }
        handover = new GroupHandover(moves, absenceEnd, all, held);
    }

    @Override
    public void send(OutgoingMessage outgoing) {
        // Only a handover stores messages of QoS 0 as in flight, so that none is lost when a holder stops. If that
        // handover has expired, or another holder has used it, a member may have had the message [MQTT-4.3.1-1].
        // (GroupMoveTest#movesAndStopsAtAnyMomentChangeNothing)
        if (outgoing.isRepeated() && outgoing.message().qos() == Qos.AT_MOST_ONCE && !wasHandedOver) {
            delivery().pubComp(outgoing.packetId());
        } else {
            passToMembers(outgoing, outgoing.expiresAtMillis(), outgoing.isRepeated(), 0);
        }
    }

    @Override
    OrderBy order() {
        return order;
    }

    @Override
    void joined(GroupMember member, OrderBy wanted) {
        if (wanted.isKept() && isOpen() && !wanted.equals(order)) {
            if (order.isKept()) {
                writer().add(fields().set(order, false));
            }
            writer().add(fields().set(wanted, true));
            order = wanted;
        }
        if (member.isStored()) {
            storedMemberJoined();
        }
    }

    @Override
    void replaces(GroupSession before) {
        if (before instanceof FilterSession same && same.hadStoredMember) {
            storedMemberJoined();
        }
    }

    private void storedMemberJoined() {
        if (!hadStoredMember && isOpen()) {
            writer().add(fields().set(Flag.HAD_STORED_MEMBER, true));
        }
        hadStoredMember = true;
    }

    @Override
    protected long lastMemberLeft(boolean isAbandoned) {
        return Math.max(
                expirySeconds(isAbandoned),
                handover == null ? 0 : handover.secondsLeft(loop.host().millis()));
    }

    private long expirySeconds(boolean isAbandoned) {
        ConnectSettings settings = loop.settings();
        boolean mayEnd = isAbandoned && settings.protocol().endsEmptyGroups();
        if (!hadStoredMember) {
            return mayEnd ? 0 : settings.sharedGroupExpiry().toSeconds();
        }
        if (mayEnd && isOpen()) { // from now on the group exists only as long as a stored session subscribes to it
            writer().add(fields().set(Flag.WITHOUT_CONNECTED_MEMBER, true));
        }
        return settings.sessionExpiry().toSeconds();
    }

    @Override
    protected void stopReading() {
        if (handover != null) {
            writer().add(GroupFields.setHandover(handover));
        }
        if (hasRoute(name.filter())) {
            loop.ports().events().subscriptionEnded(name.session(), true, name.filter());
        }
    }
}
