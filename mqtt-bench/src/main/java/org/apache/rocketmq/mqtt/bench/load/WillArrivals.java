// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.bench.mqtt.FleetClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/** What the subscriber of {@link WillsTest} gets. The flow of a will is the number of its device. Safe for any thread. */
final class WillArrivals extends FleetClient<MqttClient> {
    private final int run;
    private final int devices;
    private final BitSet arrived = new BitSet();
    private final Map<String, Integer> faults = new TreeMap<>();
    private boolean areDue;
    private long dueNanos;
    private long firstNanos;
    private long lastNanos;
    private int count;

    WillArrivals(int run, int devices) {
        super("the subscriber of the wills");
        this.run = run;
        this.devices = devices;
    }

    /** The connections of the devices end now. */
    synchronized void becomeDue() {
        areDue = true;
        dueNanos = System.nanoTime();
    }

    synchronized int count() {
        return count;
    }

    @Override
    protected void onSubscribed(String filter, int granted) {
        if (granted >= SessionChecker.REFUSED) {
            giveUp("SUBACK with code " + granted);
        }
    }

    @Override
    public synchronized void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
        Stamp stamp = Stamp.ofRun(payload, run);
        if (stamp == null || stamp.flow() < 0 || stamp.flow() >= devices) {
            violated("unexpected messages");
        } else if (!areDue) {
            violated("wills of connected devices");
        } else if (arrived.get(stamp.flow())) {
            violated("wills repeated");
        } else {
            arrived.set(stamp.flow());
            lastNanos = System.nanoTime();
            if (count++ == 0) {
                firstNanos = lastNanos;
            }
        }
    }

    @Override
    public void disconnected(String reason) {
        violated("connections of the subscriber lost: " + reason);
    }

    @Override
    public synchronized void violated(String how) {
        faults.merge(how, 1, Integer::sum);
    }

    synchronized void describe(Report report) {
        report.put("wills", "wanted", devices);
        report.put("wills", "arrived", count);
        if (count > 0) {
            report.put("wills", "first_after_seconds", (firstNanos - dueNanos) / 1e9);
            report.put("wills", "last_after_seconds", (lastNanos - dueNanos) / 1e9);
        }
        report.faultIf(devices - count, "wills missing [MQTT-3.1.2-8]");
        faults.forEach((what, times) -> report.faultIf(times, what));
    }
}
