// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.queue.Boundary;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link Boundary} of one broker in the broker's own log, where new or restored metadata finds it again. A record
 * is a marker with the log offset of the boundary (8 bytes), the position in the names of its buckets (8) and their number
 * (4). Records expire like messages, so each gateway renews them. Thread-safe.
 */
final class BoundaryRecords {

    private static final int BYTES = 2 * Long.BYTES + Integer.BYTES;
    private static final long RENEWAL_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Gateways that have lost the race for the boundary store their few markers behind the first record. */
    private static final int LAST_MARKERS = 32;

    private final Broker broker;
    private final BrokerCalls calls;
    private final QueueAddress markers;
    private volatile @Nullable Stored last;

    /** A later log generation may have lost the record, or may begin before the boundary. */
    private record Stored(long nanos, long logGeneration) {}

    BoundaryRecords(Broker broker, BrokerCalls calls) {
        this.broker = broker;
        this.calls = calls;
        this.markers = QueueAddress.ofLightQueue(broker, Boundary.MARKERS);
    }

    boolean isDue() {
        Boundary boundary = broker.boundary();
        Stored known = last;
        return boundary != null
                && broker.mark() >= boundary.position()
                && !broker.mayHaveOtherLog()
                && (known == null
                        || known.logGeneration != broker.logGeneration()
                        || broker.host().nanos() - known.nanos >= RENEWAL_NANOS);
    }

    CompletionStage<Void> store(Boundary boundary) {
        Stored now = new Stored(broker.host().nanos(), broker.logGeneration());
        ByteBuffer body = ByteBuffer.allocate(BYTES)
                .putLong(firstOffsetFrom(boundary.position()))
                .putLong(boundary.namedAfter())
                .putInt(boundary.buckets());
        return calls.boundaryMarkers().store(broker, body.array()).thenRun(() -> last = now);
    }

    /** If the log has lost the message at a position, later messages are behind it although their offsets are lower. */
    private long firstOffsetFrom(long position) {
        long low = 0;
        long high = broker.logOffsetOf(broker.mark());
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (broker.positionOf(middle) >= position) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** The boundary of the latest record, at its position in the present log generations. Fails with RETRY. */
    CompletionStage<Optional<Boundary>> find() {
        return calls.latestEnd(markers)
                .thenCompose(end -> read(Math.max(0, end - LAST_MARKERS), end, Optional.empty()));
    }

    private CompletionStage<Optional<Boundary>> read(long offset, long end, Optional<Boundary> before) {
        if (offset >= end) {
            return CompletableFuture.completedStage(before);
        }
        return calls.pullLatest(markers, offset, LAST_MARKERS, 0).thenCompose(pulled -> {
            if (pulled.next() <= offset) {
                throw new GatewayException(Category.RETRY, markers + " does not show the offset " + offset);
            }
            Optional<Boundary> latest = pulled.messages().stream()
                    .map(MessageExt::getBody)
                    .filter(body -> body.length >= BYTES)
                    .reduce((earlier, later) -> later)
                    .map(ByteBuffer::wrap)
                    .map(this::decode);
            return read(pulled.next(), end, latest.or(() -> before));
        });
    }

    private Boundary decode(ByteBuffer body) {
        long position = broker.positionOf(body.getLong());
        long namedAfter = body.getLong();
        // On a replaced disk, the whole log is behind the boundary. In the bookmark, 0 would be an announcement.
        return new Boundary(Math.max(1, position), body.getInt(), namedAfter);
    }
}
