// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import io.netty.buffer.ByteBuf;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.rocketmq.mqtt.bench.load.SessionChecker;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * A device with a stored session that connects through the balancer, and tells the recorder what it sees. The event loop owns
 * its connection; the methods that are not those of the listener are for any thread.
 */
final class Device implements SessionClient.Listener {
    static final String TOPIC = "dev";

    private static final String WILL_TOPIC = "will/all";
    private static final int KEEP_ALIVE_SECONDS = 10;
    private static final int WINDOW = 10;

    /** In the stamp of a will, whose sequence is the number of a visit. Otherwise it is the number of a message. */
    private static final int WILL_FLOW = 1;

    enum Kind {
        QOS_1,
        QOS_2,
        /** Publishes nothing, so that it notices least of a sick node. */
        LISTENER,
        /** Closes its connection after 10 to 20 s, and connects to another node. It has no will. */
        ROAMER,
        /** A listener that also subscribes to the wills. */
        WATCHER
    }

    final int index;
    final Kind kind;

    /** Of the messages from it, and of those of other devices to it. */
    final int qos;

    private final Recorder recorder;
    private final Balancer balancer;
    private final MqttClient mqtt;

    /** Grows while the device has no connection, for the time of one fault. */
    private final Queue<Publish> unsent = new ConcurrentLinkedQueue<>();

    private volatile int node = Roles.NO_NODE;
    private volatile boolean isConnected;
    private volatile boolean isLeaving;
    private volatile boolean wantsHome = true;
    private volatile int filtersGranted;
    private int visit;
    private int retryMillis;
    private boolean hasSession;

    Device(int index, Kind kind, int qos, MqttServers servers, Balancer balancer, Recorder recorder) {
        this.index = index;
        this.kind = kind;
        this.qos = qos;
        this.balancer = balancer;
        this.recorder = recorder;
        this.mqtt = new MqttClient(servers, 0, this::nextNode, () -> connect(servers), WINDOW, this)
                .lettingTheServerClose()
                .retryingAfter(() -> retryMillis);
    }

    static Publish message(String topic, int qos, int number) {
        return new Publish(topic, qos, false, new Stamp(0, 0, number, 0), Stamp.BYTES);
    }

    void start() {
        mqtt.subscribe(topic(), 2);
        mqtt.subscribe(CommandService.topicOf(index), 2);
        if (kind == Kind.WATCHER) {
            mqtt.subscribe(WILL_TOPIC, 1);
        }
        mqtt.connect();
    }

    private String topic() {
        return TOPIC + "/" + index;
    }

    private int home() {
        return Roles.NODES.get(index % Roles.NODES.size());
    }

    /** Whether it has its subscriptions, and is connected to the node that it should have before a fault. */
    boolean isSettled() {
        return filtersGranted >= (kind == Kind.WATCHER ? 3 : 2)
                && (kind == Kind.ROAMER || (isConnected && !isLeaving && node == home()));
    }

    /** Returns to its first node, so that each fault meets the same devices. */
    void goHome() {
        if (kind != Kind.ROAMER && isConnected && !isLeaving && node != home()) {
            wantsHome = true;
            leave(true);
        }
    }

    /** Ends the connection, and makes another. Without DISCONNECT, that causes its will. */
    void leave(boolean withDisconnect) {
        isLeaving = true;
        mqtt.move(withDisconnect);
    }

    void publishTo(Device target) {
        unsent.add(message(target.topic(), qos, recorder.made(index, target.index, qos)));
        send();
    }

    private void send() {
        mqtt.publish(unsent::poll, WINDOW);
    }

    private int nextNode() {
        node = wantsHome ? home() : balancer.choose(node);
        wantsHome = false;
        visit = recorder.connecting(index, node);
        return node - 1;
    }

    private Connect connect(MqttServers servers) {
        Connect connect = servers.connect("device-" + index, KEEP_ALIVE_SECONDS, false);
        Publish will = new Publish(WILL_TOPIC, 1, false, new Stamp(0, WILL_FLOW, visit, 0), Stamp.BYTES);
        return kind == Kind.ROAMER ? connect : connect.withWill(will);
    }

    @Override
    public void connected(boolean sessionPresent) {
        recorder.accepted(visit);
        if (hasSession && !sessionPresent) {
            violated("a stored session was lost");
        }
        hasSession = true;
        isConnected = true;
        if (kind == Kind.ROAMER) {
            mqtt.after(between(10_000, 20_000), () -> leave(false));
        }
        send();
    }

    @Override
    public void disconnected(String reason) {
        recorder.ended(visit, isLeaving ? "" : reason);
        retryMillis = isLeaving ? 50 : between(500, 1_500);
        isConnected = false;
        isLeaving = false;
        mqtt.cancelTimer();
    }

    @Override
    public void failed(String reason) {
        recorder.ended(visit, reason);
        retryMillis = between(1_000, 2_000);
        isLeaving = false;
    }

    private static int between(int least, int most) {
        return ThreadLocalRandom.current().nextInt(least, most);
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the event loop writes it
    public void subscribed(String filter, int granted) {
        if (granted >= SessionChecker.REFUSED) {
            violated("a subscription was refused");
        } else {
            filtersGranted++;
        }
    }

    @Override
    public void acknowledged(Publish message) {
        recorder.acknowledged((int) message.stamp().sequence());
        send();
    }

    @Override
    public void received(int packetId, int receivedQos, boolean dup, boolean retained, ByteBuf payload) {
        Stamp stamp = Stamp.read(payload);
        if (stamp.flow() == WILL_FLOW) {
            recorder.willArrived((int) stamp.sequence());
        } else {
            recorder.arrived((int) stamp.sequence(), index);
        }
    }

    @Override
    public void violated(String how) {
        recorder.violated(how);
    }
}
