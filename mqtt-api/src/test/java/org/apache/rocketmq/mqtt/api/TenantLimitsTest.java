// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.api.access.AuditEntry;
import org.apache.rocketmq.mqtt.api.access.AuditLog;
import org.apache.rocketmq.mqtt.api.access.Bans;
import org.apache.rocketmq.mqtt.api.history.Trace;
import org.apache.rocketmq.mqtt.api.history.Traces;
import org.apache.rocketmq.mqtt.api.signin.People;
import org.apache.rocketmq.mqtt.api.signin.SignInSettings;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A tenant cannot take what others need, and sees nothing of a neighbour or a predecessor. */
final class TenantLimitsTest extends TwoGateways {
    private static final Tenant ACME = new Tenant("acme");
    private static final String PERSON = "{\"role\":\"viewer\",\"password\":\"long enough to pass\"}";

    private final ExecutorService threads = Executors.newCachedThreadPool();

    @BeforeEach
    void addTenants() throws Exception {
        for (String name : List.of("acme", "acme2", "beta")) {
            assertThat(status("PUT", "/tenants/" + name, "")).isEqualTo(200);
        }
    }

    @AfterEach
    void endThreads() {
        threads.shutdownNow();
    }

    private int status(String method, String path, String body) throws Exception {
        return one.send(method, path, body).statusCode();
    }

    private int subscribe(String query) throws Exception {
        return status("POST", "/subscriptions?filter=a" + query, "");
    }

    @Test
    void messagesBeyondTheRateAreRefused() throws Exception {
        one.devices.hasRates = false;
        assertThat(status("POST", "/publish?topic=a&tenant=acme", "x")).isEqualTo(429);
        assertThat(one.send("POST", "/publish/bulk?tenant=acme", "{\"messages\":[{\"topic\":\"a\",\"payload\":\"x\"}]}")
                        .body())
                .contains("too_many_requests");
        assertThat(one.messages.appended()).isEmpty();
        assertThat(status("POST", "/publish?topic=a", "x")).isEqualTo(200);
    }

    @Test
    void hashesOnePasswordAtATimeAndChecksTheRoomAfterIt() throws Exception {
        FastHashing hashing = new FastHashing();
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        hashing.whileHashing = () -> {
            begun.complete(true);
            released.join();
        };
        try (TestGateway three = new TestGateway(
                cluster.join("three"),
                directory,
                folder,
                feed -> People.of(feed, SignInSettings.DEFAULT, hashing, InstantSource.system(), Host.system()))) {
            Future<HttpResponse<String>> first =
                    threads.submit(() -> three.send("PUT", "/operators/x?tenant=acme", PERSON));
            begun.join();
            assertThat(three.send("PUT", "/operators/y?tenant=acme", PERSON).statusCode())
                    .isEqualTo(429);
            for (int i = 0; i < 100; i++) {
                assertThat(status("PUT", "/operators/p" + i + "?tenant=acme", PERSON))
                        .isEqualTo(200);
            }
            released.complete(true);
            assertThat(first.get().statusCode()).isEqualTo(409);
            assertThat(three.send("PUT", "/operators/p0?tenant=acme", PERSON).statusCode())
                    .isEqualTo(200);
        } finally {
            released.complete(true);
        }
    }

    @Test
    void bansAreLimitedInNumberAndLength() throws Exception {
        assertThat(status("PUT", "/bans/user/" + "x".repeat(257) + "?tenant=acme", ""))
                .isEqualTo(400);
        for (int i = 0; i < 100; i++) {
            assertThat(one.bans.put(new Bans.Ban(Bans.Kind.CLIENT, ACME.qualify("c" + i)), Bans.NEVER))
                    .isCompleted();
        }
        assertThat(status("PUT", "/bans/user/c0?tenant=acme", "")).isEqualTo(409);
        assertThat(status("PUT", "/bans/client/c0?tenant=acme", "")).isEqualTo(200);
        assertThat(status("PUT", "/bans/user/c0?tenant=acme2", "")).isEqualTo(200);
    }

    @Test
    void aBanThatCannotBeReadBackFails() {
        Bans bans = new Bans(
                (Bookmarks) Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {Bookmarks.class},
                        (proxy, method, args) -> method.getName().equals("load")
                                ? CompletableFuture.failedStage(new IllegalStateException("away"))
                                : CompletableFuture.completedStage(true)),
                () -> 0);
        assertThat(bans.put(new Bans.Ban(Bans.Kind.USER, "anna"), Bans.NEVER)).isCompletedExceptionally();
        assertThat(bans.reload()).isCompleted();
    }

    @Test
    void subscriptionsCountWhileTheyOpenAndLeaveRoomForTheCluster() throws Exception {
        one.routing = new CompletableFuture<>();
        CompletionService<Integer> answers = new ExecutorCompletionService<>(threads);
        for (int i = 0; i < 4; i++) {
            Future<Integer> _ = answers.submit(() -> subscribe("&tenant=acme"));
        }
        assertThat(answers.take().get()).isEqualTo(409);
        one.routing.complete(null);
        for (int i = 0; i < 3; i++) {
            assertThat(answers.take().get()).isEqualTo(200);
            assertThat(subscribe("&tenant=acme2")).isEqualTo(200);
        }
        String last = JsonParser.parseString(one.send("POST", "/subscriptions?filter=a&tenant=beta", "")
                        .body())
                .getAsJsonObject()
                .get("id")
                .getAsString();
        assertThat(subscribe("&tenant=beta")).isEqualTo(409);
        assertThat(List.of(subscribe(""), subscribe(""), subscribe(""))).containsOnly(200);
        assertThat(status("DELETE", "/subscriptions/" + last, "")).isEqualTo(200);
        assertThat(subscribe("&tenant=beta")).isEqualTo(200);
    }

    private static Trace trace(String tenant, String name) {
        return new Trace(
                new Tenant(tenant).qualify(name), new Tenant(tenant).qualify("car"), null, Instant.ofEpochMilli(1));
    }

    @Test
    void aFinishedTraceIsSafeFromOtherTenantsForADay() {
        AtomicLong now = new AtomicLong(2);
        Traces traces = new Traces("one", now::get);
        for (int i = 0; i < 10; i++) {
            traces.start(trace("t" + i, "old"));
        }
        assertThatThrownBy(() -> traces.start(trace("acme", "new"))).isInstanceOf(GatewayException.class);
        traces.start(trace("t5", "new"));
        assertThat(traces.find("$tenant:t5/old")).isEmpty();
        assertThat(traces.all()).hasSize(10);
        now.addAndGet(86_400_000);
        traces.start(trace("acme", "new"));
        assertThat(traces.find("$tenant:t0/old")).isEmpty();
    }

    @Test
    void receiptsOfATenantWithALongerNameFillNoPage() throws Exception {
        long due = 0;
        for (String name : List.of("acme2", "acme")) {
            String receipt =
                    "{\"message\":\"m\",\"reference\":\"of-" + name + "\",\"topic\":\"a\",\"result\":\"timeout\"}";
            Message message = new Message(
                    new Tenant(name).qualify(new TopicName("a")),
                    Payload.ofUtf8(receipt),
                    Qos.AT_LEAST_ONCE,
                    false,
                    null);
            assertThat(one.devices.awaited.add(
                            new Timetable.Entry(name, "", "", due++, message, false), Timetable.Quota.NONE))
                    .isCompleted();
        }
        assertThat(one.send("GET", "/receipts?tenant=acme&limit=1", "").body()).contains("\"of-acme\"");
    }

    private void store(String tenant, String row) {
        assertThat(directory.access.write(Tenants.KIND, List.of(new AccessStore.Edit(tenant, row))))
                .isCompletedWithValue(true);
    }

    @Test
    void aNewTenantSeesNothingOfItsPredecessor() throws Exception {
        for (String name : List.of("acme", "acme2")) {
            Tenant tenant = new Tenant(name);
            assertThat(status("PUT", "/traces/t?tenant=" + name, "{\"client\":\"car\"}"))
                    .isEqualTo(200);
            one.reportConnections(tenant.qualify("car"), 2, "disconnect");
            one.topics.add(tenant.qualify(new TopicName("car")), null);
        }
        store("acme", "ACTIVE " + (System.currentTimeMillis() + 1));

        assertThat(status("GET", "/traces/t?tenant=acme", "")).isEqualTo(404);
        assertThat(status("GET", "/traces/t?tenant=acme2", "")).isEqualTo(200);
        ClientId gone = ACME.qualify(new ClientId("car"));
        ClientId kept = new Tenant("acme2").qualify(new ClientId("car"));
        assertThat(one.history.events().of(gone)).isEmpty();
        assertThat(one.history.events().of(kept)).hasSize(4);
        assertThat(one.topics.topicsOf(gone, false, 1)).isEmpty();
        assertThat(one.topics.topicsOf(kept, false, 1)).hasSize(1);
    }

    @Test
    void aServerNameThatIsClaimedTwiceStaysWithOneTenant() throws Exception {
        assertThat(status("PUT", "/tenants/acme", "{\"serverNames\":[\"old.example\"]}"))
                .isEqualTo(200);
        AtomicBoolean isFirst = new AtomicBoolean(true);
        directory.access.listen(() -> {
            if (isFirst.getAndSet(false)) {
                store("rival", "ACTIVE 1 a.example");
            }
        });
        assertThat(status("PUT", "/tenants/acme", "{\"serverNames\":[\"a.example\"]}"))
                .isEqualTo(409);
        assertThat(two.get("/tenants/acme", "Tenant").get("serverNames")).hasToString("[\"old.example\"]");

        store("later", "ACTIVE 1 a.example");
        assertThat(Tenants.of(directory.access.newFeed()).ofServerName("a.example"))
                .isEqualTo(new Tenant("rival"));
    }

    @Test
    void aListenerShowsItsTenant() throws Exception {
        assertThat(one.get("/listeners", "Setup").toString()).contains("\"tenant\":\"acme\"");
    }

    @Test
    void fourTenantsCannotHoldAllTraces() {
        Traces traces = new Traces("one", () -> 0);
        IntStream.range(0, 10).forEach(i -> traces.start(trace("t" + i / 3, "n" + i)));

        traces.start(trace("acme", "new"));

        assertThat(traces.find("$tenant:t0/n0")).isEmpty();
        assertThat(traces.all()).hasSize(10);
    }

    @Test
    void aBusyTenantDisplacesOnlyItsOwnAuditEntries() {
        AuditLog log = new AuditLog("one", null, InstantSource.system());
        for (AuditEntry.Kind kind : AuditEntry.Kind.values()) {
            log.add(kind, null, "address", "quiet", 200, null);
            for (int i = 0; i < (kind == AuditEntry.Kind.CHANGE ? 10_000 : 1_000); i++) {
                log.add(kind, null, ACME, "address" + i, "busy", 200, null);
            }
        }

        assertThat(log.all())
                .hasSize(11_050)
                .filteredOn(each -> each.tenant() == null)
                .hasSize(3);
    }

    @Test
    void connectionsOfATenantCloseOnlyItsOwn() throws Exception {
        HttpRequest sample = one.send("GET", "/bans", "").request();
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 260; i++) {
                sockets.add(new Socket(sample.uri().getHost(), sample.uri().getPort()));
                ask(sockets.get(i), sample, i == 0 ? "beta" : "acme", "keep-alive");
                assertThat(sockets.get(i).getInputStream().read()).isPositive();
            }
            ask(sockets.get(0), sample, "beta", "close");
            assertThat(sockets.get(0).getInputStream())
                    .asString(StandardCharsets.UTF_8)
                    .contains("connection: close");
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private static void ask(Socket socket, HttpRequest sample, String tenant, String connection) throws Exception {
        String request = "GET /api/v1/bans?tenant=" + tenant + " HTTP/1.1\r\nHost: localhost\r\nConnection: "
                + connection + "\r\nAuthorization: "
                + sample.headers().firstValue("Authorization").orElseThrow() + "\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
    }
}
