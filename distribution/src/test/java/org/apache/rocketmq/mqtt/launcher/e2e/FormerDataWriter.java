// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.launcher.e2e.PacketClient.Packet;

/**
 * Creates the sessions and messages that {@link FormerDataTest} expects, and stays connected until it is killed.
 * {@code distribution/src/test/former/record-data.sh} starts it.
 */
final class FormerDataWriter {

    /** A message to the session with QoS 2. The client sent PUBREC for it, but not PUBCOMP. */
    static final int ID_OF_MESSAGE_2 = 2;

    private final int port;

    private FormerDataWriter(int port) {
        this.port = port;
    }

    /** @param args the MQTT port */
    public static void main(String[] args) throws IOException, InterruptedException {
        FormerDataWriter writer = new FormerDataWriter(Integer.parseInt(args[0]));
        PacketClient publisher = new PacketClient(writer.port);
        expect("CONNACK 0", publisher.begin("publisher", "device", "secret"));
        writer.leaveMessagesInFlight(publisher);
        publisher.publish("data/x", "4");
        publisher.publish("data/x", "5");
        writer.leaveUnreleasedMessage();
        publisher.retain("kept/replaced", "old");
        publisher.retain("kept/replaced", "new");
        publisher.retain("kept/cleared", "old");
        publisher.retain("kept/cleared", "");
        publisher.retain("\u00e9/kept", "in the default topic");
        PacketClient lamp = new PacketClient(writer.port);
        expect("CONNACK 0", lamp.beginWithWill("lamp", "device", "secret", "gone/lamp", "the lamp is gone"));
        new FormerMqtt5Writer(writer.port).write();
        System.out.println("stored");
        Thread.currentThread().join();
    }

    /** Creates sessions with QoS 0, 1 and 2. They received messages 1 to 3 and acknowledged some of them. */
    private void leaveMessagesInFlight(PacketClient publisher) throws IOException {
        List<PacketClient> sessions = new ArrayList<>();
        for (int qos = 0; qos <= 2; qos++) {
            sessions.add(subscriber("at-qos-" + qos, "data/#", qos));
        }
        subscriber("watcher", "gone/#", 1).close();
        for (String payload : List.of("1", "2", "3")) {
            publisher.publish("data/x", payload);
        }
        List<List<Packet>> received = new ArrayList<>();
        for (PacketClient session : sessions) {
            received.add(List.of(session.receive(), session.receive(), session.receive()));
        }
        sessions.get(1).answer(received.get(1).get(0));
        PacketClient exact = sessions.get(2);
        exact.answer(received.get(2).get(0));
        exact.answer(received.get(2).get(1));
        exact.answer(exact.receive()); // PUBREL of message 1
        expect("PUBREL " + ID_OF_MESSAGE_2, "PUBREL " + exact.receive().id());
        sessions.get(1).send(Bytes.disconnect());
        for (PacketClient session : sessions) {
            session.close();
        }
    }

    private PacketClient subscriber(String clientId, String filter, int qos) throws IOException {
        PacketClient session = new PacketClient(port);
        expect("CONNACK 0", session.resume(clientId, "device", "secret"));
        expect("SUBACK " + qos, session.subscribe(filter, qos));
        return session;
    }

    /** Publishes a message with QoS 2 without sending PUBREL. */
    private void leaveUnreleasedMessage() throws IOException {
        try (PacketClient session = new PacketClient(port)) {
            expect("CONNACK 0", session.resume("interrupted", "device", "secret"));
            session.send(Bytes.publish("data/x", "6", 2, 7));
            expect("PUBREC", session.receive().text());
        }
    }

    static void expect(String expected, String actual) {
        if (!actual.equals(expected)) {
            throw new IllegalStateException(actual + " (expected: " + expected + ")");
        }
    }
}
