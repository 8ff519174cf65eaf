// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.LoginCheck.Standing;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry.State;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.internal.port.TrafficObserver;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Continue;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Done;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Exchange;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits.Ban;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Hmac;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which tenant a connection gets. The file has anna and legacy, and the tenants acme and beta each have another anna. */
final class TenantLoginTest {
    private static final Tenant ACME = new Tenant("acme");
    private static final Tenant BETA = new Tenant("beta");
    private static final String COMMON = hash("common");
    private static final String OF_ACME = hash("of-acme");
    private static final String OF_BETA = hash("of-beta");

    private final MemoryAccessStore store = new MemoryAccessStore();
    private final AccessFeed feed = store.newFeed();
    private final Tenants tenants = Tenants.of(feed);
    private final FakePorts fakes = new FakePorts();
    private final AuthenticatorChain chain = TestChains.empty(fakes.meters);
    private final List<RefusedConnection> refused = new ArrayList<>();
    private final List<Predicate<String>> changes = new ArrayList<>();
    private final TestGateway gateway = gateway();
    private String subscriber = "";

    private static String hash(String password) {
        return PasswordHash.ofScram(Host.system(), Bytes.utf8(password)).text();
    }

    private TestGateway gateway() {
        fakes.tenants = tenants;
        // waits for the hash, so that the session stays on the thread of the test
        fakes.authenticator =
                credentials -> CompletableFuture.completedStage(TestCredentials.verdict(chain, credentials));
        fakes.authorizer = new Authorizer() {
            @Override
            public boolean mayPublish(Person client, TopicName topic, Qos qos, boolean retain) {
                return true;
            }

            @Override
            public boolean maySubscribe(Person client, TopicFilter filter, Qos qos) {
                subscriber = client.client().value() + " " + client.user();
                return false;
            }
        };
        ConnectionLimits usual = TestSettings.CONNECTION_LIMITS;
        Ban flapping = new Ban(3, Duration.ofMinutes(1), Duration.ofMinutes(1));
        return new TestGateway(
                fakes,
                TestSettings.defaults()
                        .with(s -> s.connectionLimits =
                                new ConnectionLimits(0, 0, usual.perAddress(), flapping, usual.failures())));
    }

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        Path file = Files.write(folder.resolve("users"), List.of("anna:" + COMMON, "legacy:" + COMMON));
        FileAuthenticator.Settings settings = new FileAuthenticator.Settings(file, 1, "");
        StoredUsers stored = StoredUsers.of(feed, tenants, changes::add);
        chain.then("hmac", new HmacAuthenticator("devices", "key"), true)
                .then(
                        "file",
                        new FileAuthenticator(
                                Host.system(), settings, stored, true, new ManualScheduler(), fakes.meters),
                        true);
        set(ACME, State.ACTIVE, 1);
        set(BETA, State.ACTIVE, 1);
        storeUser(ACME.qualify("anna"), OF_ACME);
        storeUser(BETA.qualify("anna"), OF_BETA);
        gateway.observe(new TrafficObserver() {
            @Override
            public void refused(RefusedConnection connection) {
                refused.add(connection);
            }

            @Override
            public void published(TopicName topic, ClientId publisher) {}
        });
    }

    @AfterEach
    void close() {
        chain.close();
        gateway.close();
    }

    private void set(Tenant tenant, State state, long createdAt) {
        TenantEntry next = new TenantEntry(tenant, state, createdAt, List.of(tenant + ".example"));
        assertThat(tenants.replace(tenant, tenants.find(tenant), next)).isCompletedWithValue(true);
    }

    private void storeUser(String name, String hash) {
        assertThat(store.write(AccessStore.USERS, List.of(new AccessStore.Edit(name, hash))))
                .isCompletedWithValue(true);
    }

    private TestClient at(String listener, String serverName) {
        ConnectionOrigin origin = new ConnectionOrigin("192.0.2.1", null, serverName, new Tenant(listener));
        return gateway.open((pipeline, mqtt) -> origin.put(pipeline.channel()));
    }

    /** The qualified names of the accepted client, or the reason and the client of the refusal. */
    private String outcome(TestClient client, byte[] connect) {
        refused.clear();
        client.send(connect);
        List<String> received = client.received();
        if (!refused.isEmpty()) {
            assertThat(client.isOpen()).isFalse();
            return refused.get(0).reason().tag() + " " + refused.get(0).client();
        }
        assertThat(received).containsExactly("CONNACK 0");
        client.send(Bytes.subscribe(1, "who", 0));
        assertThat(client.received()).containsExactly("SUBACK 1 [128]");
        return subscriber;
    }

    private String login(String listener, String user, String password) {
        return outcome(at(listener, ""), Bytes.connectAs("c", user, password));
    }

    private Person person(Tenant entrance, String user, String password) {
        Credentials shown = new Credentials(new ClientId("c"), user, Payload.ofUtf8(password), "", null, entrance);
        return ((Accepted) TestCredentials.verdict(chain, shown)).person(shown.client(), "");
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', anna, common, c anna",
        "'', '', acme:anna, of-acme, $tenant:acme/c $tenant:acme/anna",
        "acme, '', anna, of-acme, $tenant:acme/c $tenant:acme/anna",
        "acme, '', acme:anna, of-acme, $tenant:acme/c $tenant:acme/anna",
        "'', BETA.example, anna, of-beta, $tenant:beta/c $tenant:beta/anna",
        "'', other.example, anna, common, c anna",
        "'', '', anna, of-acme, wrong_password c",
        "'', '', acme:anna, common, wrong_password $tenant:acme/c",
        "acme, '', anna, common, wrong_password $tenant:acme/c",
        "acme, '', legacy, common, wrong_tenant $tenant:acme/c",
        "'', acme.example, legacy, common, wrong_tenant $tenant:acme/c",
        "acme, '', beta:anna, of-beta, wrong_tenant $tenant:acme/c",
        "acme, beta.example, anna, of-acme, wrong_tenant $tenant:acme/c",
        "gone, '', anna, common, unknown_tenant c",
        "'', '', gone:anna, common, unknown_user c",
        "'', '', $tenant:acme/anna, of-acme, protocol_error c"
    })
    void theLoginNamesTheTenantAndTheEntranceMustAgree(
            String listener, String serverName, String user, String password, String expected) {
        assertThat(outcome(at(listener, serverName), Bytes.connectAs("c", user, password)))
                .isEqualTo(expected);
    }

    @Test
    void theCommonKeyOpensNoTenant() {
        String password =
                Base64.getEncoder().encodeToString(new Hmac("HmacSHA1", Bytes.utf8("key")).of(Bytes.utf8("c")));

        assertThat(login("acme", "devices", password)).isEqualTo("wrong_tenant $tenant:acme/c");
        assertThat(login("", "devices", password)).isEqualTo("c devices");
    }

    @Test
    void refusesAFileWithTheLoginOfATenantsUser(@TempDir Path folder) throws IOException {
        Path file = Files.write(folder.resolve("users"), List.of("other:anna:" + COMMON, "acme:anna:" + COMMON));
        StoredUsers stored = StoredUsers.of(feed, tenants, changes::add);

        assertThatThrownBy(() -> new FileAuthenticator(
                        Host.system(),
                        new FileAuthenticator.Settings(file, 1, ""),
                        stored,
                        true,
                        new ManualScheduler(),
                        fakes.meters))
                .hasMessageContaining("acme:anna is the login of a user of the tenant acme");
    }

    @Test
    void aDefaultUserKeepsANameWithAColon() {
        storeUser("acme:anna", COMMON);

        assertThat(login("", "acme:anna", "common")).isEqualTo("c acme:anna");
        assertThat(login("acme", "acme:anna", "of-acme")).isEqualTo("$tenant:acme/c $tenant:acme/anna");
    }

    @Test
    void anAssignedUserIsInItsTenantAtEveryEntranceButNotInALaterOneOfThatName() {
        Person before = person(Tenant.DEFAULT, "legacy", "common");
        changes.clear();
        assertThat(tenants.assignments().assign("legacy", ACME)).isCompleted();
        Person assigned = person(Tenant.DEFAULT, "legacy", "common");

        assertThat(changes).singleElement().matches(names -> names.test(before.user()) && names.test(assigned.user()));
        assertThat(tenants.assignments().assignedTo(ACME)).containsExactly("legacy");
        assertThat(login("", "legacy", "common")).isEqualTo("$tenant:acme/c $tenant:acme/legacy");
        assertThat(login("acme", "legacy", "common")).isEqualTo("$tenant:acme/c $tenant:acme/legacy");
        assertThat(login("", "legacy", "wrong")).isEqualTo("wrong_password $tenant:acme/c");
        assertThat(login("beta", "legacy", "common")).isEqualTo("wrong_tenant $tenant:beta/c");
        assertThat(chain.standingOf(before)).isCompletedWithValue(Standing.REMOVED);
        assertThat(chain.standingOf(assigned)).isCompletedWithValue(Standing.VALID);

        set(ACME, State.ACTIVE, 2);
        assertThat(login("", "legacy", "common")).isEqualTo("unknown_user c");
        assertThat(tenants.assignments().assign("legacy", Tenant.DEFAULT)).isCompleted();
        assertThat(login("", "legacy", "common")).isEqualTo("c legacy");
        assertThat(tenants.assignments().assign("legacy", new Tenant("gone"))).isCompletedExceptionally();
    }

    @Test
    void theRemovalOfAUserEndsOnlyTheLoginsOfItsTenant() {
        Person ofAcme = person(ACME, "anna", "of-acme");
        storeUser(ACME.qualify("anna"), AccessStore.REVOKED);

        assertThat(chain.standingOf(ofAcme)).isCompletedWithValue(Standing.REMOVED);
        assertThat(chain.standingOf(person(BETA, "anna", "of-beta"))).isCompletedWithValue(Standing.VALID);
        assertThat(chain.standingOf(person(Tenant.DEFAULT, "anna", "common"))).isCompletedWithValue(Standing.VALID);
    }

    private Verdict scram(Tenant entrance, String user) {
        ScramClient client = new ScramClient(user, "of-acme");
        Exchange exchange = Objects.requireNonNull(
                chain.begin("SCRAM-SHA-256", new Credentials(new ClientId("c"), null, null, "", null, entrance)));
        Continue more = (Continue) exchange.next(Payload.ofUtf8(client.first()))
                .toCompletableFuture()
                .join();
        Payload last = Payload.ofUtf8(client.last(more.data().utf8()));
        return ((Done) exchange.next(last).toCompletableFuture().join()).verdict();
    }

    @Test
    void scramFindsTheSameUsers() {
        assertThat(List.of(scram(ACME, "anna"), scram(Tenant.DEFAULT, "acme:anna")))
                .allSatisfy(verdict ->
                        assertThat(verdict).extracting("user", "tenant").containsExactly("anna", ACME));
        assertThat(scram(Tenant.DEFAULT, "$tenant:acme/anna")).isEqualTo(TestCredentials.BAD);
    }

    @Test
    void theEntranceDecidesForAnonymousClients() {
        fakes.authenticator = new AnonymousAuthenticator();

        assertThat(outcome(at("acme", ""), Bytes.connect("c"))).isEqualTo("$tenant:acme/c $tenant:acme/");
        assertThat(outcome(at("", "beta.example"), Bytes.connect("c"))).isEqualTo("$tenant:beta/c $tenant:beta/");
        assertThat(outcome(at("", ""), Bytes.connect("c"))).isEqualTo("c ");
        assertThat(gateway.present()).isEqualTo(3);
    }

    @Test
    void refusesQualifiedNamesOfClientsAndAuthenticators() {
        fakes.authenticator = new AnonymousAuthenticator();
        assertThat(outcome(at("", ""), Bytes.connect("$tenant:acme/c"))).isEqualTo("protocol_error $tenant?acme/c");
        assertThat(outcome(at("", ""), Bytes.connectWithWill("c", "$tenant:acme/t", "")))
                .isEqualTo("will_denied c");
        assertThat(outcome(at("acme", ""), Bytes.connectWithWill("c", "$tenant:acme/t", "")))
                .isEqualTo("will_denied $tenant:acme/c");

        for (Accepted login :
                List.of(new Accepted("$tenant:acme/anna"), new Accepted("", new ClientId("$tenant:acme/c"), null))) {
            fakes.authenticator = credentials -> CompletableFuture.completedStage(login);
            assertThat(outcome(at("", ""), Bytes.connect("c"))).isEqualTo("not_authorized c");
        }
    }

    @Test
    void aWillIsPublishedInItsTenant() {
        fakes.authenticator = new AnonymousAuthenticator();
        TestClient client = at("acme", "");
        assertThat(outcome(client, Bytes.connectWithWill("c", "gone", ""))).startsWith("$tenant:acme/c");
        client.drop();

        assertThat(fakes.store.appended())
                .extracting(message -> message.topic().value())
                .containsExactly("$tenant:acme/gone");
    }

    @ParameterizedTest
    @CsvSource({
        "'', legacy, legacy",
        "'', bert,",
        "'', moved,",
        "'', acme:bert,",
        "acme, bert, bert",
        "acme, acme:bert, bert",
        "acme, moved, moved",
        "acme, legacy,",
        "beta, bert,",
        "beta, acme:bert,"
    })
    void aNameFindsOnlyAUserOfTheSameTenant(String tenant, String name, @Nullable String user) {
        storeUser(ACME.qualify("bert"), OF_ACME);
        storeUser("moved", COMMON);
        assertThat(tenants.assignments().assign("moved", ACME)).isCompleted();

        assertThat(chain.findUser(new Tenant(tenant), name)).isCompletedWithValue(Optional.ofNullable(user));
    }

    @Test
    void theAssignedClientIdIsLocal() {
        fakes.authenticator =
                credentials -> CompletableFuture.completedStage(new Accepted("", new ClientId("given"), null).in(ACME));
        TestClient client = at("", "");
        client.send(Bytes.connect("MQTT", 5, 0x02, 0, Bytes.bytes(0), Bytes.text("")));

        assertThat(new String(client.takenBytes(), StandardCharsets.ISO_8859_1))
                .contains("given")
                .doesNotContain("tenant");
        assertThat(gateway.describe("$tenant:acme/given")).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({"acme, AUTH", "beta, DISCONNECT", "'', DISCONNECT"})
    void aRenewedLoginMustStayInItsTenant(String next, String answer) {
        fakes.authenticator = new Authenticator() {
            @Override
            public CompletionStage<Verdict> authenticate(Credentials credentials) {
                return CompletableFuture.completedStage(new Abstained());
            }

            @Override
            public Exchange begin(String method, Credentials credentials) {
                return data -> CompletableFuture.completedStage(new Done(
                        new Accepted("anna", credentials.client(), null)
                                .in(new Tenant(
                                        Objects.requireNonNull(data).utf8().substring(1))),
                        null));
            }
        };
        TestClient client = gateway.openAtFront();
        client.send(AuthPackets.connect("c", "M", ":acme"));
        client.move(gateway);
        client.ignore();
        client.send(AuthPackets.auth(0x19, "M", ":" + next));

        assertThat(AuthPackets.decode(client.takenBytes()))
                .extracting(AuthPackets.Answer::type)
                .containsExactly(answer);
    }

    @Test
    void aFlappingClientDoesNotBanItsIdInOtherTenants() {
        for (int i = 0; i < 3; i++) {
            assertThat(login("", "anna", "common")).isEqualTo("c anna");
        }

        assertThat(login("", "anna", "common")).isEqualTo("limit c");
        assertThat(login("", "acme:anna", "of-acme")).isEqualTo("$tenant:acme/c $tenant:acme/anna");
    }

    @Test
    void refusesTheClientsOfATenantThatIsNotActive() {
        set(ACME, State.SUSPENDED, 1);
        set(BETA, State.DELETING, 1);

        assertThat(login("acme", "anna", "of-acme")).isEqualTo("tenant_suspended $tenant:acme/c");
        assertThat(login("", "acme:anna", "of-acme")).isEqualTo("tenant_suspended $tenant:acme/c");
        assertThat(login("", "beta:anna", "of-beta")).isEqualTo("unknown_tenant c");

        set(ACME, State.ACTIVE, 1);
        assertThat(login("", "acme:anna", "of-acme")).isEqualTo("$tenant:acme/c $tenant:acme/anna");
    }

    @ParameterizedTest
    @CsvSource({"SUSPENDED, the tenant is suspended", "DELETING, the tenant is deleted"})
    void tellsAClientThatItsTenantHasEnded(State state, String reason) {
        fakes.authenticator = new AnonymousAuthenticator();
        fakes.claims.shut();
        TestClient client = at("acme", "");
        client.send(Bytes5.connect("c"));

        set(ACME, state, 1);
        fakes.claims.open();
        gateway.run();

        assertThat(new String(client.takenBytes(), StandardCharsets.ISO_8859_1)).endsWith(reason);
    }

    @Test
    void manySuspensionsAtOnceEndOnlyTheirOwnConnections() {
        fakes.authenticator = new AnonymousAuthenticator();
        TestClient other = at("beta", "");
        TestClient suspended = at("acme", "");
        other.send(Bytes.connect("c"));
        suspended.send(Bytes.connect("c"));

        for (int i = 0; i < 150; i++) {
            set(ACME, State.ACTIVE, 1);
            set(ACME, State.SUSPENDED, 1);
        }
        gateway.run();

        assertThat(suspended.isOpen()).isFalse();
        assertThat(other.isOpen()).isTrue();
    }

    @Test
    void aSuspensionEndsALoginThatWaitsForItsSessionWithoutTheWill() {
        fakes.authenticator = new AnonymousAuthenticator();
        fakes.claims.shut();
        TestClient client = at("acme", "");
        client.send(Bytes.connectWithWill("c", "gone", ""));
        set(ACME, State.SUSPENDED, 1);
        fakes.claims.open();
        gateway.run();

        assertThat(client.isOpen()).isFalse();
        assertThat(fakes.store.appended()).isEmpty();
    }

    @Test
    void aSuspensionEndsAConnectionThatIsBetweenTwoGateways() {
        fakes.authenticator = credentials -> CompletableFuture.completedStage(new Accepted("").in(ACME));
        TestClient client = gateway.openAtFront();
        client.send(Bytes.connectWithWill("c", "gone", ""));
        client.fire(MoveRequest.REQUIRED);
        set(ACME, State.SUSPENDED, 1);
        client.arriveAt(gateway);

        assertThat(client.isOpen()).isFalse();
        assertThat(fakes.store.appended()).isEmpty();
    }
}
