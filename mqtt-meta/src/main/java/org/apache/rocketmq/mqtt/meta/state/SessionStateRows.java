// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.SessionParts;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.SessionRow;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;

/**
 * Changes the states of stored and parked sessions in a transaction, together with their routes. A session that has
 * become large is stored in {@link SessionParts} from then on, so that a change costs the same in all sessions.
 */
record SessionStateRows(StateTransaction transaction, RouteRows routes, ProgressLog progress) {

    void create(ClientId client, SessionState state) {
        put(client, new SessionRow(state, 0));
        filtersOnlyIn(state, SessionState.EMPTY).forEach(routes::addStored);
        routes.setClient(client, RouteRow.STORED, true);
    }

    SessionRow get(ClientId client) {
        byte[] row = transaction.get(Table.SESSIONS, Keys.of(client.value()));
        if (row == null) {
            throw new IllegalStateException("stored session of " + client + " is not there");
        }
        return progress.complete(client, SessionRow.CODEC.decode(row));
    }

    boolean subscribes(ClientId client, TopicFilter filter) {
        SessionRow row = get(client);
        SessionState state = row.hasParts() ? parts().get(row.parts(), SessionParts.nameOf(filter)) : row.state();
        return state.subscriptions().containsKey(filter);
    }

    /** Empty if the session has none. */
    StartPoint positionIn(ClientId client, QueueName queue) {
        SessionRow row = get(client);
        SessionState state = row.hasParts()
                ? SessionParts.join(row.state(), List.of(parts().get(row.parts(), SessionParts.nameOf(queue))))
                : row.state();
        return state.positions().getOrDefault(queue, StartPoint.EARLIEST);
    }

    /** Adds the positions of queues that have none, and leaves out what the new owner would not keep up to date. */
    SessionRow resume(ClientId client, Map<QueueName, StartPoint> starts, boolean knowsSentAhead) {
        return update(
                client,
                starts.keySet().stream().map(SessionParts::nameOf),
                state -> (knowsSentAhead ? state : state.withoutSentAhead()).withMissing(starts));
    }

    void change(ClientId client, List<SessionChange> changes) {
        if (!changes.isEmpty()) {
            SessionRow _ = update(
                    client,
                    changes.stream().flatMap(change -> SessionParts.namesIn(change).stream()),
                    state -> state.after(changes));
        }
    }

    /** Like {@link #change}, but usually leaves the row as it is. Queries read the parts of a session without the log. */
    void addProgress(ClientId client, List<SessionChange> changes) {
        int writes = progress.writesOf(client);
        if (writes >= ProgressLog.MAX_WRITES_OF_SESSION
                || (writes == 0 && get(client).hasParts())) {
            change(client, changes);
        } else {
            progress.add(transaction, client, changes);
        }
    }

    /** To be called at the end of each entry. */
    void finish() {
        progress.finish(transaction, client -> put(client, get(client)));
    }

    /** @param affected names of the parts that the change needs */
    private SessionRow update(ClientId client, Stream<String> affected, UnaryOperator<SessionState> change) {
        SessionRow row = get(client);
        List<String> names = row.hasParts() ? affected.distinct().toList() : List.of();
        SessionState before = row.hasParts()
                ? SessionParts.join(
                        row.state(),
                        names.stream()
                                .map(name -> parts().get(row.parts(), name))
                                .toList())
                : row.state();
        SessionState after = change.apply(before);
        if (after.equals(before)) {
            return row;
        }
        filtersOnlyIn(after, before).forEach(routes::addStored);
        filtersOnlyIn(before, after).forEach(routes::removeStored);
        SessionRow changed;
        if (row.hasParts()) {
            changed = putParts(row.parts(), names, after);
        } else if (needsParts(client, after)) {
            changed = putParts(transaction.head.nextEpoch(), SessionParts.namesIn(after), after);
        } else {
            changed = new SessionRow(after, 0);
        }
        put(client, changed);
        return changed;
    }

    /** Sorted, because revisions must not depend on the order of a hash map. */
    private static Stream<TopicFilter> filtersOnlyIn(SessionState state, SessionState other) {
        return state.subscriptions().keySet().stream()
                .filter(filter -> !other.subscriptions().containsKey(filter))
                .sorted();
    }

    /** The end of a named queue's claim reads its whole definition, which has a limit of its own. */
    private boolean needsParts(ClientId client, SessionState state) {
        return transaction.head.uses(Feature.FLEETS)
                && !QueueIds.isSession(client)
                && SessionParts.areNeededFor(state.subscriptions().keySet());
    }

    private SessionRow putParts(long number, List<String> names, SessionState state) {
        names.forEach(name -> parts().put(number, name, SessionParts.part(state, name)));
        return new SessionRow(SessionParts.rest(state), number);
    }

    private void put(ClientId client, SessionRow row) {
        transaction.put(Table.SESSIONS, Keys.of(client.value()), SessionRow.CODEC.encode(row));
        progress.forget(transaction, client);
    }

    void delete(ClientId client) {
        SessionRow row = get(client);
        if (row.hasParts()) {
            parts().discard(row.parts());
        }
        filtersOnlyIn(row.state(), SessionState.EMPTY).forEach(routes::removeStored);
        routes.setClient(client, RouteRow.STORED, false);
        transaction.delete(Table.SESSIONS, Keys.of(client.value()));
        progress.forget(transaction, client);
    }

    /** A large clean session has a state before and after it is parked, too: see {@link TransitRows}. */
    void deleteIfPresent(ClientId client) {
        if (transaction.has(Table.SESSIONS, Keys.of(client.value()))) {
            delete(client);
        }
    }

    SessionPartRows parts() {
        return new SessionPartRows(transaction, routes);
    }
}
