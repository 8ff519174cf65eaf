// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client ends its session with DISCONNECT, and its next claim reaches the metadata first. */
final class EndedSessionTest {

    private final FakePorts fakes = new FakePorts();
    private final TestGateway here = new TestGateway(fakes, TestSettings.defaults());
    private final TestGateway there =
            new TestGateway(fakes, fakes.ports(fakes.cluster.join("there")), TestSettings.defaults());

    @AfterEach
    void releasesAllResources() {
        here.close();
        there.close();
    }

    private void settle() {
        for (int i = 0; i < 3; i++) {
            here.pass(Duration.ofMillis(100));
            there.pass(Duration.ofMillis(100));
        }
    }

    private TestClient resume(TestGateway gateway) {
        TestClient client = gateway.open();
        client.send(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("device")));
        settle();
        return client;
    }

    @Test
    void findsTheUnreadDisconnectOfAThrottledClient_MQTT5_3_1_2_23() {
        try (TestGateway narrow = new TestGateway(
                fakes,
                fakes.ports(fakes.cluster.join("narrow")),
                TestSettings.defaults().with(s -> s.maxUnansweredPublishes = 1))) {
            TestClient device = narrow.open();
            device.send(Bytes5.resume("device", Bytes5.sessionExpiry(60)));
            fakes.appends.shut();
            device.send(
                    Bytes5.publish("a", "read", 1, 1),
                    Bytes5.publish("a", "unread", 1, 2),
                    Bytes5.disconnect(0, Bytes5.sessionExpiry(0)));

            TestClient back = resume(narrow);
            fakes.appends.open();
            narrow.pass(Duration.ofSeconds(2));

            assertThat(back.received()).containsExactly("CONNACK 0");
            back.drop();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void startsWithoutTheSession(boolean isElsewhere) {
        TestClient device = here.open();
        device.send(Bytes5.resume("device", Bytes5.sessionExpiry(60)), Bytes5.subscribe(1, "a", 1));
        here.store("a", "in-flight", 1);
        here.pass(Duration.ofSeconds(2));
        fakes.releases.shut();
        device.send(Bytes5.disconnect(0, Bytes5.sessionExpiry(0)));
        here.store("a", "waiting", 1);
        if (isElsewhere) {
            fakes.metadata.claimedElsewhere(new ClientId("device"), "here");
        }
        TestGateway next = isElsewhere ? there : here;
        TestClient back = resume(next);
        fakes.releases.open();
        next.store("a", "later", 1);
        assertThat(back.received()).containsExactly("CONNACK 0");

        back.drop();
        settle();
        TestClient again = resume(next);
        assertThat(again.received()).containsExactly("CONNACK 0 present");
        again.drop();
        settle();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsASessionThatBeganElsewhereAfterTheEnd(boolean isReleaseLate) {
        ClientId id = new ClientId("device");
        TestClient device = here.open();
        device.send(Bytes5.resume("device", Bytes5.sessionExpiry(60)));
        if (isReleaseLate) {
            fakes.releases.shut();
        }
        device.send(Bytes5.disconnect(0, Bytes5.sessionExpiry(0)));
        fakes.metadata.claim(id, false, null).thenCompose(other -> fakes.metadata.release(other.claim(), List.of()));
        if (isReleaseLate) {
            fakes.routes.addPeerElsewhere(id, "there");
            fakes.routes.removePeerElsewhere(id, "there");
        }

        TestClient back = resume(here);
        fakes.releases.open();

        assertThat(back.received()).containsExactly("CONNACK 0 present");
    }

    @Test
    void keepsALaterSessionOfTheSameGateway() {
        TestClient device = here.open();
        device.send(Bytes5.resume("device", Bytes5.sessionExpiry(60)));
        fakes.releases.shut();
        device.send(Bytes5.disconnect(0, Bytes5.sessionExpiry(0)));
        TestClient second = resume(here);
        fakes.releases.open();
        second.drop();
        settle();
        fakes.metadata.claimedElsewhere(new ClientId("device"), "here");

        TestClient third = resume(there);

        assertThat(third.received()).containsExactly("CONNACK 0 present");
        third.drop();
        settle();
    }
}
