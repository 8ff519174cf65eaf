// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.apache.rocketmq.mqtt.launcher.e2e.FormerFormat6Writer.UNANSWERED_ID;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.apache.rocketmq.mqtt.launcher.Gateway;
import org.apache.rocketmq.mqtt.launcher.e2e.PacketClient.Packet;

/** Checks what format 6 added to the data of {@link FormerDataTest}. {@link FormerFormat6Writer} created it. */
final class FormerFormat6Checks {

    private static final String SECRET = "secret";

    private final int port;

    FormerFormat6Checks(Gateway gateway) {
        this.port = gateway.mqttAddress().getPort();
    }

    void run() throws IOException {
        skipsTheRetiredId("id-retired");
        // The stored count makes this close the third in a row.
        try (PacketClient session = resumed("nearly-retired")) {
            Packet release = session.receive();
            assertThat(release.text()).isEqualTo("PUBREL");
            assertThat(release.id()).isEqualTo(UNANSWERED_ID);
            session.leave();
        }
        skipsTheRetiredId("nearly-retired");
    }

    /** No PUBREL comes before the next message, which has another id. */
    private void skipsTheRetiredId(String clientId) throws IOException {
        try (PacketClient session = resumed(clientId);
                PacketClient publisher = new PacketClient(port)) {
            assertThat(publisher.begin("publisher-of-releases", "device", SECRET))
                    .isEqualTo("CONNACK 0");
            publisher.publish("release/" + clientId, "2");
            Packet message = session.receive();
            assertThat(message.text()).isEqualTo("PUBLISH qos=2 release/" + clientId + " 2");
            assertThat(message.id()).isNotEqualTo(UNANSWERED_ID);
        }
    }

    private PacketClient resumed(String clientId) throws IOException {
        PacketClient client = new PacketClient(port);
        assertThat(client.resume(clientId, "device", SECRET)).as(clientId).isEqualTo("CONNACK session present 0");
        return client;
    }
}
