// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Overridden;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Handler;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A gateway with members of a group that another gateway reads. */
final class RemoteGroupTest {

    private static final String SHARED = "$share/g/a";

    private final FakePorts fakes = new FakePorts();
    private final List<GroupCall> calls = new ArrayList<>();
    private final List<TestClient> clients = new ArrayList<>();
    private final TwoGateways gateways = new TwoGateways(fakes, portsOfThere());
    private final TestGateway here = gateways.here;
    private final TestGateway there = gateways.there;

    private Ports portsOfThere() {
        Ports ports = fakes.ports(fakes.cluster.join("there"));
        return new Ports(
                ports.store(),
                ports.queues(),
                ports.routes(),
                Overridden.of(SessionStore.class, ports.sessions(), "onLoss", listener -> null), // it keeps its lease
                ports.wills(),
                ports.retained(),
                ports.retainedOrder(),
                ports.retries(),
                ports.authenticator(),
                ports.authorizer(),
                ports.memory(),
                ports.meters(),
                new Recorder(ports.peers()),
                ports.nodes(),
                ports.pauses(),
                ports.events(),
                ports.tracer());
    }

    private final class Recorder implements Peers {
        private final Peers peers;

        Recorder(Peers peers) {
            this.peers = peers;
        }

        @Override
        public CompletionStage<Payload> ask(String node, Service service, Payload request) {
            if (service == Service.GROUPS) {
                calls.add(GroupProtocol.SERVICE.request().decode(request.bytes()));
            }
            return peers.ask(node, service, request);
        }

        @Override
        public void serve(Service service, Handler handler) {
            peers.serve(service, handler);
        }

        @Override
        public void onLink(Consumer<String> linked) {
            peers.onLink(linked);
        }

        @Override
        public boolean isLinked(String node) {
            return peers.isLinked(node);
        }

        @Override
        public boolean hasStopped(String node) {
            return peers.hasStopped(node);
        }

        @Override
        public List<String> withoutLease() {
            return peers.withoutLease();
        }
    }

    private TestClient connect(TestGateway gateway, String name) {
        TestClient client = gateway.connect(name);
        clients.add(client);
        return client;
    }

    @AfterEach
    void releasesAllResources() {
        clients.forEach(TestClient::drop);
        gateways.close();
    }

    @Test
    void aMemberGetsAMessageWithoutLifetime() {
        TestClient one = connect(here, "one");
        one.subscribe(SHARED, 1);
        TestClient two = connect(there, "two");
        two.send(subscribe(1, SHARED, 1));
        gateways.run();
        assertThat(two.received()).containsExactly("SUBACK 1 [1]");
        one.drop();
        gateways.run();
        fakes.store.append(new Message(new TopicName("a"), Payload.ofUtf8("m"), Qos.AT_LEAST_ONCE, false, null)
                .with(PublishProperties.NONE.expiringAt(System.currentTimeMillis())));
        gateways.run();
        assertThat(two.payloads()).containsExactly("m");
    }

    @Test
    void aNewMemberGetsNoLateMessageForOneThatHasLeft() {
        connect(here, "one").subscribe(SHARED, 1);
        TestClient first = connect(there, "first");
        first.send(subscribe(1, SHARED, 1));
        gateways.run();
        GroupCall.Members before = lastMembers();
        first.drop();
        gateways.run();

        connect(there, "second").send(subscribe(1, SHARED, 1));
        gateways.run();

        assertThat(lastMembers().members().get(0).number())
                .as("messages name their member only by this number")
                .isNotEqualTo(before.members().get(0).number());
    }

    private GroupCall.Members lastMembers() {
        return calls.stream()
                .filter(GroupCall.Members.class::isInstance)
                .map(GroupCall.Members.class::cast)
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    @Test
    void tellsManyNewMembersTogether() {
        connect(here, "one").subscribe(SHARED, 1);
        List<TestClient> many = IntStream.range(0, 50)
                .mapToObj(i -> connect(there, "client" + i))
                .toList();
        many.forEach(client -> client.write(subscribe(1, SHARED, 1)));
        gateways.run();
        assertThat(many).allSatisfy(client -> assertThat(client.received()).containsExactly("SUBACK 1 [1]"));
        assertThat(calls.size()).isLessThan(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void gatewayThatStopsWaitsForTheAcknowledgementsOfOtherMembers(boolean acknowledges) {
        TestClient one = connect(here, "one");
        one.subscribe(SHARED, 1);
        TestClient two = connect(there, "two");
        two.send(subscribe(1, SHARED, 1));
        gateways.run();
        one.drop();
        here.store("a", "first", 1);
        gateways.run();
        assertThat(two.payloads()).containsExactly("first");

        CompletionStage<Void> closed = here.closeGroups();
        here.store("a", "second", 1);
        gateways.run();
        assertThat(closed).isNotDone();
        if (acknowledges) {
            two.send(Bytes.pubAck(1));
            gateways.run();
        }
        for (int i = 0; i < (acknowledges ? 1 : 100); i++) {
            here.pass(Duration.ofMillis(20));
        }
        assertThat(closed).isCompleted();
        gateways.pass(3);

        assertThat(two.payloads()).containsExactly("second");
    }

    @Test
    void takesTheGroupOfAGatewayThatHasLostItsLease() {
        connect(here, "one").subscribe(SHARED, 1);
        TestClient two = connect(there, "two");
        two.send(subscribe(1, SHARED, 1));
        gateways.run();
        assertThat(two.received()).containsExactly("SUBACK 1 [1]");
        fakes.metadata.takenForDead();
        gateways.run();
        gateways.pass(3);
        assertThat(here.groups()).isEmpty();
        assertThat(there.groups()).hasSize(1);
        there.store("a", "m", 1);
        gateways.run();
        assertThat(two.received()).containsExactly("PUBLISH q1 id=1 a m");
    }
}
