// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.codec.ReasonCode.SUCCESS;

import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.UnsubAck;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Unsubscribe;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;

/** Handles UNSUBSCRIBE. A persistent session stores the end of its subscriptions before the UNSUBACK. Event loop only. */
record UnsubscribeFlow(SessionHandler session) {

    /** Ends the subscriptions. @return the answer */
    UnsubAck unsubscribe(Unsubscribe packet) {
        List<Integer> codes = new ArrayList<>(packet.filters().size());
        for (TopicFilter filter : packet.filters()) {
            SubscriptionState subscription = session.subscriptions.subscriptions.get(filter);
            codes.add(subscription == null ? ReasonCode.NO_SUBSCRIPTION_EXISTED : SUCCESS);
            if (subscription != null) {
                session.node.events().subscribedBeforeEnd(session, subscription);
                session.subscriptions.unsubscribe(subscription);
            }
        }
        session.node.events().unsubscribed(session, packet.filters(), codes);
        return new UnsubAck(packet.packetId(), codes);
    }

    /** Answers even if there was no such subscription [MQTT-3.10.4-5]. */
    void onUnsubscribe(Unsubscribe packet) {
        session.order.answerLater(unsubscribe(packet));
        if (session.writer == null) {
            session.order.unsubscribed();
            return;
        }
        session.requests.add(SubscribeFlow.REQUEST_SIZE);
        Future<?> timer = session.schedule(
                () -> session.close(DisconnectReason.UNSUBSCRIBE_FAILED, "the metadata does not store it"),
                session.node.settings().metadataTimeout());
        CompletionStage<Void> unused = session.writer.flush().whenComplete((done, fault) -> {
            timer.cancel(false);
            session.requests.answered(SubscribeFlow.REQUEST_SIZE);
            session.order.unsubscribed();
        });
    }
}
