// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.cs.deliver.MessageSource.StopReason;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.jspecify.annotations.Nullable;

/**
 * One client's share of a group's messages (MQTT 5.0 section 4.8.2). The group keeps a message of QoS 1 until the client
 * acknowledges it, and gives it to another member if the client does not. Event loop only, except for what {@link
 * GroupMember} requires; ends with the session.
 */
public final class SharedSubscription extends MessageSource implements GroupMember {

    private final DeliveryContext context;
    private final InflightWindow window;
    private final SourceScheduler sources;
    private final SharedGroup group;
    private final ArrayDeque<GroupMessage> waiting = new ArrayDeque<>();
    /** Messages of QoS 1 by packet id. */
    private final Map<Integer, GroupMessage> unacknowledged = new HashMap<>();
    /** How many messages of QoS 2 the session store is moving to this session. */
    private int moving;

    /** Null if the session is stored. */
    private final @Nullable GroupRemoval removal;

    /** Messages of QoS 2 that no longer belong to the group, and that are not sent yet. */
    private final Set<GroupMessage> removed = Collections.newSetFromMap(new IdentityHashMap<>(0));

    private volatile Subscription wanted;
    /** Whether the group gives no messages because the client does not take those that it has. */
    private boolean stalled;

    /** Whether the group gives no messages because the connection is about to move. */
    private boolean paused;

    private boolean awaitsConfirmation;
    private boolean stopped;
    private boolean closed;

    SharedSubscription(
            DeliveryContext context,
            InflightWindow window,
            SourceScheduler sources,
            SharedGroup group,
            Subscription wanted) {
        this.context = context;
        this.window = window;
        this.sources = sources;
        this.group = group;
        this.wanted = wanted;
        this.removal =
                isStored() ? null : new GroupRemoval(context, this::mustLeaveGroup, this::removed, this::refused);
    }

    public ClientId client() {
        return context.receiver.id();
    }

    @Override
    public Qos qos() {
        return wanted.qos();
    }

    @Override
    public int window() {
        return context.receiver.window();
    }

    @Override
    public boolean isStored() {
        return context.writer.isStored();
    }

    /** Sets the QoS and the options for the following messages. */
    public void grant(Subscription subscription) {
        wanted = subscription;
    }

    /** The messages of a new subscription wait until it is {@link #confirmed}. */
    public void awaitConfirmation() {
        awaitsConfirmation = true;
    }

    /** The client knows that it has this subscription. */
    public void confirmed() {
        if (awaitsConfirmation) {
            awaitsConfirmation = false;
            sources.ready(this);
        }
    }

    @Override
    public void take(List<GroupMessage> messages) {
        context.execute(() -> taken(messages));
    }

    private void taken(List<GroupMessage> messages) {
        if (stopped && !closed) {
            messages.forEach(message -> group.returned(this, message, Reason.UNSENT));
        } else if (!closed) { // otherwise the group knows that the member has left
            if (removal == null) {
                ready(messages);
            } else {
                removal.add(messages);
            }
        }
    }

    private void ready(List<GroupMessage> messages) {
        waiting.addAll(messages);
        window.startTimeouts(); // other messages may fill the window
        sources.ready(this);
    }

    private boolean mustLeaveGroup(GroupMessage message) {
        return message.qos().min(wanted.qos()) == Qos.EXACTLY_ONCE;
    }

    /** The messages that had to leave the group have left it. */
    private void removed(List<GroupMessage> messages) {
        if (closed) {
            return; // those of QoS 2 end with the session [MQTT5-4.8.2-5]
        }
        messages.stream().filter(this::mustLeaveGroup).forEach(removed::add);
        ready(messages);
        if (stopped) {
            returnWaiting();
        }
    }

    private void refused(List<GroupMessage> messages) {
        if (!closed) {
            messages.forEach(message -> group.returned(this, message, Reason.UNSENT));
            leaveIfIdle();
        }
    }

    @Override
    int deliver(int max) {
        stopReason = StopReason.IDLE;
        int delivered = 0;
        while (!waiting.isEmpty() && !awaitsConfirmation) {
            GroupMessage next = waiting.element();
            boolean isRemoved = removed.contains(next);
            Qos qos = isRemoved ? Qos.EXACTLY_ONCE : next.qos().min(wanted.qos()); // [MQTT5-4.8.2-3]
            if (delivered == max || !context.output.isWritable()) {
                stopReason = StopReason.YIELDED;
                return delivered;
            } else if (qos == Qos.EXACTLY_ONCE && !isStored() && !isRemoved) { // its QoS has just changed
                waiting.remove();
                group.returned(this, next, Reason.UNSENT);
            } else if (isOmitted(next, qos)) {
                waiting.remove();
                group.returned(this, next, Reason.TOO_LARGE);
            } else if (qos != Qos.AT_MOST_ONCE && window.room() == 0) {
                stopReason = StopReason.WINDOW_FULL;
                return delivered;
            } else {
                waiting.remove();
                send(next, qos);
                delivered++;
            }
        }
        leaveIfIdle();
        return delivered;
    }

    /** Reports an omission for the group, which ends the message if no other member takes it. */
    private boolean isOmitted(GroupMessage message, Qos qos) {
        Omission why =
                context.omissions.check(message.message(), message.expiresAtMillis(), qos, List.of(wanted.options()));
        if (why != null) {
            Delivery.Queued source = message.source();
            context.omissions.reportForGroup(
                    message, OmittedMessages.single(source.queue(), source.broker(), source.place(), why));
        }
        return why != null;
    }

    private void send(GroupMessage message, Qos qos) {
        if (qos == Qos.AT_MOST_ONCE) {
            write(message, qos, 0);
            group.done(this, message);
            return;
        }
        Delivery delivery = window.addUnstored(qos, message.source());
        int packetId = delivery.packetId();
        if (qos == Qos.AT_LEAST_ONCE) {
            unacknowledged.put(packetId, message);
            write(message, qos, packetId);
        } else if (!isStored()) {
            removed.remove(message);
            write(message, qos, packetId);
            group.done(this, message);
        } else {
            context.writer.add(message.taken(delivery));
            moving++;
            context.output.writeWhenMoved(outgoing(message, qos, packetId), () -> isMoved(message, packetId));
        }
    }

    private void write(GroupMessage message, Qos qos, int packetId) {
        context.output.write(outgoing(message, qos, packetId));
    }

    private OutgoingMessage outgoing(GroupMessage message, Qos qos, int packetId) {
        return OutgoingMessage.single(message.message(), qos, packetId, message.source(), List.of(wanted.options()));
    }

    /** Whether a message of QoS 2 belongs to this session now. Otherwise its group gives it to another member. */
    private boolean isMoved(GroupMessage message, int packetId) {
        moving--;
        boolean isMoved = context.writer.wasTaken(packetId);
        if (isMoved) {
            group.done(this, message);
        } else {
            window.cancel(packetId);
            group.returned(this, message, Reason.UNSENT);
        }
        leaveIfIdle();
        return isMoved;
    }

    /** Returns false if the packet id has another source. */
    boolean completed(int packetId) {
        GroupMessage message = unacknowledged.remove(packetId);
        if (message != null) {
            group.done(this, message); // even if it was given back: another member may not have got it yet
            leaveIfIdle();
        }
        return message != null;
    }

    /** The group must not give a refused message to another member [MQTT5-4.8.2-6]. */
    void reportRefusal(int packetId, int reasonCode) {
        GroupMessage message = unacknowledged.get(packetId);
        if (message != null) {
            context.omissions.reportForGroup(message, OmittedMessages.refused(message.source(), reasonCode));
        }
    }

    /** The client does not acknowledge a message in time. Returns false if the packet id has another source. */
    boolean giveBack(int packetId) {
        GroupMessage message = unacknowledged.get(packetId);
        if (message != null) {
            group.returned(this, message, Reason.SILENT);
        }
        return message != null;
    }

    /** The client does not acknowledge a message in time, perhaps of another subscription. Others get what waits for it. */
    void stall() {
        if (!stopped && !waiting.isEmpty()) {
            stalled = true;
            group.stop(this);
            returnWaiting();
        }
    }

    /** The client has acknowledged a message. */
    void acknowledged() {
        if (stalled) {
            stalled = false;
            startIfFree();
        }
    }

    /** Messages that the member has are still sent: another member would get them behind later ones. */
    void pause() {
        if (!paused && !stopped) {
            paused = true;
            group.stop(this);
        }
    }

    void proceed() {
        if (paused) {
            paused = false;
            startIfFree();
        }
    }

    private void startIfFree() {
        if (!stalled && !paused && !stopped) {
            group.start(this);
        }
    }

    boolean isSettled() {
        return closed || isIdle();
    }

    Set<Integer> unacknowledged() {
        return unacknowledged.keySet();
    }

    private boolean isIdle() {
        return unacknowledged.isEmpty() && waiting.isEmpty() && !isMoving();
    }

    /** The client has unsubscribed. Messages in flight stay in flight [MQTT-3.10.4-3]. */
    public void stop() {
        if (!stopped) {
            stopped = true;
            group.stop(this);
            returnWaiting();
            confirmed(); // for messages that have left the group
            leaveIfIdle();
        }
    }

    /** Messages that have left the group stay. */
    private void returnWaiting() {
        List<GroupMessage> returned = new ArrayList<>(waiting);
        returned.removeIf(removed::contains);
        waiting.removeIf(message -> !removed.contains(message));
        if (removal != null) {
            returned.addAll(removal.giveUp());
        }
        returned.forEach(message -> group.returned(this, message, Reason.UNSENT));
    }

    private boolean isMoving() {
        return moving > 0 || (removal != null && removal.isWriting());
    }

    private void leaveIfIdle() {
        if (stopped && !closed && isIdle()) {
            closed = true;
            group.leave(this, false);
        }
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        stop();
        if (!closed) {
            closed = true;
            removed.forEach(message -> group.done(this, message)); // [MQTT5-4.8.2-5]
            group.leave(this, isMoving());
        }
    }
}
