// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.ArrayList;
import java.util.List;

/** The shared subscriptions of one session, with those that ended while messages were in flight. Event loop only. */
final class SharedSubscriptions implements AckListener {

    /** Most clients have none. */
    private List<SharedSubscription> all = List.of();

    SharedSubscription add(SharedSubscription subscription) {
        all = new ArrayList<>(all);
        all.removeIf(SharedSubscription::isClosed);
        all.add(subscription);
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
        all.forEach(SharedSubscription::proceed);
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

    void close() {
        all.forEach(SharedSubscription::close);
        all = List.of();
    }
}
