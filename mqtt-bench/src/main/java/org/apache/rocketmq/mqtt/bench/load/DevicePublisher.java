// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.FleetClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.jspecify.annotations.Nullable;

/** Publishes the message of each flow that it takes from a step, as fast as its window allows. Told by its event loop. */
final class DevicePublisher extends FleetClient<MqttClient> {
    private final Devices devices;
    private final DeviceStep step;

    /** @param window most messages in flight */
    DevicePublisher(MqttServers servers, Devices devices, DeviceStep step, int index, int window) {
        super(devices.clientId("p" + index));
        this.devices = devices;
        this.step = step;
        Connect connect = servers.connect(id, LoadClients.KEEP_ALIVE_SECONDS, true);
        use(new MqttClient(servers, index, () -> index, () -> connect, window, this));
    }

    private void publish() {
        mqtt().publish(this::next, Integer.MAX_VALUE);
    }

    private @Nullable Publish next() {
        int flow = step.next();
        return flow == DeviceStep.NONE ? null : devices.message(flow);
    }

    @Override
    protected void onConnected(boolean sessionPresent) {
        publish();
    }

    @Override
    public void acknowledged(Publish message) {
        step.ended(true);
        publish();
    }

    @Override
    public void withdrawn(Publish message, String reason) {
        step.fault(message.stamp().flow(), reason);
        step.ended(false);
        publish();
    }

    @Override
    public void disconnected(String reason) {
        onFailed(reason + "; messages in flight are sent again, and may arrive twice");
    }

    @Override
    protected void onFailed(String reason) {
        if (!isLeaving()) {
            step.retried(reason);
        }
    }

    @Override
    public void violated(String how) {
        step.fault(DeviceStep.NONE, how);
    }
}
