// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;

/** Remembers the latest messages that clients of this gateway did not get, some 6 MB at most. Safe for any thread. */
public final class Omissions {

    private static final int MAX_OMISSIONS = 50_000;

    private final Latest<Omitted> omitted = new Latest<>(MAX_OMISSIONS);
    private final LongSupplier clock;
    private volatile Tenants tenants = Tenants.none();
    private final long createdAtMillis;

    private record Omitted(ClientId client, OmittedMessages messages, long atMillis) {}

    /** @param reasonCode of the PUBACK or PUBREC */
    public record Refusal(int reasonCode, Instant at) {}

    /** @param limit the configuration key that has discarded the messages */
    public record Discards(String limit, long messages, Instant at) {}

    /** @param clock milliseconds since 1970 */
    Omissions(LongSupplier clock) {
        this.clock = clock;
        this.createdAtMillis = clock.getAsLong();
    }

    /** Hides what is older than its tenant. */
    public void follow(Tenants present) {
        tenants = present;
    }

    void add(ClientId client, OmittedMessages messages) {
        omitted.add(new Omitted(client, messages, clock.getAsLong()));
    }

    /**
     * Why a client did not get a message, by queue.
     *
     * @param qos as published; the range of an absence stands only for its messages of QoS 0
     */
    public Map<QueueName, Omission> find(ClientId client, String broker, long position, Qos qos) {
        Map<QueueName, Omission> found = new HashMap<>();
        omitted.stream()
                .filter(each -> each.client.equals(client))
                .map(Omitted::messages)
                .filter(each -> each.includes(broker, position))
                .filter(each -> each.why() != Omission.STORED_WHILE_AWAY || qos == Qos.AT_MOST_ONCE)
                .forEach(each -> found.put(each.queue(), each.why()));
        return found;
    }

    /** The latest refusal of a message, from any queue: one copy may serve several subscriptions. */
    public Optional<Refusal> refusal(ClientId client, String broker, long position) {
        return omitted.stream()
                .filter(each -> each.messages.why() == Omission.REFUSED)
                .filter(each -> each.client.equals(client) && each.messages.includes(broker, position))
                .reduce((one, later) -> later)
                .map(each -> new Refusal(each.messages.reasonCode(), Instant.ofEpochMilli(each.atMillis)));
    }

    /** What limits for backlogs have discarded of a client's messages, the earliest first. */
    public List<Discards> discards(ClientId client) {
        return omitted.stream()
                .filter(each -> each.client.equals(client) && !tenants.predates(client.value(), each.atMillis))
                .flatMap(each -> Stream.ofNullable(each.messages.why().limit())
                        .map(limit -> new Discards(limit, each.messages.count(), Instant.ofEpochMilli(each.atMillis))))
                .toList();
    }

    /** Since when none is missing. */
    public long sinceMillis() {
        return omitted.since(createdAtMillis, Omitted::atMillis);
    }
}
