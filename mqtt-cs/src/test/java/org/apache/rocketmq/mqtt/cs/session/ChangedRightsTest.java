// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.LoginCheck;
import org.apache.rocketmq.mqtt.common.internal.access.LoginCheck.Standing;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.DenyingAuthorizer;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.RulesChanged;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Changes of users and rules at moments that a test with sockets cannot choose. */
final class ChangedRightsTest {

    private final FakePorts fakes = new FakePorts();
    private final DenyingAuthorizer rules = new DenyingAuthorizer();
    private final Users users = new Users();
    private final TestGateway gateway = gateway();

    private static final class Users implements Authenticator, LoginCheck {
        LoginRules rules = LoginRules.NONE;
        CompletionStage<Standing> standing = CompletableFuture.completedStage(Standing.VALID);

        private Accepted login() {
            return new Accepted("user", null, null, rules, 7);
        }

        @Override
        public CompletionStage<Verdict> authenticate(Credentials credentials) {
            return CompletableFuture.completedStage(login());
        }

        @Override
        public Exchange begin(String method, Credentials credentials) {
            return data -> CompletableFuture.completedStage(new Done(login(), null));
        }

        @Override
        public CompletionStage<Standing> standingOf(Person person) {
            return standing;
        }
    }

    private TestGateway gateway() {
        Ports usual = fakes.ports();
        return new TestGateway(
                fakes,
                new Ports(
                        usual.store(),
                        usual.queues(),
                        usual.routes(),
                        usual.sessions(),
                        usual.wills(),
                        usual.retained(),
                        usual.retainedOrder(),
                        usual.retries(),
                        users,
                        rules,
                        usual.memory(),
                        usual.meters(),
                        usual.peers(),
                        usual.nodes(),
                        usual.pauses(),
                        usual.events(),
                        usual.tracer()),
                TestSettings.defaults());
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    @Test
    void endsALoginWhoseUserIsRemovedBeforeItsSessionBegins() {
        fakes.claims.shut();
        TestClient client = gateway.open();
        client.send(Bytes.connectWithWill("c", "will", "gone"));
        users.standing = CompletableFuture.completedStage(Standing.REMOVED);
        gateway.accessChanges().usersChanged(name -> false); // as if its search had ended before the claim
        fakes.claims.open();
        gateway.run();
        assertThat(client.isOpen()).isFalse();
        assertThat(fakes.store.appended()).isEmpty();
    }

    @Test
    void endsAConnectionWhosePasswordHasChangedDuringItsMoveAndPublishesItsWill() {
        TestClient client = gateway.openAtFront();
        client.send(Bytes.connectWithWill("c", "will", "gone"));
        users.standing = CompletableFuture.completedStage(Standing.CHANGED);
        client.move(gateway);
        assertThat(client.isOpen()).isFalse();
        assertThat(fakes.store.appended()).hasSize(1);
    }

    @Test
    void aWillWaitsWhileTheUsersCannotBeRead() {
        TestClient client = gateway.connect(Bytes.connectWithWill("c", "will", "gone"));
        users.standing =
                CompletableFuture.failedStage(new GatewayException(GatewayException.Category.RETRY, "no leader"));
        client.drop();
        assertThat(fakes.store.appended()).isEmpty();
        users.standing = CompletableFuture.completedStage(Standing.VALID);
        gateway.pass(Duration.ofSeconds(1));
        assertThat(fakes.store.appended()).hasSize(1);
    }

    @Test
    void theRulesOfARenewedLoginEndSubscriptionsAndMoveWithTheConnection() {
        TestClient client = gateway.openAtFront();
        client.send(Bytes5.connect("c", Bytes5.authenticationMethod("m")), Bytes5.subscribe(1, "a", 0));
        users.rules = LoginRules.of("deny both topic=a");
        client.send(Bytes5.auth(0x19, Bytes5.authenticationMethod("m")));
        assertThat(gateway.gauge("mqtt_subscriptions")).isZero();
        client.move(gateway);
        client.send(Bytes5.publish("a", "denied"), Bytes5.publish("b", "allowed"));
        assertThat(fakes.store.appended())
                .extracting(each -> each.payload().utf8())
                .containsExactly("allowed");
    }

    @Test
    void releasesThePacketIdOfADeniedMessageOfQos2() {
        byte[] connect = Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c"));
        TestClient client = gateway.connect(connect);
        client.subscribe("a", 2);
        gateway.store("a", "denied", 2);
        gateway.store("a/p2p/c", "direct", 1);
        client.drop();
        rules.closed.addAll(List.of("a", "a/p2p/c"));
        TestClient again = gateway.open();
        again.send(connect);
        assertThat(again.received())
                .containsExactlyInAnyOrder("CONNACK 0 present", "PUBREL 1", "PUBLISH q1 id=2 dup a/p2p/c direct");
    }

    @Test
    void repeatsAMessageOfAFilterThatIsAllowedOnlyAsAWhole() {
        byte[] connect = Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c"));
        rules.closed.add("a/b");
        TestClient client = gateway.connect(connect);
        client.subscribe("a/#", 1);
        gateway.store("a/b", "m", 1);
        client.drop();
        TestClient again = gateway.open();
        again.send(connect);
        assertThat(again.received()).containsExactly("CONNACK 0 present", "PUBLISH q1 id=1 dup a/b m");
    }

    @Test
    void dropsTheCopyInTheRetryQueue() {
        TestClient client = gateway.connect("c");
        client.subscribe("a", 1);
        gateway.store("a", "skipped", 1);
        gateway.store("a", "later", 1);
        client.send(Bytes.pubAck(2));
        for (int i = 0; i < 100 && gateway.count("mqtt_set_aside") == 0; i++) {
            client.send(Bytes.pingReq());
            gateway.pass(Duration.ofSeconds(10));
        }
        assertThat(gateway.count("mqtt_set_aside")).isEqualTo(1);
        client.ignore();
        rules.closed.add("a");
        client.fire(RulesChanged.EVENT);
        gateway.pass(Duration.ofMinutes(2));
        assertThat(client.received()).isEmpty();
        assertThat(gateway.count("mqtt_discard", "reason", "no_longer_allowed")).isEqualTo(1);
    }

    @Test
    void aPartialSubscriptionStaysRestrictedAfterAMove() {
        users.rules = LoginRules.of("allow both topic=d/%c\nallow partial\ndeny both");
        TestClient client = gateway.openAtFront();
        client.send(Bytes.connect("MQTT", 4, 2, 0, Bytes.text("c")), Bytes.subscribe(1, "#", 1));
        client.move(gateway);
        client.ignore();

        for (int i = 0; i < 200; i++) {
            gateway.store("d/other", "m", i % 3);
        }
        gateway.store("d/c", "m", 1);

        assertThat(client.received()).containsExactly("PUBLISH q1 id=1 d/c m");
        assertThat(gateway.count("mqtt_withheld")).isEqualTo(200);
    }

    @Test
    void aHigherQosRestrictsASubscriptionAndDoesNotRaiseThatOfAnother() {
        users.rules = LoginRules.of("allow both qos<=0\nallow both topic=c\nallow partial\ndeny both");
        TestClient client = gateway.connect("c");
        client.subscribe("a", 0);
        client.subscribe("#", 0);
        client.subscribe("#", 1);

        gateway.store("b", "m", 1);
        gateway.store("a", "m", 1);

        assertThat(client.received()).singleElement().asString().endsWith("a m").doesNotContain("q1");
    }

    @Test
    void theNextGatewayEndsASubscriptionThatIsForbiddenDuringTheParking() {
        TestClient client = gateway.openAtFront();
        client.send(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c")), Bytes.subscribe(1, "a", 1));
        fakes.releases.shut();
        client.fire(MoveRequest.REQUIRED);

        rules.closed.add("a");
        client.fire(RulesChanged.EVENT);
        assertThat(gateway.gauge("mqtt_subscriptions")).isOne();
        fakes.releases.open();
        gateway.run();
        client.arriveAt(gateway);

        assertThat(gateway.gauge("mqtt_subscriptions")).isZero();
    }
}
