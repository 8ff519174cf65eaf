// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/** A client that stays connected beside a {@link StormFleet}, and sends itself ten messages a second. */
final class StormBystander implements SessionClient.Listener, AutoCloseable {
    private static final int PER_SECOND = 10;
    private static final int PATIENCE_SECONDS = 30;

    private final StormFleet fleet;
    private final MqttClient mqtt;
    private final Pacer pacer;
    private final LongAccumulator longest = new LongAccumulator(Math::max, 0);

    /** 0 before the first message. */
    private volatile long lastArrival;

    /** Returns when the first message has arrived. */
    StormBystander(StormFleet fleet) {
        this.fleet = fleet;
        String topic = fleet.prefix + "bystander/cmd";
        mqtt = fleet.client("bystander", true, LoadClients.UNLIMITED, this);
        mqtt.subscribe(topic, 1);
        mqtt.connect();
        pacer = new Pacer(
                PER_SECOND,
                (index, due) -> mqtt.publish(
                        () -> new Publish(topic, 1, false, new Stamp(fleet.run, 0, index, due), Stamp.BYTES), 1));
        if (!Pacer.await(PATIENCE_SECONDS, () -> lastArrival != 0)) {
            close();
            throw new IllegalStateException("a client got none of its own messages within " + PATIENCE_SECONDS + " s");
        }
    }

    /** The longest delay of a message, or the longest time without one, since the last call. */
    long takeLongestMillis() {
        return TimeUnit.NANOSECONDS.toMillis(Math.max(longest.getThenReset(), System.nanoTime() - lastArrival));
    }

    @Override
    public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
        long now = System.nanoTime();
        Stamp stamp = Stamp.ofRun(payload, fleet.run);
        if (stamp != null) {
            longest.accumulate(Math.max(now - stamp.dueNanos(), lastArrival == 0 ? 0 : now - lastArrival));
            lastArrival = now;
        }
    }

    @Override
    public void violated(String how) {
        fleet.fault(how);
    }

    @Override
    public void close() {
        pacer.close();
        mqtt.disconnect().join();
    }
}
