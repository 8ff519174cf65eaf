// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group.dispatch;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;

/** One member of a group, as its {@link GroupDispatcher} sees it: the messages that it has not answered. */
public final class MemberState {

    private final GroupMemory memory;
    private final InstantSource clock;

    public final GroupMember member;
    /** In the order in which the member got them. */
    public final Set<PendingMessage> held = new LinkedHashSet<>();

    private long bytes;
    private long givenNumber;
    private long lastTurn;
    /** The highest turn of a message that the client has acknowledged. */
    private long acknowledgedTurn;

    private List<GroupMessage> unsent = new ArrayList<>();

    private static final long QUICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Whether the client acknowledged its last message at once.  */
    private boolean isQuick;

    /** The client does not acknowledge what it has. */
    boolean silent;

    boolean stopped;

    /** Stands for a client that is expected to join again. */
    boolean isAway;

    /** A member without a window wants one message. */
    boolean isAsking;

    /** Since when its window has had room, in Unix milliseconds. */
    private long freeSinceMillis;

    MemberState(GroupMember member, GroupMemory memory, InstantSource clock) {
        this.clock = clock;
        this.freeSinceMillis = clock.millis();
        this.memory = memory;
        this.member = member;
    }

    /** Number of the latest message that the member got; 0 if none. */
    long givenNumber() {
        return givenNumber;
    }

    /** Clients choose windows of different sizes, which must not decide who works. */
    double freePart() {
        return (double) room() / member.window();
    }

    /** How many more messages the member can take. */
    int room() {
        if (isAsking) {
            return 1;
        }
        return mayGetAny() ? Math.max(0, member.window() - held.size()) : 0;
    }

    /** Whether only its window limits the member. */
    boolean mayGetAny() {
        return !silent && !stopped && memory.hasRoomFor(bytes);
    }

    boolean isQuick() {
        return isQuick;
    }

    boolean hasRoom() {
        return room() > 0;
    }

    /** Whether the member has been waiting for messages since a time. One that asks for each never waits. */
    boolean waitsSince(long millis) {
        return freeSinceMillis <= millis && member.window() > 0 && hasRoom();
    }

    /** The client has acknowledged a message. */
    void done(PendingMessage pending, long nowNanos) {
        if (remove(pending)) {
            isQuick = nowNanos - pending.givenNanos < QUICK_NANOS;
            // The gateway finishes messages of QoS 0 and 2 without an answer of the client. If these counted, a silent
            // client would seem to skip single messages, and would get further messages.
            // (GroupDispatcherTest#aFinishedMessageOfQos0DoesNotShowThatTheClientWorks)
            if (pending.message.qos().min(member.qos()) == Qos.AT_LEAST_ONCE) {
                acknowledgedTurn = Math.max(acknowledgedTurn, pending.turn);
            }
        }
    }

    /** Whether the client has acknowledged a message that it got after this one. */
    boolean hasSkipped(PendingMessage pending) {
        return pending.turn < acknowledgedTurn;
    }

    void add(PendingMessage pending) {
        held.add(pending);
        isAsking = false;
        pending.turn = ++lastTurn;
        givenNumber = pending.number;
        bytes += pending.weight;
        memory.addHeld(pending.weight);
    }

    void addUnsent(GroupMessage message) {
        unsent.add(message);
    }

    /** Returns false if the member does not have the message. */
    boolean remove(PendingMessage pending) {
        boolean isHeld = held.remove(pending);
        if (isHeld) {
            if (held.size() == member.window() - 1) {
                freeSinceMillis = clock.millis();
            }
            bytes -= pending.weight;
            memory.addHeld(-pending.weight);
        }
        return isHeld;
    }

    /** The messages that the member must be given now. */
    List<GroupMessage> takeUnsent() {
        List<GroupMessage> now = unsent;
        unsent = new ArrayList<>();
        return now;
    }
}
