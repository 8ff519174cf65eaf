// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.apache.rocketmq.mqtt.launcher.e2e.FormerDataWriter.expect;
import static org.apache.rocketmq.mqtt.launcher.e2e.PacketClient.properties;

import java.io.IOException;
import org.apache.rocketmq.mqtt.cs.Bytes;

/** Creates the sessions, messages and shared group of MQTT 5.0 that {@link FormerDataTest} expects. */
final class FormerMqtt5Writer {

    /** Each property of a message, as {@link PacketClient} shows them for a subscription with the identifier 7. */
    static final String SHOWN =
            "correlation=c1 expires=true format=1 response=answers/1 subscription=7 type=text/plain user=b:2,a:1,b:3";

    private static final byte[] ALL_PROPERTIES = properties(
            Bytes.bytes(0x01, 1, 0x02, 0x7F, 0xFF, 0xFF, 0xFF),
            Bytes.joined(Bytes.bytes(0x03), Bytes.text("text/plain")),
            Bytes.joined(Bytes.bytes(0x08), Bytes.text("answers/1")),
            Bytes.joined(Bytes.bytes(0x09), Bytes.text("c1")),
            user("b", "2"),
            user("a", "1"),
            user("b", "3"));
    private static final int NO_LOCAL_AND_RETAIN_AS_PUBLISHED = 0x0C;
    private static final int USER_PASSWORD_AND_WILL_OF_QOS_1 = 0xCC;

    private final int port;

    FormerMqtt5Writer(int port) {
        this.port = port;
    }

    /** Leaves one client with a will connected. */
    void write() throws IOException {
        try (PacketClient publisher = connected("publisher-5")) {
            leaveSession(publisher);
            // Enough log entries for a snapshot, so that the gateway has to read both tables and log entries.
            for (int i = 0; i < 100; i++) {
                publish(publisher, 1, true, "kept-5/last", properties(), "" + i);
            }
            leaveGroup(publisher);
        }
        try (PacketClient watcher = connected("watcher-5")) {
            expect("SUBACK 1", subscribe(watcher, "gone-5/#", 1));
        }
        expect(
                "CONNACK 0",
                new PacketClient(port)
                        .connect5(
                                USER_PASSWORD_AND_WILL_OF_QOS_1,
                                properties(),
                                Bytes.text("lamp-5"),
                                ALL_PROPERTIES,
                                Bytes.text("gone-5/lamp"),
                                Bytes.text("gone"),
                                Bytes.text("device"),
                                Bytes.text("secret")));
    }

    /** Message 1 is acknowledged, 2 and 3 are in flight, and 4 is waiting and retained. Another one expires. */
    private void leaveSession(PacketClient publisher) throws IOException {
        try (PacketClient session = connected("five")) {
            expect("SUBACK 2", subscribe(session, "five/#", 2 | NO_LOCAL_AND_RETAIN_AS_PUBLISHED));
            publish(publisher, 1, false, "five/x", properties(), "1");
            session.answer(session.receive());
            publish(publisher, 1, false, "five/x", ALL_PROPERTIES, "2");
            publish(publisher, 2, false, "five/x", ALL_PROPERTIES, "3");
            expect("PUBLISH qos=1 five/x " + SHOWN + " 2", session.receive().text());
            expect("PUBLISH qos=2 five/x " + SHOWN + " 3", session.receive().text());
            session.leave();
        }
        publish(publisher, 1, false, "five/x", properties(Bytes.bytes(0x02, 0, 0, 0, 1)), "expired");
        publish(publisher, 1, true, "five/x", ALL_PROPERTIES, "4");
    }

    /** Job 1 is done, job 2 was sent and not acknowledged, and jobs 3 and 4 are the backlog. */
    private void leaveGroup(PacketClient publisher) throws IOException {
        try (PacketClient worker = connected("worker-1")) {
            expect("SUBACK 1", subscribe(worker, "$share/workers/jobs/#", 1));
            publish(publisher, 1, false, "jobs/x", properties(), "1");
            worker.answer(worker.receive());
            publish(publisher, 1, false, "jobs/x", properties(), "2");
            expect("PUBLISH qos=1 jobs/x subscription=7 2", worker.receive().text());
            worker.leave();
        }
        publish(publisher, 1, false, "jobs/x", ALL_PROPERTIES, "3");
        publish(publisher, 1, false, "jobs/x", properties(), "4");
    }

    private PacketClient connected(String clientId) throws IOException {
        PacketClient client = new PacketClient(port);
        expect("CONNACK 0", client.resume5(clientId, "device", "secret"));
        return client;
    }

    /** Subscribes with the identifier 7, and returns the text of the next packet. */
    static String subscribe(PacketClient client, String filter, int options) throws IOException {
        client.send(Bytes.frame(
                0x82, Bytes.number(1), properties(Bytes.bytes(0x0B, 7)), Bytes.text(filter), Bytes.bytes(options)));
        return client.receive().text();
    }

    /** Publishes with QoS 1 or 2, and expects no other packets than the acknowledgements. */
    static void publish(PacketClient client, int qos, boolean retain, String topic, byte[] properties, String payload)
            throws IOException {
        client.send(Bytes.frame(
                0x30 | (qos << 1) | (retain ? 1 : 0),
                Bytes.text(topic),
                Bytes.number(1),
                properties,
                Bytes.utf8(payload)));
        expect(
                qos == 1 ? "[PUBACK]" : "[PUBREC, PUBCOMP]",
                client.receiveUntil(text -> !text.equals("PUBREC")).toString());
    }

    private static byte[] user(String name, String value) {
        return Bytes.joined(Bytes.bytes(0x26), Bytes.text(name), Bytes.text(value));
    }
}
