// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.rocketmq.mqtt.api.access.AuditLog;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Operators;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Tokens;
import org.apache.rocketmq.mqtt.api.http.HttpServer.Settings;
import org.apache.rocketmq.mqtt.api.http.MonitoringPages.State;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HttpServerTest {

    private static final String TOKEN = "a token of some length";
    private static final Settings OPEN = settings(0, "");

    private final AtomicReference<State> readiness = new AtomicReference<>(new State(true, "ready"));
    private final HttpClient client = HttpClient.newHttpClient();
    private final CountingMeters meters = new CountingMeters();
    private final CountDownLatch pages = new CountDownLatch(1);
    private final CompletableFuture<String> ofApi = new CompletableFuture<>();
    private HttpPipeline api;
    private HttpServer server;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        AccessFeed feed = new MemoryAccessStore().newFeed();
        api = new HttpPipeline(new ApiRoutes(new Dispatcher(
                List.of(
                        Route.get("/now", Role.VIEWER, request -> CompletableFuture.completedStage("now")),
                        Route.get("/later", Role.VIEWER, request -> ofApi)),
                new Tokens(
                        folder.resolve("tokens"),
                        Map.of("api", new Caller("test", Role.ADMIN)),
                        InstantSource.system(),
                        feed),
                new Operators(feed, InstantSource.system(), Duration.ofHours(1)),
                Tenants.none(),
                new AuditLog("one", null, InstantSource.system()),
                Runnable::run)));
        server = open("");
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void metricsAreInPrometheusFormat() throws Exception {
        HttpResponse<String> response = call("GET", "/metrics");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).contains("text/plain; version=0.0.4; charset=utf-8");
        assertThat(response.body()).isEqualTo("mqtt_connections 3.0\n");
    }

    @Test
    void healthIsOkIfNotReady() throws Exception {
        readiness.set(new State(false, "no broker"));

        assertThat(call("GET", "/healthz").statusCode()).isEqualTo(200);
    }

    @Test
    void readinessSaysWhatIsMissing() throws Exception {
        assertThat(call("GET", "/readyz").statusCode()).isEqualTo(200);

        readiness.set(new State(false, "no broker"));
        HttpResponse<String> response = call("GET", "/readyz");

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).isEqualTo("no broker\n");
    }

    @Test
    void otherPathsAreNotFound() throws Exception {
        assertThat(call("GET", "/other").statusCode()).isEqualTo(404);
        assertThat(call("GET", "/metrics/more").statusCode()).isEqualTo(404);
    }

    @Test
    void headAnswersWithoutABody() throws Exception {
        HttpResponse<String> response = call("HEAD", "/metrics");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEmpty();
    }

    @Test
    void otherMethodsAreRefused() throws Exception {
        assertThat(call("POST", "/metrics").statusCode()).isEqualTo(405);
    }

    @Test
    void takenPortIsABindException() {
        assertThatThrownBy(() -> open(settings(server.address().getPort(), ""), pages()))
                .isInstanceOf(BindException.class)
                .hasMessageContaining(Integer.toString(server.address().getPort()));
    }

    @Test
    void statusIsPlainText() throws Exception {
        assertThat(call("GET", "/status").body()).isEqualTo("all is well\n");
    }

    @Test
    void queryIsIgnored() throws Exception {
        assertThat(call("GET", "/healthz?verbose").statusCode()).isEqualTo(200);
    }

    @Test
    void pageThatFailsIsAnErrorAndTheNextOneIsServed() throws Exception {
        server.close();
        server = open(
                OPEN,
                new MonitoringPages(
                        () -> {
                            throw new IllegalStateException("a fault of the process");
                        },
                        readiness::get,
                        () -> "all is well\n"));

        for (int i = 0; i < 4; i++) {
            HttpResponse<String> failed = call("GET", "/metrics");
            assertThat(failed.statusCode()).isEqualTo(500);
            assertThat(failed.body()).doesNotContain("a fault of the process");
        }
        assertThat(call("GET", "/status").statusCode()).isEqualTo(200);
    }

    @Test
    void metricsAndStatusRequireTheToken() throws Exception {
        server.close();
        server = open(TOKEN);

        for (String path : List.of("/metrics", "/status")) {
            assertThat(call("GET", path).statusCode()).isEqualTo(401);
            assertThat(call("HEAD", path).statusCode()).isEqualTo(401);
            assertThat(call("GET", path).headers().firstValue("WWW-Authenticate"))
                    .contains("Bearer");
            assertThat(call("GET", path, "Bearer " + TOKEN).statusCode()).isEqualTo(200);
            assertThat(call("GET", path, "bearer  " + TOKEN).statusCode()).isEqualTo(200);
            for (String wrong : List.of(
                    "Bearer",
                    "Bearer ",
                    "Bearer " + TOKEN + "x",
                    "Bearer " + TOKEN.substring(1),
                    TOKEN,
                    "Basic " + TOKEN,
                    "Bearer null")) {
                assertThat(call("GET", path, wrong).statusCode()).as(wrong).isEqualTo(401);
            }
        }
        assertThat(meters.count("mqtt_admin_rejected", "reason", "token")).isEqualTo(2 * 10);
    }

    @Test
    void reasonOfReadinessRequiresTheToken() throws Exception {
        server.close();
        server = open(TOKEN);
        readiness.set(new State(false, "no broker"));

        assertThat(call("GET", "/healthz").body()).isEqualTo("ok\n");
        assertThat(call("GET", "/readyz").statusCode()).isEqualTo(503);
        assertThat(call("GET", "/readyz").body()).isEqualTo("not ready\n");
        assertThat(call("GET", "/readyz", "Bearer " + TOKEN).body()).isEqualTo("no broker\n");
    }

    /** An attack with many connections that never finish their requests. */
    @Test
    void incompleteRequestsBlockNoOthers() throws Exception {
        List<Socket> slow = new ArrayList<>();
        try {
            for (int i = 0; i < 2 * HttpServer.MOST_CONNECTIONS_TO_PAGES; i++) {
                Socket socket = connect();
                socket.getOutputStream().write("GET /metrics HTTP/1.1\r\nX-Slow: ".getBytes(UTF_8));
                slow.add(socket);
            }

            assertThat(call("GET", "/healthz").statusCode()).isEqualTo(200);
            assertThat(call("GET", "/metrics").statusCode()).isEqualTo(200);
            assertThat(meters.count("mqtt_admin_rejected", "reason", "crowded"))
                    .isGreaterThanOrEqualTo(HttpServer.MOST_CONNECTIONS_TO_PAGES);
        } finally {
            for (Socket each : slow) {
                each.close();
            }
        }
    }

    /** The connections come from one address, while a client with another address sends its request slowly. */
    @Test
    void manyConnectionsOfOneAddressCloseNoneOfAnother() throws Exception {
        List<Socket> crowd = new ArrayList<>();
        InetAddress elsewhere = InetAddress.getByName("127.0.0.2");
        try (Socket quiet =
                new Socket(server.address().getAddress(), server.address().getPort(), elsewhere, 0)) {
            quiet.getOutputStream().write("GET /status HTTP/1.1\r\n".getBytes(UTF_8));
            for (int i = 0; i < 2 * HttpServer.MOST_CONNECTIONS_TO_PAGES; i++) {
                crowd.add(connect());
            }
            await().until(() ->
                    meters.count("mqtt_admin_rejected", "reason", "crowded") > HttpServer.MOST_CONNECTIONS_TO_PAGES);

            quiet.getOutputStream().write("\r\n".getBytes(UTF_8));
            assertThat(new String(quiet.getInputStream().readAllBytes(), UTF_8)).endsWith("all is well\n");
        } finally {
            for (Socket each : crowd) {
                each.close();
            }
        }
    }

    @Test
    void slowConnectionIsClosed() throws Exception {
        server.close();
        server = open(new Settings(OPEN.address(), "", Optional.empty(), Duration.ofSeconds(1)), pages());
        try (Socket slow = connect()) {
            slow.getOutputStream().write("GET /metrics HTTP/1.1\r\n".getBytes(UTF_8));
            slow.setSoTimeout(60_000);

            assertThat(slow.getInputStream().read()).isNegative();
            assertThat(meters.count("mqtt_admin_rejected", "reason", "slow")).isOne();
        }
    }

    @Test
    void longRequestsAreRefused() throws Exception {
        String longLine = "GET /" + "x".repeat(20_000) + " HTTP/1.1\r\n\r\n";
        String longHeaders = "GET /healthz HTTP/1.1\r\nX: " + "x".repeat(20_000) + "\r\n\r\n";

        assertThat(answer(longLine)).startsWith("HTTP/1.1 400");
        assertThat(answer(longHeaders)).startsWith("HTTP/1.1 400");
        assertThat(answer("this is not HTTP\r\n\r\n")).startsWith("HTTP/1.1 400");
        assertThat(meters.count("mqtt_admin_rejected", "reason", "illegible")).isEqualTo(3);
    }

    @Test
    void onlyTheFirstRequestOfAConnectionIsAnswered() throws Exception {
        String answers = answer("GET /healthz HTTP/1.1\r\n\r\nGET /healthz HTTP/1.1\r\n\r\n");

        assertThat(answers).containsOnlyOnce("HTTP/1.1 200").endsWith("ok\n");
    }

    @Test
    void blockedPagesDoNotBlockHealthChecks() throws Exception {
        server.close();
        server = open(OPEN, new MonitoringPages(this::hang, readiness::get, () -> "all is well\n"));
        List<CompletableFuture<HttpResponse<String>>> hanging = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            hanging.add(client.sendAsync(request("GET", "/metrics", ""), HttpResponse.BodyHandlers.ofString()));
        }

        await().until(() -> meters.count("mqtt_admin_rejected", "reason", "busy") == 40 - 2 - 32);
        assertThat(call("GET", "/healthz").statusCode()).isEqualTo(200);
        assertThat(call("GET", "/status").statusCode()).isEqualTo(503);

        pages.countDown();
        assertThat(hanging.stream()
                        .map(each -> each.join().statusCode())
                        .filter(status -> status == 200)
                        .count())
                .isEqualTo(34);
    }

    @Test
    void pageWaitsForTheAnswerToAnEarlierRequestOfItsConnection() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream().write((apiRequest("/later") + "GET /healthz HTTP/1.1\r\n\r\n").getBytes(UTF_8));
            await().until(() -> ofApi.getNumberOfDependents() > 0);

            ofApi.complete("later");

            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .containsSubsequence("\"later\"", "HTTP/1.1 200")
                    .endsWith("ok\n");
        }
    }

    @Test
    void connectionsOfTheApiCloseNoneToThePages() throws Exception {
        List<Socket> crowd = new ArrayList<>();
        try (Socket probe = connect()) {
            probe.getOutputStream().write("GET /readyz HTTP/1.1\r\n".getBytes(UTF_8));
            for (int i = 0; i <= HttpServer.MOST_CONNECTIONS_TO_API; i++) {
                crowd.add(connectToApi());
            }
            assertThat(meters.count("mqtt_admin_rejected", "reason", "crowded")).isOne();

            probe.getOutputStream().write("\r\n".getBytes(UTF_8));

            assertThat(new String(probe.getInputStream().readAllBytes(), UTF_8)).endsWith("ready\n");
        } finally {
            for (Socket each : crowd) {
                each.close();
            }
        }
    }

    @Test
    void connectionsToThePagesCloseNoneOfTheApi() throws Exception {
        List<Socket> crowd = new ArrayList<>();
        try (Socket caller = connectToApi()) {
            for (int i = 0; i <= HttpServer.MOST_CONNECTIONS_TO_PAGES; i++) {
                crowd.add(connect());
            }
            await().until(() -> meters.count("mqtt_admin_rejected", "reason", "crowded") == 1);

            caller.getOutputStream().write("GET /healthz HTTP/1.1\r\n\r\n".getBytes(UTF_8));

            assertThat(new String(caller.getInputStream().readAllBytes(), UTF_8))
                    .endsWith("ok\n");
        } finally {
            for (Socket each : crowd) {
                each.close();
            }
        }
    }

    /** Pages need no token, so their bodies must not take the memory of the API. */
    @ParameterizedTest
    @CsvSource({"GET, 200", "POST, 405"})
    void pagesDoNotWaitForABody(String method, int status) throws Exception {
        assertThat(answer(method + " /healthz HTTP/1.1\r\nContent-Length: 1000000\r\n\r\n"))
                .startsWith("HTTP/1.1 " + status);
    }

    @Test
    void serverWithoutTheApiHasOnlyThePages() throws Exception {
        server.close();
        server = HttpServer.open(OPEN, pages(), connection -> {}, meters);

        assertThat(call("GET", "/readyz").body()).isEqualTo("ready\n");
        assertThat(call("GET", "/api/v1/now", "Bearer api").statusCode()).isEqualTo(404);
        assertThat(call("GET", "/console/").statusCode()).isEqualTo(404);
    }

    private static String apiRequest(String path) {
        return "GET /api/v1" + path + " HTTP/1.1\r\nAuthorization: Bearer api\r\n\r\n";
    }

    /** Returns when the server has begun to answer a request. */
    private Socket connectToApi() throws IOException {
        Socket socket = connect();
        socket.getOutputStream().write(apiRequest("/now").getBytes(UTF_8));
        assertThat(socket.getInputStream().read()).isEqualTo('H');
        return socket;
    }

    private String hang() {
        try {
            pages.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return "mqtt_connections 3.0\n";
    }

    private HttpServer open(String token) throws IOException {
        return open(settings(0, token), pages());
    }

    private HttpServer open(Settings settings, MonitoringPages content) throws IOException {
        return HttpServer.open(settings, content, api::addTo, meters);
    }

    private MonitoringPages pages() {
        return new MonitoringPages(() -> "mqtt_connections 3.0\n", readiness::get, () -> "all is well\n");
    }

    private Socket connect() throws IOException {
        return new Socket(server.address().getAddress(), server.address().getPort());
    }

    /** Sends these bytes, and reads until the connection is closed. */
    private String answer(String request) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private HttpResponse<String> call(String method, String path) throws Exception {
        return call(method, path, "");
    }

    private HttpResponse<String> call(String method, String path, String authorization) throws Exception {
        return client.send(request(method, path, authorization), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest request(String method, String path, String authorization) {
        URI uri = URI.create("http://127.0.0.1:" + server.address().getPort() + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.noBody());
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return request.build();
    }

    private static Settings settings(int port, String token) {
        return new Settings(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                token,
                Optional.empty(),
                Duration.ofMinutes(1));
    }
}
