// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.report;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.port.TopicDecisions;
import org.jspecify.annotations.Nullable;

/** The state of this process, and of the brokers and the metadata as it sees them. Safe for any thread. */
public interface SystemSource {

    Counters counters();

    Machine machine();

    List<Broker> brokers();

    /** Null if the gateway uses RocketMQ. */
    @Nullable
    OwnStore store();

    /** The settings of brokers that {@code mqtt.sh check} would name, the most severe first. */
    List<Finding> findings();

    /** Null if there is none. */
    @Nullable
    Webhook webhook();

    CompletionStage<List<Member>> members();

    /** Empty if the gateway does not use RocketMQ. */
    Optional<TopicDecisions> topics();

    /**
     * Totals since the start.
     *
     * @param stored number of stored messages; {@code storeMillis} is their total time
     */
    record Counters(
            Instant startedAt, long sent, long discarded, long stored, double storeMillis, long processorMillis) {}

    /** @param directBytes buffers outside the heap */
    record Machine(long heapBytes, long maxHeapBytes, long directBytes, int cores, int threads) {}

    /**
     * A broker of RocketMQ.
     *
     * @param address of its master
     * @param state ok, warning or error
     * @param capabilities see openapi.json
     * @param lightQueues an estimate; null if they are not counted, because the broker has no limit
     */
    record Broker(
            String name,
            String address,
            String version,
            String state,
            List<String> capabilities,
            @Nullable Long lightQueues,
            @Nullable Long lightQueueBudget) {}

    /**
     * The class in {@code storeClass}.
     *
     * @param problem why it does not work; null if it does
     */
    record OwnStore(String name, @Nullable String problem) {}

    /** @param severity error, or advice if the broker works with a limit or at a cost */
    record Finding(String broker, String severity, String key, String found, String expected, String meaning) {}

    /**
     * The webhook, as the gateway that sends to it knows it.
     *
     * @param lagMillis age of the oldest event that it has not accepted
     * @param problem of the last request; null if that succeeded
     */
    record Webhook(
            String host,
            long lagMillis,
            long accepted,
            long failed,
            @Nullable String problem) {}

    /** @param silentMillis since the leader last heard from it */
    record Member(String address, String role, long silentMillis) {}
}
