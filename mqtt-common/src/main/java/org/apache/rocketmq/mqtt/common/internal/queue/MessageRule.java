// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.queue;

import java.util.Map;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.Unwanted;

/** Tells a count which messages of a light queue a session will get. Rules are pure functions, for any thread. */
@FunctionalInterface
public interface MessageRule {

    MessageRule ALL = (broker, run) -> Verdict.TAKEN;

    /** For a condition that only the delivery can test. */
    MessageRule SOME = (broker, run) -> Verdict.DOUBTFUL;

    /** Ordered so that the later one of two verdicts counts. */
    enum Verdict {
        TAKEN,
        /** Only the delivery can tell. */
        DOUBTFUL,
        /** The messages differ, or must be read first. */
        OPEN,
        OMITTED;

        public static Verdict of(boolean takesAll, boolean omitsAll) {
            if (omitsAll) {
                return OMITTED;
            }
            return takesAll ? TAKEN : OPEN;
        }

        public Verdict and(Verdict other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    Verdict test(String broker, MessageRun run);

    default MessageRule and(MessageRule other) {
        return (broker, run) -> test(broker, run).and(other.test(broker, run));
    }

    static MessageRule unexpiredAt(long millis) {
        return (broker, run) -> Verdict.of(run.firstExpiry() > millis, run.lastExpiry() <= millis);
    }

    static MessageRule storedAfter(long millis) {
        return (broker, run) -> Verdict.of(run.firstStoredAt() > millis, run.lastStoredAt() <= millis);
    }

    static MessageRule of(SubscriptionOptions options, ClientId subscriber) {
        return options.mayExclude() ? taking(head -> !options.excludes(head, subscriber)) : ALL;
    }

    /** @param isTaken must not depend on the payload */
    static MessageRule taking(Predicate<Message> isTaken) {
        return (broker, run) -> {
            Message head = run.head();
            if (head == null) {
                return Verdict.OPEN;
            }
            return isTaken.test(head) ? Verdict.TAKEN : Verdict.OMITTED;
        };
    }

    /** Nothing that would be sent with QoS 0 is kept for a client that is away. */
    static MessageRule whileAway(Qos granted) {
        return (broker, run) ->
                Verdict.of(run.atMostOnce() == 0, granted == Qos.AT_MOST_ONCE || run.atMostOnce() == run.messages());
    }

    /** Like {@link #whileAway}, for a client that has returned. */
    static MessageRule afterAbsence(Map<String, Unwanted> byBroker) {
        return (broker, run) -> {
            Unwanted away = byBroker.get(broker);
            if (away == null
                    || run.firstPosition() >= away.awayBefore()
                    || run.firstStoredAt() > away.awayUntilMillis()) {
                return Verdict.TAKEN;
            }
            Verdict ifAway = whileAway(away.granted()).test(broker, run);
            boolean wasAway = run.lastPosition() < away.awayBefore() && run.lastStoredAt() <= away.awayUntilMillis();
            return wasAway || ifAway == Verdict.TAKEN ? ifAway : Verdict.OPEN;
        };
    }
}
