// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group.dispatch;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.deliver.Kept;
import org.jspecify.annotations.Nullable;

/**
 * The members of a group that are connected, but not to its holder: they move, or the holder has changed. Their messages
 * stay reserved until they join, their move fails, or all gateways have reported without them. Event loop only; ends with the holder.
 */
public final class ExpectedMembers {

    private final Host host;
    private final GroupDispatcher dispatcher;
    private final LongSupplier clock;

    /** By the id of the move. {@link Kept#NO_MOVE} stands for the members that the last holder had on other gateways. */
    private final Map<Long, Expected> expected = new HashMap<>(0);

    /** Members that have arrived before their last gateway has reported the move. */
    private final Map<Long, Early> early = new HashMap<>(0);

    /** Has the messages that the last holder had given to members; null if none of these is expected. */
    private @Nullable Substitute inherited;

    private long inheritedAt;
    private boolean finishing;

    private record Expected(Substitute substitute, long deadline) {}

    private record Early(GroupMember member, long since) {}

    /** Has the messages of members that are away. */
    private static final class Substitute implements GroupMember {
        /** Whether its messages of QoS 2 have left the stored session of the group. */
        final boolean hasRemoved;

        Substitute(boolean hasRemoved) {
            this.hasRemoved = hasRemoved;
        }

        @Override
        public Qos qos() {
            return Qos.EXACTLY_ONCE;
        }

        @Override
        public int window() {
            return 0;
        }

        @Override
        public boolean isStored() {
            return false;
        }

        @Override
        public void take(List<GroupMessage> messages) {
            throw new IllegalStateException("a member that is away takes no messages");
        }
    }

    /** @param clock in nanoseconds */
    public ExpectedMembers(Host host, GroupDispatcher dispatcher, LongSupplier clock) {
        this.host = host;
        this.dispatcher = dispatcher;
        this.clock = clock;
    }

    public boolean exist() {
        return !expected.isEmpty();
    }

    /** To be called when the dispatcher has the messages in flight, and before it gives any. */
    public void inherit(GroupHandover handover) {
        Set<Integer> held = Set.copyOf(handover.held());
        Substitute substitute = reserve(
                false,
                dispatcher.inOrder().stream()
                        .filter(pending -> held.contains(pending.message.packetId()))
                        .map(pending -> pending.message.source())
                        .toList());
        inherited = substitute;
        inheritedAt = clock.getAsLong();
        handover.moves().forEach((move, until) -> {
            long nanos = TimeUnit.MILLISECONDS.toNanos(until - host.millis());
            expected.put(move, new Expected(substitute, inheritedAt + nanos));
        });
        checkOrder();
    }

    private Substitute reserve(boolean hasRemoved, List<Delivery.Queued> messages) {
        Substitute substitute = new Substitute(hasRemoved);
        dispatcher.join(substitute, true);
        dispatcher.setAway(substitute);
        dispatcher.assign(substitute, new Kept(Kept.NO_MOVE, messages, List.of()));
        return substitute;
    }

    /** To be called before the member leaves the dispatcher, and {@link #checkOrder} after. */
    public void moves(GroupMember member, Kept kept, Duration patience) {
        dispatcher.setAway(member);
        Early arrived = early.remove(kept.move());
        // The member has reached its new gateway, and has joined from there, before its old gateway has reported the
        // move. A substitute would keep its messages for an arrival that is over.
        // (GroupDispatcherTest#aMemberThatArrivesBeforeItsMoveIsKnownKeepsItsMessagesAndTheirOrder)
        if (arrived != null) {
            dispatcher.assign(arrived.member, kept);
        } else {
            Substitute substitute = reserve(!member.isStored() && member.qos() == Qos.EXACTLY_ONCE, kept.messages());
            expected.put(kept.move(), new Expected(substitute, clock.getAsLong() + patience.toNanos()));
        }
    }

    public void keeps(GroupMember member, Kept kept) {
        dispatcher.assign(member, kept);
        if (kept.move() != Kept.NO_MOVE && !end(kept.move()) && !expected.containsKey(Kept.NO_MOVE)) {
            early.put(kept.move(), new Early(member, clock.getAsLong()));
        }
        checkOrder();
    }

    /** Returns false if the move is not known. */
    private boolean end(long move) {
        Expected ended = expected.remove(move);
        if (ended != null && expected.values().stream().noneMatch(each -> each.substitute == ended.substitute)) {
            release(ended.substitute);
        }
        return ended != null;
    }

    private void release(Substitute substitute) {
        for (GroupMessage message : dispatcher.heldBy(substitute)) {
            if (substitute.hasRemoved && message.qos() == Qos.EXACTLY_ONCE) { // [MQTT5-4.8.2-5]
                dispatcher.done(substitute, message.source());
            }
        }
        dispatcher.leave(substitute, true);
        if (substitute == inherited) {
            inherited = null;
        }
    }

    /** To be called once per second. */
    public void dropLate() {
        long now = clock.getAsLong();

        new TreeMap<>(expected).forEach((move, each) -> {
            // A client may never arrive, and its messages would stay reserved. The members of the last holder have no
            // deadline: a slow gateway may still deliver their messages, so only the reports end that wait.
            // (GroupMoveTest#anotherMemberGetsTheMessagesOfOneThatNeverArrives)
            if (move != Kept.NO_MOVE && now - each.deadline >= 0) {
                end(move);
            }
        });
        checkOrder();
    }

    /**
     * Suspends the dispatcher while earlier messages may come back: from the members of the last holder, or from the
     * old connection of a member that has arrived early. Later messages would overtake them.
     * See {@code GroupDispatcherTest#theNextHolderGivesNoMessageWhileEarlierOnesMayComeBack}.
     * See {@code GroupDispatcherTest#aMemberThatArrivesBeforeItsMoveIsKnownKeepsItsMessagesAndTheirOrder}.
     */
    public void checkOrder() {
        boolean awaitsAnswers = inherited != null
                && expected.containsKey(Kept.NO_MOVE)
                && !dispatcher.heldBy(inherited).isEmpty();

        dispatcher.setSuspended(finishing || awaitsAnswers || !early.isEmpty());
    }

    public boolean awaitsReports() {
        return expected.containsKey(Kept.NO_MOVE) || !early.isEmpty();
    }

    /** The other gateways have reported all members and moves that they had at this time of the clock. */
    public void reported(long nanos) {
        // Reports that we have asked for before the arrival of a member say nothing about its move.
        // (GroupDispatcherTest#waitsForAnUnknownMoveUntilTheGatewaysHaveReported)
        early.values().removeIf(each -> nanos - each.since > 0);
        if (nanos - inheritedAt > 0) {
            end(Kept.NO_MOVE);
        }
        checkOrder();
    }

    /** The holder gives the group up, so members get nothing more from it. */
    public void finish() {
        finishing = true;
        checkOrder();
    }

    /** See {@link GroupHandover#moves}. */
    public Map<Long, Long> untilMillis() {
        Map<Long, Long> all = new HashMap<>();
        expected.forEach((move, each) ->
                all.put(move, host.millis() + TimeUnit.NANOSECONDS.toMillis(each.deadline - clock.getAsLong())));
        return all;
    }
}
