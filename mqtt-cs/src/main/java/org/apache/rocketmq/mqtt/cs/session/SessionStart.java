// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.apache.rocketmq.mqtt.cs.deliver.Absence;
import org.apache.rocketmq.mqtt.cs.session.SessionOwnership.Owned;

/** Starts a session: waits until it is stored, sends the CONNACK and continues what a stored session has. */
final class SessionStart {

    private final SessionHandler session;
    private final PacketProperties answer;
    private final LightQueues queues;
    private final QueueName directQueue;
    /** Where new subscriptions of this session start, unless a stored position says otherwise. */
    private final StartPoint now;

    /** @param answer properties for the CONNACK */
    SessionStart(SessionHandler session, PacketProperties answer) {
        this.session = session;
        this.answer = answer;
        this.queues = session.node.ports().queues();
        this.directQueue = queues.peerQueueOf(session.client.id());
        this.now = queues.recentPoint();
    }

    void start(Owned owned) {
        if (session.writer == null) {
            begin(SessionState.EMPTY);
            return;
        }
        SessionState state = owned.claimed().state().after(owned.unwritten());
        if (!state.positions().containsKey(directQueue)) { // a plug-in may not store it with the claim
            session.writer.queueStarted(directQueue, now);
        }
        session.refuseUnlessAccepted();
        if (owned.claimed().isPresent()) {
            Absence absence = new Absence(queues, session.channel);
            absence.end(
                    () -> session.writer.flush(() -> resume(state, absence)),
                    fault -> session.close(DisconnectReason.INTERNAL_ERROR, fault.toString()));
        } else {
            session.node.events().storedSessionStarted(session, startOfDirectQueue(state));
            session.writer.flush(() -> begin(state));
        }
    }

    private void begin(SessionState state) {
        session.node.events().connected(session);
        session.delivery.subscribe(directQueue, startOfDirectQueue(state), Qos.EXACTLY_ONCE);
        session.accept(false, answer); // [MQTT-3.2.2-3]
        session.inbound.release(HoldReason.CONNECTING);
    }

    private void resume(SessionState state, Absence absence) {
        session.node.events().connected(session);
        session.accept(true, answer); // [MQTT-3.2.2-2]
        session.node.meters().resumed.increment();
        session.order.resumed();
        session.publishes.resume(state.received());
        session.delivery.resume(directQueue, startOfDirectQueue(state), absence, Qos.EXACTLY_ONCE);
        session.subscriptions.resume(state, now, absence);
        session.delivery.skipSent(state);
        session.delivery.resume(state.inflight()); // with the options of the subscriptions
        StartPoint retries = state.positions().get(queues.retryQueueOf(session.client.id()));
        if (retries != null) {
            session.delivery.resumeRetries(retries, absence);
        }
        session.inbound.release(HoldReason.CONNECTING);
    }

    private StartPoint startOfDirectQueue(SessionState state) {
        return state.positions().getOrDefault(directQueue, now);
    }
}
