// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import org.apache.rocketmq.mqtt.api.diagnosis.Background.Kind;
import org.apache.rocketmq.mqtt.api.diagnosis.Background.Step;
import org.apache.rocketmq.mqtt.api.diagnosis.Explanation.Verdict;
import org.apache.rocketmq.mqtt.api.history.Denials.Denial;
import org.apache.rocketmq.mqtt.api.history.Omissions.Refusal;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.jspecify.annotations.Nullable;

/**
 * Completes what positions tell with the {@link Background}: refusals, lost sessions, denied subscriptions and retained
 * messages.
 *
 * @param connectedAt of the present connection; null if the client is not connected
 */
record Causes(PastDelivery past, @Nullable Instant connectedAt) {

    /** A position moves behind a refused message as it does behind an accepted one. */
    static Explanation withRefusal(Explanation found, Evidence evidence, String who) {
        Refusal refusal = evidence.background().refusal();
        if (refusal == null || found.isPending()) {
            return found;
        }
        String text = String.format(Locale.ROOT, "%s refused the message (0x%02X).", who, refusal.reasonCode());
        boolean isRepeated = evidence.moves().values().stream()
                .anyMatch(each -> !each.isSkipped() && !each.at().isBefore(refusal.at()));
        return isRepeated
                ? found.with(Verdict.UNKNOWN, text + " An operator has moved the position back since.")
                : found.with(Verdict.SKIPPED, text);
    }

    /** For a message that needs a subscription. */
    Explanation ofSubscriber(Explanation found) {
        Explanation result = withLostSession(found);
        return withRetained(lacksSubscription(found) ? withDenial(result) : result);
    }

    private static boolean lacksSubscription(Explanation found) {
        return found.filter() == null || found.verdict() == Verdict.SUBSCRIBED_LATER;
    }

    /** For a client that is not connected and has no session. */
    Explanation withUnknownId(Explanation found) {
        Instant since = past.evidence().connectionsSince();
        boolean isUnknown = background().steps().isEmpty()
                && background().denials().isEmpty()
                && past.evidence().connections().isEmpty()
                && background().isComplete()
                && !since.equals(Instant.MAX);
        return isUnknown
                ? found.with(
                        found.verdict(),
                        "No gateway knows this client ID: it has no session, and has not connected since " + since
                                + ". Check the spelling of the ID, and whether the gateways refuse the client.")
                : found;
    }

    Explanation withLostSession(Explanation found) {
        return switch (found.verdict()) {
            case NO_SUBSCRIPTION, SUBSCRIBED_LATER, WAS_AWAY, UNKNOWN ->
                lossWhileAway()
                        .map(loss -> found.with(
                                Verdict.WAS_AWAY,
                                "The client was not connected when the message was stored. " + describe(loss)))
                        .or(() -> earlierLoss()
                                .filter(loss -> lacksSubscription(found))
                                .map(loss -> add(found, describe(loss))))
                        .orElse(found);
            default -> found;
        };
    }

    /** The end of the session in which the message waited, before the client could continue that session. */
    private Optional<Step> lossWhileAway() {
        Instant storedAt = past.storedAt();
        boolean wasConnected = (connectedAt != null && !connectedAt.isAfter(storedAt))
                || past.evidence().connections().stream().anyMatch(each -> each.includes(storedAt));
        if (wasConnected
                || past.isForgotten(past.evidence().connectionsSince())
                || !background().isComplete()) {
            return Optional.empty();
        }
        return background()
                .first(storedAt, Kind.CLEAN_START, Kind.RESUME, Kind.DELETE)
                .filter(next ->
                        next.kind() == Kind.DELETE || (next.kind() == Kind.CLEAN_START && wasKeptUntil(next.at())));
    }

    private boolean wasKeptUntil(Instant time) {
        return background()
                .last(past.storedAt(), Kind.DISCONNECT, Kind.DELETE)
                .filter(left -> Duration.between(left.at(), time).toSeconds() < left.expirySeconds())
                .isPresent();
    }

    /** The end of a session before the message was stored, unless the client has subscribed again in time. */
    private Optional<Step> earlierLoss() {
        Optional<Step> subscribed = background().last(past.storedAt(), Kind.SUBSCRIBE);
        return background()
                .last(past.storedAt(), Kind.CLEAN_START, Kind.DELETE)
                .filter(loss -> subscribed.isPresent()
                        ? subscribed.get().at().isBefore(loss.at())
                        : loss.kind() == Kind.DELETE);
    }

    private static String describe(Step loss) {
        return loss.kind() == Kind.DELETE
                ? "An operator deleted the session of the client at " + loss.at() + "."
                : "The client connected with a clean start at " + loss.at() + ", which discarded its session.";
    }

    /** A denial tells nothing if the client got a matching subscription between it and the message. */
    private Explanation withDenial(Explanation found) {
        Optional<Step> granted = background().last(past.storedAt(), Kind.SUBSCRIBE);
        return background().denials().stream()
                .max(Comparator.comparing(Denial::at))
                .filter(denial -> granted.isEmpty() || !granted.get().at().isAfter(denial.at()))
                .map(denial -> add(
                        found,
                        "The subscription of the client to " + denial.topic() + " was denied at " + denial.at()
                                + (denial.rule().isEmpty() ? "." : " (" + denial.rule() + ").")))
                .orElse(found);
    }

    /** Gateways do not record the retained messages that they send, so there is no proof for these. */
    private Explanation withRetained(Explanation found) {
        Message message = past.message().message();
        boolean isMissed = found.verdict() == Verdict.SUBSCRIBED_LATER
                || found.verdict() == Verdict.WAS_AWAY
                || found.verdict() == Verdict.NO_SUBSCRIPTION;
        // A message without a payload deletes the retained one [MQTT-3.3.1-10].
        if (!isMissed || !message.retain() || message.payload().isEmpty() || !mayHaveSubscribedInTime(found)) {
            return found;
        }
        return found.with(
                Verdict.UNKNOWN,
                "The client may have received the message as the retained message of its topic,"
                        + " when it subscribed later. Gateways keep no record of that. " + found.text());
    }

    private boolean mayHaveSubscribedInTime(Explanation found) {
        Optional<Step> start = background().first(past.storedAt(), Kind.SUBSCRIBE);
        boolean hasSubscription = found.filter() != null;
        boolean hasConnected =
                connectedAt != null || !past.evidence().connections().isEmpty();
        boolean isForgotten = past.isForgotten(background().subscriptionsSince());
        if (start.isPresent()) {
            return isForgotten
                    || !past.message()
                            .message()
                            .properties()
                            .isExpired(start.get().at().toEpochMilli());
        }
        // Gateways do not remember a SUBSCRIBE that repeats a subscription, which also gets retained messages.
        return isForgotten || found.verdict() == Verdict.SUBSCRIBED_LATER || (hasSubscription && hasConnected);
    }

    private static Explanation add(Explanation found, String sentence) {
        return found.with(found.verdict(), found.text() + " " + sentence);
    }

    private Background background() {
        return past.evidence().background();
    }
}
