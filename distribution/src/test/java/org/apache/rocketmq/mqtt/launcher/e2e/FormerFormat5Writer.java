// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.apache.rocketmq.mqtt.launcher.e2e.FormerDataWriter.expect;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.rocketmq.mqtt.launcher.e2e.PacketClient.Packet;

/**
 * Creates the sessions and messages of format 5 that {@link FormerFormat5Checks} expects, and kills the gateway.
 * {@code distribution/src/test/former/record-data.sh} starts it, and adds rules and a bridge.
 */
final class FormerFormat5Writer {

    /** The packet id that both sessions with QoS 2 have reserved for their fourth message. */
    static final int RESERVED_ID = 4;

    private final int port;

    private FormerFormat5Writer(int port) {
        this.port = port;
    }

    /** @param args the MQTT port, and a named pipe that gets the process id of the gateway when it is to be killed */
    public static void main(String[] args) throws IOException {
        FormerFormat5Writer writer = new FormerFormat5Writer(Integer.parseInt(args[0]));
        try (PacketClient publisher = new PacketClient(writer.port);
                PacketClient used = writer.subscriber("id-used", "serial/used", 2);
                PacketClient unused = writer.subscriber("id-unused", "serial/unused", 2)) {
            expect("CONNACK 0", publisher.begin("publisher-of-serials", "device", "secret"));
            writer.leaveKnownEntry(publisher, "at-entry");
            writer.leaveKnownEntry(publisher, "behind-entry");
            publisher.publish("known/behind-entry", "2");
            reserveId(publisher, used, "serial/used");
            reserveId(publisher, unused, "serial/unused");
            System.out.println("stored");

            long pid = Long.parseLong(Files.readString(Path.of(args[1])).strip());
            ProcessHandle gateway = ProcessHandle.of(pid).orElseThrow();
            publisher.publish("serial/used", "4");
            Packet last = used.receive();
            gateway.destroyForcibly(); // before it records that the message was sent
            expect("PUBLISH qos=2 serial/used 4 id=" + RESERVED_ID, last.text() + " id=" + last.id());
        }
    }

    /** The only reader of a queue stores its last entry when it leaves. */
    private void leaveKnownEntry(PacketClient publisher, String clientId) throws IOException {
        try (PacketClient session = subscriber(clientId, "known/" + clientId, 1)) {
            publisher.publish("known/" + clientId, "1");
            session.answer(session.receive());
            session.leave();
        }
    }

    /** A session reserves an id when its messages have consecutive serials. */
    private static void reserveId(PacketClient publisher, PacketClient session, String topic) throws IOException {
        for (int number = 1; number < RESERVED_ID; number++) {
            publisher.publish(topic, Integer.toString(number));
            session.receiveUntil("PUBREL"::equals);
        }
    }

    private PacketClient subscriber(String clientId, String filter, int qos) throws IOException {
        PacketClient session = new PacketClient(port);
        expect("CONNACK 0", session.resume(clientId, "device", "secret"));
        expect("SUBACK " + qos, session.subscribe(filter, qos));
        return session;
    }
}
