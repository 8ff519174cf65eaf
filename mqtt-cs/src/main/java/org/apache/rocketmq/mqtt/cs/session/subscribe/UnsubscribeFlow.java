// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.UnsubAck;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Unsubscribe;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.apache.rocketmq.mqtt.cs.session.connection.PendingRequests;

/** Handles UNSUBSCRIBE. A persistent session stores the end of its subscriptions before the UNSUBACK. Event loop only. */
public final class UnsubscribeFlow {

    private final ClientConnection connection;
    private final Subscriptions subscriptions;
    private final SessionWriter writer;
    private final PendingRequests requests;
    private final Duration timeout;
    private final Runnable onFinished;

    /** The packets that are not answered, in their order. */
    private final ArrayDeque<Pending> unanswered = new ArrayDeque<>(0);

    /** Filters whose end waits for the metadata. Further ones wait while these fill a {@linkplain Slices slice}. */
    private int unstored;

    private static final class Pending {
        final Unsubscribe packet;

        /** One for each filter that has ended. */
        final List<Integer> codes = new ArrayList<>(1);

        int stored;

        Pending(Unsubscribe packet) {
            this.packet = packet;
        }

        List<TopicFilter> rest() {
            return packet.filters().subList(codes.size(), packet.filters().size());
        }

        boolean isStored() {
            return stored == packet.filters().size();
        }

        int size() {
            return packet.filters().size() * SubscribeFlow.REQUEST_SIZE;
        }
    }

    /**
     * @param timeout how long the metadata may take
     * @param onFinished called whenever a packet is answered
     */
    public UnsubscribeFlow(
            ClientConnection connection,
            Subscriptions subscriptions,
            SessionWriter writer,
            PendingRequests requests,
            Duration timeout,
            Runnable onFinished) {
        this.connection = connection;
        this.subscriptions = subscriptions;
        this.writer = writer;
        this.requests = requests;
        this.timeout = timeout;
        this.onFinished = onFinished;
    }

    /** Whether an UNSUBSCRIBE is not answered. */
    public boolean isUnsubscribing() {
        return !unanswered.isEmpty();
    }

    /** Answers even if there was no such subscription [MQTT-3.10.4-5]. */
    public void onUnsubscribe(Unsubscribe packet) {
        Pending pending = new Pending(packet);
        unanswered.add(pending);
        requests.add(pending.size());
        if (packet.filters().isEmpty()) { // only in MQTT 3.1
            stored(pending, 0);
        } else {
            endSlice();
        }
    }

    private void endSlice() {
        Pending next = unanswered.stream()
                .filter(each -> !each.rest().isEmpty())
                .findFirst()
                .orElse(null);
        if (next == null || unstored >= Slices.SIZE) {
            return;
        }
        int count = Math.min(Slices.SIZE, next.rest().size());
        unstored += count;
        next.codes.addAll(subscriptions.unsubscribe(next.rest().subList(0, count)));
        if (!writer.isStored()) {
            stored(next, count);
            return;
        }
        // even if the session has ended, because the pending requests must be removed
        CompletionStage<Void> _ = flushOrClose().whenComplete((done, fault) -> stored(next, count));
    }

    /**
     * Writes the changes of the session, and closes the connection if that takes too long for an UNSUBSCRIBE.
     * See {@code MetadataOutageTest#closesIfAnUnsubscribeIsNotStoredInTimeAndStoresItLater}.
     */
    public CompletionStage<Void> flushOrClose() {
        Future<?> timer = connection.schedule(
                () -> connection.close(DisconnectReason.UNSUBSCRIBE_FAILED, "the metadata does not store it"), timeout);
        return writer.flush().whenComplete((done, fault) -> timer.cancel(false));
    }

    private void stored(Pending pending, int count) {
        unstored -= count;
        pending.stored += count;
        while (!unanswered.isEmpty() && (unanswered.element().isStored() || connection.hasEnded())) {
            Pending first = unanswered.remove();
            connection.send(new UnsubAck(first.packet.packetId(), first.codes));
            requests.answered(first.size());
            onFinished.run();
        }
        if (!unanswered.isEmpty()) {
            Future<?> _ = connection.schedule(this::endSlice, Duration.ZERO);
        }
    }

    /** The session ends, and stores the end of the remaining filters with its last changes. */
    public void applyRest() {
        unanswered.forEach(pending -> subscriptions.unsubscribe(pending.rest()));
    }
}
