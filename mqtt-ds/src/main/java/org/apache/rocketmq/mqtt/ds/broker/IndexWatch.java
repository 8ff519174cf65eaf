// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.queue.IndexLag.Target;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks brokers whether the messages of this gateway reach their consume queues: see {@code IndexLag}. A check costs one
 * request for the end of a queue, and none if nothing was stored. The owner of the log checks has the state.
 */
final class IndexWatch {

    static final long INTERVAL_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(IndexWatch.class);

    private final BrokerCalls calls;
    private final CommitLogTracker commitLogs;
    private final String topic;
    private final Executor owner;
    private final Set<Broker> asked = new HashSet<>(); // with an open request
    private final Set<Broker> seen = new HashSet<>();

    /** @param topic one that the gateway may send to */
    IndexWatch(BrokerCalls calls, CommitLogTracker commitLogs, String topic) {
        this.calls = calls;
        this.commitLogs = commitLogs;
        this.topic = topic;
        this.owner = calls.connections.owner;
    }

    /** Any thread. Never fails. */
    CompletionStage<Void> check(Broker broker) {
        return Stages.start(() -> checkNow(broker), owner);
    }

    private CompletionStage<Void> checkNow(Broker broker) {
        if (!broker.isRocketMq || !asked.add(broker)) {
            return CompletableFuture.completedStage(null);
        }
        boolean wasStalled = broker.index.isStalled();
        return ask(broker)
                .handleAsync(
                        (done, fault) -> {
                            if (fault != null) {
                                LOG.debug("broker={} does not tell how far its index is: {}", broker, fault.toString());
                            }
                            if (broker.index.isStalled() && !wasStalled) {
                                LOG.error(
                                        "broker={} has a stalled index, messages for subscribers are not stored there",
                                        broker);
                            } else if (wasStalled && !broker.index.isStalled()) {
                                LOG.info("broker={} has an index that moves again", broker);
                            }
                            asked.remove(broker);
                            return null;
                        },
                        owner);
    }

    private CompletionStage<Void> ask(Broker broker) {
        awaitEarlierMessages(broker);
        Target target = broker.index.target();
        if (target == null) {
            return CompletableFuture.completedStage(null);
        }
        // Only the offset in a queue is invalid in another generation.
        if (target.topic() == null
                ? broker.isOfEarlierGeneration(target.position())
                : target.position() < broker.startOfGeneration()) {
            broker.index.reached();
            return CompletableFuture.completedStage(null);
        }
        return askQueueEnd(broker, target)
                .thenCompose(answered ->
                        broker.index.startsProgressRequest(broker.host().nanos())
                                ? commitLogs.refreshProgress(broker, topic)
                                : CompletableFuture.completedStage(null))
                .thenComposeAsync(
                        answered -> {
                            BrokerProgress progress = broker.progress();
                            if (progress != null) {
                                broker.index.indexedTo(
                                        broker.positionOf(progress.dispatchedTo()), progress.askedAtNanos());
                            }
                            return calls.capabilities.checkQuota(broker);
                        },
                        owner);
    }

    /** The index may have stalled before this gateway started. */
    private void awaitEarlierMessages(Broker broker) {
        BrokerProgress first = broker.progress();
        if (first != null && seen.add(broker) && first.dispatchedTo() < first.end()) {
            broker.index.stored(new Target(broker.positionOf(first.end() - 1), first.askedAtNanos()));
        }
    }

    private CompletionStage<Void> askQueueEnd(Broker broker, Target target) {
        String itsTopic = target.topic();
        if (itsTopic == null) {
            return CompletableFuture.completedStage(null);
        }
        long askedAtNanos = broker.host().nanos();
        QueueAddress queue = new QueueAddress(broker, itsTopic, target.queueId());
        return (MixAll.isLmq(itsTopic) ? calls.readableEnd(queue) : calls.maxOffset(queue))
                .handleAsync(
                        (end, fault) -> {
                            if (fault == null) {
                                broker.index.queueEndsAt(end, askedAtNanos);
                            } else if (!GatewayException.of(fault)
                                    .isRemoteRefusal()) { // otherwise the progress has to tell
                                throw GatewayException.of(fault);
                            }
                            return null;
                        },
                        owner);
    }
}
