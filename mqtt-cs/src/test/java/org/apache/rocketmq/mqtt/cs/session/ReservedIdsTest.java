// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.UserNames;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.access.RuleAuthorizer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logins use the client id car17, which is the name of a user. */
final class ReservedIdsTest {

    private static final String ID = "car17";
    private static final String OWN_TOPICS = "allow both user=admin;allow both topic=demo/%u/#";
    private static final String ACCEPTED = "CONNACK 0";
    private static final String RESUMED = "CONNACK 0 present";
    private static final String REFUSED = "CONNACK 5";

    private final Users users = new Users();
    private final FakePorts fakes = new FakePorts();
    private @Nullable TestGateway gateway;

    /** Accepts each name. The user "bound" has credentials for its client id, and "token" has rules. */
    private static final class Users implements Authenticator, UserNames {
        final Set<String> names = new HashSet<>(Set.of(ID));
        CompletableFuture<Void> read = CompletableFuture.completedFuture(null);

        @Override
        public CompletionStage<Verdict> authenticate(Credentials credentials) {
            String user = Objects.requireNonNull(credentials.username());
            return CompletableFuture.completedStage(new Accepted(
                    user,
                    user.equals("bound") ? credentials.client() : null,
                    null,
                    user.equals("token") ? LoginRules.of("allow both topic=news/#\ndeny both") : LoginRules.NONE));
        }

        @Override
        public CompletionStage<Optional<String>> findUser(Tenant tenant, String name) {
            return read.thenApply(_ -> Optional.of(name).filter(names::contains));
        }
    }

    private void start(String rules) {
        RuleAuthorizer authorizer = RuleAuthorizer.open(null, rules.isEmpty(), new CountingMeters());
        authorizer.useStored(rules.replace(';', '\n'));
        start(authorizer);
    }

    private void start(Authorizer authorizer) {
        fakes.authenticator = users;
        fakes.authorizer = authorizer;
        gateway = new TestGateway(fakes, TestSettings.defaults());
    }

    private TestGateway gateway() {
        return Objects.requireNonNull(gateway);
    }

    @AfterEach
    void close() {
        gateway().close();
    }

    private static byte[] clean(String user) {
        return Bytes.connectAs(ID, user, "password");
    }

    private static byte[] stored(String user) {
        return Bytes.connect("MQTT", 4, 0xC0, 0, Bytes.text(ID), Bytes.text(user), Bytes.text("password"));
    }

    private List<String> answer(byte[] connect) {
        TestClient client = gateway().open();
        client.send(connect);
        return client.received();
    }

    @ParameterizedTest
    @CsvSource({
        OWN_TOPICS + ", car18, false",
        OWN_TOPICS + ", car17, true",
        OWN_TOPICS + ", admin, true",
        OWN_TOPICS + ", bound, true",
        "allow publish topic=up/%u, car18, false",
        "allow both topic=demo/%c/#;allow subscribe user=car17 topic=keys, car18, false",
        "deny both user=car18 topic=keys;allow both, car18, false",
        "allow both topic=demo/%c/#, car18, false",
        "allow both user=admin;allow both topic=demo/%c/#, admin, true",
        "allow both topic=demo/#, car18, true",
        "'', car18, true",
        "'', token, false"
    })
    void anUnusedIdNeedsTheRightsOfItsUser(String rules, String user, boolean isAccepted) {
        start(rules);

        assertThat(answer(stored(user))).containsExactly(isAccepted ? ACCEPTED : REFUSED);
        assertThat(answer(clean(user))).containsExactly(isAccepted ? ACCEPTED : REFUSED);
    }

    @Test
    void aConnectedSessionUnderAnyIdNeedsTheRightsOfItsHolder() {
        start(OWN_TOPICS);
        users.names.clear();
        TestClient device = gateway().connect(clean("alice"));

        assertThat(answer(clean("bob"))).containsExactly(REFUSED);
        assertThat(device.isOpen()).isTrue();
        assertThat(answer(clean("alice"))).containsExactly(ACCEPTED);
    }

    @Test
    void anIdThatNamesNoUserIsFree() {
        start(OWN_TOPICS);
        users.names.clear();

        assertThat(answer(clean("car18"))).containsExactly(ACCEPTED);
    }

    @ParameterizedTest
    @CsvSource({"car17", "admin"})
    void aCleanSessionWithoutSubscriptionsIsNotTakenOver(String holder) {
        start(OWN_TOPICS);
        TestClient device = gateway().connect(clean(holder));

        assertThat(answer(clean("car18"))).containsExactly(REFUSED);
        assertThat(device.isOpen()).isTrue();
    }

    @Test
    void aSessionOfTheUserIsSafeDuringAnUpgrade() {
        start(OWN_TOPICS);
        fakes.cluster.join("older", Set.of(Feature.FORMAT_6));
        TestClient device = gateway().connect(clean(ID));

        assertThat(answer(clean("car18"))).containsExactly(REFUSED);
        assertThat(device.isOpen()).isTrue();
    }

    @Test
    void aSessionThatIsOlderThanTheUserStaysWithItsHolder() {
        start("allow both user=car* topic=demo/%u/#;allow both user=fleet* topic=fleet/#");
        users.names.clear();
        TestClient device = gateway().connect(stored("fleet1"));
        device.send(Bytes.subscribe(1, "fleet/news", 1));
        device.drop();
        users.names.add(ID);

        assertThat(answer(stored(ID))).as("the name grants nothing").containsExactly(REFUSED);
        assertThat(answer(stored("car18"))).containsExactly(REFUSED);
        assertThat(answer(stored("fleet1"))).containsExactly(RESUMED);
        assertThat(answer(stored("fleet2"))).containsExactly(RESUMED);
    }

    /** The logins come from 192.0.2.1. */
    @ParameterizedTest
    @CsvSource({
        "allow both address=10.0.0.0/8 topic=demo/%u/#, false",
        "allow both address=2001:db8::/32 topic=demo/%u/#, false",
        "deny both address=10.0.0.0/16;allow both address=10.0.0.0/8 topic=demo/%u/#, false",
        "deny both address=192.0.2.0/24;allow both topic=demo/%u/#, false",
        "allow both address=127.0.0.1;allow both topic=demo/#, true",
        "allow both user=car18 address=192.0.2.0/24;allow both topic=demo/%u/#, true"
    })
    void comparesTheRightsAtEachAddress(String rules, boolean isAccepted) {
        start(rules);

        assertThat(answer(clean("car18"))).containsExactly(isAccepted ? ACCEPTED : REFUSED);
    }

    @Test
    void withAPluginTheIdNeedsTheRightToAllTopics() {
        start(new Authorizer() {
            @Override
            public boolean mayPublish(Person client, TopicName topic, Qos qos, boolean retain) {
                return client.user().equals("admin") || topic.value().startsWith(client.user());
            }

            @Override
            public boolean maySubscribe(Person client, TopicFilter filter, Qos qos) {
                return client.user().equals("admin") || filter.value().startsWith(client.user());
            }
        });

        assertThat(answer(clean("car18"))).containsExactly(REFUSED);
        assertThat(answer(clean(ID))).containsExactly(ACCEPTED);
        assertThat(answer(clean("admin"))).containsExactly(ACCEPTED);
    }

    @Test
    void refusesOtherUsersWhileTheUsersCannotBeRead() {
        start(OWN_TOPICS);
        users.read = CompletableFuture.failedFuture(new GatewayException(GatewayException.Category.RETRY, "no leader"));

        assertThat(answer(clean("car18"))).containsExactly("CONNACK 3");
        assertThat(answer(clean(ID))).as("its own name needs no lookup").containsExactly(ACCEPTED);
    }

    @Test
    void aClientThatLeavesWhileTheUsersAreReadTakesNothingOver() {
        start(OWN_TOPICS);
        TestClient device = gateway().connect(clean(ID));
        users.read = new CompletableFuture<>();
        TestClient client = gateway().open();
        client.send(clean("admin"));
        client.drop();

        users.read.complete(null);
        gateway().run();

        assertThat(device.isOpen()).isTrue();
    }
}
