// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.subscriptionIdentifier;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.apache.rocketmq.mqtt.cs.PacketText5.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** MQTT 5.0, section 3.3.4, with {@code mergeOverlappingSubscriptions}: one copy for all matching subscriptions. */
@AlsoWithMoves
final class MergedOverlaps5ConformanceTest {

    private final TestGateway gateway =
            new TestGateway(TestSettings.defaults().with(settings -> settings.mergesOverlaps = true));

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    @Test
    void theCopyHasTheHighestQosAndAllIdentifiers_MQTT5_3_3_4_2_MQTT5_3_3_4_4() {
        TestClient client = StoredSession5.begin(gateway);
        subscribe(client, "a/b", 0, subscriptionIdentifier(1));
        subscribe(client, "a/+", 1, subscriptionIdentifier(300));
        subscribe(client, "a/#", 0);
        subscribe(client, "b", 2, subscriptionIdentifier(4));
        gateway.store("a/b", "m", 2);
        String identifiers = " {subscriptionIdentifier=1, subscriptionIdentifier=300}";
        assertThat(received(client)).containsExactly("PUBLISH q1 id=1 a/b m" + identifiers);
        client.drop();
        assertThat(StoredSession5.afterConnAck(StoredSession5.resume(gateway)))
                .containsExactly("PUBLISH q1 id=1 dup a/b m" + identifiers);
    }

    @Test
    void noLocalLeavesASubscriptionOut_MQTT5_3_8_3_3() {
        TestClient client = connected(gateway, connect("c"));
        subscribe(client, "a", 1 | Bytes5.NO_LOCAL, subscriptionIdentifier(1));
        subscribe(client, "+", 0, subscriptionIdentifier(2));
        subscribe(client, "#", 1 | Bytes5.NO_LOCAL, subscriptionIdentifier(3));
        client.send(Bytes5.publish("a", "m", 1, 7));
        assertThat(received(client))
                .filteredOn(packet -> packet.startsWith("PUBLISH"))
                .containsExactly("PUBLISH q0 a m {subscriptionIdentifier=2}");
    }

    @Test
    void anySubscriptionCanKeepTheRetainFlag_MQTT5_3_3_1_13() {
        TestClient client = connected(gateway, connect("c"));
        subscribe(client, "a", 0);
        subscribe(client, "+", Bytes5.RETAIN_AS_PUBLISHED);
        client.send(Bytes5.retain("a", "m"));
        assertThat(received(client)).containsExactly("PUBLISH q0 retain a m");
    }

    @Test
    void sendsSeparateCopiesIfOneWouldBeTooLarge_MQTT5_3_1_2_24() {
        TestClient client = connected(gateway, connect("c", Bytes5.maximumPacketSize(30)));
        subscribe(client, "a", 0, subscriptionIdentifier(1));
        subscribe(client, "+", 0, subscriptionIdentifier(2));
        gateway.store("a", "x".repeat(22), 0);
        assertThat(received(client)).hasSize(2);
    }
}
