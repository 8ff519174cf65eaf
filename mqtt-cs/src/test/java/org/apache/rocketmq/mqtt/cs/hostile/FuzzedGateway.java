// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import org.apache.rocketmq.mqtt.common.hostile.ClientWrite;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.hostile.Scenario.Ending;

/**
 * A gateway in memory, with two healthy clients on the same event loop as the clients of each {@link Scenario}. After a
 * scenario, nothing may remain of its clients: no connection, subscription, in-flight message or log line, and finally no
 * buffer. A connection is stuck if it is open although its client was silent for one and a half times the longest
 * keep-alive. Used by one thread.
 */
final class FuzzedGateway implements AutoCloseable {

    private static final int MAX_KEEP_ALIVE_SECONDS = 60;
    private static final Duration STEP = Duration.ofSeconds(30);
    private static final int STEPS_OF_SILENCE = 4;
    private static final int MAX_PACKET_SIZE = 128 << 10;
    /** Size of the cache of encoded messages. */
    private static final int FRAME_CACHE = 4 << 20;

    private static final int SCENARIOS_PER_CHECK = 25;
    private static final int WRITES_PER_ITERATION = 4;
    private static final String HEALTHY_TOPIC = "healthy/2f6d1c3a";

    private final WarningDetector warnings = new WarningDetector();
    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway =
            new TestGateway(fakes, TestSettings.defaults().with(s -> {
                s.maxKeepAliveSeconds = MAX_KEEP_ALIVE_SECONDS;
                s.maxPacketSize = MAX_PACKET_SIZE;
                s.maxUnansweredPublishes = 8;
                s.maxInflight = 4;
                s.maxSubscriptionsPerClient = 100;
                s.connectionLimits = new ConnectionLimits(
                        0,
                        10_000,
                        TestSettings.CONNECTION_LIMITS.perAddress(),
                        TestGateway.NO_BAN,
                        TestSettings.CONNECTION_LIMITS.failures()); // the same few clients connect often
                s.overload = TestGateway.NO_OVERLOAD;
            }));
    private final TestClient publisher = gateway.connect("healthy-publisher-2f6d1c3a");
    private final TestClient subscriber = gateway.connect("healthy-subscriber-2f6d1c3a");
    private long scenarios;
    private long packets;
    private long connections;

    FuzzedGateway() {
        subscriber.subscribe(HEALTHY_TOPIC, 1);
    }

    /** A client of the scenario, and what it has not written yet. */
    private record Pending(TestClient client, ClientWriter writer, Queue<ClientWrite> writes) {}

    /** @throws AssertionError if anything remains of the clients, or an error occurred */
    void run(Scenario scenario) {
        List<TestClient> clients = new ArrayList<>();
        List<ClientWriter> writers = new ArrayList<>();
        List<Pending> pending = new ArrayList<>();
        for (List<ClientWrite> writes : scenario.clients()) {
            TestClient client =
                    gateway.open((pipeline, mqtt) -> scenario.transport().addHandlers(pipeline, mqtt, MAX_PACKET_SIZE));
            ClientWriter writer = ClientWriter.of(scenario, clients.size(), client);
            clients.add(client);
            writers.add(writer);
            pending.add(new Pending(client, writer, new ArrayDeque<>(writes)));
        }
        connections += clients.size();
        if (scenario.firstReadsNothing()) {
            clients.get(0).stopReading();
        }
        if (scenario.storeBlocked()) {
            fakes.appends.shut();
        }
        writeAll(pending, new Random(scenario.seed()));
        fakes.appends.open();
        gateway.run();
        if (scenario.ending() == Ending.SILENCE) {
            awaitClose(clients);
        }
        writers.forEach(ClientWriter::end);
        clients.forEach(TestClient::drop); // the end of one leaves tasks on the loops of its successors
        gateway.run();
        clients.forEach(gateway::forget);
        scenarios++;
        check();
        if (scenarios % SCENARIOS_PER_CHECK == 0) {
            exchange();
        }
    }

    /** Writes in random order. Like a socket, passes nothing on while the gateway does not read. */
    private void writeAll(List<Pending> pending, Random random) {
        while (!pending.isEmpty()) {
            Pending next = pending.get(random.nextInt(pending.size()));
            if (next.client.isOpen() && !next.client.isRead()) {
                gateway.run();
            }
            if (next.client.isOpen() && !next.client.isRead()) {
                fakes.appends.open();
                gateway.run();
            }
            ClientWrite write = next.client.isOpen() && next.client.isRead() ? next.writes.poll() : null;
            if (write == null) {
                pending.remove(next);
            } else {
                packets += write.packets();
                next.writer.write(write.bytes());
                if (random.nextInt(WRITES_PER_ITERATION) == 0) {
                    gateway.run();
                }
            }
        }
    }

    private void awaitClose(List<TestClient> clients) {
        for (int i = 0; i < STEPS_OF_SILENCE; i++) {
            gateway.pass(STEP);
            publisher.send(Bytes.pingReq());
            subscriber.send(Bytes.pingReq());
        }
        for (TestClient client : clients) {
            if (client.isOpen()) {
                throw new AssertionError("connection " + clients.indexOf(client) + " is stuck");
            }
        }
    }

    private void check() {
        publisher.ignore();
        subscriber.ignore();
        warnings.check();
        expect("healthy connections", publisher.isOpen() && subscriber.isOpen() ? 2 : 0, 2);
        expect("registered connections", gateway.present(), 2);
        expect("mqtt_connections", gateway.gauge("mqtt_connections"), 2);
        expect("mqtt_subscriptions", gateway.gauge("mqtt_subscriptions"), 1);
        expect("mqtt_inflight", gateway.gauge("mqtt_inflight"), 0);
        expect("mqtt_cursors_behind", gateway.gauge("mqtt_cursors_behind"), 0);
        expect("mqtt_retained_due", gateway.gauge("mqtt_retained_due"), 0);
        expect("CONNECTs that failed", gateway.count("mqtt_connects", "result", "internal_error"), 0);
        expect("sessions that failed", gateway.count("mqtt_disconnects", "reason", "internal_error"), 0);
        if (gateway.memory() > FRAME_CACHE) {
            throw new AssertionError(
                    "bytes in buffers: " + gateway.memory() + " (expected: at most " + FRAME_CACHE + ")");
        }
    }

    private static void expect(String what, long actual, long expected) {
        if (actual != expected) {
            throw new AssertionError(what + ": " + actual + " (expected: " + expected + ")");
        }
    }

    /** Checks that the healthy clients still receive messages, and that another client can connect. */
    private void exchange() {
        String payload = "scenario " + scenarios;
        publisher.send(Bytes.publish(HEALTHY_TOPIC, payload, 1, 77));
        assertThat(publisher.received()).containsExactly("PUBACK 77");
        List<String> got = subscriber.received();
        assertThat(got).hasSize(1);
        assertThat(got.get(0)).startsWith("PUBLISH q1 id=").endsWith(" " + HEALTHY_TOPIC + " " + payload);
        int id = Integer.parseInt(got.get(0).replaceAll(".* id=([0-9]+) .*", "$1"));
        subscriber.send(Bytes.pubAck(id));
        TestClient third = gateway.connect("healthy-third-2f6d1c3a");
        third.subscribe(HEALTHY_TOPIC, 0);
        third.send(Bytes.publish(HEALTHY_TOPIC, "again"));
        assertThat(third.received()).containsExactly("PUBLISH q0 " + HEALTHY_TOPIC + " again");
        gateway.forget(third);
        check();
    }

    /** Number of packets that the gateway has read. */
    long packets() {
        return packets;
    }

    long connections() {
        return connections;
    }

    /** Returns the metrics of the gateway that begin like this. */
    Map<String, Long> counts(String prefix) {
        return fakes.meters.counts(prefix);
    }

    /** @throws AssertionError if anything remains in the gateway or its ports */
    @Override
    public void close() {
        try {
            exchange();
            gateway.close();
            warnings.check();
        } finally {
            warnings.close();
        }
    }

    /** Called after an error. */
    void closeWithoutChecks() {
        warnings.close();
    }
}
