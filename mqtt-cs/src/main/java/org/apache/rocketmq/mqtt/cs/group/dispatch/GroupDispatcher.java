// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group.dispatch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.cs.Distribution;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.deliver.Kept;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Gives the messages of one group to its members, and again to others if a member does not finish them. In an ordered group,
 * a member that has unfinished messages of a key, such as a topic, also gets the next ones of this key. Event loop only.
 */
public final class GroupDispatcher {

    /** Most messages that wait for busy members while others get theirs. */
    private static final int MAX_WAITING = 256;

    private final Host host;
    private final GroupMemory memory;
    private final Output output;
    private final MemberChooser chooser;
    private final LongSupplier clock;
    private final List<MemberState> members = new ArrayList<>();
    private final Map<Delivery.Queued, PendingMessage> unfinished = new HashMap<>();
    public final WaitingMessages waiting = new WaitingMessages();
    /** The unfinished messages that are too large for some member. */
    private final Set<PendingMessage> refused = new TreeSet<>(Comparator.comparingLong(pending -> pending.number));

    /** The members that have unfinished messages of a key, in an ordered group. */
    private final Map<String, KeyAssignment> assignments = new HashMap<>();

    /** The members that are not stopped. Replaced at each change. */
    private List<MemberState> open = List.of();

    /** The members that may get messages under the rules. */
    private List<MemberState> eligible = List.of();

    private boolean hasPriorities;
    private DispatchRules rules = DispatchRules.OF_SUBSCRIPTION;

    /** Null unless the group keeps the order of the messages with the same key. */
    private @Nullable Function<Message, String> orderKey;

    private boolean paused = true;
    private boolean suspended;
    private boolean isClosed;
    private long lastNumber;

    /** Why a message is given up. */
    public enum Cause {
        REJECTED,
        EXPIRED,
        MAXLEN,
        DELIVERY_LIMIT
    }

    /** What the dispatcher needs from the gateway. */
    public interface Output {
        /** A member has finished a message. */
        void finished(GroupMessage message);

        /** No member gets a message again. Its content is released afterwards. */
        void givenUp(GroupMessage message, Cause cause);

        /** To be answered by a call of {@link #sendToMembers} soon, once for any number of messages. */
        void sendToMembersSoon();

        /** Whether the group's session may deliver further messages. */
        void setWritable(boolean writable);
    }

    /** The member that gets the messages of an ordering key, and how many of them are unfinished. */
    private static final class KeyAssignment {
        MemberState holder;
        int messages;

        KeyAssignment(MemberState state) {
            this.holder = state;
        }
    }

    /** @param clock in nanoseconds */
    public GroupDispatcher(
            Host host, Output output, Distribution distribution, LongSupplier clock, MemoryBudget budget) {
        this(host, output, distribution, clock, GroupMemory.ofSubscription(budget));
    }

    public static GroupDispatcher ofQueue(Host host, Output output, LongSupplier clock, MemoryBudget budget) {
        return new GroupDispatcher(host, output, Distribution.ROUND_ROBIN, clock, GroupMemory.ofQueue(budget));
    }

    private GroupDispatcher(
            Host host, Output output, Distribution distribution, LongSupplier clock, GroupMemory memory) {
        this.host = host;
        this.memory = memory;
        this.output = output;
        this.clock = clock;
        this.chooser = new MemberChooser(host, distribution);
    }

    /** To be called before the first message. */
    public void follow(DispatchRules ofQueue) {
        rules = ofQueue;
    }

    public void keepOrder(@Nullable Function<Message, String> key) {
        orderKey = key;
    }

    private @Nullable String keyOf(PendingMessage pending) {
        return orderKey == null ? null : orderKey.apply(pending.message.head());
    }

    public void join(GroupMember member, boolean isStopped) {
        MemberState state = new MemberState(member, memory, host);
        state.stopped = isStopped;
        members.add(state);
        findOpen();
        dispatchWaiting();
    }

    /** The group's session has received a message, perhaps again after it was resumed. */
    public void dispatch(GroupMessage message) {
        // close() has released all messages. Nothing would release this message, so it would count for the gateway's
        // memory for ever. (GroupDispatcherTest#aMessageAfterTheEndTakesNoMemory)
        if (isClosed) {
            message.content().release();
            return;
        }
        PendingMessage known = unfinished.get(message.source());
        // The group's session has begun again, and delivers a message that we still have, perhaps at a member. As a new
        // message, it would be given out twice. Only its claim and its packet ID change.
        // (SharedGroupTest#anAcknowledgementCountsWhileTheGroupBeginsAgain)
        if (known != null) {
            GroupMessage before = known.message;
            known.message = message.with(before.content());
            message.content().release();
            // The session has the message in flight twice: it has sent it again, and read it again. The member's answer
            // finishes only the later packet ID, so the earlier ID would stay in flight.
            // (GroupDispatcherTest#aMessageWithTwoPacketIdsIsGivenOnceAndFinishedWithBoth)
            if (before.packetId() != message.packetId()) {
                output.finished(before);
            }
            return;
        }
        PendingMessage pending =
                new PendingMessage(++lastNumber, rules.priorityOf(message), clock.getAsLong(), message);
        unfinished.put(message.source(), pending);
        memory.addUnfinished(pending.weight);
        waiting.add(pending);
        dispatchWaiting();
    }

    /** Gives nothing to members until {@link #resumed}. */
    public void pause() {
        paused = true;
        output.setWritable(false);
    }

    /**
     * The group's session was resumed with these messages in flight. If a message of QoS 2 is not among them, a member
     * has taken it over before the new claim. If we kept that message, a second client could get it.
     * See {@code GroupDispatcherTest#aMessageOfQos2ThatHasLeftTheStoredSessionGoesToNoOtherMember}.
     */
    public void resumed(Set<Delivery.Source> inflight) {
        for (PendingMessage pending : List.copyOf(unfinished.values())) {
            if (pending.message.qos() == Qos.EXACTLY_ONCE && !inflight.contains(pending.message.source())) {
                forget(pending);
            }
        }
        proceed();
    }

    /** Gives nothing to members for a time, whatever becomes of the session. */
    void setSuspended(boolean now) {
        if (suspended != now) {
            suspended = now;
            dispatchWaiting();
        }
    }

    /**
     * These messages belong to a member that has moved, or had another holder. If the member comes late, another member
     * may work on a message already. That message stays there; otherwise both members could be sent it.
     * See {@code GroupDispatcherTest#aMemberThatReturnsDoesNotTakeAMessageFromAnotherMember}.
     */
    void assign(GroupMember member, Kept kept) {
        Set<Delivery.Queued> again = Set.copyOf(kept.again());
        MemberState state = stateOf(member);
        for (Delivery.Queued source : kept.messages()) {
            PendingMessage pending = unfinished.get(source);
            if (state != null && pending != null && (pending.holder == null || pending.holder.isAway)) {
                release(pending);
                hold(pending, keyOf(pending), state);
                if (again.contains(source)) {
                    state.addUnsent(pending.message);
                    output.sendToMembersSoon();
                }
            }
        }
    }

    /** The member gets nothing more, and others may answer its messages or be {@linkplain #assign assigned} them. */
    void setAway(GroupMember member) {
        MemberState state = stateOf(member);
        if (state != null) {
            state.isAway = true;
            stop(member);
        }
    }

    List<GroupMessage> heldBy(GroupMember member) {
        MemberState state = stateOf(member);
        return state == null
                ? List.of()
                : state.held.stream().map(pending -> pending.message).toList();
    }

    /** The unfinished messages, in the order in which the group received them. */
    public List<PendingMessage> inOrder() {
        return unfinished.values().stream()
                .sorted(Comparator.comparingLong(pending -> pending.number))
                .toList();
    }

    /** The group's messages do not count for the gateway's memory from now on. */
    public void close() {
        isClosed = true;
        unfinished.values().forEach(pending -> pending.message.content().release());
    }

    /** Ends a {@link #pause} in which the session stayed the same. */
    public void proceed() {
        paused = false;
        dispatchWaiting();
    }

    /** @param reason why the member returns the message; null if it is done */
    public void answered(GroupMember member, Delivery.Queued source, @Nullable Reason reason) {
        switch (reason) {
            case null -> done(member, source);
            case REJECTED -> settle(member, source, Cause.REJECTED);
            case EXPIRED -> settle(member, source, Cause.EXPIRED);
            default -> returned(member, source, reason);
        }
    }

    void done(GroupMember member, Delivery.Queued source) {
        settle(member, source, null);
    }

    /** @param cause null if the message is done */
    private void settle(GroupMember member, Delivery.Queued source, @Nullable Cause cause) {
        PendingMessage pending = unfinished.get(source);
        MemberState state = stateOf(member);
        if (state != null) {
            // Any acknowledgement shows that the client works again, also if another member has finished that message
            // meanwhile. Otherwise a silent member would never get messages again.
            // (SharedGroupTest#aSilentMemberLosesItsMessagesToAnother)
            state.silent = false;
        }
        if (pending != null) {
            if (state != null) {
                state.done(pending, clock.getAsLong());
            }
            if (cause == null) {
                finish(pending);
            } else {
                giveUp(pending, cause);
            }
        }
        dispatchWaiting();
    }

    private void finish(PendingMessage pending) {
        forget(pending);
        output.finished(pending.message);
    }

    public void giveUp(PendingMessage pending, Cause cause) {
        if (remove(pending)) {
            output.givenUp(pending.message, cause);
            pending.message.content().release();
        }
    }

    private void forget(PendingMessage pending) {
        if (remove(pending)) {
            pending.message.content().release();
        }
    }

    private boolean remove(PendingMessage pending) {
        release(pending);
        refused.remove(pending);
        boolean wasUnfinished = unfinished.remove(pending.message.source(), pending);
        if (wasUnfinished) {
            memory.addUnfinished(-pending.weight);
        }
        return wasUnfinished;
    }

    /** The message has no member from now on, and does not wait for one. */
    private void release(PendingMessage pending) {
        waiting.remove(pending);
        MemberState state = pending.holder;
        if (state != null) {
            pending.holder = null;
            state.remove(pending);
            KeyAssignment assignment = pending.key == null ? null : assignments.get(pending.key);
            if (assignment != null && --assignment.messages == 0) {
                assignments.remove(pending.key);
            }
            pending.key = null;
        }
    }

    void returned(GroupMember member, Delivery.Queued source, Reason reason) {
        PendingMessage pending = unfinished.get(source);
        MemberState state = stateOf(member);
        // A silent member reports a message at each time-out, also after we have given that message to another member.
        // Such a report must not take the message from its new member.
        // (SharedGroupTest#aSilentMemberLosesItsMessagesToAnother)
        if (pending == null
                || state == null
                || pending.holder == null
                || (pending.holder != state && !pending.holder.isAway)) {
            return;
        }
        // The client has acknowledged a later message, so it works, and has only skipped this message. As a silent
        // member it would get nothing more, and would have nothing left that it acknowledges.
        // (SharedGroupTest#aMemberThatSkipsOneMessageGetsFurtherOnesAndLosesThatOneToAnother)
        if (reason == Reason.SILENT && state.hasSkipped(pending)) {
            pending.skipped(state);
            // No other member can take the message, and a second copy would fill more of this window. The member
            // reports the next time-out too, when another member may have joined.
            // (SharedGroupTest#aMemberThatSkipsOneMessageGetsFurtherOnesAndLosesThatOneToAnother)
            if (members.stream().noneMatch(pending::isNewTo)) {
                return;
            }
        } else if (reason == Reason.SILENT) {
            state.silent = true;
            pending.leftInFlight(state);
        } else if (reason == Reason.TOO_LARGE) {
            pending.refused(state);
            refused.add(pending);
        }
        release(pending);
        if (!pending.message.hasExpired(host)) {
            putBack(pending, reason == Reason.REQUEUED);
        } else if (reason == Reason.TOO_LARGE) { // the member has counted it
            finish(pending);
        } else {
            giveUp(pending, Cause.EXPIRED);
        }
        dispatchWaiting();
    }

    private void putBack(PendingMessage pending, boolean wasSeen) {
        GroupMessage again = wasSeen ? rules.returned(pending.message) : pending.message;
        if (again == null) {
            giveUp(pending, Cause.DELIVERY_LIMIT);
        } else {
            pending.message = again;
            waiting.add(pending);
        }
    }

    public void stop(GroupMember member) {
        MemberState state = stateOf(member);
        if (state != null) {
            state.stopped = true;
            findOpen();
        }
    }

    public void start(GroupMember member) {
        MemberState state = stateOf(member);
        if (state != null) {
            state.stopped = false;
            findOpen();
            dispatchWaiting();
        }
    }

    /**
     * The connection of a member has ended.
     *
     * @param hasUnknownResult whether the member may have sent messages that it has not answered
     */
    public void leave(GroupMember member, boolean hasUnknownResult) {
        MemberState state = stateOf(member);
        if (state == null) {
            return;
        }
        members.remove(state);
        findOpen();
        chooser.left(state);
        for (PendingMessage pending : List.copyOf(state.held)) {
            // [MQTT-4.3.1-1] The member's gateway may have sent the message before we lost that gateway, and QoS 0
            // allows no second delivery.
            // (GroupDispatcherTest#aMessageOfQos0IsGivenAgainOnlyIfItWasCertainlyNotSent_MQTT_4_3_1_1)
            if (hasUnknownResult && pending.message.qos() == Qos.AT_MOST_ONCE) {
                finish(pending);
            } else {
                release(pending);
                putBack(pending, true);
            }
        }
        dispatchWaiting();
    }

    private void findOpen() {
        open = members.stream().filter(state -> !state.stopped).toList();
        hasPriorities = open.stream().anyMatch(state -> state.member.priority() != 0);
    }

    @SuppressWarnings("ReferenceEquality") // the same object is meant
    private @Nullable MemberState stateOf(GroupMember member) {
        for (MemberState state : members) {
            if (state.member == member) {
                return state;
            }
        }
        return null;
    }

    private boolean isAnyFree() {
        for (MemberState state : eligible) {
            if (state.hasRoom()) {
                return true;
            }
        }
        return false;
    }

    /** Gives waiting messages to members, in their order. */
    public void dispatchWaiting() {
        if (paused || isClosed) {
            return;
        } else if (suspended) {
            output.setWritable(false);
            return;
        }
        eligible = rules.eligible(open);
        if (waiting.isEmpty()) {
            output.setWritable(rules.review() || isAnyFree());
            return;
        }
        finishRefused();
        boolean mayOvertake = orderKey != null || chooser.hasFixedMembers();
        Set<String> heldKeys = new HashSet<>(0);
        Iterator<PendingMessage> all = waiting.iterator();
        boolean isFree = isAnyFree();
        while (isFree && all.hasNext()) {
            PendingMessage next = all.next();
            if (next.message.hasExpired(host)) { // [MQTT5-3.3.2-5]
                all.remove();
                expire(next);
                isFree = isAnyFree();
                continue;
            }
            String key = keyOf(next);
            MemberState state = key != null && heldKeys.contains(key) ? null : choose(next, key);
            if (state != null) {
                all.remove();
                give(next, key, state);
                isFree = isAnyFree();
            } else if (key != null) {
                // The message waits, for example because the member with its key has refused it. That member could take
                // a later message with the key, which would overtake this message.
                // (GroupDispatcherTest#anOrderedGroupDoesNotGiveARefusedMessageToTheSameMemberAgain)
                heldKeys.add(key);
            } else if (!mayOvertake && !next.avoidsMembers()) {
                break;
            }
        }
        boolean readsAhead = rules.review();
        // The session usually reads on only when no message waits. But a message may wait for a certain member: the
        // member with its key, or a member that has not refused it. The free members would be idle until that member
        // answers, so the session reads on, up to a limit.
        // (GroupDispatcherTest#anOrderedGroupReadsOnWhileAMessageWaitsForItsMember)
        // (GroupDispatcherTest#aRefusedMessageDoesNotStopTheGroupWhileItWaitsForABusyMember)
        boolean mayGoOn = mayOvertake || waiting.isEmpty() || waiting.stream().allMatch(PendingMessage::avoidsMembers);
        output.setWritable(readsAhead || (isFree && waiting.size() < (mayGoOn && memory.mayGrow() ? MAX_WAITING : 1)));
    }

    /** The way through the broker must not use up a short lifetime, so a member that was waiting may still get the message. */
    private void expire(PendingMessage pending) {
        List<MemberState> inTime = pending.isNew() && rules.isStillInTime(pending.message)
                ? eligible.stream()
                        .filter(state -> state.waitsSince(pending.message.expiresAtMillis()))
                        .toList()
                : List.of();
        MemberState state = inTime.isEmpty() ? null : chooser.choose(preferred(inTime), pending.message.head());
        if (state == null) {
            giveUp(pending, Cause.EXPIRED);
        } else {
            give(pending, null, state);
        }
    }

    /** The members with the highest priority among those with room. */
    private List<MemberState> preferred(List<MemberState> possible) {
        if (!hasPriorities) {
            return possible;
        }
        int highest = possible.stream()
                .filter(MemberState::hasRoom)
                .mapToInt(state -> state.member.priority())
                .max()
                .orElse(Integer.MIN_VALUE);
        return possible.stream()
                .filter(state -> state.member.priority() >= highest)
                .toList();
    }

    /** Ends the delivery of messages that no member accepts. */
    private void finishRefused() {
        // While all members are stopped, "each open member has refused it" is true of any message. We would drop a
        // message that a stopped member accepts later.
        // (GroupDispatcherTest#aRefusedMessageWaitsWhileAllMembersAreStopped)
        if (!refused.isEmpty() && !open.isEmpty()) {
            refused.stream()
                    .filter(pending -> pending.holder == null && pending.refusedBy.containsAll(open))
                    .toList()
                    .forEach(this::finish);
        }
    }

    /** @param key what the order is kept for; null if the group keeps none */
    private @Nullable MemberState choose(PendingMessage pending, @Nullable String key) {
        List<MemberState> possible = pending.avoidsMembers() ? possibleMembers(pending) : preferred(eligible);

        KeyAssignment assignment = key == null ? null : assignments.get(key);
        if (assignment != null) {
            // The member with the key may have refused this very message, and would refuse it again and again. The
            // message waits until that member has finished the other messages of the key.
            // (GroupDispatcherTest#anOrderedGroupDoesNotGiveARefusedMessageToTheSameMemberAgain)
            boolean isPossible = !pending.avoidsMembers() || possible.contains(assignment.holder);
            return assignment.holder.hasRoom() && isPossible ? assignment.holder : null;
        }
        return possible.isEmpty() ? null : chooser.choose(possible, pending.message.head());
    }

    /**
     * A member that has skipped a message would probably skip it again, so the message waits for another member, even
     * for a busy member. If there is no other member, the message returns, or it would wait for ever.
     * See {@code GroupDispatcherTest#aSkippedMessageReturnsToItsMemberOnlyIfThereIsNoOther}.
     */
    private List<MemberState> possibleMembers(PendingMessage pending) {
        boolean hasChoice = open.stream().anyMatch(pending::isNewTo);
        return open.stream()
                .filter(state -> !pending.refusedBy.contains(state))
                .filter(state -> !hasChoice || !pending.skippedBy.contains(state))
                .toList();
    }

    private void give(PendingMessage pending, @Nullable String key, MemberState state) {
        hold(pending, key, state);
        chooser.given(state);
        // The member fell silent with this message, and now answers again. Its connection still has the message in
        // flight, so the client would get a second copy. (GroupDispatcherTest#aMemberThatAnswersAgainGetsNoSecondCopy)
        if (!pending.inFlightAt.contains(state)) {
            state.addUnsent(pending.message);
            output.sendToMembersSoon();
        }
    }

    private void hold(PendingMessage pending, @Nullable String key, MemberState state) {
        pending.holder = state;
        pending.givenNanos = clock.getAsLong();
        state.add(pending);
        pending.key = key;
        if (key != null) {
            KeyAssignment assignment = assignments.computeIfAbsent(key, first -> new KeyAssignment(state));
            assignment.holder = state;
            assignment.messages++;
        }
    }

    public void sendToMembers() {
        for (MemberState state : List.copyOf(members)) {
            List<GroupMessage> messages = state.takeUnsent();
            if (!messages.isEmpty()) {
                state.member.take(messages);
            }
        }
    }

    /**
     * Whether a member has a message that it has not finished. A member that is away cannot answer, so a holder that
     * stops would wait for it in vain.
     * See {@code GroupDispatcherTest#doesNotWaitForAMemberThatIsAway}.
     */
    public boolean waitsForMembers() {
        return members.stream().anyMatch(state -> !state.isAway && !state.held.isEmpty());
    }

    public int members() {
        return (int) members.stream().filter(state -> state.member.window() > 0).count();
    }

    /** The members that take messages without asking. */
    public List<GroupMember> consumers() {
        return members.stream()
                .filter(state -> !state.stopped && state.member.window() > 0)
                .map(state -> state.member)
                .toList();
    }

    /** A member without a window wants the next message, until {@link #stopAsking}. Returns false if it has no room. */
    public boolean startAsking(GroupMember member) {
        MemberState state = stateOf(member);
        if (state == null) {
            return false;
        }
        boolean hasRoom = state.mayGetAny();
        state.isAsking = hasRoom;
        dispatchWaiting();
        return hasRoom;
    }

    /** Returns whether the member was given a message. */
    public boolean stopAsking(GroupMember member) {
        MemberState state = stateOf(member);
        if (state == null || !state.isAsking) {
            return state != null;
        }
        state.isAsking = false;
        dispatchWaiting();
        return false;
    }

    /** Finishes the messages that no member has. */
    public void dropWaiting() {
        waiting.stream().toList().forEach(this::finish);
    }

    public void dropAll() {
        List.copyOf(unfinished.values()).forEach(this::finish);
    }

    /** How many messages the members have. */
    public int held() {
        return unfinished.size() - waiting.size();
    }

    /** How many messages wait for a member, and have not expired. */
    public int ready() {
        return (int) waiting.stream()
                .filter(pending -> !pending.message.hasExpired(host))
                .count();
    }

    /** How many messages are not finished. */
    public int unfinished() {
        return unfinished.size();
    }

    /** Age of the oldest message that a member has not finished, in nanoseconds; 0 if there is none. */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    public long oldestNanos() {
        long now = clock.getAsLong();
        return unfinished.values().stream()
                .filter(pending -> !pending.isNew() || rules == DispatchRules.OF_SUBSCRIPTION) // a queue may read ahead
                .mapToLong(pending -> now - pending.sinceNanos)
                .max()
                .orElse(0);
    }
}
