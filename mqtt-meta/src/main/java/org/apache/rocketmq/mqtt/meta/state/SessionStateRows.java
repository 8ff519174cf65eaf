// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;

/** Changes the states of stored and parked sessions in a transaction, together with their routes. */
record SessionStateRows(StateTransaction transaction, RouteRows routes) {

    void create(ClientId client, SessionState withoutSubscriptions) {
        put(client, withoutSubscriptions);
        routes.setClient(client, RouteRow.STORED, true);
    }

    SessionState get(ClientId client) {
        SessionState state = transaction.get(Table.SESSIONS, Keys.of(client.value()));
        if (state == null) {
            throw new IllegalStateException("stored session of " + client + " is not there");
        }
        return state;
    }

    void change(ClientId client, List<SessionChange> changes) {
        if (changes.isEmpty()) {
            return;
        }
        SessionState before = get(client);
        SessionState after = before.after(changes);
        put(client, after);
        // sorted, because revisions must not depend on the order of a hash map
        after.subscriptions().keySet().stream()
                .filter(filter -> !before.subscriptions().containsKey(filter))
                .sorted()
                .forEach(routes::addStored);
        before.subscriptions().keySet().stream()
                .filter(filter -> !after.subscriptions().containsKey(filter))
                .sorted()
                .forEach(routes::removeStored);
    }

    /** The subscriptions must be the same as before. */
    void put(ClientId client, SessionState state) {
        transaction.put(Table.SESSIONS, Keys.of(client.value()), state);
    }

    void delete(ClientId client) {
        get(client).subscriptions().keySet().stream().sorted().forEach(routes::removeStored);
        routes.setClient(client, RouteRow.STORED, false);
        transaction.delete(Table.SESSIONS, Keys.of(client.value()));
    }
}
