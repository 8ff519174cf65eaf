// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps {@link Broker#mayLoseBefore} up to date, for the checkpoints of services' messages. Any thread. */
final class SafeEnds {
    private static final Logger LOG = LoggerFactory.getLogger(SafeEnds.class);
    /** A question costs RocketMQ 5 about 10 ms. */
    private static final Duration USUAL_PAUSE = Duration.ofSeconds(2);
    /** A master copies its log every 100 ms. */
    private static final Duration SHORT_PAUSE = Duration.ofMillis(120);
    /** Enough for a flush, which comes every 500 ms. */
    private static final int MOST_SHORT_PAUSES = 6;

    private final BrokerCalls calls;
    private final Map<Broker, Asker> askers = new ConcurrentHashMap<>();

    SafeEnds(BrokerCalls calls) {
        this.calls = calls;
    }

    /** Asks the brokers that have unsafe messages, unless they were just asked. Never fails. */
    CompletionStage<Void> refresh(Collection<Broker> brokers) {
        return Stages.all(brokers.stream()
                .filter(each -> isWorthAsking(each, each.mark()))
                .map(each -> askerOf(each).ask(USUAL_PAUSE))
                .toList());
    }

    /** Gives disks and slaves that keep up the time to get all present messages. Never fails. */
    CompletionStage<Void> awaitSafe(Collection<Broker> brokers) {
        return Stages.all(
                brokers.stream().map(each -> awaitSafe(each, each.mark(), 0)).toList());
    }

    private CompletionStage<Void> awaitSafe(Broker broker, long mark, int pauses) {
        if (!isWorthAsking(broker, mark)) {
            return CompletableFuture.completedStage(null);
        }
        return askerOf(broker).ask(Duration.ZERO).thenCompose(asked -> {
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

    private static boolean isWorthAsking(Broker broker, long mark) {
        return broker.mayLoseBefore(mark) && broker.answers() && !broker.mayHaveOtherLog();
    }

    private Asker askerOf(Broker broker) {
        return askers.computeIfAbsent(broker, Asker::new);
    }

    private static void log(Broker broker, @Nullable Throwable fault) {
        if (fault != null) {
            LOG.debug("broker={} does not tell which messages are safe: {}", broker, fault.toString());
        }
    }

    /** Lets all callers share the questions to one broker. */
    private final class Asker {
        private final Broker broker;
        private final SafeEnd safeEnd;
        private @Nullable CompletableFuture<Void> latest;
        private long askedNanos;

        Asker(Broker broker) {
            this.broker = broker;
            this.safeEnd = new SafeEnd(calls, broker);
        }

        synchronized CompletionStage<Void> ask(Duration pause) {
            long now = broker.host().nanos();
            if (latest == null || (latest.isDone() && now - askedNanos >= pause.toNanos())) {
                askedNanos = now;
                latest = Stages.invoke(safeEnd::ask)
                        .<Void>handle((answer, fault) -> {
                            log(broker, fault);
                            return null;
                        })
                        .toCompletableFuture();
            }
            return latest;
        }
    }
}
