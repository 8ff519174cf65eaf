// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.apache.rocketmq.mqtt.api.diagnosis.Background.Kind;
import org.apache.rocketmq.mqtt.api.diagnosis.Background.Step;
import org.apache.rocketmq.mqtt.api.diagnosis.Evidence.Change;
import org.apache.rocketmq.mqtt.api.diagnosis.Evidence.Connection;
import org.apache.rocketmq.mqtt.api.diagnosis.Evidence.Move;
import org.apache.rocketmq.mqtt.api.diagnosis.Explanation.Verdict;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.MessageArchive.Found;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a client got a message that does not wait for it any more. A position tells only that the client got what
 * came after its subscription, except for what was omitted. Without proof, the verdict is {@link Verdict#UNKNOWN}.
 */
record PastDelivery(Found message, Evidence evidence) {

    static final String NO_SESSION = "The client had no session when the message was stored.";

    /** The position of the client in a light queue is behind the message. */
    Explanation explain(Match match) {
        Explanation omission = omission(match);
        if (omission != null) {
            return omission;
        }
        Optional<Change> start =
                latestStart(match.isDirect() ? null : match.subscription().filter());
        if (start.isPresent() && start.get().isStartAfter(message)) {
            return startedLater(match, start.get());
        }
        StartPoint began = match.start();
        if (began != null && began.at(message.broker()) > message.position()) {
            return match.is(Verdict.UNKNOWN, "The present subscription began after the message was stored.");
        }
        // After a start on an earlier connection, another gateway may have forgotten a later one.
        if ((start.isEmpty() || began == null) && isForgotten(evidence.changesSince())) {
            return match.is(
                    Verdict.UNKNOWN,
                    "The message does not wait for the client, which may have subscribed after it was stored. "
                            + memory("subscriptions", evidence.changesSince()));
        }
        boolean isChanged = !match.isDirect()
                && evidence.changedFilters().contains(match.subscription().filter());
        if (match.isOwn() && isChanged) {
            return match.is(
                    Verdict.UNKNOWN,
                    "The client published the message itself, and its subscription may have excluded these then.");
        }
        if (match.isExcludedByNoLocal()) {
            return match.is(Verdict.SKIPPED, Match.OWN);
        }
        if (isForgotten(evidence.omissionsSince())) {
            return match.is(
                    Verdict.UNKNOWN,
                    "The message does not wait for the client: it was sent, or it expired or was skipped. "
                            + memory("messages that were not sent", evidence.omissionsSince()));
        }
        if (match.mayBeInFlight()) {
            return match.is(
                    Verdict.UNKNOWN, "The message was sent. The client has not acknowledged many others, or this one.");
        }
        return match.is(
                Verdict.DELIVERED,
                match.isAtMostOnce() || isChanged
                        ? "The message was sent to the client."
                        : "The client acknowledged the message.");
    }

    /** @param filter null for the session */
    Optional<Change> latestStart(@Nullable String filter) {
        return evidence.changes().stream()
                .filter(each -> each.position() != null && Objects.equals(each.filter(), filter))
                .reduce((one, later) -> later);
    }

    /** Whether something that happened when the message was stored may be forgotten. */
    boolean isForgotten(Instant since) {
        return since.isAfter(storedAt());
    }

    Instant storedAt() {
        return Instant.ofEpochMilli(message.storedAtMillis());
    }

    private @Nullable Explanation omission(Match match) {
        String queue = match.queue().value();
        Move move = evidence.moves().get(queue);
        if (move != null && move.isSkipped()) {
            return match.is(
                    Verdict.SKIPPED,
                    "An operator moved the client behind the message at " + move.at()
                            + ", before an acknowledgement was stored.");
        }
        Omission why = evidence.omission(queue);
        if (why == null) {
            return null;
        }
        return switch (why) {
            case EXPIRED -> match.is(Verdict.EXPIRED, "The message expired before it was sent.");
            case LARGER_THAN_ACCEPTED -> match.is(Verdict.SKIPPED, "The message is larger than the client accepts.");
            case DISALLOWED_TOPIC ->
                match.is(Verdict.SKIPPED, "The topic has a character that strictStrings keeps from clients.");
            case DENIED -> match.is(Verdict.SKIPPED, "The access rules did not let the client read the topic.");
            case TOO_OLD, TOO_MANY, SUPERSEDED -> match.wasDiscarded(why);
            case OWN -> match.is(Verdict.SKIPPED, Match.OWN);
            case STORED_WHILE_AWAY, AWAY_AT_QOS_0 -> atMostOnce(match);
            case NOT_REPEATED, REFUSED -> // see Causes for a refusal
                match.is(
                        Verdict.UNKNOWN, "The client did not acknowledge the message, and it could not be sent again.");
            case RETAINED_INSTEAD ->
                match.is(
                        Verdict.UNKNOWN,
                        "The client was subscribing. It gets this message or a later one as the retained message.");
        };
    }

    /** The subscription or the session began after the message was stored. The client may have had another one before. */
    private Explanation startedLater(Match match, Change start) {
        Optional<Change> session = latestStart(null).filter(each -> each.isStartAfter(message));
        boolean hadAnotherSession = session.isPresent()
                && (isForgotten(evidence.connectionsSince())
                        || evidence.connections().stream()
                                .anyMatch(each ->
                                        !each.until().isAfter(session.get().at()) && mayHaveGotIt(each)));
        if (hadSubscribed(start.filter()) || hadAnotherSession || isForgotten(evidence.changesSince())) {
            return match.is(
                    Verdict.UNKNOWN,
                    "The client subscribed at " + start.at()
                            + ", after the message was stored. It may have received the"
                            + " message if it had subscribed before.");
        }
        return match.isDirect()
                ? match.is(Verdict.WAS_AWAY, NO_SESSION)
                : match.is(
                        Verdict.SUBSCRIBED_LATER,
                        "The client subscribed at " + start.at() + ", after the message was stored.");
    }

    private boolean mayHaveGotIt(Connection connection) {
        return connection.includes(storedAt()) || connection.mayResume();
    }

    /** The client gets the message at most once: not if it was away, and not again after a crash. */
    Explanation atMostOnce(Match match) {
        Optional<Connection> connection = evidence.connections().stream()
                .filter(each -> each.includes(storedAt()))
                .findFirst();
        if (connection.isPresent()) {
            return match.is(
                    Verdict.UNKNOWN,
                    "The message was sent at most once, with QoS 0, " + during(connection.get()) + ".");
        }
        return isForgotten(evidence.connectionsSince())
                ? match.is(
                        Verdict.UNKNOWN,
                        "The message has QoS 0, and was sent only if the client was connected. "
                                + memory("connections", evidence.connectionsSince()))
                : match.is(Verdict.WAS_AWAY, Match.WAS_AWAY);
    }

    /** The client has no session from the time when the message was stored. */
    Explanation withoutSession(ClientId client) {
        Optional<Connection> connection =
                evidence.connections().stream().filter(this::mayHaveGotIt).findFirst();
        if (connection.isPresent()) {
            return Explanation.of(
                    client,
                    Verdict.UNKNOWN,
                    "The client has no session from the time when the message was stored, so there is no record of what"
                            + " it received " + during(connection.get()) + ".");
        }
        return isForgotten(evidence.connectionsSince())
                ? Explanation.of(
                        client,
                        Verdict.UNKNOWN,
                        "The client has no session from the time when the message was stored. "
                                + memory("connections", evidence.connectionsSince()))
                : Explanation.of(
                        client,
                        Verdict.WAS_AWAY,
                        "The client was not connected when the message was stored, and has no session from that time.");
    }

    Explanation withoutSubscription(ClientId client) {
        return evidence.changes().stream()
                .map(Change::filter)
                .filter(each -> each != null && hadSubscribed(each))
                .findFirst()
                .map(earlier -> Explanation.of(
                        client,
                        Verdict.UNKNOWN,
                        "No subscription of the client matches the topic. It may have received the message when it had"
                                + " subscribed to " + earlier + "."))
                .orElseGet(() -> Explanation.of(
                        client, Verdict.NO_SUBSCRIPTION, "No subscription of the client matches the topic."));
    }

    /** Whether the client is known to have had a subscription when the message was stored. */
    boolean hadSubscribed(@Nullable String filter) {
        // Subscriptions end with their session, which is not recorded as a change.
        Instant sessionStart = evidence.background()
                .last(storedAt(), Kind.CLEAN_START, Kind.DELETE)
                .map(Step::at)
                .orElse(Instant.MIN);
        boolean has = false;
        for (Change each : evidence.changes()) {
            if (!Objects.equals(each.filter(), filter)) {
                continue;
            }
            if (each.isStartAfter(message)) {
                return has;
            }
            if (each.position() == null && !each.at().isBefore(storedAt())) {
                return true; // its start may be forgotten
            }
            has = each.position() != null && !each.at().isBefore(sessionStart);
        }
        return has;
    }

    /** The queue of the subscription does not have the message. */
    Explanation withoutPlace(Match match) {
        ClientId addressee = message.message().topic().addressee();
        if (addressee != null && !addressee.equals(match.client().id())) {
            return match.is(
                    Verdict.NO_SUBSCRIPTION,
                    "The message is for the client " + addressee
                            + ". With privateP2pMessages, filters of others do not match it.");
        }
        if (!message.isFromGateway()) {
            return match.is(
                    Verdict.UNKNOWN,
                    "A backend service sent the message, and it was not found in the queue of the subscription: nobody had subscribed then, or it is not dispatched yet.");
        }
        Optional<Change> start = latestStart(match.subscription().filter());
        boolean hadSubscribed =
                start.isPresent() ? start.get().isStartBefore(message) : !isForgotten(evidence.changesSince());
        return hadSubscribed
                ? match.is(
                        Verdict.UNKNOWN,
                        "The message was stored in several copies for its subscribers. This one is for others.")
                : match.is(Verdict.SUBSCRIBED_LATER, "No client subscribed to the filter when the message was stored.");
    }

    private static String during(Connection connection) {
        return "during its connection from " + connection.from() + " to " + connection.until();
    }

    static String memory(String what, Instant since) {
        return since.equals(Instant.MAX)
                ? "A gateway that may know does not answer."
                : "The gateways remember " + what + " since " + since + " only.";
    }
}
