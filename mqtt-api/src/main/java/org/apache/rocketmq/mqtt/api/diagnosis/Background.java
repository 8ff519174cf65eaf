// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.history.Denials.Denial;
import org.apache.rocketmq.mqtt.api.history.Omissions.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * The part of the {@link Evidence} that names causes.
 *
 * @param refusals of the message
 * @param denials of subscriptions that match the message
 * @param steps from each gateway and of each kind, the last one before the message was stored and the first one since
 * @param members of a group; each gateway names two at most
 * @param subscriptionsSince earlier subscriptions and members may be missing, of sessions of any kind
 * @param isComplete always true, and only for gateways of release 2.2.0: without it, they doubt what became of the
 *     messages of groups
 */
record Background(
        List<Refusal> refusals,
        List<Denial> denials,
        List<Step> steps,
        List<String> members,
        Instant subscriptionsSince,
        boolean isComplete) {

    static final Background NONE = new Background(List.of(), List.of(), List.of(), List.of(), Instant.MIN, true);

    enum Kind {
        /** The client connected with a clean start. */
        CLEAN_START,
        /** The client connected, and wanted to continue its session. */
        RESUME,
        DISCONNECT,
        /** The client got a subscription that matches the message. */
        SUBSCRIBE,
        /** An operator deleted the session. */
        DELETE
    }

    /**
     * Something that happened to the session of the client.
     *
     * @param expirySeconds how long the session is kept after a disconnect; otherwise 0
     */
    record Step(Kind kind, Instant at, long expirySeconds) {}

    /** The last step of these kinds before a time. */
    Optional<Step> last(Instant before, Kind... kinds) {
        return stepsOf(kinds).filter(each -> each.at.isBefore(before)).max(Comparator.comparing(Step::at));
    }

    /** The first step of these kinds at or after a time. */
    Optional<Step> first(Instant since, Kind... kinds) {
        return stepsOf(kinds).filter(each -> !each.at.isBefore(since)).min(Comparator.comparing(Step::at));
    }

    private Stream<Step> stepsOf(Kind... kinds) {
        return Stream.of(kinds).flatMap(kind -> steps.stream().filter(each -> each.kind == kind));
    }

    @Nullable
    Refusal refusal() {
        return refusals.stream().max(Comparator.comparing(Refusal::at)).orElse(null);
    }

    Background plus(Background other) {
        return new Background(
                both(refusals, other.refusals),
                both(denials, other.denials),
                both(steps, other.steps),
                both(members, other.members),
                Evidence.later(subscriptionsSince, other.subscriptionsSince),
                true);
    }

    /** What happened before this time may be missing. */
    Background since(Instant time) {
        return new Background(refusals, denials, steps, members, Evidence.later(subscriptionsSince, time), true);
    }

    static <T> List<T> both(List<T> one, List<T> other) {
        return Stream.concat(one.stream(), other.stream()).toList();
    }
}
