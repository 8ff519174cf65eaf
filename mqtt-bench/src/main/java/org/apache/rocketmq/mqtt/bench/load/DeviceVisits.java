// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.FleetClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * The devices of a step connect with their persistent sessions and leave again. A device begins when another has left,
 * so sockets and memory do not grow with the fleet.
 *
 * @param waitMillis how long a device tries to connect and waits for its SUBACKs or messages
 * @param lingerMillis how long a device that has returned stays after its last message, to see another
 */
record DeviceVisits(
        MqttServers servers, Devices devices, DeviceStep step, Purpose purpose, long waitMillis, int lingerMillis) {

    enum Purpose {
        SUBSCRIBE,
        RECEIVE,
        RECEIVE_NOTHING
    }

    void begin(int parallel) {
        for (int i = 0; i < parallel; i++) {
            int slot = i;
            servers.loop(slot).execute(() -> next(slot));
        }
    }

    private void next(int slot) {
        int device = step.next();
        if (device != DeviceStep.NONE) {
            new Visit(slot, device).begin();
        }
    }

    /** One device, from its first CONNECT until it has left. The event loop of its slot owns it. */
    private final class Visit extends FleetClient<MqttClient> {
        private final int slot;
        private final int device;

        /** The topics, by flow number, for which the device still waits for a SUBACK or a message. */
        private final List<Integer> awaited;

        /** The topics, by flow number, that may repeat a message because its PUBACK may be lost. */
        private final List<Integer> mayRepeat = new ArrayList<>();

        private int attempts;
        private boolean hasFailed;

        Visit(int slot, int device) {
            super(devices.clientId(Integer.toString(device)));
            this.slot = slot;
            this.device = device;
            this.awaited = purpose == Purpose.RECEIVE_NOTHING ? new ArrayList<>() : devices.flows(device);
            Connect connect = servers.connect(id, 0, false);
            use(new MqttClient(servers, slot, this::nextNode, () -> connect, 1, this).lettingTheServerClose());
        }

        /** A device meets another node in each step, and after each failure. */
        private int nextNode() {
            return device % servers.size() + (purpose == Purpose.RECEIVE ? 1 : 0) + attempts++;
        }

        void begin() {
            if (purpose == Purpose.SUBSCRIBE) {
                awaited.forEach(flow -> subscribe(devices.topic(flow), 1));
            }
            connect();
            mqtt().after(waitMillis, () -> violated(missing()));
        }

        private String missing() {
            if (!wasAccepted()) {
                return "no CONNACK";
            }
            if (purpose == Purpose.SUBSCRIBE) {
                return "no SUBACK";
            }
            return awaited.contains(device) ? "message lost" : "broadcast lost";
        }

        @Override
        protected void onConnected(boolean sessionPresent) {
            if (purpose != Purpose.SUBSCRIBE && !sessionPresent) {
                violated("session lost [MQTT-3.1.2-4]");
            } else {
                leaveIfComplete();
            }
        }

        @Override
        protected void onSubscribed(String filter, int granted) {
            if (granted != 1) {
                violated("SUBACK with code " + granted);
            } else if (awaited.removeIf(flow -> devices.topic(flow).equals(filter))) {
                leaveIfComplete();
            }
        }

        @Override
        public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
            Stamp stamp = Stamp.ofRun(payload, devices.run());
            if (stamp == null || purpose == Purpose.SUBSCRIBE || !isSubscribed(stamp.flow())) {
                violated("unexpected message");
                return;
            }
            Integer flow = stamp.flow();
            if (qos != 1) {
                violated("message with QoS " + qos);
            } else if (awaited.remove(/* element */ flow)) {
                leaveIfComplete();
            } else if (!mayRepeat.remove(/* element */ flow)) {
                violated("message repeated");
            }
        }

        private boolean isSubscribed(int flow) {
            return devices.flows(device).contains(flow);
        }

        private void leaveIfComplete() {
            if (awaited.isEmpty() && !isLeaving()) {
                mqtt().after(purpose == Purpose.SUBSCRIBE ? 0 : lingerMillis, this::leave);
            }
        }

        @Override
        public void disconnected(String reason) {
            onFailed(reason);
            if (purpose == Purpose.RECEIVE) {
                mayRepeat.clear();
                mayRepeat.addAll(devices.flows(device));
                mayRepeat.removeAll(awaited);
            }
        }

        @Override
        protected void onFailed(String reason) {
            if (!isLeaving()) {
                step.retried(reason);
            }
        }

        @Override
        public void violated(String how) {
            hasFailed = true;
            step.fault(device, how);
            leave();
        }

        private void leave() {
            if (!isLeaving()) {
                mqtt().cancelTimer();
                var _ = disconnect().thenRunAsync(this::end, servers.loop(slot));
            }
        }

        private void end() {
            step.ended(!hasFailed);
            next(slot);
        }
    }
}
