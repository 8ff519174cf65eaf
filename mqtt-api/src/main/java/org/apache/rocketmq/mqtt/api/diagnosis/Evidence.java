// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.MessageArchive.Found;
import org.jspecify.annotations.Nullable;

/**
 * What gateways remember of a client and a message. They forget it when they stop, and the oldest things when many others
 * have happened.
 *
 * @param changes of subscriptions that match the message, and new sessions, the earliest first
 * @param changedFilters subscriptions that got another QoS or No Local option after the message was stored
 * @param changesSince earlier changes may be missing
 * @param connections that have ended after the message was stored
 * @param connectionsSince earlier connections may be missing
 * @param omissions why the client did not get the message, by light queue
 * @param moves how an operator changed whether the client gets the message, by light queue
 * @param omissionsSince earlier omissions and moves may be missing
 * @param discards only from gateways of release 2.2.0, which send the reasons of some omissions here
 */
record Evidence(
        List<Change> changes,
        List<String> changedFilters,
        Instant changesSince,
        List<Connection> connections,
        Instant connectionsSince,
        Map<String, Omission> omissions,
        Map<String, Move> moves,
        Instant omissionsSince,
        @Nullable Map<String, Omission> discards,
        Background background) {

    static final Evidence NONE = new Evidence(
            List.of(),
            List.of(),
            Instant.MIN,
            List.of(),
            Instant.MIN,
            Map.of(),
            Map.of(),
            Instant.MIN,
            null,
            Background.NONE);

    /**
     * The start or the end of a subscription, or the start of a session.
     *
     * @param filter null for a session
     * @param position commit log offset of the first message that the client gets from the broker of the message; null for
     *     an end
     */
    record Change(@Nullable String filter, @Nullable Long position, Instant at) {

        boolean isStartBefore(Found message) {
            return position != null && (position <= message.position() || position == StartPoint.UNKNOWN);
        }

        boolean isStartAfter(Found message) {
            return position != null && !isStartBefore(message);
        }
    }

    /** @param mayResume whether the client wanted to continue its session */
    record Connection(Instant from, Instant until, boolean mayResume) {

        boolean includes(Instant time) {
            return !from.isAfter(time) && !until.isBefore(time);
        }
    }

    /** @param isSkipped whether the client does not get the message; otherwise it gets it again */
    record Move(Instant at, boolean isSkipped) {}

    /** Why the client did not get the message from a light queue; null if no gateway remembers that. */
    @Nullable
    Omission omission(String queue) {
        return omissions.get(queue);
    }

    Evidence plus(Evidence other) {
        Map<String, Omission> allOmissions = new HashMap<>(omissions);
        allOmissions.putAll(other.omissions);
        allOmissions.putAll(Objects.requireNonNullElse(other.discards, Map.of()));
        Map<String, Move> allMoves = new HashMap<>(moves);
        other.moves.forEach(
                (queue, move) -> allMoves.merge(queue, move, (one, two) -> one.at.isAfter(two.at) ? one : two));
        return new Evidence(
                Stream.concat(changes.stream(), other.changes.stream())
                        .sorted((one, two) -> one.at.compareTo(two.at))
                        .toList(),
                Background.both(changedFilters, other.changedFilters),
                later(changesSince, other.changesSince),
                Background.both(connections, other.connections),
                later(connectionsSince, other.connectionsSince),
                allOmissions,
                allMoves,
                later(omissionsSince, other.omissionsSince),
                null,
                background.plus(other.background));
    }

    /** What happened before this time may be missing. */
    Evidence since(Instant time) {
        return new Evidence(
                changes,
                changedFilters,
                later(changesSince, time),
                connections,
                later(connectionsSince, time),
                omissions,
                moves,
                later(omissionsSince, time),
                discards,
                background.since(time));
    }

    static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }
}
