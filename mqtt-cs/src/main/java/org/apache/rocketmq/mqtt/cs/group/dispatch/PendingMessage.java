// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group.dispatch;

import java.util.HashSet;
import java.util.Set;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.jspecify.annotations.Nullable;

/** A message that a group has received and no member has finished. Owned by its {@link GroupDispatcher}. */
public final class PendingMessage {

    /** The order in which the group received its messages. */
    final long number;

    /** The order in which waiting messages are dispatched: by priority, then by number. The 54 bits of the number last 3,800 years at 150,000 messages a second. */
    final long rank;

    final long sinceNanos;
    final int weight;
    /** With the packet id in the present session of the group. */
    public GroupMessage message;

    /** The member that has the message; null while it waits. */
    @Nullable
    public MemberState holder;

    /** Counts the messages of its member, in the order in which the member got them. */
    long turn;

    /** When the member got the message. */
    long givenNanos;

    /** In an ordered group, while a member has the message: what the order is kept for. */
    @Nullable
    String key;

    /** Members that do not accept the message because of its size. */
    Set<MemberState> refusedBy = Set.of();

    /** Members that have acknowledged later messages, and not this one. Others are preferred. */
    Set<MemberState> skippedBy = Set.of();

    /** Members that fell silent with the message. Their connections still have it in flight. */
    Set<MemberState> inFlightAt = Set.of();

    /** @param priority from 0 to 255 */
    PendingMessage(long number, int priority, long sinceNanos, GroupMessage message) {
        this.rank = number - ((long) priority << 54);
        this.sinceNanos = sinceNanos;
        this.number = number;
        this.weight = message.content().weight();
        this.message = message;
    }

    /** Whether no member has had the message. */
    public boolean isNew() {
        return turn == 0;
    }

    void refused(MemberState state) {
        refusedBy = with(refusedBy, state);
    }

    void leftInFlight(MemberState state) {
        inFlightAt = with(inFlightAt, state);
    }

    void skipped(MemberState state) {
        skippedBy = with(skippedBy, state);
    }

    /** Nearly all messages need none of the sets, so these are created with their first member. */
    private static Set<MemberState> with(Set<MemberState> members, MemberState added) {
        Set<MemberState> all = members.isEmpty() ? new HashSet<>() : members;
        all.add(added);
        return all;
    }

    /** Whether the message may have to wait although a member is free. */
    boolean avoidsMembers() {
        return !refusedBy.isEmpty() || !skippedBy.isEmpty();
    }

    /** Whether a member that answers could get the message for the first time. */
    boolean isNewTo(MemberState state) {
        return !state.silent && !state.stopped && !refusedBy.contains(state) && !skippedBy.contains(state);
    }
}
