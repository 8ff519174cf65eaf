// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.backlog.CarriedRange;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.jspecify.annotations.Nullable;

/** Reads the messages that wait for an absent client in one light queue at one broker. Owned by the scheduler's thread. */
final class QueueWalk {
    private static final int PAGE = 32;

    /** A backlog that needs more pulls counts as too large. */
    private static final int MOST_PULLS = 512;

    final QueueName queue;
    final Broker broker;

    /** The messages that the client would get, in their order. */
    final List<Waiting> found = new ArrayList<>();

    /** The other messages that were passed. */
    final Map<Discard, Long> discards = new EnumMap<>(Discard.class);

    private final Reading reading;
    private final QueueReader reader;
    private final Predicate<StoredMessage> isUnsent;
    private final long until;

    /** The log position behind the entries that were read. */
    private long next;

    private long offset;
    private long end;
    private int pulls;
    private boolean isAtEnd;
    private boolean maySkip;
    private @Nullable StoredMessage lastEntry;

    /** What the walks for one client share. */
    record Reading(CarryContext context, Pace pace, AbsentClient client) {
        /** @param until the walk ends before this log position */
        QueueWalk of(AbsentClient.Source source, Broker broker, long until) {
            return new QueueWalk(
                    this,
                    source.queue(),
                    broker,
                    client.positionIn(source.queue(), broker),
                    until,
                    client.unsentIn(source, broker));
        }

        /** Null if there are no copies, or an operator has removed their broker for good. */
        @Nullable
        QueueWalk ofCopies() {
            CarriedRange range = client.range;
            Broker broker = range == null ? null : context.cluster().broker(range.broker());
            if (range == null || broker == null || !context.cluster().expected().contains(broker)) {
                return null;
            }
            Set<Long> sent = new HashSet<>(client.sentAheadIn(range.queue(), broker));
            long from = range.nextIn(client.state);
            return new QueueWalk(
                    this,
                    range.queue(),
                    broker,
                    from,
                    range.to(),
                    stored -> range.includes(stored)
                            && stored.commitLogOffset() >= from
                            && !sent.contains(stored.commitLogOffset())
                            && Objects.requireNonNull(stored.carried()).origins().stream()
                                    .anyMatch(client.sources::containsKey));
        }

        /** Empty if the message is gone, or its broker is not among the given ones. */
        CompletionStage<Optional<Waiting>> read(Delivery inflight, List<Broker> brokers) {
            Delivery.Queued source = (Delivery.Queued) inflight.source();
            Broker broker = context.cluster().broker(source.broker());
            return broker == null || !brokers.contains(broker)
                    ? CompletableFuture.completedStage(Optional.empty())
                    : pace.read(() -> context.readers()
                                    .apply(source.queue(), broker)
                                    .readAt(source.offset(), source.place()))
                            .thenApply(read -> read.map(stored -> new Waiting(broker, stored, source.offset())));
        }
    }

    private QueueWalk(
            Reading reading, QueueName queue, Broker broker, long from, long until, Predicate<StoredMessage> isUnsent) {
        this.reading = reading;
        this.queue = queue;
        this.broker = broker;
        this.reader = reading.context.readers().apply(queue, broker);
        this.next = from;
        this.until = until;
        this.isUnsent = isUnsent;
    }

    /** To be called first. */
    CompletionStage<Void> locate() {
        return reading.pace.read(() -> reader.locate(next)).thenAccept(first -> {
            offset = first.offset();
            end = first.end();
            isAtEnd = first.isAtEnd() || next >= until;
        });
    }

    /** An estimate, before anything is read. */
    long entries() {
        return Math.max(0, end - offset);
    }

    CompletionStage<Void> readWhile(BooleanSupplier needsMore) {
        return reading.context.repeat(
                () -> !isAtEnd && pulls < MOST_PULLS && needsMore.getAsBoolean(), () -> maySkip ? skip() : pull());
    }

    /** Whether all entries that were read are old, so that further ones may be old too. */
    boolean isAmongOld() {
        return !isAtEnd && (lastEntry == null || reading.client.outlasts(broker, lastEntry));
    }

    boolean isAtEnd() {
        return isAtEnd;
    }

    long next() {
        return next;
    }

    /** The queue offset that belongs to {@link #next}. */
    long offset() {
        return offset;
    }

    /** False with buckets: their offsets also count the entries of others. */
    boolean countsOffsets() {
        return !reader.queue().mayHaveEntriesOfOthers();
    }

    private CompletionStage<Void> pull() {
        pulls++;
        return reading.pace.read(() -> reader.read(offset, PAGE)).thenAccept(page -> {
            if (page.messages().isEmpty()) {
                passDeleted(page.response());
                return;
            }
            if (lastEntry == null) {
                countDeletedBefore(page.first());
            }
            isAtEnd = page.isAtEnd();
            maySkip = true;
            for (StoredMessage entry : page.messages()) {
                if (entry.commitLogOffset() >= until) {
                    isAtEnd = true;
                    break;
                }
                add(entry);
            }
        });
    }

    private void passDeleted(PullResponse response) {
        if (response.next() <= offset && offset < end) {
            throw new GatewayException(
                    GatewayException.Category.RETRY, reader.queue() + " has no entry at offset " + offset);
        }
        offset = Math.max(offset, response.next());
        isAtEnd = offset >= end;
    }

    /** The client's next connection cannot count these any more, once its position has moved. */
    private void countDeletedBefore(long first) {
        Long reached =
                reading.client.state.offsets().getOrDefault(queue, Map.of()).get(broker.name());
        if (reached != null && countsOffsets()) {
            discard(Discard.EXPIRED_AT_BROKER, Math.max(0, first - reached));
        }
    }

    private void add(StoredMessage entry) {
        reading.pace.spend(entry.weight());
        for (StoredMessage message : entry.isDeliverable() ? List.of(entry) : entry.parts()) {
            if (isUnsent.test(message)) {
                Discard why = reading.client.discardOf(message);
                if (why == null) {
                    found.add(new Waiting(broker, message, entry.offset()));
                    maySkip = false;
                } else {
                    discard(why, 1);
                }
            }
        }
        lastEntry = entry;
        offset = entry.offset() + 1;
        next = Math.max(next, entry.commitLogOffset() + 1);
    }

    /** A whole page had nothing for the client. Telemetry of QoS 0 can have millions of such entries. */
    private CompletionStage<Void> skip() {
        maySkip = false;
        Unwanted unwanted = new Unwanted(Long.MAX_VALUE, Long.MAX_VALUE, Qos.EXACTLY_ONCE, reading.client.nowMillis, 0);
        return offset >= end
                ? CompletableFuture.completedStage(null)
                : reading.pace.read(() -> reader.skip(offset, end, unwanted)).thenAccept(skipped -> {
                    offset += skipped.entries();
                    next = Math.max(next, skipped.lastPosition() + 1);
                    isAtEnd = offset >= end;
                    discard(Discard.QOS0_WHILE_AWAY, skipped.missed());
                    discard(Discard.MESSAGE_EXPIRED, skipped.expired());
                });
    }

    void discard(Discard why, long messages) {
        discards.merge(why, messages, Long::sum);
    }
}
