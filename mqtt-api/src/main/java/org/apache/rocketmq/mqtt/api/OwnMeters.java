// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.api.chart.Reading;
import org.apache.rocketmq.mqtt.api.report.SystemSource.Counters;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/** Reads the meters of this gateway for the charts. Safe for any thread. */
final class OwnMeters {

    /** The backlog is read from each session, so a gateway with many clients reads it less often. */
    private static final int SESSIONS_PER_SECOND = 2_000;

    private static final long LEAST_PAUSE_MILLIS = 5_000;

    private final Host host;
    private final ApiPorts ports;
    private final AtomicLong backlogDueMillis = new AtomicLong();
    private volatile long backlog;

    OwnMeters(ApiPorts ports, Host host) {
        this.host = host;
        this.ports = ports;
    }

    /** Fails while the gateway starts. */
    CompletionStage<Reading> read() {
        long connections = ports.insight().subscriptions().get().countClients();
        long now = host.millis();
        long due = backlogDueMillis.get();
        long pause = Math.max(LEAST_PAUSE_MILLIS, connections * 1_000 / SESSIONS_PER_SECOND);
        if (now < due || !backlogDueMillis.compareAndSet(due, now + pause)) {
            return CompletableFuture.completedStage(reading(connections));
        }
        return ports.insight()
                .subscriptions()
                .get()
                .backlog(BacklogCounter.of(ports.storedQueues()))
                .thenApply(messages -> {
                    backlog = messages;
                    return reading(connections);
                });
    }

    private Reading reading(long connections) {
        Counters counters = ports.insight().system().counters();
        return new Reading(
                ports.nodes().self(),
                counters.startedAt().toEpochMilli(),
                host.millis(),
                connections,
                backlog,
                ports.insight().topics().total(),
                counters.sent(),
                counters.discarded(),
                counters.stored(),
                counters.storeMillis(),
                counters.processorMillis());
    }
}
