// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.BanCheck;
import org.apache.rocketmq.mqtt.api.access.Bans;
import org.apache.rocketmq.mqtt.api.access.Bans.Ban;
import org.apache.rocketmq.mqtt.api.access.Bans.Kind;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.ServiceIds;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BansTest {

    private final FakeDirectory directory = new FakeDirectory();
    private TestGateway gateway;

    @BeforeEach
    void start(@TempDir Path folder) {
        gateway = new TestGateway(new InMemoryCluster().join("one"), directory, folder);
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private boolean mayConnect(String client, String user, String address) {
        BanCheck check = new BanCheck(
                gateway.bans, credentials -> CompletableFuture.completedStage(new Accepted(user)), Tenants.none());
        return check.authenticate(new Credentials(new ClientId(client), user, null, address))
                        .toCompletableFuture()
                        .join()
                instanceof Accepted;
    }

    private JsonObject change(String method, String path, String body, String schema) throws Exception {
        JsonObject answer =
                JsonParser.parseString(gateway.send(method, path, body).body()).getAsJsonObject();
        Schema.check(schema, answer);
        return answer;
    }

    @Test
    void bannedClientsAreDisconnectedWithoutTheirWills() throws Exception {
        gateway.clients.connect("car/1", "ann");

        JsonObject done = change("PUT", "/bans/client/car%2F1", "", "ChangedBan");

        assertThat(done.get("disconnected").getAsInt()).isEqualTo(1);
        assertThat(gateway.clients.publishedWill("car/1")).contains(false);
        assertThat(mayConnect("car/1", "ann", "192.0.2.1")).isFalse();
        assertThat(mayConnect("car/2", "ann", "192.0.2.1")).isTrue();

        assertThat(change("DELETE", "/bans/client/-?who=car/1", "", "ChangedBan")
                        .get("existed")
                        .getAsBoolean())
                .isTrue();
        assertThat(mayConnect("car/1", "ann", "192.0.2.1")).isTrue();
    }

    @Test
    void aBanOfAClientIdDisconnectsAllConnectionsOfThatService() throws Exception {
        List<String> own = Stream.generate(() -> ServiceIds.newConnectionOf(new ClientId("erp"), Host.system())
                        .value())
                .limit(1_001)
                .toList();
        own.forEach(gateway.clients::connectWithAmqp);
        gateway.clients.connectWithAmqp("erp~eu~0123456789abcdef");
        gateway.clients.connect("erp~0123456789abcdef", "a device");

        JsonObject done = change("PUT", "/bans/client/erp", "", "ChangedBan");

        assertThat(done.get("disconnected").getAsInt()).isEqualTo(own.size());
        assertThat(own).allMatch(id -> gateway.clients.publishedWill(id).isPresent());
        assertThat(mayConnect("erp", "ann", "192.0.2.1")).isFalse();
    }

    @Test
    void refusesABannedClientIdThatTheAuthenticatorChooses() throws Exception {
        change("PUT", "/bans/client/erp", "", "ChangedBan");
        BanCheck check = new BanCheck(
                gateway.bans,
                credentials -> CompletableFuture.completedStage(new Accepted("ann", new ClientId("erp"), null)),
                Tenants.none());

        assertThat(check.authenticate(new Credentials(new ClientId("amqp"), "ann", null, "192.0.2.1")))
                .isCompletedWithValue(RefusalReason.BANNED.verdict());
    }

    @Test
    void aBanOfANameHitsOnlyItsTenant() {
        Tenant acme = new Tenant("acme");
        Tenants tenants = Tenants.of(new MemoryAccessStore().newFeed());
        assertThat(tenants.replace(acme, null, new TenantEntry(acme, TenantEntry.State.ACTIVE, 1, List.of())))
                .isCompleted();
        assertThat(gateway.bans.put(new Bans.Ban(Bans.Kind.CLIENT, "car"), Bans.NEVER))
                .isCompleted();
        assertThat(gateway.bans.put(new Bans.Ban(Bans.Kind.CLIENT, acme.qualify("bus")), Bans.NEVER))
                .isCompleted();
        assertThat(gateway.bans.put(new Bans.Ban(Bans.Kind.USER, acme.qualify("bob")), Bans.NEVER))
                .isCompleted();
        BiPredicate<String, Accepted> isAccepted = (client, login) -> new BanCheck(
                        gateway.bans, credentials -> CompletableFuture.completedStage(login), tenants)
                .authenticate(new Credentials(new ClientId(client), null, null, "192.0.2.1"))
                .toCompletableFuture()
                .join()
                .equals(login);

        assertThat(isAccepted.test("car", new Accepted("ann").in(acme))).isTrue();
        assertThat(isAccepted.test("bus", new Accepted("bob"))).isTrue();
        assertThat(isAccepted.test("car", new Accepted("ann"))).isFalse();
        assertThat(isAccepted.test("bus", new Accepted("ann").in(acme))).isFalse();
        assertThat(isAccepted.test("van", new Accepted("bob").in(acme))).isFalse();
    }

    @Test
    void bansUsersAndNetworks() throws Exception {
        change("PUT", "/bans/user/ann", "{}", "ChangedBan");
        change("PUT", "/bans/address/10.0.0.0%2F8", "{\"until\":\"2999-01-01T00:00:00Z\"}", "ChangedBan");

        assertThat(mayConnect("x", "ann", "192.0.2.1")).isFalse();
        assertThat(mayConnect("x", "bob", "10.1.2.3")).isFalse();
        assertThat(mayConnect("x", "bob", "192.0.2.1")).isTrue();
        assertThat(change("GET", "/bans", "", "BanPage").getAsJsonArray("items"))
                .hasSize(2);
    }

    @Test
    void tellsWhetherThereWasABan() throws Exception {
        assertThat(existed("DELETE")).isFalse();
        assertThat(existed("PUT")).isFalse();
        assertThat(existed("PUT")).isTrue();
        assertThat(existed("DELETE")).isTrue();
        assertThat(existed("DELETE")).isFalse();
    }

    private boolean existed(String method) throws Exception {
        return change(method, "/bans/user/ann", "", "ChangedBan").get("existed").getAsBoolean();
    }

    @Test
    void aBanEnds() {
        gateway.bans.put(new Ban(Kind.USER, "ann"), 1_000).toCompletableFuture().join();

        assertThat(mayConnect("x", "ann", "192.0.2.1")).isTrue();
    }

    @Test
    void refusesABanThatHasEnded() throws Exception {
        assertThat(gateway.send("PUT", "/bans/user/ann", "{\"until\":\"2020-01-01T00:00:00Z\"}")
                        .body())
                .contains("until: 2020-01-01T00:00:00Z (expected: a time in the future)");
        assertThat(gateway.bans.current()).isEmpty();
    }

    @Test
    void refusesWhatCannotBeBanned() throws Exception {
        assertThat(gateway.send("PUT", "/bans/address/home", "").body()).contains("network: home (expected:");
        HttpResponse<String> noClient = gateway.send("PUT", "/bans/client/a%00b", "");
        assertThat(noClient.statusCode()).isEqualTo(400);
        assertThat(noClient.body()).contains("who: ");
        assertThat(gateway.bans.current()).isEmpty();
        assertThat(gateway.send("PUT", "/bans/device/x", "").body())
                .contains("kind: device (expected: client, user or address)");
    }

    @Test
    void movesThePositionOfASession() throws Exception {
        QueueName queue = gateway.messages.queueOf(new TopicFilter("a"));
        directory.store(
                "boat",
                new SessionState(
                        Map.of(new TopicFilter("a"), Qos.AT_LEAST_ONCE),
                        Map.of(queue, StartPoint.EARLIEST),
                        List.of(),
                        Map.of()));

        change("PUT", "/clients/boat/position", "{\"to\":\"1970-01-01T00:00:05Z\"}", "Changed");

        assertThat(gateway.clients.moved).containsEntry(queue, new StartPoint(Map.of("b", 5_000L)));
        assertThat(gateway.send("PUT", "/clients/boat/position", "{\"to\":\"later\"}")
                        .body())
                .contains("to: later (expected: now, or a time");
        assertThat(gateway.send("PUT", "/clients/boat/position", "{\"to\":\"2999-01-01T00:00:00Z\"}")
                        .body())
                .contains("to: 2999-01-01T00:00:00Z (expected: now, or a time in the past");
    }
}
