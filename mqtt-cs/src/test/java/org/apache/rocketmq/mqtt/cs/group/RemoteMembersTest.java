// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A group with members on two gateways. */
final class RemoteMembersTest {

    private static final String SHARED = "$share/g/a";

    private final FakePorts fakes = new FakePorts();
    private final TwoGateways gateways = new TwoGateways(fakes, fakes.ports(fakes.cluster.join("there")));
    private final TestGateway here = gateways.here;
    private final TestGateway there = gateways.there;
    private final TestClient one = here.connect("one");
    private final TestClient two = there.connect("two");

    @AfterEach
    void releasesAllResources() {
        one.drop();
        two.drop();
        gateways.close();
    }

    private void join(TestClient client, int qos) {
        client.send(subscribe(1, SHARED, qos));
        gateways.run();
        assertThat(client.received()).containsExactly("SUBACK 1 [" + qos + "]");
    }

    private void store(int from, int to, int qos) {
        IntStream.range(from, to).forEach(i -> here.store("a", "m" + i, qos));
        gateways.run();
    }

    private static List<String> messages(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "m" + i).toList();
    }

    @Test
    void membersOfBothGatewaysShareTheMessages() {
        join(one, 1);
        join(two, 1);
        store(0, 10, 1);
        List<String> ofOne = one.payloads();
        List<String> ofTwo = two.payloads();
        assertThat(ofOne).isNotEmpty();
        assertThat(ofTwo).isNotEmpty();
        List<String> all = new ArrayList<>(ofOne);
        all.addAll(ofTwo);
        assertThat(all).containsExactlyInAnyOrderElementsOf(messages(0, 10));
    }

    @Test
    void oneGatewayTakesAGroupWithWhichBothBeginAtOnce() {
        one.write(Bytes.subscribe(1, SHARED, 1));
        two.write(Bytes.subscribe(1, SHARED, 1));
        gateways.pass(3);
        assertThat(one.received()).containsExactly("SUBACK 1 [1]");
        assertThat(two.received()).containsExactly("SUBACK 1 [1]");
        assertThat(here.groups().size() + there.groups().size()).isEqualTo(1);
        store(0, 10, 1);
        assertThat(one.payloads().size() + two.payloads().size()).isEqualTo(10);
    }

    @Test
    void aGatewayKeepsTheGroupWhileOthersHaveMembers() {
        join(one, 1);
        join(two, 1);
        store(0, 2, 1);
        assertThat(one.payloads()).hasSize(1);
        List<String> ofTwo = two.payloads();
        assertThat(ofTwo).hasSize(1);
        one.send(pubAck(1), disconnect());
        gateways.run();
        store(2, 4, 1);
        assertThat(two.payloads()).isEqualTo(messages(2, 4));
        gateways.pass(2);
        assertThat(here.groups()).containsExactly("group $share/g/a members=1 unfinished=3 backlog=0 oldest=2000ms");
        assertThat(there.groups()).isEmpty();
        two.send(disconnect());
        gateways.run();
        assertThat(here.groups()).isEmpty();
    }

    @Test
    void anAcknowledgementBeforeTheEndOfAConnectionCounts() {
        join(one, 1);
        join(two, 1);
        store(0, 2, 1);
        assertThat(two.payloads()).hasSize(1);
        assertThat(one.payloads()).hasSize(1);
        two.send(pubAck(1), disconnect());
        gateways.pass(1);
        assertThat(one.payloads()).isEmpty();
    }

    @Test
    void theLastAcknowledgementsOfASlowGatewayCount() {
        join(one, 1);
        join(two, 1);
        store(0, 2, 1);
        assertThat(two.payloads()).hasSize(1);
        assertThat(one.payloads()).hasSize(1);

        two.write(pubAck(1), disconnect());
        here.store("a", "m2", 1);
        here.store("a", "m3", 1);
        gateways.pass(1);

        assertThat(one.payloads()).containsExactlyInAnyOrder("m2", "m3");
    }

    @Test
    void aMemberElsewhereMayChangeItsQos_MQTT5_4_8_2_5() {
        join(one, 0);
        join(two, 1);
        join(two, 2);
        gateways.pass(2);
        one.send(disconnect());
        gateways.run();
        fakes.writes.shut();
        here.store("a", "m", 2);
        fakes.writes.carryOut(0);
        gateways.run();
        assertThat(two.payloads()).isEmpty(); // the group must give the message up before it is sent
        fakes.writes.open();
        gateways.run();
        assertThat(two.payloads()).containsExactly("m");
    }

    @Test
    void messagesDoNotOvertakeOneThatCannotBeRead() {
        join(one, 0);
        two.send(subscribe(1, "$oshare/g/a", 1));
        gateways.run();
        one.send(disconnect());
        gateways.run();
        two.ignore();
        String large = "x".repeat(10_000); // is read by the gateway of the member
        fakes.reads.breakDown();
        here.store("a", large, 1);
        here.store("a", "m", 1);
        gateways.run();
        assertThat(two.payloads()).isEmpty();
        fakes.reads.repair();
        gateways.pass(2);
        assertThat(two.payloads()).containsExactly(large, "m");
    }

    @Test
    void anotherGatewayTakesTheGroupOfADeadOne() {
        join(one, 1);
        join(two, 1);
        store(0, 2, 1);
        List<String> ofTwo = two.payloads();
        assertThat(ofTwo).hasSize(1);
        two.send(pubAck(1));
        gateways.run();
        fakes.cluster.kill("here");
        fakes.cluster.cut("here", "there");
        gateways.pass(3);
        store(2, 4, 1);
        List<String> all = new ArrayList<>(ofTwo);
        all.addAll(two.payloads());
        assertThat(all).containsExactlyInAnyOrderElementsOf(messages(0, 4));
        assertThat(there.groups()).hasSize(1);
    }

    @Test
    void aGatewayThatCannotBeReachedLosesItsMessages() {
        join(one, 1);
        join(two, 1);
        fakes.cluster.cut("here", "there");
        store(0, 4, 1);
        assertThat(one.payloads()).isEqualTo(messages(0, 4));
    }

    @Test
    void aStoredMemberElsewhereTakesMessagesOfQos2Over_MQTT5_4_8_2_4() {
        TestClient stored = there.connect(connect("MQTT", 4, 0, 0, text("stored")));
        join(one, 0);
        join(stored, 2);
        store(0, 2, 2);
        assertThat(one.payloads().size() + stored.payloads().size()).isEqualTo(2);
        stored.drop();
        gateways.pass(1);
        assertThat(one.payloads()).isEmpty();
    }

    @Test
    void aMemberKeepsItsMessagesWhileItsGatewayIsSlow() {
        join(one, 1);
        join(two, 1);
        store(0, 2, 1);
        assertThat(one.payloads()).hasSize(1);
        assertThat(two.payloads()).hasSize(1);
        one.send(pubAck(1));

        for (int second = 0; second < 8; second++) {
            here.pass(Duration.ofSeconds(1));
        }
        two.send(pubAck(1));
        gateways.pass(2);

        assertThat(one.payloads()).isEmpty();
        assertThat(two.payloads()).isEmpty();
    }
}
