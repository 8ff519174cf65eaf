// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the messages of one connection in order while one of QoS 2 waits until the session has recorded its packet id.
 * Otherwise a later message of QoS 0 or 1 would be stored first, and the older one would stay retained.
 * {@link PendingRequests} limits the messages. Event loop only; ends with the session.
 * See {@code PacketOrderTest#aMessageStaysBehindOneOfQos2ThatIsBeingRecorded}.
 */
final class RecordQueue {

    private final ArrayDeque<Entry> waiting = new ArrayDeque<>(0);

    /** Recorded messages that an earlier connection may be storing, or a later one if the lease is in doubt. */
    private final ArrayDeque<CompletableFuture<Void>> held = new ArrayDeque<>(0);

    private final ClientConnection connection;
    private final Duration patience;
    private final LeaseWaiters lease;
    private final Runnable wake;

    /** Null until the client repeats a message of an earlier connection. */
    private @Nullable CompletableFuture<Void> earlierSent;

    /** Completes when the latest message of QoS 2 has been given to the store, or has failed. */
    private CompletionStage<Void> lastBegun = CompletableFuture.completedFuture(null);

    private static final class Entry {
        final CompletableFuture<Void> first = new CompletableFuture<>();
        boolean isRecorded;
        boolean letsOthersPass;

        @Nullable
        Future<?> timeout;
    }

    /** @param patience after this time, messages of QoS 0 and 1 continue without the metadata */
    RecordQueue(ClientConnection connection, Duration patience, LeaseWaiters lease) {
        this.connection = connection;
        this.patience = patience;
        this.lease = lease;
        this.wake = () -> connection.execute(this::checkHeld);
    }

    /** Holds recorded messages until earlier connections have finished their sends. Only the first call asks. */
    void awaitEarlier(Supplier<CompletionStage<Void>> sends) {
        if (earlierSent == null) {
            earlierSent = sends.get().toCompletableFuture();
            CompletionStage<Void> _ = earlierSent.whenComplete((done, fault) -> wake.run());
        }
    }

    /** Stores a message that needs no record, behind the earlier ones. */
    CompletionStage<Void> add(Supplier<CompletionStage<Void>> store) {
        if (waiting.isEmpty()) {
            return store.get();
        }
        Entry entry = new Entry();
        entry.letsOthersPass = true;
        waiting.add(entry);
        return entry.first.thenCompose(first -> store.get());
    }

    /** @param recorded completes on the event loop, in the order of the calls */
    CompletionStage<Void> add(CompletionStage<Void> recorded, Supplier<CompletionStage<Void>> store) {
        Entry entry = new Entry();
        waiting.add(entry);
        CompletionStage<Void> allowed = recorded.thenCompose(done -> {
            entry.isRecorded = true;
            return whenOnlyWriter();
        });
        // The time-out lets this message pass too. If an earlier connection has reserved its packet id, it needs no
        // record, and would overtake.
        CompletionStage<Void> earlier = lastBegun;
        CompletionStage<CompletionStage<Void>> begun = entry.first
                .thenCompose(first -> allowed)
                .thenCompose(done -> earlier)
                .thenApply(done -> store.get());
        lastBegun = begun.handle((storing, fault) -> null);
        CompletionStage<Void> stored = begun.thenCompose(storing -> storing);
        releaseWithoutMetadata(entry);
        CompletionStage<Void> _ = allowed.whenComplete((done, fault) -> release(entry));
        return stored;
    }

    /**
     * Messages of QoS 0 and 1 must go on while the metadata is away. So after the time-out, they pass a message of QoS
     * 2 that waits for its record or for the lease.
     * See {@code PacketOrderTest#aMessagePassesOneOfQos2IfTheMetadataDoesNotAnswer}.
     *
     * <p>A recorded message with a sure lease waits only for the sends of an earlier connection, that is for a broker.
     * Later messages need the broker too, so they stay behind it.
     * See {@code TakeoverTest#aLowerQosPassesAWaitingRepetitionOnlyWithoutMetadata}.
     */
    private void releaseWithoutMetadata(Entry entry) {
        entry.timeout = connection.schedule(
                () -> {
                    if (entry.isRecorded && awaitSureLease()) {
                        releaseWithoutMetadata(entry);
                    } else {
                        release(entry);
                    }
                },
                patience);
    }

    private CompletionStage<Void> whenOnlyWriter() {
        CompletableFuture<Void> allowed = new CompletableFuture<>();
        held.add(allowed);
        // With earlier entries, a wake-up is planned already.
        if (held.size() == 1) {
            checkHeld();
        }
        return allowed;
    }

    /**
     * Returns whether no other connection can be storing the same messages; otherwise {@link #wake} runs later. Without
     * a sure lease, the client may have repeated them at another gateway, which has not waited for this one.
     * See {@code TakeoverTest#storesQos2MessagesOfAStoredSessionOnlyWithASureLease_MQTT_4_3_3_2}.
     */
    private boolean awaitOnlyWriter() {
        return (earlierSent == null || earlierSent.isDone()) && awaitSureLease();
    }

    private boolean awaitSureLease() {
        return lease.awaitSure(wake);
    }

    /** Releases the held messages after the end of the connection, when its permit decides about them. */
    void close() {
        lease.remove(wake);
        wake.run();
    }

    private void checkHeld() {
        if (held.isEmpty() || (!connection.hasEnded() && !awaitOnlyWriter())) {
            return;
        }
        while (!held.isEmpty()) {
            held.remove().complete(null);
        }
    }

    private void release(Entry entry) {
        if (entry.timeout != null) {
            entry.timeout.cancel(false);
        }
        entry.letsOthersPass = true;
        while (!waiting.isEmpty() && waiting.element().letsOthersPass) {
            waiting.remove().first.complete(null);
        }
    }
}
