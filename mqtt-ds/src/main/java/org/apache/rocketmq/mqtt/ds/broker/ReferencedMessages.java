// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/** Reads the messages that references name. Neighbours in a consume queue share a pull. No state; any thread. */
public record ReferencedMessages(BrokerCalls calls, Broker broker) {

    /** Brokers return at most so many messages at once. */
    private static final int MAX_PER_PULL = 32;

    /** @return the messages by their offset in the commit log, without those that the broker has deleted */
    public CompletionStage<Map<Long, MessageExt>> read(Collection<Reference.Target> targets) {
        Map<Long, MessageExt> found = new ConcurrentHashMap<>();
        Map<QueueAddress, List<Reference.Target>> byQueue = new HashMap<>();
        List<CompletionStage<Void>> reads = new ArrayList<>();
        for (Reference.Target target : targets) {
            if (target.queueOffset() < 0) {
                reads.add(readAlone(target, found));
            } else {
                byQueue.computeIfAbsent(
                                new QueueAddress(broker, target.topic(), target.queueId()), queue -> new ArrayList<>())
                        .add(target);
            }
        }
        byQueue.forEach((queue, all) -> {
            all.sort(Comparator.comparingLong(Reference.Target::queueOffset));
            int first = 0;
            for (int end = 1; end <= all.size(); end++) {
                if (end == all.size()
                        || all.get(end).queueOffset() - all.get(first).queueOffset() >= MAX_PER_PULL) {
                    reads.add(readNeighbours(queue, all.subList(first, end), found));
                    first = end;
                }
            }
        });
        return Stages.all(reads).thenApply(done -> found);
    }

    /** A pull misses messages that are large, not indexed yet, or in a topic that was deleted. These are read alone. */
    private CompletionStage<Void> readNeighbours(
            QueueAddress queue, List<Reference.Target> targets, Map<Long, MessageExt> found) {
        long first = targets.get(0).queueOffset();
        int count = (int) (targets.get(targets.size() - 1).queueOffset() - first) + 1;
        if (targets.size() == 1) {
            return readAlone(targets.get(0), found);
        }
        return broker.referenceReads()
                .run(() -> calls.pull(queue, PullFilter.ALL, first, count, 0))
                .handle((pulled, fault) -> {
                    if (fault != null && !GatewayException.of(fault).isRemoteRefusal()) {
                        throw GatewayException.of(fault);
                    }
                    Map<Long, MessageExt> byOffset = new HashMap<>();
                    if (fault == null) {
                        pulled.messages().forEach(each -> byOffset.put(each.getCommitLogOffset(), each));
                    }
                    return byOffset;
                })
                .thenCompose(pulled -> {
                    List<CompletionStage<Void>> others = new ArrayList<>();
                    for (Reference.Target target : targets) {
                        MessageExt message = pulled.get(target.logOffset());
                        if (message == null) {
                            others.add(readAlone(target, found));
                        } else {
                            found.put(target.logOffset(), message);
                        }
                    }
                    return Stages.all(others);
                });
    }

    private CompletionStage<Void> readAlone(Reference.Target target, Map<Long, MessageExt> found) {
        return broker.referenceReads()
                .run(() -> calls.messageAt(broker, broker.positionOf(target.logOffset())))
                .thenAccept(message -> message.ifPresent(each -> found.put(target.logOffset(), each)));
    }

    /** A message of a reference among those that were {@linkplain #read read}; null if it is gone, or another has its place. */
    public static @Nullable MessageExt messageOf(Reference reference, int number, Map<Long, MessageExt> read) {
        MessageExt message = read.get(reference.targets().get(number).logOffset());
        return message == null ? null : reference.resolve(number, message);
    }
}
