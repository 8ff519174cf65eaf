// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.share;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Gives the messages of one group to its members, and again to others if a member does not finish them. In an ordered group,
 * a member that has unfinished messages of a key, such as a topic, also gets the next ones of this key. Event loop only.
 */
final class Dealer {

    /** Most messages that wait for busy members while others get theirs. */
    private static final int MAX_WAITING = 256;

    private final Output output;
    private final MemberChooser chooser;
    private final LongSupplier clock;
    private final List<Seat> seats = new ArrayList<>();
    private final Map<Delivery.Queued, Flight> flights = new HashMap<>();
    private final TreeMap<Long, Flight> waiting = new TreeMap<>();
    /** The members that have unfinished messages of a key, in an ordered group. */
    private final Map<String, Owner> owners = new HashMap<>();

    private OrderBy order = OrderBy.NONE;
    private boolean paused = true;
    private long lastNumber;

    /** What the dealer needs from the gateway. */
    interface Output {
        /** A member has finished a message. */
        void finished(GroupMessage message);

        /** A message has expired while it waited for a member. It is finished too. */
        void expired();

        /** To be answered by a call of {@link #tellMembers} soon, once for any number of messages. */
        void tellMembersSoon();

        /** Whether the group's session may deliver further messages. */
        void setWritable(boolean writable);
    }

    private static final class Owner {
        final Seat seat;
        int messages;

        Owner(Seat seat) {
            this.seat = seat;
        }
    }

    /** @param clock in nanoseconds */
    Dealer(Output output, Distribution distribution, LongSupplier clock) {
        this.output = output;
        this.clock = clock;
        this.chooser = new MemberChooser(distribution);
    }

    void keepOrder(OrderBy by) {
        order = by;
    }

    void join(GroupMember member) {
        seats.add(new Seat(member));
        dealWaiting();
    }

    /** The group's session has received a message, perhaps again after it was resumed. */
    void deal(GroupMessage message) {
        Flight known = flights.get(message.source());
        if (known != null) {
            GroupMessage before = known.message;
            known.message = message; // a member still has it
            if (before.packetId() != message.packetId()) { // in flight twice: sent again, and read again
                output.finished(before);
            }
            return;
        }
        Flight flight = new Flight(++lastNumber, clock.getAsLong(), message);
        flights.put(message.source(), flight);
        waiting.put(flight.number, flight);
        dealWaiting();
    }

    /** Gives nothing to members until {@link #resumed}. */
    void pause() {
        paused = true;
        output.setWritable(false);
    }

    /** The group's session was resumed with these messages in flight. Others of QoS 2 belong to members' sessions now. */
    void resumed(Set<Delivery.Source> inflight) {
        for (Flight flight : List.copyOf(flights.values())) {
            if (flight.message.qos() == Qos.EXACTLY_ONCE && !inflight.contains(flight.message.source())) {
                release(flight);
                flights.remove(flight.message.source());
            }
        }
        paused = false;
        dealWaiting();
    }

    /** @param reason why the member returns the message; null if it is done */
    void answered(GroupMember member, Delivery.Queued source, @Nullable Reason reason) {
        if (reason == null) {
            done(member, source);
        } else {
            returned(member, source, reason);
        }
    }

    void done(GroupMember member, Delivery.Queued source) {
        Flight flight = flights.get(source);
        Seat seat = seatOf(member);
        if (seat != null) {
            seat.silent = false;
        }
        if (flight != null) {
            if (seat != null) {
                seat.done(flight, clock.getAsLong());
            }
            finish(flight);
        }
        dealWaiting();
    }

    private void finish(Flight flight) {
        release(flight);
        flights.remove(flight.message.source());
        output.finished(flight.message);
    }

    /** The flight has no member from now on, and does not wait for one. */
    private void release(Flight flight) {
        waiting.remove(flight.number);
        Seat seat = flight.seat;
        if (seat != null) {
            flight.seat = null;
            seat.remove(flight);
            Owner owner = flight.key == null ? null : owners.get(flight.key);
            if (owner != null && --owner.messages == 0) {
                owners.remove(flight.key);
            }
            flight.key = null;
        }
    }

    void returned(GroupMember member, Delivery.Queued source, Reason reason) {
        Flight flight = flights.get(source);
        Seat seat = seatOf(member);
        if (flight == null || seat == null || flight.seat != seat) {
            return;
        }
        release(flight);
        if (reason == Reason.SILENT) {
            seat.silent = true;
        } else if (reason == Reason.TOO_LARGE) {
            flight.refusedBy.add(seat);
        }
        if (flight.message.hasExpired()) {
            finish(flight);
        } else {
            waiting.put(flight.number, flight);
        }
        dealWaiting();
    }

    void stop(GroupMember member) {
        Seat seat = seatOf(member);
        if (seat != null) {
            seat.stopped = true;
        }
    }

    void start(GroupMember member) {
        Seat seat = seatOf(member);
        if (seat != null) {
            seat.stopped = false;
            dealWaiting();
        }
    }

    /**
     * The connection of a member has ended.
     *
     * @param isDoubtful whether the member may have sent messages that it has not answered
     */
    void leave(GroupMember member, boolean isDoubtful) {
        Seat seat = seatOf(member);
        if (seat == null) {
            return;
        }
        seats.remove(seat);
        chooser.left(seat);
        for (Flight flight : List.copyOf(seat.held)) {
            if (isDoubtful && flight.message.qos() == Qos.AT_MOST_ONCE) { // [MQTT-4.3.1-1]
                finish(flight);
            } else {
                release(flight);
                waiting.put(flight.number, flight);
            }
        }
        dealWaiting();
    }

    private @Nullable Seat seatOf(GroupMember member) {
        return seats.stream().filter(seat -> seat.member == member).findFirst().orElse(null);
    }

    /** Gives waiting messages to members, in the order in which the group received them. */
    private void dealWaiting() {
        if (paused) {
            return;
        }
        List<Seat> open = seats.stream().filter(seat -> !seat.stopped).toList();
        finishRefused(open);
        boolean mayOvertake = order.isKept() || chooser.hasFixedMembers();
        Set<String> heldKeys = new HashSet<>(0);
        Iterator<Flight> all = waiting.values().iterator();
        boolean isFree = open.stream().anyMatch(Seat::hasRoom);
        while (isFree && all.hasNext()) {
            Flight next = all.next();
            if (next.message.hasExpired()) { // [MQTT5-3.3.2-5]
                all.remove();
                output.expired();
                finish(next);
                continue;
            }
            String key = order.isKept() ? order.keyOf(next.message.message()) : null;
            Seat seat = key != null && heldKeys.contains(key) ? null : choose(next, key, open);
            if (seat != null) {
                all.remove();
                give(next, key, seat);
                isFree = open.stream().anyMatch(Seat::hasRoom);
            } else if (key != null) {
                heldKeys.add(key); // later messages with the key must not overtake this one
            } else if (!mayOvertake && next.refusedBy.isEmpty()) {
                break;
            }
        }
        // a message that a free member refused waits for another, and must not stop the group
        boolean mayGoOn = mayOvertake || waiting.values().stream().noneMatch(flight -> flight.refusedBy.isEmpty());
        output.setWritable(isFree && waiting.size() < (mayGoOn ? MAX_WAITING : 1));
    }

    /** Ends the delivery of messages that no member accepts. */
    private void finishRefused(List<Seat> open) {
        if (!open.isEmpty()) {
            waiting.values().stream()
                    .filter(flight -> !flight.refusedBy.isEmpty() && flight.refusedBy.containsAll(open))
                    .toList()
                    .forEach(this::finish);
        }
    }

    /** @param key what the order is kept for; null if the group keeps none */
    private @Nullable Seat choose(Flight flight, @Nullable String key, List<Seat> open) {
        Owner owner = key == null ? null : owners.get(key);
        if (owner != null) {
            return owner.seat.hasRoom() && !flight.refusedBy.contains(owner.seat) ? owner.seat : null;
        }
        Seat same = chooser.sameAgain();
        if (same != null && !flight.refusedBy.contains(same)) {
            return same;
        }
        List<Seat> possible = flight.refusedBy.isEmpty()
                ? open
                : open.stream().filter(seat -> !flight.refusedBy.contains(seat)).toList();
        return possible.isEmpty() ? null : chooser.choose(possible, flight.message.message());
    }

    private void give(Flight flight, @Nullable String key, Seat seat) {
        flight.seat = seat;
        flight.givenNanos = clock.getAsLong();
        chooser.given(seat);
        seat.add(flight);
        flight.key = key;
        if (key != null) {
            owners.computeIfAbsent(key, first -> new Owner(seat)).messages++;
        }
        output.tellMembersSoon();
    }

    void tellMembers() {
        for (Seat seat : List.copyOf(seats)) {
            List<GroupMessage> messages = seat.takeUntold();
            if (!messages.isEmpty()) {
                seat.member.take(messages);
            }
        }
    }

    /** Whether a member has a message that it has not finished. */
    boolean waitsForMembers() {
        return flights.size() > waiting.size();
    }

    int members() {
        return seats.size();
    }

    /** How many messages are not finished. */
    int unfinished() {
        return flights.size();
    }

    /** Age of the oldest message that a member has not finished, in nanoseconds; 0 if there is none. */
    long oldestNanos() {
        long now = clock.getAsLong();
        return flights.values().stream()
                .mapToLong(flight -> now - flight.sinceNanos)
                .max()
                .orElse(0);
    }
}
