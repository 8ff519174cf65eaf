// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/** A subscriber that keeps the last state of each device of a {@link StormFleet}, as a dashboard does. */
final class StormStates implements SessionClient.Listener, AutoCloseable {
    private final StormFleet fleet;
    private final MqttClient mqtt;
    private final AtomicInteger onlineCount = new AtomicInteger();
    private final AtomicLong messages = new AtomicLong();

    /** Event loop only. */
    private final BitSet online = new BitSet();

    StormStates(StormFleet fleet, String name, boolean isClean) {
        this.fleet = fleet;
        mqtt = fleet.client(name, isClean, 1, this);
        mqtt.subscribe(fleet.prefix + "+/state", 1);
        mqtt.connect();
    }

    /** Returns the number of devices that are not shown as online when no message has come for so many seconds. */
    int awaitAllOnline(int quietSeconds) {
        boolean isComplete = Pacer.await(quietSeconds, messages::get, () -> onlineCount.get() == fleet.size());
        return isComplete ? 0 : fleet.size() - onlineCount.get();
    }

    @Override
    public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
        Stamp stamp = Stamp.ofRun(payload, fleet.run);
        messages.incrementAndGet();
        if (stamp != null && online.get(stamp.flow()) != (stamp.sequence() == StormFleet.ONLINE)) {
            online.flip(stamp.flow());
            onlineCount.addAndGet(online.get(stamp.flow()) ? 1 : -1);
        }
    }

    @Override
    public void violated(String how) {
        fleet.fault(how);
    }

    @Override
    public void close() {
        mqtt.disconnect().join();
    }
}
