// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.diagnosis.CopyFinder.Copies;
import org.apache.rocketmq.mqtt.api.diagnosis.CopyFinder.Copy;
import org.apache.rocketmq.mqtt.api.diagnosis.CopyFinder.Purpose;
import org.apache.rocketmq.mqtt.api.diagnosis.Explanation.Verdict;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageArchive.Found;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;

/**
 * Finds out why a client received a message, or did not, without earlier tracing. A message has a place in the light
 * queue of each matching filter, and the client has a position there. {@link Evidence} tells what happened before.
 */
public record Diagnosis(
        LightQueues queues, StoredQueues stored, EvidenceFinder evidence, BacklogLimits limits, Host host) {

    /** Subscriptions of the client that are examined. Each takes several requests to RocketMQ. */
    private static final int MAX_MATCHES = 10;

    private static final String CLIENT = "The client";
    private static final String TOO_MANY_COPIES =
            "The message was sent. The client has too many retries or dead letters since to tell whether it is one.";
    private static final String NO_POSITION = "The position of the client in the queue of the message is not known.";

    private static final String REPLAY =
            "A replay of the client matches the topic. Gateways do not record which messages a replay has sent;"
                    + " the list of replays tells how far it is.";

    /** @param directory has the sessions of the client's groups */
    public CompletionStage<Explanation> explain(KnownClient client, Found message, ClientDirectory directory) {
        return past(client, message)
                .thenCompose(past -> explain(client, past, groups(directory))
                        .thenApply(found -> Causes.withRefusal(found, past.evidence(), CLIENT)));
    }

    public GroupDiagnosis groups(ClientDirectory directory) {
        return new GroupDiagnosis(directory, queues, stored, evidence, limits, host);
    }

    private CompletionStage<PastDelivery> past(KnownClient client, Found message) {
        return evidence.find(client.id(), client.entry().isStored(), message)
                .thenApply(remembered -> new PastDelivery(message, remembered));
    }

    public CompletionStage<Explanation> explainWithoutSession(ClientId client, Found message) {
        return evidence.find(client, false, message).thenApply(remembered -> {
            PastDelivery past = new PastDelivery(message, remembered);
            Causes causes = new Causes(past, null);
            Explanation found = causes.withUnknownId(past.withoutSession(client));
            return Causes.withRefusal(
                    isDirect(client, message) || isAddressed(client, message)
                            ? causes.withLostSession(found)
                            : causes.ofSubscriber(found),
                    remembered,
                    CLIENT);
        });
    }

    private boolean isDirect(ClientId client, Found message) {
        return message.queues().contains(queues.peerQueueOf(client));
    }

    private static boolean isAddressed(ClientId client, Found message) {
        return client.equals(message.message().topic().addressee());
    }

    /** A message to one client is in its queue if it had a session then, and needs no subscription. */
    private boolean foundNoSession(KnownClient client, Found message) {
        return isAddressed(client.id(), message)
                && message.isFromGateway()
                && client.progress().subscriptions().stream()
                        .noneMatch(each -> message.queues().contains(queues.queueOf(new TopicFilter(each.filter()))));
    }

    private CompletionStage<Explanation> explain(KnownClient client, PastDelivery past, GroupDiagnosis groups) {
        Found message = past.message();
        Causes causes = new Causes(past, client.progress().connectedAt());
        if (isDirect(client.id(), message)) {
            return explain(Match.direct(client, message, queues.peerQueueOf(client.id()), host.millis()), past)
                    .thenApply(causes::withLostSession);
        }
        if (foundNoSession(client, message)) {
            return answer(
                    causes.withLostSession(Explanation.of(client.id(), Verdict.WAS_AWAY, PastDelivery.NO_SESSION)));
        }
        return client.progress().subscriptions().stream()
                .filter(each -> matches(new TopicFilter(each.filter()), message.message()))
                .sorted(Comparator.comparing(each -> !ReplayFilter.isOne(each.filter()))) // its text explains most
                .limit(MAX_MATCHES)
                .map(each -> explain(client, each, causes, groups))
                .reduce((one, other) -> one.thenCombine(other, Explanation::better))
                .orElseGet(() -> answer(causes.ofSubscriber(past.withoutSubscription(client.id()))));
    }

    private CompletionStage<Explanation> explain(
            KnownClient client, Progress.Subscription subscription, Causes causes, GroupDiagnosis groups) {
        if (ReplayFilter.isOne(subscription.filter())) {
            return answer(
                    new Explanation(client.id().value(), Verdict.UNKNOWN, REPLAY, subscription.filter(), null, null));
        }
        PastDelivery past = causes.past();
        QueueName queue = queues.queueOf(new TopicFilter(subscription.filter()));
        Match match = new Match(client, past.message(), subscription, queue, false, host.millis());
        Group group = Group.of(subscription.filter());
        if (group != null) {
            return groups.explain(match, group);
        }
        return (match.message().queues().contains(queue) ? explain(match, past) : answer(past.withoutPlace(match)))
                .thenApply(causes::ofSubscriber);
    }

    private CompletionStage<Explanation> explain(Match match, PastDelivery past) {
        Optional<Progress.Sent> sent = match.inFlight();
        if (sent.isPresent()) {
            Explanation inFlight = match.isInFlight(Verdict.IN_FLIGHT, "", sent.get());
            boolean isTooOld = limits.isTooOld(
                    match.message().message().topic(), match.message().storedAtMillis(), host);
            return answer(
                    isTooOld
                            ? match.is(
                                    Verdict.IN_FLIGHT,
                                    inFlight.text() + " It is older than backlogMaxAge allows, and is not sent again.")
                            : inFlight);
        }
        QueuePosition position = match.position();
        if (position == null) {
            return answer(match.is(Verdict.UNKNOWN, NO_POSITION));
        }
        return match.isWaiting()
                ? match.messagesAhead(stored, position)
                        .thenApply(ahead -> match.limited(waiting(match, ahead, past), limits))
                : passed(match, past);
    }

    private static boolean matches(TopicFilter filter, Message message) {
        TopicFilter topics = ReplayFilter.topicsOf(filter);
        return topics != null && topics.matches(message.topic());
    }

    private static CompletionStage<Explanation> answer(Explanation explanation) {
        return CompletableFuture.completedStage(explanation);
    }

    private static Explanation waiting(Match match, long ahead, PastDelivery past) {
        if (match.hasExpired()) {
            return match.is(Verdict.EXPIRED, "The message expired before it was sent.");
        }
        if (match.isExcludedByNoLocal()) {
            return match.is(Verdict.SKIPPED, Match.OWN);
        }
        Instant awaySince = match.awaySince();
        if (match.isAtMostOnce() && awaySince != null) {
            return awaySince.isBefore(match.storedAt())
                    ? match.is(Verdict.WAS_AWAY, Match.WAS_AWAY)
                    : past.atMostOnce(match);
        }
        String away = awaySince == null ? "" : "The client is away since " + awaySince + ". ";
        return match.waits(away, "its queue", ahead);
    }

    private CompletionStage<Explanation> passed(Match match, PastDelivery past) {
        if (match.isBeforeCleanSession()) {
            return answer(past.withoutSession(match.client().id()));
        }
        Explanation original = past.explain(match);
        boolean mayBeSent = original.verdict() == Verdict.DELIVERED || original.verdict() == Verdict.UNKNOWN;
        if (match.message().message().qos() == Qos.AT_MOST_ONCE || !mayBeSent) {
            return answer(original);
        }
        return new CopyFinder(queues, stored)
                .find(match.client().id(), match.message())
                .thenCompose(copies -> withCopies(match, original, copies)
                        .thenApply(result -> result.verdict() == Verdict.DELIVERED && !copies.isComplete()
                                ? match.is(Verdict.UNKNOWN, TOO_MANY_COPIES)
                                : result));
    }

    /** Copies are recognized by topic and payload, so they may belong to equal messages. Then any of them may be it. */
    private CompletionStage<Explanation> withCopies(Match match, Explanation original, Copies copies) {
        if (copies.items().isEmpty()) {
            return answer(original);
        }
        Copy latest = copies.items().get(0);
        if (latest.purpose() == Purpose.DEAD_LETTER) {
            return answer(match.is(
                    Verdict.DEAD_LETTER, "The client did not acknowledge the message, and the gateway gave it up."));
        }
        Optional<Explanation> pending = copies.items().stream()
                .flatMap(each -> pending(match, each).stream())
                .findFirst();
        if (pending.isPresent()) {
            return answer(pending.get());
        }
        Optional<Copy> givenUp = copies.givenUp();
        if (givenUp.isPresent() && givenUp.get().purpose() == Purpose.DEAD_LETTER) {
            return answer(match.is(Verdict.UNKNOWN, "The gateway gave up this message, or an equal one."));
        }
        return givenUp.isEmpty() && original.verdict() != Verdict.DELIVERED
                ? answer(original)
                : past(match.client(), latest.message()).thenApply(past -> passedCopy(match, latest, past));
    }

    /** Empty unless the copy waits or is in flight. */
    private static Optional<Explanation> pending(Match match, Copy copy) {
        Match again = Match.direct(match.client(), copy.message(), copy.queue(), match.nowMillis());
        boolean isRetry = copy.purpose() == Purpose.RETRY;
        Optional<Progress.Sent> sent = again.inFlight();
        if (sent.isPresent()) {
            return Optional.of(
                    match.isInFlight(isRetry ? Verdict.RETRYING : Verdict.IN_FLIGHT, origin(copy), sent.get()));
        }
        return again.isWaiting()
                ? Optional.of(match.is(
                        isRetry ? Verdict.RETRYING : Verdict.WAITING, origin(copy) + "It waits to be sent again."))
                : Optional.empty();
    }

    /** A copy needs the same proof as any message. */
    private static Explanation passedCopy(Match match, Copy copy, PastDelivery past) {
        Match again = Match.direct(match.client(), copy.message(), copy.queue(), match.nowMillis());
        Explanation result = again.position() == null ? again.is(Verdict.UNKNOWN, NO_POSITION) : past.explain(again);
        Explanation found = result.verdict() == Verdict.DELIVERED
                ? match.is(Verdict.DELIVERED, origin(copy) + "It was acknowledged later.")
                : match.is(Verdict.UNKNOWN, origin(copy) + "There is no proof that its copy arrived. " + result.text());
        return Causes.withRefusal(found, past.evidence(), origin(copy) + CLIENT);
    }

    private static String origin(Copy copy) {
        return copy.purpose() == Purpose.RETRY
                ? "The client did not acknowledge the message at first. "
                : "The message was given up, and delivered again at "
                        + Instant.ofEpochMilli(copy.message().storedAtMillis()) + ". ";
    }
}
