// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.compare.Action.Option;
import org.jspecify.annotations.Nullable;

/**
 * The messages that may wait in the server for one client, and those whose delivery is not compared because of a listed
 * difference. Only the program decides this, so both runs agree. Lives as long as the client's session.
 */
final class Backlog {

    /** The gateway's default. */
    private static final int WINDOW = 32;

    /** One entry for each copy, since the client last waited for its deliveries. */
    private final List<Message> waiting = new ArrayList<>();

    private final List<Message> waitingRetained = new ArrayList<>();
    private final List<Action> filterChanges = new ArrayList<>();
    private final Map<Message, KnownDifference> excused = new HashMap<>();
    private boolean hasReceiveMaximum;
    private boolean hasWithheld;

    void connected(Action connect) {
        hasReceiveMaximum = connect.has(Option.RECEIVE_MAXIMUM);
    }

    void withholds() {
        hasWithheld = true;
    }

    void add(Message message) {
        waiting.add(message);
    }

    void addRetained(Message message) {
        waiting.add(message);
        waitingRetained.add(message);
    }

    /** The client has received everything. */
    void clear() {
        waiting.clear();
        waitingRetained.clear();
    }

    /** Whether messages may wait for room in the in-flight window. */
    boolean mayFillWindow() {
        return hasReceiveMaximum || waiting.size() + (hasWithheld ? Lane.MAX_INFLIGHT : 0) >= WINDOW;
    }

    /** @param replaces whether it ends a subscription, or changes its QoS or options */
    void filterChanged(Action change, boolean replaces) {
        filterChanges.add(change);
        if (replaces && mayFillWindow()) {
            waiting.stream()
                    .filter(message -> change.matches(message.action().topic()))
                    .forEach(message -> excuse(message, KnownDifference.WAITING_MESSAGES));
        }
    }

    void connectionEnded() {
        if (mayFillWindow()) {
            waitingRetained.forEach(message -> excuse(message, KnownDifference.WAITING_MESSAGES));
        }
    }

    void excuse(Message message, KnownDifference why) {
        excused.putIfAbsent(message, why);
    }

    /** Null if deliveries of the message are compared. */
    @Nullable
    KnownDifference excuseOf(Message message) {
        return excused.get(message);
    }

    /** The SUBSCRIBEs and UNSUBSCRIBEs of the session whose filters match a topic. */
    List<Action> filterChanges(String topic) {
        return filterChanges.stream().filter(change -> change.matches(topic)).toList();
    }
}
