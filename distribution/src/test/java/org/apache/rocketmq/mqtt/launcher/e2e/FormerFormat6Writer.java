// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.apache.rocketmq.mqtt.launcher.e2e.FormerDataWriter.expect;

import java.io.IOException;
import org.apache.rocketmq.mqtt.launcher.e2e.PacketClient.Packet;

/**
 * Creates the sessions of format 6 that {@link FormerFormat6Checks} expects: their clients end connections at a repeated
 * PUBREL. {@code distribution/src/test/former/record-data.sh} starts it.
 */
final class FormerFormat6Writer {

    /** The packet id of the PUBREL that both sessions leave unanswered. */
    static final int UNANSWERED_ID = 1;

    /** After so many connections in a row, a session gives the PUBREL up and retires its id. */
    private static final int MOST_CLOSES = 3;

    private final int port;

    private FormerFormat6Writer(int port) {
        this.port = port;
    }

    /** @param args the MQTT port */
    public static void main(String[] args) throws IOException {
        FormerFormat6Writer writer = new FormerFormat6Writer(Integer.parseInt(args[0]));
        writer.leaveAtRelease("id-retired", MOST_CLOSES);
        writer.leaveAtRelease("nearly-retired", MOST_CLOSES - 1);
    }

    private void leaveAtRelease(String clientId, int closes) throws IOException {
        try (PacketClient publisher = new PacketClient(port);
                PacketClient session = new PacketClient(port)) {
            expect("CONNACK 0", publisher.begin("publisher-of-releases", "device", "secret"));
            expect("CONNACK 0", session.resume(clientId, "device", "secret"));
            expect("SUBACK 2", session.subscribe("release/" + clientId, 2));
            publisher.publish("release/" + clientId, "1");
            session.answer(session.receive());
            leaveAtRelease(session);
        }
        for (int i = 0; i < closes; i++) {
            try (PacketClient session = new PacketClient(port)) {
                expect("CONNACK session present 0", session.resume(clientId, "device", "secret"));
                leaveAtRelease(session);
            }
        }
    }

    private static void leaveAtRelease(PacketClient session) throws IOException {
        Packet release = session.receive();
        expect("PUBREL " + UNANSWERED_ID, release.text() + " " + release.id());
        session.leave();
    }
}
