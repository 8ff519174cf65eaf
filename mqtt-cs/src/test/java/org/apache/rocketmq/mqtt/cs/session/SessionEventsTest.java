// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.unsubscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Change;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.DeadLetter;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Granted;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.NotSubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Subscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Successor;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Unsubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SessionEventsTest {

    private static final ClientId C = new ClientId("c");
    private static final Duration RETRY = Duration.ofSeconds(10);

    private final List<ClientEvent> events = new ArrayList<>();
    private final List<String> started = new ArrayList<>();
    private boolean areUsed = true;
    private boolean areSubscriptionsUsed = true;
    private final FakePorts fakes = new FakePorts();
    private final InMemoryCluster.Member there = fakes.cluster.join("there");
    private final TestGateway here = gateway();

    private TestGateway gateway() {
        fakes.events = new ClientEvents() {
            @Override
            public boolean areUsed() {
                return areUsed;
            }

            @Override
            public boolean areSubscriptionsUsed() {
                return areSubscriptionsUsed;
            }

            @Override
            public void add(ClientEvent event) {
                events.add(event);
            }

            @Override
            public void notSubscribed(ClientEvent event) {
                events.add(event);
            }

            @Override
            public void subscriptionStarted(ClientId client, boolean isStored, TopicFilter filter, StartPoint from) {
                started.add(client + " " + isStored + " " + filter);
            }

            @Override
            public void subscriptionEnded(ClientId client, boolean isStored, TopicFilter filter) {
                started.add(client + " " + isStored + " ended " + filter);
            }

            @Override
            public void subscriptionChanged(ClientId client, boolean isStored, TopicFilter filter) {
                started.add(client + " changed " + filter);
            }

            @Override
            public void sessionStarted(ClientId client, StartPoint from) {
                started.add(client + " session");
            }
        };
        return new TestGateway(fakes, TestSettings.defaults().with(settings -> {
            settings.retryAfter = RETRY;
            settings.maxAttempts = 1;
        }));
    }

    @AfterEach
    void releasesAllResources() {
        here.close();
    }

    private List<Change> changes() {
        return events.stream().map(ClientEvent::change).toList();
    }

    private TestClient connectFrom(String address) {
        TestClient client = here.open(address);
        client.send(connect("c"));
        assertThat(client.received()).containsExactly("CONNACK 0");
        return client;
    }

    @Test
    void reportsWhatAClientDoesInOrder() {
        TestClient client = connectFrom("192.0.2.1");
        client.send(subscribe(1, "a/+", 1));
        client.send(unsubscribe(2, "a/+"));
        client.send(unsubscribe(3, "never/subscribed"));
        client.send(disconnect());
        Connected connected = (Connected) changes().get(0);
        assertThat(connected.connection().address()).isEqualTo("192.0.2.1");
        assertThat(connected.connection().user()).isEqualTo("somebody");
        assertThat(connected.connection().protocol()).isEqualTo("3.1.1");
        assertThat(changes())
                .containsExactly(
                        connected,
                        new Subscribed(
                                List.of(new Granted(
                                        new TopicFilter("a/+"), Qos.AT_LEAST_ONCE, SubscriptionOptions.NONE)),
                                "somebody"),
                        new Unsubscribed(List.of(new TopicFilter("a/+")), "somebody"),
                        new Disconnected(connected.connection(), "disconnect", "", null));
        assertThat(events).allMatch(event -> event.client().equals(C));
        assertThat(events.stream().map(ClientEvent::epoch).distinct()).hasSize(1);
        assertThat(events.stream().map(ClientEvent::sequence)).isSorted().doesNotHaveDuplicates();
    }

    private List<String> kinds() {
        return changes().stream().map(each -> each.getClass().getSimpleName()).toList();
    }

    private TestClient connectStored() {
        TestClient client = here.open();
        client.send(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c")));
        return client;
    }

    @Test
    void keepsTheOrderOfPacketsThatAreSentBackToBack() {
        TestClient client = connectFrom("192.0.2.1");
        fakes.routeAdds.shut();
        client.send(subscribe(1, "a/+", 1), unsubscribe(2, "a/+"), subscribe(3, "a/+", 0));
        fakes.routeAdds.open();
        here.run();

        assertThat(kinds()).containsExactly("Connected", "Subscribed", "Unsubscribed", "Subscribed");
        assertThat(changes())
                .last()
                .isEqualTo(new Subscribed(
                        List.of(new Granted(new TopicFilter("a/+"), Qos.AT_MOST_ONCE, SubscriptionOptions.NONE)),
                        "somebody"));
    }

    @Test
    void reportsAStoredSubscriptionBeforeTheEndOfItsConnection() {
        TestClient client = connectStored();
        fakes.writes.shut();
        client.send(subscribe(1, "a/+", 1));
        client.drop();
        fakes.writes.open();
        here.run();

        assertThat(kinds()).containsExactly("Connected", "Subscribed", "Disconnected");
        assertThat(started).containsExactly("c session", "c true a/+");
    }

    @Test
    void aChangeOfTheSessionByAnOperatorIsNoTakeover() {
        connectStored();
        CompletionStage<Void> deleted = here.operations().forget(C);
        here.run();

        assertThat(deleted).isCompleted();
        Disconnected change = (Disconnected) changes().get(1);
        assertThat(change.reason()).isEqualTo("session_changed");
        assertThat(change.successor()).isNull();
        assertThat(here.count("mqtt_disconnects", "reason", "taken_over")).isZero();
    }

    @Test
    void reportsTheStartAndTheEndOfASubscriptionOnce() {
        TestClient client = connectFrom("192.0.2.1");
        client.send(subscribe(1, "a/+", 1));
        client.send(subscribe(2, "a/+", 0));
        client.send(unsubscribe(3, "a/+"), unsubscribe(4, "never/subscribed"));
        assertThat(started).containsExactly("c false a/+", "c changed a/+", "c false ended a/+");
    }

    @Test
    void reportsTheStartOfAStoredSessionOnce() {
        for (int i = 0; i < 2; i++) {
            TestClient client = here.open();
            client.send(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("stored")));
            client.send(subscribe(1, "a/+", 1));
            client.drop();
        }
        assertThat(started).containsExactly("stored session", "stored true a/+");
    }

    @Test
    void reportsASubscriptionThatFailed() {
        TestClient client = connectFrom("192.0.2.1");
        events.clear();
        fakes.routeAdds.shut();
        client.send(subscribe(1, "a/+", 1));
        fakes.routeAdds.refuse(0);
        here.run();
        assertThat(changes()).containsExactly(new NotSubscribed(new TopicFilter("a/+")));
        assertThat(here.count("mqtt_discard", "reason", "subscription_failed")).isEqualTo(1);
    }

    @Test
    void namesBothAddressesAfterATakeover() {
        connectFrom("192.0.2.1");
        connectFrom("192.0.2.2");
        assertThat(changes()).hasSize(3);
        ClientEvent ended = events.get(1);
        Disconnected change = (Disconnected) ended.change();
        assertThat(change.reason()).isEqualTo("taken_over");
        assertThat(change.connection().address()).isEqualTo("192.0.2.1");
        assertThat(change.successor()).isEqualTo(new Successor("here", "192.0.2.2"));
        assertThat(events.get(2).epoch()).isGreaterThan(ended.epoch());
    }

    private void takeOverFromThere() {
        var _ = there.ask("here", Service.TAKEOVER, Takeovers.encode(new Claim(C, Long.MAX_VALUE)));
        here.run();
        here.pass(Duration.ofSeconds(1));
        fakes.metadata.nodeDied(); // forgets the claim, which only the other node could release
    }

    @Test
    void asksTheOtherGatewayForTheAddressOfTheNewConnection() {
        there.serve(
                Service.CLIENT_ADDRESS,
                (node, request) -> CompletableFuture.completedStage(
                        Payload.ofUtf8(request.utf8().equals("c") ? "192.0.2.9" : "")));
        connectFrom("192.0.2.1");
        takeOverFromThere();
        assertThat(((Disconnected) changes().get(1)).successor()).isEqualTo(new Successor("there", "192.0.2.9"));
    }

    @Test
    void reportsATakeoverWithoutTheAddressIfTheOtherGatewayDoesNotTellIt() {
        connectFrom("192.0.2.1");
        takeOverFromThere();
        assertThat(((Disconnected) changes().get(1)).successor()).isEqualTo(new Successor("there", ""));
    }

    @Test
    void tellsOtherGatewaysTheAddressesOfItsClients() {
        connectFrom("192.0.2.1");
        assertThat(there.ask("here", Service.CLIENT_ADDRESS, Payload.ofUtf8("c"))
                        .toCompletableFuture()
                        .join()
                        .utf8())
                .isEqualTo("192.0.2.1");
        assertThat(there.ask("here", Service.CLIENT_ADDRESS, Payload.ofUtf8("x"))
                        .toCompletableFuture()
                        .join()
                        .utf8())
                .isEmpty();
    }

    @Test
    void reportsDeadLetters() {
        TestClient client = connectFrom("192.0.2.1");
        client.subscribe("a", 1);
        here.store("a", "m", 1);
        here.pass(RETRY);
        client.send(pingReq());
        here.pass(RETRY);
        client.send(pingReq());
        here.pass(RETRY);
        assertThat(changes())
                .last()
                .isEqualTo(new DeadLetter(new TopicName("a"), Qos.AT_LEAST_ONCE, "not acknowledged, sent 1 times"));
        assertThat(events.get(2).epoch()).isEqualTo(events.get(0).epoch());
    }

    @Test
    void reportsNothingWhileEventsAreNotUsed() {
        areUsed = false;
        areSubscriptionsUsed = false;
        TestClient client = connectFrom("192.0.2.1");
        client.subscribe("a", 1);
        client.send(disconnect());
        assertThat(events).isEmpty();
    }

    @Test
    void reportsNoSubscriptionsWhileTheyAreNotUsed() {
        areSubscriptionsUsed = false;
        TestClient client = connectFrom("192.0.2.1");
        client.subscribe("a", 1);
        client.send(disconnect());
        assertThat(changes()).hasSize(2).noneMatch(Subscribed.class::isInstance);
    }

    @Test
    void reportsNoClientThatIsRefused() {
        fakes.authenticator = credentials ->
                CompletableFuture.completedStage(new Authenticator.Refused(Authenticator.Cause.BAD_CREDENTIALS));
        here.open().send(connect("c"));
        assertThat(events).isEmpty();
    }
}
