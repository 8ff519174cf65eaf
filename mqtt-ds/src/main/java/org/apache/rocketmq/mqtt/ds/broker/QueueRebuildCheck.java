// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.remoting.EncodedMessages;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a master with queues in RocksDB has rebuilt them since its start. Until then its queues end too
 * early, and a new message gets the offset of a stored one. No figure shows that: {@code dispatchBehindBytes} does not
 * count the buffer of RocketMQ's {@code RocksGroupCommitService}. So this class stores a {@linkplain Markers
 * marker}. The buffer keeps its order, so all queues are complete when the marker can be read. One check of a broker runs
 * at a time.
 */
final class QueueRebuildCheck {

    private static final Logger LOG = LoggerFactory.getLogger(QueueRebuildCheck.class);
    private static final long HOLD_MILLIS = 1_000;
    private static final int MOST_READ = 32;

    /** A broker that refuses markers for so long, for example a read-only one, must still deliver what it has. */
    private static final int MOST_REFUSALS = 16;

    private final Markers markers;
    private final Map<Broker, MasterProcess> processes = new ConcurrentHashMap<>();

    /** One process of a master. */
    private static final class MasterProcess {
        final long bootMillis;
        volatile boolean isComplete;
        volatile long firstMarker = -1; // in the commit log
        volatile long readFrom;
        final AtomicInteger refusals = new AtomicInteger();

        MasterProcess(long bootMillis) {
            this.bootMillis = bootMillis;
        }
    }

    QueueRebuildCheck(Markers markers) {
        this.markers = markers;
    }

    /** Fails with RETRY while the queues may be incomplete. Asks nothing if they were complete since this start. */
    CompletionStage<Void> require(Broker broker, long bootMillis) {
        MasterProcess process = processes.compute(
                broker,
                (same, last) -> last != null && last.bootMillis == bootMillis ? last : new MasterProcess(bootMillis));
        if (process.isComplete || !broker.hasQueuesInRocksDb) {
            broker.rebuildsQueues = false;
            return CompletableFuture.completedStage(null);
        }
        return storeMarker(broker, process).thenAccept(isComplete -> {
            if (!isComplete && !broker.rebuildsQueues) {
                LOG.warn("broker={} may still rebuild its queues after its start: its messages wait", broker);
            } else if (isComplete && broker.rebuildsQueues) {
                LOG.info("broker={} is used again after its start", broker);
            }
            process.isComplete = isComplete;
            broker.rebuildsQueues = !isComplete;
            if (!isComplete) {
                throw new GatewayException(Category.RETRY, broker + " rebuilds its queues");
            }
        });
    }

    /** Each check stores another one: RocketMQ can replace a marker by an older one that it indexes with it. */
    private CompletionStage<Boolean> storeMarker(Broker broker, MasterProcess process) {
        return markers.store(broker.address()).thenCompose(response -> {
            if (!Markers.isStored(response)) {
                return CompletableFuture.completedStage(givesUp(broker, process, response));
            }
            long offset = Markers.queueOffsetOf(response);
            if (process.firstMarker < 0) {
                process.firstMarker = Markers.commitLogOffsetOf(response);
                process.readFrom = offset;
            }
            return readMarkers(broker, process, offset);
        });
    }

    private CompletionStage<Boolean> readMarkers(Broker broker, MasterProcess process, long latestOffset) {
        return markers.await(broker.address(), process.readFrom, MOST_READ, HOLD_MILLIS)
                .thenApply(response -> switch (response.getCode()) {
                    case ResponseCode.SUCCESS -> {
                        List<MessageExt> read = EncodedMessages.in(response.getBody());
                        process.readFrom = Math.min(process.readFrom + read.size(), latestOffset + 1);
                        yield read.stream().anyMatch(marker -> marker.getCommitLogOffset() >= process.firstMarker);
                    }
                    case ResponseCode.PULL_NOT_FOUND,
                            ResponseCode.PULL_RETRY_IMMEDIATELY,
                            ResponseCode.PULL_OFFSET_MOVED -> false;
                    default -> givesUp(broker, process, response);
                });
    }

    /** A busy broker is asked again without a limit: under load, the rebuild takes longest. */
    private static boolean givesUp(Broker broker, MasterProcess process, RemotingCommand refusal) {
        if (refusal.getCode() == ResponseCode.SYSTEM_BUSY || process.refusals.incrementAndGet() < MOST_REFUSALS) {
            return false;
        }
        LOG.warn(
                "broker={} is used without a check that its queues are complete, since it refuses {}: code {}, {}",
                broker,
                Markers.QUEUE,
                refusal.getCode(),
                refusal.getRemark());
        return true;
    }
}
