// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.FleetClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;

/** A client whose connection must last until it leaves. Subclasses handle the messages. Told by its event loop. */
abstract class StayingClient extends FleetClient<MqttClient> {

    private final ContinuityChecker checker;

    StayingClient(MqttServers servers, int index, Connect connect, int window, ContinuityChecker checker) {
        super(connect.clientId());
        this.checker = checker;
        use(new MqttClient(servers, index, () -> index, () -> connect, window, this));
    }

    /** Whether the end of its connection would be a fault now. */
    boolean mustStay() {
        return !isLeaving();
    }

    @Override
    protected void onSubscribed(String filter, int granted) {
        if (granted >= SessionChecker.REFUSED) {
            checker.found("subscriptions refused", filter);
        }
    }

    @Override
    public final void disconnected(String reason) {
        if (mustStay()) {
            checker.disconnected(id, reason);
        }
    }

    @Override
    public final void acknowledged(Publish message) {
        checker.deliveries.acknowledged(message.stamp().flow(), message.stamp().sequence());
    }

    @Override
    public final void withdrawn(Publish message, String reason) {
        checker.deliveries.withdrawn(message.stamp().flow());
        checker.found("messages " + reason, id);
    }

    @Override
    public final void violated(String how) {
        checker.found("times " + how.replaceAll("packet id \\d+", "a packet id"), id);
    }
}
