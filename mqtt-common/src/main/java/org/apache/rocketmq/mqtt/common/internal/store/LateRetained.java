// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps retained messages of QoS 0 that the metadata has not taken, because their publishers do not send them again.
 * It has the latest of each topic, and retains it by the time of its arrival, so a newer value stays. Counts a message
 * that does not fit, or waits too long. Guarded by this.
 */
final class LateRetained {

    static final long MOST_BYTES = 16 << 20;

    /** The metadata remembers a removal for an hour. A later write could bring a removed value back. */
    static final Duration LONGEST_WAIT = Duration.ofMinutes(50);

    private static final Logger LOG = LoggerFactory.getLogger(LateRetained.class);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** More writes at a time would delay the clients that return with the metadata. */
    private static final int MOST_WRITES = 200;

    /** The entry of the map, and the objects of a message. */
    private static final int OVERHEAD_BYTES = 200;

    private final RetainedStore store;
    private final Tenants tenants;
    private final Counter givenUp;
    private final Host host;
    private final Map<TopicName, Waiting> waiting = new LinkedHashMap<>();
    private long bytes;
    private boolean isWriting;

    private record Waiting(Message message, long atMillis, long sinceNanos) {
        long weight() {
            return OVERHEAD_BYTES + (long) message.weight();
        }
    }

    LateRetained(RetainedStore store, Tenants tenants, Counter givenUp, Host host) {
        this.store = store;
        this.tenants = tenants;
        this.givenUp = givenUp;
        this.host = host;
    }

    /** @param atMillis when the gateway got the message */
    synchronized void add(Message message, long atMillis) {
        Waiting added = new Waiting(message, atMillis, host.nanos());
        Waiting before = waiting.get(message.topic());
        if (before != null && before.atMillis > atMillis) {
            return;
        }
        long after = bytes + added.weight() - (before == null ? 0 : before.weight());
        if (after > MOST_BYTES) {
            givenUp.increment();
            return;
        }
        bytes = after;
        waiting.put(message.topic(), added);
        if (!isWriting) {
            isWriting = true;
            writeAfter(PAUSE);
        }
    }

    private void writeAfter(Duration pause) {
        Future<?> _ = host.after(pause, this::write);
    }

    private void write() {
        List<Waiting> next;
        synchronized (this) {
            next = waiting.values().stream().limit(MOST_WRITES).toList();
            isWriting = !next.isEmpty();
        }
        if (!next.isEmpty()) {
            CompletionStage<Void> _ = Stages.results(
                            next.stream().map(this::write).toList())
                    .thenAccept(areDone -> writeAfter(areDone.contains(false) ? PAUSE : Duration.ZERO));
        }
    }

    /** Never fails. Returns false if the message still waits. */
    private CompletionStage<Boolean> write(Waiting one) {
        if (host.nanos() - one.sinceNanos > LONGEST_WAIT.toNanos()) {
            givenUp.increment();
            finish(one, true);
            return CompletableFuture.completedStage(true);
        }
        // A value of the same millisecond may be the publisher's next one.
        Origin origin = new Origin.Backend(one.atMillis - 1);
        // The value of a deleted tenant would stay for ever, or reach the devices of a namesake.
        CompletionStage<?> written = tenants.stillExists(one.message.topic().value(), one.atMillis)
                .thenCompose(exists -> exists
                        ? store.put(one.message, origin)
                        : Stages.failed(Category.REFUSED, "its tenant is deleted"));
        return written.handle((done, fault) -> {
            boolean isDone = fault == null || GatewayException.of(fault).category() != Category.RETRY;
            if (isDone && fault != null) {
                givenUp.increment();
                LOG.debug("topic={} not retained", one.message.topic(), fault);
            }
            finish(one, isDone);
            return isDone;
        });
    }

    /** A message that still waits goes to the end, so that a metadata group that is away does not stop the others. */
    private synchronized void finish(Waiting one, boolean isDone) {
        if (waiting.remove(one.message.topic(), one)) {
            if (isDone) {
                bytes -= one.weight();
            } else {
                waiting.put(one.message.topic(), one);
            }
        }
    }
}
