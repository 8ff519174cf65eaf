// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.diagnosis.Explanation.Verdict;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.MessageArchive.Found;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.jspecify.annotations.Nullable;

/**
 * A message and the subscription of a client that matches it.
 *
 * @param queue light queue from which the client gets the message
 * @param isDirect whether the message was sent to this client, which needs no subscription for it
 */
record Match(
        KnownClient client,
        Found message,
        Progress.Subscription subscription,
        QueueName queue,
        boolean isDirect,
        long nowMillis) {

    static final String OWN = "The client published the message itself, and its subscription excludes these.";

    static final String WAS_AWAY =
            "The client was not connected when the message was stored, and messages of QoS 0 are not kept for it.";

    /** A client receives the messages in its own queues as if it had subscribed to their topic. */
    static Match direct(KnownClient client, Found message, QueueName queue, long nowMillis) {
        String topic = message.message().topic().value();
        return new Match(client, message, new Progress.Subscription(topic, 2, false), queue, true, nowMillis);
    }

    Explanation is(Verdict verdict, String text) {
        return new Explanation(client.id().value(), verdict, text, subscription.filter(), null, null);
    }

    Explanation isInFlight(Verdict verdict, String prefix, Progress.Sent sent) {
        String when = sent.at() == null ? "on an earlier connection" : "at " + sent.at();
        String text = prefix + "The message was sent " + when + ", and the client has not acknowledged it yet.";
        return new Explanation(client.id().value(), verdict, text, subscription.filter(), null, sent.at());
    }

    /** The position of the client in the queue; null if it cannot be compared with that of the message. */
    @Nullable
    QueuePosition position() {
        QueuePosition position = client.progress().positions().get(queue.value());
        boolean isKnown = position != null
                && position.next().at(message.broker()) != StartPoint.UNKNOWN
                && message.position() != StartPoint.UNKNOWN;
        return isKnown ? position : null;
    }

    boolean isWaiting() {
        QueuePosition position = position();
        return position != null && !position.hasPassed(message.broker(), message.position());
    }

    /** Messages of other brokers do not count: the client gets them independently. */
    CompletionStage<Long> messagesAhead(StoredQueues stored, QueuePosition position) {
        String broker = message.broker();
        long end = message.position();
        long taken =
                position.earlyAt(broker).stream().filter(each -> each < end).count();
        return stored.count(queue, broker, position.next().at(broker), end)
                .thenApply(count -> Math.max(0, count - taken));
    }

    /** The count comes from offsets, so it includes messages that the client will not get. */
    Explanation waits(String prefix, String queueName, long ahead) {
        String where = "in " + queueName + " at broker " + message.broker() + ".";
        String text = ahead == 0
                ? "The message is the next one " + where
                : "The message waits behind " + (ahead == 1 ? "another one " : ahead + " others ") + where
                        + " This includes messages that will be skipped, such as expired ones.";
        return new Explanation(client.id().value(), Verdict.WAITING, prefix + text, subscription.filter(), ahead, null);
    }

    /** Null if the client is connected. */
    @Nullable
    Instant awaySince() {
        return client.entry().node() == null
                ? Instant.ofEpochMilli(client.entry().endedAtMillis())
                : null;
    }

    /** Where the subscription began; null unless that was during the present connection. */
    @Nullable
    StartPoint start() {
        QueuePosition position = position();
        return position == null ? null : position.start();
    }

    /** Whether the session ends with its connection, which began after the message was stored. */
    boolean isBeforeCleanSession() {
        Instant connectedAt = client.progress().connectedAt();
        return !client.entry().isStored() && connectedAt != null && storedAt().isBefore(connectedAt);
    }

    boolean isExcludedByNoLocal() {
        return subscription.options().excludes(message.message(), client.id());
    }

    boolean isOwn() {
        return client.id().equals(message.message().publisher());
    }

    /** Messages of QoS 0 are not kept for absent clients. */
    boolean isAtMostOnce() {
        return Math.min(subscription.qos(), message.message().qos().level()) == 0;
    }

    boolean hasExpired() {
        return message.message().properties().isExpired(nowMillis);
    }

    /** @param why one of the limits for backlogs */
    Explanation wasDiscarded(Omission why) {
        String cause = switch (why) {
            case TOO_OLD -> "it was not acknowledged within the time that backlogMaxAge allows.";
            case TOO_MANY -> "as many newer messages waited as backlogMaxMessages allows.";
            default -> "a newer message of its topic waited, and backlogLatestOnly applies.";
        };
        return is(why == Omission.TOO_OLD ? Verdict.EXPIRED : Verdict.SKIPPED, "The message was discarded: " + cause);
    }

    /** Tells what the limits for backlogs mean for a message that waits. */
    Explanation limited(Explanation found, BacklogLimits limits) {
        if (found.verdict() != Verdict.WAITING) {
            return found;
        }
        TopicName topic = message.message().topic();
        long end = limits.expiryOf(topic, message.storedAtMillis(), 0);
        if (end != 0 && end <= nowMillis) {
            return is(
                    Verdict.EXPIRED,
                    "The message is not sent: it has been older than backlogMaxAge allows since "
                            + Instant.ofEpochMilli(end) + ".");
        }
        String text =
                found.text() + (end == 0 ? "" : " backlogMaxAge discards it at " + Instant.ofEpochMilli(end) + ".");
        FilterLimits.Rule count = limits.maxMessages().find(topic);
        if (limits.latestOnly().find(topic) != null) {
            text += " backlogLatestOnly discards it if a newer message of its topic waits.";
        } else if (count != null) {
            text += " backlogMaxMessages keeps only the newest " + count.limit() + " of " + count.filter() + ".";
        }
        return new Explanation(found.client(), found.verdict(), text, found.filter(), found.ahead(), found.sentAt());
    }

    Instant storedAt() {
        return Instant.ofEpochMilli(message.storedAtMillis());
    }

    /** Whether the list of messages in flight is incomplete. */
    boolean mayBeInFlight() {
        return client.progress().inflight().size() >= Progress.MAX_INFLIGHT;
    }

    /** From any queue: one copy may serve several subscriptions. */
    Optional<Progress.Sent> inFlight() {
        return client.progress().inflight().stream()
                .filter(each ->
                        each.position() == message.position() && each.broker().equals(message.broker()))
                .findFirst();
    }
}
