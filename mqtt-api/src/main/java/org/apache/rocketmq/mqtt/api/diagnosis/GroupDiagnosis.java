// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.diagnosis.Explanation.Verdict;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageArchive.Found;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;

/**
 * Finds out what became of a message in the group of a shared subscription. Reads the stored session of the group, which
 * is up to a second old.
 */
public record GroupDiagnosis(
        ClientDirectory directory,
        LightQueues queues,
        StoredQueues stored,
        EvidenceFinder evidence,
        BacklogLimits limits,
        Host host) {

    /** @param asked a member of the group, or a spelling of the group itself */
    public CompletionStage<Explanation> explain(ClientId asked, Group group, Found message) {
        if (!group.filter().matches(message.message().topic())) {
            return CompletableFuture.completedStage(Explanation.of(
                    asked, Verdict.NO_SUBSCRIPTION, "The filter of the group does not match the topic."));
        }
        return explain(asked, group.session().value(), group, message);
    }

    /** The progress of the member must be read before this call. */
    CompletionStage<Explanation> explain(Match member, Group group) {
        Optional<Progress.Sent> sent = member.inFlight();
        return sent.isPresent()
                ? CompletableFuture.completedStage(member.isInFlight(Verdict.IN_FLIGHT, "", sent.get()))
                : explain(member.client().id(), member.subscription().filter(), group, member.message());
    }

    private CompletionStage<Explanation> explain(ClientId asked, String subscribed, Group group, Found message) {
        return directory
                .find(group.session())
                .thenCompose(
                        session -> session.isPresent()
                                        && session.get().state().subscriptions().containsKey(group.filter())
                                ? evidence.find(group.session(), true, message)
                                        .thenCompose(remembered -> explain(
                                                asked, group, session.get(), new PastDelivery(message, remembered)))
                                : CompletableFuture.completedStage(
                                        Explanation.of(
                                                asked,
                                                Verdict.UNKNOWN,
                                                "The group has no session: it has not begun, or has ended. There is no record of what it received.")))
                .thenApply(found ->
                        new Explanation(asked.value(), found.verdict(), found.text(), subscribed, found.ahead(), null));
    }

    private CompletionStage<Explanation> explain(
            ClientId asked, Group group, ClientDirectory.Found session, PastDelivery past) {
        Match match = new Match(
                new KnownClient(session.entry(), Progress.of(session.state())),
                past.message(),
                new Progress.Subscription(group.filter().value(), Qos.EXACTLY_ONCE.level(), false),
                queues.queueOf(group.filter()),
                false,
                host.millis());
        PastGroupDelivery done = new PastGroupDelivery(match, past);
        QueuePosition position = match.position();
        if (!match.message().queues().contains(match.queue())) {
            return CompletableFuture.completedStage(done.withoutPlace());
        } else if (isInFlight(session.state(), match)) {
            return CompletableFuture.completedStage(match.limited(inFlight(match), limits));
        } else if (position == null) {
            return CompletableFuture.completedStage(
                    match.is(Verdict.UNKNOWN, "The position of the group in the queue of the message is not known."));
        }
        // A message of QoS 0 that the group has left out does not move its stored position.
        return match.isWaiting() && !(match.isAtMostOnce() && done.omission() != null)
                ? match.messagesAhead(stored, position).thenApply(ahead -> match.limited(waiting(match, ahead), limits))
                : CompletableFuture.completedStage(done.explain(asked, group));
    }

    /** A group has more messages in flight than {@link Progress} lists. */
    private static boolean isInFlight(SessionState state, Match match) {
        Found message = match.message();
        return state.inflight().stream()
                .anyMatch(each -> each.source() instanceof Delivery.Queued queued
                        && queued.place() == message.position()
                        && queued.broker().equals(message.broker()));
    }

    private static Explanation inFlight(Match match) {
        Instant awaySince = match.awaySince();
        return awaySince == null
                ? match.is(
                        Verdict.IN_FLIGHT,
                        "The message is in flight at a member of the group, or is about to go to the next free one. No member has acknowledged it yet.")
                : match.is(
                        Verdict.WAITING,
                        away(awaySince) + "No member has acknowledged the message, so the next one gets it.");
    }

    private static Explanation waiting(Match match, long ahead) {
        Instant awaySince = match.awaySince();
        if (match.hasExpired()) {
            return match.is(Verdict.EXPIRED, "The message expired before it was sent.");
        }
        if (match.isAtMostOnce() && awaySince != null) {
            return match.is(
                    awaySince.isBefore(match.storedAt()) ? Verdict.WAS_AWAY : Verdict.UNKNOWN,
                    away(awaySince) + "Messages of QoS 0 are not kept for it.");
        }
        return match.waits(awaySince == null ? "" : away(awaySince), "the queue of the group", ahead);
    }

    private static String away(Instant since) {
        return "The group has no connected member since " + since + ". ";
    }
}
