// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.SharedRequest;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks brokers for their {@link SafeEnd}s, and so keeps {@link Broker#mayLoseBefore} up to date. All callers share the
 * questions. Any thread.
 */
public final class SafeEnds {
    private static final Logger LOG = LoggerFactory.getLogger(SafeEnds.class);
    /** A question costs RocketMQ 5 between 10 and 100 ms, and each gateway asks. So a quiet broker is rarely asked. */
    public static final Duration USUAL_PAUSE = Duration.ofSeconds(10);
    /** With so much of the log unsafe, the successor of a reader would have long to search. */
    private static final long MANY_BYTES = 4 << 20;

    private static final Duration PAUSE_WITH_MANY_BYTES = Duration.ofSeconds(2);
    /** A master copies its log every 100 ms. */
    private static final Duration SHORT_PAUSE = Duration.ofMillis(120);
    /** Enough for a flush, which comes every 500 ms. */
    private static final int MOST_SHORT_PAUSES = 6;

    private static final Duration LONG_PAUSE = Duration.ofSeconds(1);
    /** A broker flushes its last few kilobytes after ten seconds, and a slave may be far behind. */
    private static final int MOST_LONG_PAUSES = 120;

    private final BrokerCalls calls;
    private final Supplier<Collection<Broker>> brokers;
    private final Map<Broker, Asker> askers = new ConcurrentHashMap<>();

    SafeEnds(BrokerCalls calls, Supplier<Collection<Broker>> brokers) {
        this.calls = calls;
        this.brokers = brokers;
    }

    /** The answer to a question that begins after this call. Fails if the master does not answer, or may have another log. */
    public CompletionStage<SafeEnd.Answer> ask(Broker broker) {
        return askerOf(broker).ask();
    }

    /** Asks the brokers that have unsafe messages, unless they were just asked. Never fails. */
    public CompletionStage<Void> refresh() {
        return Stages.all(brokers.get().stream()
                .filter(each -> isWorthAsking(each, each.mark()))
                .map(each -> endOf(each, askerOf(each).askIfDue()))
                .toList());
    }

    /** Gives disks and slaves that keep up the time to get all present messages. Never fails. */
    public CompletionStage<Void> awaitSafe() {
        return Stages.all(brokers.get().stream()
                .map(each -> awaitSafe(each, each.mark(), 0))
                .toList());
    }

    private CompletionStage<Void> awaitSafe(Broker broker, long mark, int pauses) {
        if (!isWorthAsking(broker, mark)) {
            return CompletableFuture.completedStage(null);
        }
        return endOf(broker, ask(broker)).thenCompose(asked -> {
            if (!isWorthAsking(broker, mark) || pauses == MOST_SHORT_PAUSES) {
                return CompletableFuture.completedStage(null);
            }
            if (pauses == 0) {
                CompletionStage<?> _ =
                        calls.sends().urgeFlush(broker).whenComplete((stored, fault) -> log(broker, fault));
            }
            return broker.host().delay(SHORT_PAUSE).thenCompose(over -> awaitSafe(broker, mark, pauses + 1));
        });
    }

    /** Completes when all present messages of a broker are safe. Fails with RETRY if that takes two minutes. */
    public CompletionStage<Void> requireSafe(Broker broker) {
        return ask(broker).thenCompose(now -> requireSafe(broker, now, now.end(), 0));
    }

    private CompletionStage<Void> requireSafe(Broker broker, SafeEnd.Answer last, long end, int pauses) {
        if (last.safe() >= end) {
            return CompletableFuture.completedStage(null);
        }
        return pauses == MOST_LONG_PAUSES
                ? Stages.failed(
                        GatewayException.Category.RETRY, "the disk or a slave of " + broker + " lacks the copies")
                : broker.host()
                        .delay(LONG_PAUSE)
                        .thenCompose(over -> ask(broker))
                        .thenCompose(now -> requireSafe(broker, now, end, pauses + 1));
    }

    private static CompletionStage<Void> endOf(Broker broker, CompletionStage<?> question) {
        return question.handle((answer, fault) -> {
            log(broker, fault);
            return null;
        });
    }

    private static boolean isWorthAsking(Broker broker, long mark) {
        return broker.mayLoseBefore(mark) && broker.answers() && !broker.mayHaveOtherLog();
    }

    /** A former master that hangs must not delay the questions to the new one. */
    private Asker askerOf(Broker broker) {
        return askers.compute(
                broker,
                (each, known) -> known != null && known.address.equals(each.address()) ? known : new Asker(each));
    }

    private static void log(Broker broker, @Nullable Throwable fault) {
        if (fault != null) {
            LOG.debug("broker={} does not tell which messages are safe: {}", broker, fault.toString());
        }
    }

    private final class Asker {
        private final Broker broker;
        private final String address;
        private final SharedRequest<SafeEnd.Answer> questions;
        private volatile CompletionStage<?> latest = CompletableFuture.completedStage(null);
        private volatile long askedNanos;

        Asker(Broker broker) {
            this.broker = broker;
            this.address = broker.address();
            this.questions = new SharedRequest<>(new SafeEnd(calls, broker)::ask);
            this.askedNanos = broker.host().nanos() - USUAL_PAUSE.toNanos();
        }

        CompletionStage<?> askIfDue() {
            Duration pause = broker.mayLoseBefore(broker.mark() - MANY_BYTES) ? PAUSE_WITH_MANY_BYTES : USUAL_PAUSE;
            return questions.isIdle() && broker.host().nanos() - askedNanos >= pause.toNanos() ? ask() : latest;
        }

        CompletionStage<SafeEnd.Answer> ask() {
            askedNanos = broker.host().nanos();
            CompletionStage<SafeEnd.Answer> answer = questions.send();
            latest = answer;
            return answer;
        }
    }
}
