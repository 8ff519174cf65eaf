// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker.Receiver;
import org.apache.rocketmq.mqtt.bench.mqtt.ClientFleet;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * Devices with a persistent session, a will and a topic, to which their neighbour publishes. A device that has no room in
 * flight leaves its message out, as firmware does. Belongs to the thread of the scenario; any thread may send.
 */
final class OverloadDevices implements AutoCloseable {
    private static final int PAYLOAD_BYTES = 128;
    private static final int PATIENCE_SECONDS = 60;

    final LongAdder delivered = new LongAdder();
    final LongAdder failedConnects = new LongAdder();

    private final LongAccumulator latest = new LongAccumulator(Math::max, 0);
    private final int run = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
    private final ContinuityChecker checker = new ContinuityChecker();
    private final List<Device> devices = new ArrayList<>();
    private final int qos;
    private int disconnectsTaken;

    OverloadDevices(MqttServers servers, Options options) {
        qos = options.number("qos");
        String prefix = options.get("first") + "/" + options.fleetName() + "/";
        for (int i = 0; i < options.number("n"); i++) {
            Publish will = new Publish(prefix + i + "/will", 1, false, new Stamp(run, 0, 0, 0), Stamp.BYTES);
            Connect connect = servers.connect(prefix.replace('/', '-') + i, options.number("keep-alive"), false);
            devices.add(new Device(servers, connect.withWill(will), options.number("inflight"), prefix + i + "/cmd"));
        }
    }

    /** Since the last call. */
    int takeLostConnections() {
        int before = disconnectsTaken;
        disconnectsTaken = checker.disconnects();
        return disconnectsTaken - before;
    }

    int size() {
        return devices.size();
    }

    /** Connects the devices from this index on, and returns when each has subscribed. */
    void connect(int first, int atATime) {
        ClientFleet.connect(devices.subList(first, size()), atATime);
    }

    /** Closes the sockets of the devices from this index on, without DISCONNECT. */
    void breakLinks(int first) {
        ClientFleet.breakLinks(devices.subList(first, size()));
    }

    /** The first devices take turns; their number is even. */
    void send(int among, long index, long dueNanos) {
        int from = (int) (index % among);
        Device to = devices.get(Math.min(from ^ 1, size() - 1));
        devices.get(from).mqtt().publish(() -> to.next(dueNanos), 1);
    }

    /** The longest time that a message took, of those that have arrived since the last call. */
    long takeLongestMillis() {
        return TimeUnit.NANOSECONDS.toMillis(latest.getThenReset());
    }

    boolean awaitDelivered() {
        DeliveryChecker all = checker.deliveries;
        return Pacer.await(PATIENCE_SECONDS, all::progress, () -> all.unacknowledged() == 0 && all.undelivered(0) == 0);
    }

    List<String> faults() {
        return checker.faults();
    }

    @Override
    public void close() {
        ClientFleet.disconnect(devices);
    }

    private final class Device extends StayingClient {
        private final String topic;
        private final int flow;
        private final Receiver receiver;

        Device(MqttServers servers, Connect connect, int window, String topic) {
            super(servers, devices.size(), connect, window, checker);
            this.topic = topic;
            flow = checker.deliveries.addFlow(qos, true);
            receiver = checker.deliveries.addReceiver(id, false).expectAll(flow, qos);
        }

        Publish next(long dueNanos) {
            Stamp stamp = new Stamp(run, flow, checker.deliveries.next(flow, System.nanoTime()), dueNanos);
            return new Publish(topic, qos, false, stamp, PAYLOAD_BYTES);
        }

        @Override
        public void connect() {
            subscribe(topic, qos); // most firmware subscribes after each CONNACK
            super.connect();
        }

        @Override
        boolean mustStay() {
            return isReady() && super.mustStay();
        }

        @Override
        protected void onFailed(String reason) {
            failedConnects.increment();
        }

        @Override
        public void received(int packetId, int receivedQos, boolean dup, boolean retained, ByteBuf payload) {
            Stamp stamp = payload.readableBytes() == PAYLOAD_BYTES ? Stamp.ofRun(payload, run) : null;
            if (stamp == null) {
                checker.deliveries.foreign();
            } else if (receiver.arrived(stamp.flow(), stamp.sequence(), receivedQos, dup)) {
                latest.accumulate(System.nanoTime() - stamp.dueNanos());
                delivered.increment();
            }
        }
    }
}
