// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.UnsubAck;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Unsubscribe;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;

/** Handles UNSUBSCRIBE. A persistent session stores the end of its subscriptions before the UNSUBACK. Event loop only. */
final class UnsubscribeFlow {

    private final ClientConnection connection;
    private final Subscriptions subscriptions;
    private final SessionWriter writer;
    private final PendingRequests requests;
    private final Duration timeout;
    private final Runnable onFinished;

    /** The answers that wait for the metadata, in the order of the packets. */
    private final ArrayDeque<UnsubAck> unsent = new ArrayDeque<>(0);

    /**
     * @param timeout how long the metadata may take
     * @param onFinished called whenever a packet is answered
     */
    UnsubscribeFlow(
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
    boolean isUnsubscribing() {
        return !unsent.isEmpty();
    }

    /** Answers even if there was no such subscription [MQTT-3.10.4-5]. */
    void onUnsubscribe(Unsubscribe packet) {
        UnsubAck answer = new UnsubAck(packet.packetId(), subscriptions.unsubscribe(packet.filters()));
        if (!writer.isStored()) {
            finish(answer);
            return;
        }
        unsent.add(answer);
        requests.add(SubscribeFlow.REQUEST_SIZE);
        Future<?> timer = connection.schedule(
                () -> connection.close(DisconnectReason.UNSUBSCRIBE_FAILED, "the metadata does not store it"), timeout);
        CompletionStage<Void> unused = writer.flush().whenComplete((done, fault) -> {
            timer.cancel(false);
            requests.answered(SubscribeFlow.REQUEST_SIZE);
            finish(unsent.remove()); // the earlier packets are stored too, and their answers go first
        });
    }

    private void finish(UnsubAck answer) {
        connection.send(answer);
        onFinished.run();
    }
}
