// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.health.PacedProbe;
import org.apache.rocketmq.mqtt.ds.broker.health.PacedProbe.Outcome;
import org.apache.rocketmq.mqtt.ds.broker.log.LogEndRequest;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.jspecify.annotations.Nullable;

/**
 * Updates the {@link BrokerProgress} of one master, if possible without its runtime info, for which RocketMQ 5 reads a
 * timer wheel of 38 MB. Three cheap answers tell the same: one to a request that waits behind the sends, the end of the
 * log, and the last message in the index of keys. Callers share a check. The owner of the log checks has the state.
 */
final class ProgressCheck {

    /** An index that stays behind at the same message for so long may be switched off. */
    private static final long STALLED_NANOS = 2_000_000_000L;

    private static final long UNKNOWN = -1;

    private final BrokerCalls calls;
    private final Broker broker;
    private final PacedProbe logEnd;
    private final PacedProbe checks;
    private volatile String topic = ""; // of the latest caller: access control wants one that the gateway may use
    private @Nullable Stall stall;

    private record Stall(long offset, long sinceNanos) {}

    /** @param logEnd asks the master for the end of its log, or for its runtime info */
    ProgressCheck(BrokerCalls calls, Broker broker, PacedProbe logEnd, Scheduler scheduler) {
        this.calls = calls;
        this.broker = broker;
        this.logEnd = logEnd;
        this.checks = new PacedProbe(
                withProgress -> check(),
                () -> calls.connections.ping(broker.address()),
                calls.connections.owner,
                scheduler);
    }

    /** Completes when a check that started after this call is done, or the master has failed. Never fails. */
    CompletionStage<Void> run(String usedTopic) {
        topic = usedTopic;
        boolean isCheap = broker.logEndRequest == LogEndRequest.REPLICATION_STATUS
                && broker.capabilities().knowsRecalls();
        return (isCheap ? checks : logEnd).send(true);
    }

    /** A recall without a handle changes nothing, but waits in the broker's queue of sends until it is refused. */
    private CompletionStage<Outcome> check() {
        long askedAtNanos = broker.host().nanos();
        CommandCustomHeader header = RequestHeaders.emptyRecall(topic);
        return calls.connections
                .sends
                .callPatiently(broker.address(), RequestCode.RECALL_MESSAGE, header)
                .thenCompose(response -> switch (response.getCode()) {
                    case ResponseCode.ILLEGAL_OPERATION,
                            ResponseCode.NO_PERMISSION,
                            ResponseCode.TOPIC_NOT_EXIST,
                            ResponseCode.SERVICE_NOT_AVAILABLE -> afterSends(askedAtNanos);
                    case ResponseCode.SYSTEM_BUSY -> CompletableFuture.completedStage(Outcome.REFUSED);
                    default -> askRuntimeInfo();
                });
    }

    private CompletionStage<Outcome> afterSends(long askedAtNanos) {
        long startedAtNanos = broker.host().nanos();
        return logEnd.send(false).thenCompose(asked -> {
            long mark = broker.logEndSince(startedAtNanos);
            BrokerProgress before = broker.progress();
            if (mark == StartPoint.UNKNOWN || before == null) {
                return CompletableFuture.completedStage(Outcome.UNANSWERED);
            }
            Long unanswered = broker.unansweredSendNanos;
            if (unanswered != null && !before.hasStartedSendsBefore(unanswered)) {
                return askRuntimeInfo(); // the recall passes a send that is stuck in another thread
            }
            long end = broker.logOffsetOf(mark);
            return indexedTo(end, before)
                    .thenComposeAsync(
                            indexed -> {
                                if (indexed == UNKNOWN) {
                                    return askRuntimeInfo();
                                }
                                broker.reported(new BrokerProgress(
                                        askedAtNanos, end, Math.min(indexed, end), 0, before.bootMillis()));
                                return CompletableFuture.completedStage(Outcome.ANSWERED);
                            },
                            calls.connections.owner);
        });
    }

    private CompletionStage<Outcome> askRuntimeInfo() {
        return logEnd.send(true).thenApply(asked -> Outcome.ANSWERED);
    }

    /** The commit-log offset before which all messages are indexed, or {@link #UNKNOWN}. */
    private CompletionStage<Long> indexedTo(long end, BrokerProgress before) {
        // The runtime info of a master that waits for its slaves does not count what they have yet to confirm.
        if (before.dispatchedTo() == end && !broker.capabilities().indexesAfterSlaves()) {
            return CompletableFuture.completedStage(end);
        }
        return calls.keys()
                .lastIndexed(broker)
                .thenCompose(last -> last >= end
                        ? CompletableFuture.completedStage(end)
                        : last == 0
                                ? CompletableFuture.completedStage(UNKNOWN)
                                : withMessageAt(last, message -> upTo(last + message.getStoreSize(), end)));
    }

    /** The index never gets a message without a key, so it cannot show whether the broker has passed one. */
    private CompletionStage<Long> upTo(long next, long end) {
        return next >= end
                ? CompletableFuture.completedStage(end)
                : withMessageAt(
                        next,
                        message -> CompletableFuture.completedStage(
                                MessageCodec.uniqueKey(message) == null || watchForStallAt(next) ? UNKNOWN : next));
    }

    private CompletionStage<Long> withMessageAt(long offset, Function<MessageExt, CompletionStage<Long>> use) {
        return calls.messageAt(broker, broker.positionOf(offset))
                .exceptionally(fault -> {
                    GatewayException why = GatewayException.of(fault);
                    if (!why.isRemoteRefusal()) {
                        throw why;
                    }
                    // The broker wants to be told the topic, or this is the filler at the end of a file.
                    return Optional.empty();
                })
                .thenCompose(message -> message.map(use).orElseGet(() -> CompletableFuture.completedStage(UNKNOWN)));
    }

    private boolean watchForStallAt(long offset) {
        long now = broker.host().nanos();
        if (stall == null || stall.offset() != offset) {
            stall = new Stall(offset, now);
        }
        return now - stall.sinceNanos() > STALLED_NANOS;
    }
}
