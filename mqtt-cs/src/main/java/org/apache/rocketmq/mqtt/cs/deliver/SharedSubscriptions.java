// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.cs.deliver.memory.GroupMove;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.AckListener;

/** The shared subscriptions of one session, with those that ended while messages were in flight. Event loop only. */
final class SharedSubscriptions implements AckListener {

    /** Most clients have none. */
    private List<SharedSubscription> all = List.of();

    private List<GroupMove> arrivals = List.of();
    private boolean paused;

    SharedSubscription add(SharedSubscription subscription) {
        all = new ArrayList<>(all);
        all.removeIf(SharedSubscription::isClosed);
        all.add(subscription);
        for (GroupMove move : arrivals) {
            if (move.filter().equals(subscription.filter())) {
                subscription.arrived(move);
                arrivals = arrivals.stream()
                        .filter(other -> other.id() != move.id())
                        .toList();
            }
        }
        if (paused) {
            subscription.pause();
        }
        return subscription;
    }

    @Override
    public boolean isActive() {
        return !all.isEmpty();
    }

    @Override
    public boolean completed(int packetId) {
        if (all.isEmpty()) {
            return false;
        }
        boolean isOfGroup = all.stream().anyMatch(each -> each.completed(packetId));
        all.forEach(SharedSubscription::acknowledged);
        return isOfGroup;
    }

    @Override
    public boolean timedOut(int packetId) {
        return all.stream().anyMatch(each -> each.giveBack(packetId));
    }

    @Override
    public void stalled() {
        all.forEach(SharedSubscription::stall);
    }

    /** For a message in flight that the session has taken from a group; empty if it has not. */
    List<SubscriptionOptions> optionsOf(Delivery delivery) {
        return all.stream()
                .filter(each -> each.isSourceOf(delivery))
                .limit(1)
                .map(SharedSubscription::options)
                .toList();
    }

    void reportRefusal(int packetId, int reasonCode) {
        all.forEach(each -> each.reportRefusal(packetId, reasonCode));
    }

    /** The groups give no further messages, also those that are joined later. May be called again. */
    void pause() {
        paused = true;
        all.forEach(SharedSubscription::pause);
    }

    /** Ends a {@link #pause}. */
    void proceed() {
        paused = false;
        all.forEach(SharedSubscription::proceed);
    }

    /** Whether the store is taking no message of QoS 2 out of a group for this client. */
    boolean isSettled() {
        return all.stream().allMatch(SharedSubscription::isSettled);
    }

    /** Whether a move would now give messages back, which other members would get twice or behind later ones. */
    boolean wouldGiveBack() {
        return all.stream().anyMatch(SharedSubscription::wouldGiveBack);
    }

    /** The packet ids of QoS 1 whose messages still belong to groups. */
    Set<Integer> unacknowledged() {
        return all.stream().flatMap(each -> each.unacknowledged().stream()).collect(Collectors.toSet());
    }

    /** For {@link #arrived} at the next gateway. Nothing may be sent or acknowledged afterwards. */
    List<GroupMove> departures() {
        return all.stream().flatMap(each -> Stream.ofNullable(each.departure())).toList();
    }

    /** To be called before the subscriptions of a session that has moved here are added. */
    void arrived(List<GroupMove> moves) {
        arrivals = moves;
    }

    /** The session is parked with its {@link #departures}, and joins its groups again at some gateway within a time. */
    void moves(Duration patience) {
        all.forEach(each -> each.moves(patience));
    }

    void close() {
        all.forEach(SharedSubscription::close);
        all = List.of();
    }
}
