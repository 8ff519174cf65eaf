// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The shared subscriptions of one session, with those that ended while messages were in flight. Event loop only. */
final class SharedSubscriptions implements AckListener {

    /** Most clients have none. */
    private List<SharedSubscription> all = List.of();

    private boolean paused;

    SharedSubscription add(SharedSubscription subscription) {
        all = new ArrayList<>(all);
        all.removeIf(SharedSubscription::isClosed);
        all.add(subscription);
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

    /** Whether the client has finished all that its groups gave it before the {@link #pause}. */
    boolean isSettled() {
        return all.stream().allMatch(SharedSubscription::isSettled);
    }

    /** The packet ids of QoS 1 whose messages still belong to groups. */
    Set<Integer> unacknowledged() {
        return all.stream().flatMap(each -> each.unacknowledged().stream()).collect(Collectors.toSet());
    }

    /** The session is parked, and joins its groups again at some gateway within a time. */
    void moves(Duration patience) {
        all.forEach(SharedSubscription::close);
    }

    void close() {
        all.forEach(SharedSubscription::close);
        all = List.of();
    }
}
