// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import io.netty.buffer.ByteBuf;
import org.apache.rocketmq.mqtt.bench.hosts.History.Probe;
import org.apache.rocketmq.mqtt.bench.hosts.History.Step;
import org.apache.rocketmq.mqtt.bench.load.SessionChecker;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/** The client of one {@link Probe}. Its event loop owns it, and it ends after three seconds at most. */
final class ProbeClient implements SessionClient.Listener {
    private static final int TIMEOUT_MILLIS = 3_000;

    /**
     * A name returns after ten minutes, when its route has long ended. Each name keeps a light queue, and new names without
     * end would use up the broker's budget in the second round of the faults.
     */
    private static final int NAMES = 600;

    private final Recorder recorder;
    private final int node;
    private final double begun;
    private final String topic;
    private final MqttClient mqtt;
    private Step step = Step.CONNECT;
    private boolean hasMessage;
    private boolean isOver;

    private ProbeClient(MqttServers servers, Recorder recorder, int node, String name) {
        this.recorder = recorder;
        this.node = node;
        this.begun = recorder.now();
        this.topic = Device.TOPIC + "/" + name;
        this.mqtt = new MqttClient(servers, 0, () -> node - 1, () -> servers.connect(name, 0, true), 1, this);
    }

    /** @param number counts the probes of this node, so that the filter has no route yet */
    static void start(MqttServers servers, Recorder recorder, int node, long number) {
        ProbeClient probe = new ProbeClient(servers, recorder, node, "probe-" + node + "-" + number % NAMES);
        servers.loop(0).execute(() -> {
            probe.mqtt.after(TIMEOUT_MILLIS, probe::end);
            probe.mqtt.subscribe(probe.topic, 1);
            probe.mqtt.connect();
        });
    }

    @Override
    public void connected(boolean sessionPresent) {
        step = Step.SUBSCRIBE;
    }

    @Override
    public void subscribed(String filter, int granted) {
        if (granted >= SessionChecker.REFUSED) {
            end();
        } else {
            step = Step.PUBLISH;
            mqtt.publish(() -> new Publish(topic, 1, false, new Stamp(0, 0, 0, 0), Stamp.BYTES), 1);
        }
    }

    @Override
    public void acknowledged(Publish message) {
        step = Step.MESSAGE;
        endIfDone();
    }

    @Override
    public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
        hasMessage = true;
        endIfDone();
    }

    /** The message can arrive before its PUBACK. */
    private void endIfDone() {
        if (step == Step.MESSAGE && hasMessage) {
            step = Step.DONE;
            end();
        }
    }

    @Override
    public void failed(String reason) {
        end();
    }

    @Override
    public void disconnected(String reason) {
        end();
    }

    @Override
    public void violated(String how) {
        recorder.violated(how);
    }

    private void end() {
        if (!isOver) {
            isOver = true;
            recorder.add(new Probe(node, begun, recorder.now(), step));
            mqtt.cancelTimer();
            var _ = mqtt.leave(step == Step.DONE);
        }
    }
}
