// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.retain;

import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@AlsoWithMoves
final class PrivateRetainedTest {

    /** Enough for several pages. */
    private static final int OTHERS = 1_000;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leavesOutMessagesToOtherClientsOnlyIfTheyArePrivate(boolean isPrivate) {
        try (TestGateway gateway =
                new TestGateway(TestSettings.defaults().with(settings -> settings.hasPrivateP2p = isPrivate))) {
            TestClient publisher = gateway.connect("publisher");
            for (int i = 0; i < OTHERS; i++) {
                publisher.send(frame(0x31, text("a/p2p/" + i), utf8("other")));
            }
            publisher.send(frame(0x31, text("a/p2p/me"), utf8("own")));
            publisher.send(frame(0x31, text("a/z"), utf8("public")));
            TestClient client = gateway.connect("me");

            client.send(subscribe(1, "#", 0));

            assertThat(client.received())
                    .hasSize(isPrivate ? 3 : 3 + OTHERS)
                    .anyMatch(packet -> packet.endsWith("a/p2p/me own"))
                    .anyMatch(packet -> packet.endsWith("a/z public"));
        }
    }
}
