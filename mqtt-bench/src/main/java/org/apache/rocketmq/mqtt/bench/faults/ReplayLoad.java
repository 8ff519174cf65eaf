// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.bench.load.ClientObserver;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker;
import org.apache.rocketmq.mqtt.bench.load.LoadClients;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Topology;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/** Publishers with a RocketMQ topic of their own, and the clients that replay it. */
final class ReplayLoad implements FeatureLoad, ClientObserver {
    private static final int PUBLISHERS = 3;
    private static final int TOPICS_EACH = 2;
    private static final int BURST = 4;
    private static final int SINGLES_PER_BURST = 5;
    private static final int FIRST_LATE_MILLIS = 15_000;
    private static final int LOOK_MILLIS = 1_000;

    private final Scene scene;
    private final RovingClients clients;
    private final String prefix = Options.newPrefix("replay");
    private final Topology topology = Topology.mixed(prefix, List.of(1, 2), PUBLISHERS, TOPICS_EACH, 1, 0);
    private final RedeliveryChecker redeliveries;
    private final ReplayChecker checker;

    /** With a plain subscriber, so that the messages are also in light queues. */
    private final LoadClients publishers;

    ReplayLoad(Scene scene, RovingClients clients, LoadClients.Factory factory) {
        this.scene = scene;
        this.clients = clients;
        this.redeliveries = new RedeliveryChecker(scene.faults);
        this.checker = new ReplayChecker(
                topology.topics().stream().map(Topology.Topic::qos).toList(),
                scene::mayBeReordered,
                redeliveries::mayBeStoredTwice);
        this.publishers = new LoadClients(
                topology,
                new LoadClients.Settings(Stamp.BYTES, false, false),
                factory,
                new DeliveryChecker(scene::mayBeReordered, false));
        publishers.observe(this);
    }

    @Override
    public void start() {
        publishers.open();
        RovingClient session = new SessionReader();
        RovingClient position = new PositionReader("replay-position", ReplayChecker.Kind.POSITION, 2);
        clients.addAndAwait(session, position);
        session.keepMoving();
        position.keepMoving();
        scene.later(FIRST_LATE_MILLIS, () -> startLate(0));
    }

    private void startLate(int number) {
        PositionReader late = new PositionReader("replay-late-" + number, ReplayChecker.Kind.LATE, number % 3);
        clients.add(late);
        leaveWhenDone(late, number);
    }

    /** One that never gets all messages stays until the end, and has no successor. */
    private void leaveWhenDone(PositionReader late, int number) {
        if (late.reader.hasAll()) {
            var _ = late.mqtt.disconnect();
            scene.later(scene.between(45_000, 90_000), () -> startLate(number + 1));
        } else {
            scene.later(LOOK_MILLIS, () -> leaveWhenDone(late, number));
        }
    }

    @Override
    public void send(long index) {
        publishers.send(index, System.nanoTime());
        if (index % SINGLES_PER_BURST == 0) {
            publishers.sendBurst((int) (index * TOPICS_EACH % topology.topics().size()), TOPICS_EACH, BURST);
        }
    }

    @Override
    public void message(String client, String event, Stamp stamp) {
        Topology.Topic topic = topology.topics().get(stamp.flow());
        if (event.equals("published")) {
            checker.published(stamp);
            if (topic.qos() == 1) {
                redeliveries.published("p" + topic.publisher(), stamp);
            }
        } else if (event.equals("acknowledged")) {
            checker.acknowledged(stamp);
            redeliveries.stored(client, stamp, System.nanoTime());
        }
    }

    @Override
    public void connection(String client, String event, Object... details) {
        scene.log.event(
                event, "client", "replay-" + client, "details", List.of(details).toString());
        if (event.equals("disconnected")) {
            redeliveries.disconnected(client);
        } else if (event.equals("withdrawn")) {
            checker.refused();
        }
    }

    @Override
    public FeatureChecker checker() {
        return checker;
    }

    @Override
    public void describe(Report report) {
        Report plain = new Report("replay");
        publishers.describeAfterFaults(plain);
        redeliveries.describe(plain);
        plain.faults().forEach(fault -> report.fault("topics for replays: " + fault));
        for (RedeliveryChecker.Violation one : redeliveries.violations()) {
            scene.log.event("violation", "what", one.toString(), "since_ms", scene.log.millis(one.sinceNanos()));
        }
    }

    @Override
    public void close() {
        publishers.close();
    }

    /** Subscribes once. */
    private final class SessionReader extends RovingClient {
        private final ReplayChecker.Reader reader;

        SessionReader() {
            super(scene, "replay-session", false, Version.BOTH);
            this.reader = checker.addReader(name, ReplayChecker.Kind.SESSION);
            subscribe("$s/earliest/" + prefix + "/#", 2);
        }

        @Override
        public void connected(boolean sessionPresent) {
            super.connected(sessionPresent);
            redeliveries.connected(name, gateway(), false);
        }

        @Override
        public void disconnected(String reason) {
            super.disconnected(reason);
            redeliveries.disconnected(name);
        }

        @Override
        public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
            Stamp stamp = stampOf(payload);
            if (stamp != null) {
                reader.arrived(stamp);
                if (qos == 1) {
                    redeliveries.arrived(name, stamp, packetId, dup, System.nanoTime());
                }
            }
        }

        @Override
        public void completed(int packetId) {
            redeliveries.acknowledged(name, packetId, System.nanoTime());
        }

        @Override
        public void answered(long askedNanos) {
            if (scene.isAnswerOfGateway(askedNanos, System.nanoTime())) {
                redeliveries.answered(name, askedNanos);
            }
        }
    }

    /** Has a clean session, and subscribes on each connection with the position of its last message. */
    private final class PositionReader extends RovingClient {
        private final ReplayChecker.Reader reader;
        private final int subscribeQos;

        /** Of this connection, on which MQTT 3.1.1 lets a gateway send an unacknowledged message again. */
        private final Set<String> topics = new HashSet<>();

        private String topic = "";
        private String position = "earliest";

        PositionReader(String clientId, ReplayChecker.Kind kind, int subscribeQos) {
            super(scene, clientId, true, Version.MQTT_3);
            this.reader = checker.addReader(clientId, kind);
            this.subscribeQos = subscribeQos;
            subscribeFromPosition();
        }

        private void subscribeFromPosition() {
            subscribe("$sp/" + position + "/" + prefix + "/#", subscribeQos);
        }

        @Override
        public void disconnected(String reason) {
            super.disconnected(reason);
            topics.clear();
            subscribeFromPosition();
        }

        @Override
        public void topic(ByteBuf bytes) {
            topic = bytes.toString(StandardCharsets.UTF_8);
        }

        @Override
        public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
            Stamp stamp = stampOf(payload);
            if (!topic.startsWith("$sp/")) {
                violated("a message without a position");
            } else if (stamp != null && (topics.add(topic) || !dup)) {
                position = topic.split("/", 3)[1];
                reader.arrived(stamp);
            }
        }
    }
}
