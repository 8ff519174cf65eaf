// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code endEmptySharedGroups}, a group exists as long as a session subscribes to it (MQTT 5.0 section 4.8.2). */
final class EmptyGroupTest {

    private static final String SHARED = "$share/g/a/+";

    private final FakePorts fakes = new FakePorts();
    private final TwoGateways gateways = new TwoGateways(
            fakes, fakes.ports(fakes.cluster.join("there")), settings -> settings.endsEmptyGroups = true);
    private final TestGateway here = gateways.here;
    private final List<TestClient> clients = new ArrayList<>();

    @AfterEach
    void releasesAllResources() {
        clients.forEach(TestClient::drop);
        gateways.close();
    }

    private TestClient member(TestGateway gateway, String name, boolean isStored, String filter) {
        TestClient client = gateway.open();
        clients.add(client);
        send(client, Bytes.connect("MQTT", 4, isStored ? 0 : 2, 0, Bytes.text(name)));
        send(client, Bytes.subscribe(1, filter, 1));
        return client;
    }

    private void send(TestClient client, byte[] packet) {
        client.send(packet);
        gateways.run();
    }

    private void store(String payload) {
        here.store("a/x", payload, 1);
        gateways.run();
    }

    private static List<String> payloads(TestClient client) {
        return client.received().stream()
                .filter(packet -> packet.startsWith("PUBLISH"))
                .map(packet -> packet.substring(packet.lastIndexOf(' ') + 1))
                .toList();
    }

    private List<String> whatANewMemberGets(String filter) {
        store("waiting");
        TestClient next = member(here, "next", false, filter);
        store("new");
        return payloads(next);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void endsWhenItsLastMemberUnsubscribes(boolean isStored) {
        send(member(here, "one", isStored, SHARED), Bytes.unsubscribe(2, SHARED));
        assertThat(whatANewMemberGets(SHARED)).containsExactly("new");
    }

    @Test
    void endsWithTheConnectionOfItsLastMemberWithoutAStoredSession() {
        TestClient one = member(here, "one", false, SHARED);
        store("unacknowledged");
        send(one, Bytes.disconnect());
        assertThat(whatANewMemberGets(SHARED)).containsExactly("new");
    }

    @Test
    void endsWithTheStoredSessionOfItsLastMember() {
        TestClient one = member(here, "one", true, SHARED);
        store("unacknowledged");
        send(one, Bytes.disconnect());
        member(here, "one", false, "other");
        assertThat(whatANewMemberGets(SHARED)).containsExactly("new");
    }

    @ParameterizedTest
    @CsvSource({"$share/g/a/+,$share/g/a/+", "$oshare/g/a/#,$share/g/a/#", "$queue/#,$share/$queue/#"})
    void waitsForAStoredMemberThatIsAway(String ofStored, String ofOthers) {
        send(member(here, "away", true, ofStored), Bytes.disconnect());
        send(member(here, "one", false, ofOthers), Bytes.unsubscribe(2, ofOthers));
        assertThat(whatANewMemberGets(ofOthers)).containsExactly("waiting", "new");
    }

    @Test
    void continuesUntilTheMembersOfAllGatewaysHaveLeft() {
        TestClient one = member(here, "one", false, SHARED);
        TestClient two = member(gateways.there, "two", false, SHARED);
        send(one, Bytes.unsubscribe(2, SHARED));
        store("m");
        assertThat(payloads(two)).containsExactly("m");
        send(two, Bytes.disconnect());
        assertThat(whatANewMemberGets(SHARED)).containsExactly("new");
    }

    @Test
    void waitsForAMemberWhoseGatewayIsOutOfReach() {
        TestClient one = member(here, "one", false, SHARED);
        member(gateways.there, "two", false, SHARED);
        fakes.cluster.cut("here", "there");
        store("first");
        store("second"); // one of these does not reach the other gateway
        send(one, Bytes.disconnect());
        assertThat(whatANewMemberGets(SHARED)).contains("waiting");
    }
}
