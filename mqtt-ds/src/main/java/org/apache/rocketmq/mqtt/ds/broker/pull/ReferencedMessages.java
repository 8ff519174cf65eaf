// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.pull;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PulledBlocks;
import org.apache.rocketmq.mqtt.ds.broker.PulledBlocks.Block;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.remoting.EncodedMessages;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/** Reads the messages that references name. Those in one {@linkplain PulledBlocks block} share a pull. No state; any thread. */
public record ReferencedMessages(BrokerCalls calls, Broker broker) {

    /** Fewer are the backlog of a quiet device, and are worth a whole block only if other devices need it too. */
    private static final int FEWEST_FOR_BLOCKS = 8;

    /** A block of larger messages does not fit one pull. */
    private static final int MOST_BYTES_IN_BLOCK = 4 << 10;

    /** @return the messages by their offset in the commit log, without those that the broker has deleted */
    public CompletionStage<Map<Long, MessageExt>> read(Collection<Reference.Target> targets) {
        Map<Long, MessageExt> found = new ConcurrentHashMap<>();
        Map<Block, List<Reference.Target>> byBlock = new LinkedHashMap<>();
        List<CompletionStage<Void>> reads = new ArrayList<>();
        for (Reference.Target target : targets) {
            if (target.queueOffset() < 0) {
                reads.add(readAlone(target, found));
            } else {
                QueueAddress queue = new QueueAddress(broker, target.topic(), target.queueId());
                byBlock.computeIfAbsent(Block.around(queue, target.queueOffset()), block -> new ArrayList<>())
                        .add(target);
            }
        }
        boolean isBacklog = targets.size() >= FEWEST_FOR_BLOCKS;
        byBlock.forEach((block, some) -> reads.add(
                (isBacklog || calls.blocks().isWantedAgain(block))
                                && some.stream().allMatch(each -> each.bytes() <= MOST_BYTES_IN_BLOCK)
                        ? readBlock(block, some, found)
                        : readNeighbours(block.queue(), some, found)));
        return Stages.all(reads).thenApply(done -> found);
    }

    /** The pull of a block misses its last messages if others in it are large, or if it began before they were stored. */
    private CompletionStage<Void> readBlock(Block block, List<Reference.Target> targets, Map<Long, MessageExt> found) {
        return calls.blocks()
                .get(block, () -> pull(block.queue(), block.first(), PulledBlocks.SIZE))
                .thenCompose(pulled -> readNeighbours(block.queue(), take(targets, pulled, found), found));
    }

    /** A pull misses messages that are large, not indexed yet, or in a topic that was deleted. These are read alone. */
    private CompletionStage<Void> readNeighbours(
            QueueAddress queue, List<Reference.Target> targets, Map<Long, MessageExt> found) {
        if (targets.size() <= 1) {
            return readEachAlone(targets, found);
        }
        LongSummaryStatistics offsets =
                targets.stream().mapToLong(Reference.Target::queueOffset).summaryStatistics();
        return pull(queue, offsets.getMin(), (int) (offsets.getMax() - offsets.getMin()) + 1)
                .thenCompose(pulled -> readEachAlone(take(targets, pulled, found), found));
    }

    private CompletionStage<EncodedMessages> pull(QueueAddress queue, long first, int count) {
        return broker.referenceReads()
                .run(() -> calls.pull(queue, PullFilter.ALL, first, count, 0))
                .handle((pulled, fault) -> {
                    if (fault != null && !GatewayException.of(fault).isRemoteRefusal()) {
                        throw GatewayException.of(fault);
                    }
                    return fault == null && pulled.messages() instanceof EncodedMessages messages
                            ? messages
                            : new EncodedMessages(null, null);
                });
    }

    /** Adds the targets that were pulled to those found, and returns the others. */
    private static List<Reference.Target> take(
            List<Reference.Target> targets, EncodedMessages pulled, Map<Long, MessageExt> found) {
        List<Reference.Target> missing = new ArrayList<>(0);
        for (Reference.Target target : targets) {
            MessageExt message = pulled.copyAt(target.logOffset());
            if (message == null) {
                missing.add(target);
            } else {
                found.put(target.logOffset(), message);
            }
        }
        return missing;
    }

    private CompletionStage<Void> readEachAlone(List<Reference.Target> targets, Map<Long, MessageExt> found) {
        return Stages.all(targets.stream().map(each -> readAlone(each, found)).toList());
    }

    private CompletionStage<Void> readAlone(Reference.Target target, Map<Long, MessageExt> found) {
        return broker.referenceReads()
                .run(() -> calls.messageAt(broker, broker.positionOf(target.logOffset()), target.topic()))
                .thenAccept(message -> message.ifPresent(each -> found.put(target.logOffset(), each)));
    }

    /** A message of a reference among those that were {@linkplain #read read}; null if it is gone, or another has its place. */
    public static @Nullable MessageExt messageOf(Reference reference, int number, Map<Long, MessageExt> read) {
        MessageExt message = read.get(reference.targets().get(number).logOffset());
        return message == null ? null : reference.resolve(number, message);
    }
}
