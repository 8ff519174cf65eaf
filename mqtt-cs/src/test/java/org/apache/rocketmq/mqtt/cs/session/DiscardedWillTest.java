// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.unsubscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The next claim of a client reaches the metadata before its DISCONNECT, and makes the will due [MQTT-3.14.4-3]. */
final class DiscardedWillTest {

    private static final int PERSISTENT = 0x00;
    private static final int CLEAN = 0x02;
    private static final int WILL = 0x04;

    private final FakePorts fakes = new FakePorts();
    private final TestGateway here = new TestGateway(fakes, TestSettings.defaults());
    private final TestGateway there =
            new TestGateway(fakes, fakes.ports(fakes.cluster.join("there")), TestSettings.defaults());

    @AfterEach
    void releasesAllResources() {
        here.close();
        there.close();
    }

    private TestClient connectWithWill(int flags) {
        return here.connect(connect("MQTT", 4, flags | WILL, 0, text("device"), text("status"), text("will")));
    }

    private TestClient returnAt(String gateway) {
        if (gateway.equals("there")) {
            fakes.metadata.claimedElsewhere(new ClientId("device"), "here");
        }
        TestClient back = (gateway.equals("here") ? here : there).open();
        back.send(connect("device"));
        return back;
    }

    private void settle() {
        for (int i = 0; i < 3; i++) {
            here.pass(Duration.ofMillis(100));
            there.pass(Duration.ofMillis(100));
        }
    }

    /** Lets the metadata answer and the client leave. */
    private List<String> publishedAfter(TestClient back) {
        settle();
        fakes.writes.open();
        fakes.releases.open();
        settle();
        back.drop();
        settle();
        assertThat(fakes.metadata.due()).isEmpty();
        return fakes.store.appended().stream()
                .map(message -> message.payload().utf8())
                .toList();
    }

    private void leaveBehindAnUnsubscribe() {
        TestClient device = connectWithWill(PERSISTENT);
        device.subscribe("a", 1);
        fakes.writes.shut();
        device.send(unsubscribe(2, "a"), disconnect());
        assertThat(device.isOpen()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"here", "there"})
    void aDisconnectThatWaitsDiscardsTheWill(String gateway) {
        leaveBehindAnUnsubscribe();
        assertThat(publishedAfter(returnAt(gateway))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"here", "there"})
    void theWillStaysDiscardedIfTheNextConnectionEndsBeforeItsConnack(String gateway) {
        leaveBehindAnUnsubscribe();
        fakes.claimAnswers.shut();
        TestClient back = returnAt(gateway);
        back.drop();
        fakes.claimAnswers.open();
        assertThat(publishedAfter(back)).isEmpty();
    }

    @Test
    void aDisconnectBehindTheLastAcksDiscardsTheWillIfTheNextConnectionHasEnded() {
        TestClient device = connectWithWill(PERSISTENT);
        device.subscribe("a", 1);
        here.store("a", "unacknowledged", 1);
        fakes.claimAnswers.shut();
        TestClient back = returnAt("here");
        back.drop();
        fakes.claimAnswers.open();
        here.run();
        assertThat(device.isOpen()).isTrue();
        device.send(disconnect());
        assertThat(publishedAfter(back)).doesNotContain("will");
    }

    @ParameterizedTest
    @ValueSource(ints = {CLEAN, PERSISTENT})
    void aDisconnectThatIsReadAfterTheNextClaimDiscardsTheWill(int flags) {
        TestClient device = connectWithWill(flags);
        fakes.claimAnswers.shut();
        TestClient back = returnAt("here");
        device.send(disconnect());
        fakes.claimAnswers.open();
        assertThat(publishedAfter(back)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"here", "there"})
    void aDisconnectDoesNotDiscardTheWillOfALaterConnection(String gateway) {
        connectWithWill(CLEAN).send(disconnect());
        connectWithWill(CLEAN);
        assertThat(publishedAfter(returnAt(gateway))).containsExactly("will");
    }

    @Test
    void aDisconnectIsRememberedWhileTheMetadataIsAway() {
        TestClient device = connectWithWill(PERSISTENT);
        fakes.releases.shut();
        device.send(disconnect());
        here.pass(Duration.ofSeconds(30));

        assertThat(publishedAfter(returnAt("there"))).isEmpty();
    }

    @Test
    void theMetadataTellsOfADisconnectIfTheGatewaysAreApart() {
        leaveBehindAnUnsubscribe();
        fakes.cluster.cut("here", "there");

        TestClient back = returnAt("there");
        fakes.routes.addPeerElsewhere(new ClientId("device"), "there");
        fakes.routes.removePeerElsewhere(new ClientId("device"), "there");

        assertThat(publishedAfter(back)).isEmpty();
    }
}
