// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.tls.CertifiedNames;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No resolver knows the names of this test, so its server is the proxy for them. */
final class HttpEndpointTest {

    private final ProxySelector before = ProxySelector.getDefault();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    HttpEndpointTest() throws IOException {}

    @BeforeEach
    void start() {
        server.createContext("/", HttpEndpointTest::echo);
        server.start();
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI url) {
                return url.toString().contains(".test:")
                        ? List.of(new Proxy(Proxy.Type.HTTP, server.getAddress()))
                        : before.select(url);
            }

            @Override
            public void connectFailed(URI url, SocketAddress proxy, IOException fault) {
                before.connectFailed(url, proxy, fault);
            }
        });
    }

    @AfterEach
    void stop() {
        ProxySelector.setDefault(before);
        server.stop(0);
    }

    /** The query is the status. */
    private static void echo(HttpExchange exchange) throws IOException {
        try (exchange) {
            String seen = String.join(
                    " ",
                    exchange.getRequestMethod(),
                    exchange.getRequestHeaders().getFirst("Host"),
                    exchange.getRequestHeaders().getFirst("Authorization"),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.getResponseHeaders().add("Location", "/?200");
            exchange.sendResponseHeaders(
                    Integer.parseInt(exchange.getRequestURI().getQuery()), 0);
            exchange.getResponseBody().write(seen.getBytes(UTF_8));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "my-service.test, POST, text, 200",
        "my_service.test, POST, text, 200",
        "my_service.test, POST, text, 401",
        "my_service.test, POST, text, 503",
        "my_service.test, GET, '', 302",
        "my_service.test, OPTIONS, '', 200"
    })
    void sendsTheRequestAndReturnsAnyAnswer(String host, String method, String body, int status) throws Exception {
        URI url = URI.create("http://" + host + ":8080/events?" + status);
        try (HttpEndpoint endpoint = HttpEndpoint.of(url, Runnable::run, "test", Duration.ofSeconds(20))) {
            HttpRequest request = endpoint.newRequest()
                    .header("Authorization", "token")
                    .method(method, BodyPublishers.ofString(body))
                    .build();

            HttpResponse<String> response =
                    endpoint.send(request, BodyHandlers.ofString()).get(20, TimeUnit.SECONDS);

            assertThat(response.statusCode()).isEqualTo(status);
            assertThat(response.headers().firstValue("location")).contains("/?200");
            assertThat(response.body()).isEqualTo(method + " " + host + ":8080 token " + body);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "http://a_b/x, a_b, -1",
        "https://app_web_1.net:8443, app_web_1.net, 8443",
        "http://a:1/x_y, a, 1",
        "http://[::1]:2, [::1], 2",
        "http://user@a_b/, , -1",
        "http://a_b:port/, , -1"
    })
    void findsHostAndPort(URI url, String host, int port) {
        assertThat(Urls.hostOf(url)).isEqualTo(host);
        assertThat(Urls.portOf(url)).isEqualTo(port);
    }

    @Test
    void comparesTheNamesOfCertificates() {
        assertThat(CertifiedNames.covers("A_b", "a_B")).isTrue();
        assertThat(CertifiedNames.covers("*.example.org", "a_b.example.org")).isTrue();
        assertThat(CertifiedNames.covers("a-b", "a_b")).isFalse();
        assertThat(CertifiedNames.covers("*", "a_b")).isFalse();
        assertThat(CertifiedNames.covers("*.org", "a_b.org")).isFalse();
        assertThat(CertifiedNames.covers("*.example.org", "a_b.c.example.org")).isFalse();
    }
}
