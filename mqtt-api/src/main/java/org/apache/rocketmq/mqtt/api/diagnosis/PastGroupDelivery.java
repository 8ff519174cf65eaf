// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.api.diagnosis.Evidence.Change;
import org.apache.rocketmq.mqtt.api.diagnosis.Evidence.Move;
import org.apache.rocketmq.mqtt.api.diagnosis.Explanation.Verdict;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a member got a message that does not wait in its group any more. A group does not record which member
 * finished a message. Without proof, the verdict is {@link Verdict#UNKNOWN}.
 *
 * @param match of the session of the group
 */
record PastGroupDelivery(Match match, PastDelivery past) {

    /** The queue of the group does not have the message. */
    Explanation withoutPlace() {
        return laterStart()
                .filter(start -> match.message().isFromGateway())
                .map(this::beganLater)
                .orElseGet(() -> past.withoutPlace(match));
    }

    /** @param asked a member of the group, or a spelling of the group itself */
    Explanation explain(ClientId asked, Group group) {
        Explanation found = Causes.withRefusal(ofGroup(), past.evidence(), "A member of the group");
        if (found.verdict() != Verdict.DELIVERED || group.equals(Group.of(asked.value()))) {
            return found;
        }
        return wasOnlyMember(asked)
                ? found.with(Verdict.DELIVERED, found.text() + " The client was the only member.")
                : found.with(Verdict.UNKNOWN, found.text() + " It may have been another member than this client.");
    }

    private Explanation ofGroup() {
        Move move = past.evidence().moves().get(match.queue().value());
        if (move != null && move.isSkipped()) {
            return match.is(Verdict.SKIPPED, "An operator moved the group behind the message at " + move.at() + ".");
        }
        Optional<Change> later = laterStart();
        if (later.isPresent()) {
            return beganLater(later.get());
        }
        Omission omission = omission();
        if (omission != null && omission.limit() != null) {
            return match.wasDiscarded(omission);
        }
        String doubt = doubt();
        return doubt != null
                ? match.is(Verdict.UNKNOWN, "The message does not wait in the group any more. " + doubt)
                : match.is(
                        Verdict.DELIVERED,
                        "A member of the group got the message, and acknowledged it if its QoS requires that.");
    }

    /** Why the position of the group is no proof that a member got the message; null if it is one. */
    private @Nullable String doubt() {
        Evidence evidence = past.evidence();
        Omission omission = omission();
        if (omission == Omission.LARGER_THAN_ACCEPTED) {
            return "It is larger than a member accepts. Another member may have received it.";
        } else if (match.hasExpired()) {
            return "It has expired, perhaps before a member received it.";
        } else if (match.isAtMostOnce()) {
            return "It has QoS 0, and was sent only if a member was connected.";
        } else if (omission != null) {
            return "Perhaps no member acknowledged it.";
        } else if (past.isForgotten(evidence.changesSince())) {
            return "The group may have begun after it was stored. "
                    + PastDelivery.memory("subscriptions", evidence.changesSince());
        } else if (past.isForgotten(evidence.omissionsSince())) {
            return PastDelivery.memory("messages that were not sent", evidence.omissionsSince());
        }
        return match.message().message().qos() == Qos.EXACTLY_ONCE
                ? "A member has taken it over. With QoS 2, the group does not learn whether the member acknowledged it."
                : null;
    }

    @Nullable
    Omission omission() {
        return past.evidence().omission(match.queue().value());
    }

    private Optional<Change> start() {
        return past.latestStart(match.subscription().filter());
    }

    private Optional<Change> laterStart() {
        return start().filter(each -> each.isStartAfter(match.message()));
    }

    private Explanation beganLater(Change start) {
        String text = "The group began at " + start.at() + ", after the message was stored.";
        boolean mayHaveExisted = past.hadSubscribed(start.filter())
                || past.isForgotten(past.evidence().changesSince());
        return mayHaveExisted
                ? match.is(Verdict.UNKNOWN, text + " An earlier group with this name may have received it.")
                : match.is(Verdict.SUBSCRIBED_LATER, text);
    }

    /** The gateways must remember all members since the group began. */
    private boolean wasOnlyMember(ClientId client) {
        Background background = past.evidence().background();
        return start().filter(each -> !background.subscriptionsSince().isAfter(each.at()))
                        .isPresent()
                && background.members().stream().distinct().toList().equals(List.of(client.value()));
    }
}
