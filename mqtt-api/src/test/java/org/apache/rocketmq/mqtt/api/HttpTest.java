// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HttpTest {

    private static final String TOKEN = "Authorization: bearer " + TestGateway.ADMIN + "\r\n";

    private TestGateway gateway;

    @BeforeEach
    void start(@TempDir Path folder) {
        gateway = new TestGateway(new InMemoryCluster().join("one"), new FakeDirectory(), folder);
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    /** Sends bytes, and returns everything until the gateway closes the connection. */
    private String talk(String request) throws IOException {
        try (Socket socket =
                new Socket(gateway.address().getAddress(), gateway.address().getPort())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void answersSeveralRequestsOfAConnectionInOrder() throws Exception {
        String answers = talk("GET /api/v1/self HTTP/1.1\r\n" + TOKEN + "\r\n"
                + "GET /api/v1/none HTTP/1.1\r\n" + TOKEN + "\r\n"
                + "GET /api/v1/clients HTTP/1.1\r\n" + TOKEN + "Connection: close\r\n\r\n");

        assertThat(answers.split("HTTP/1.1 ", -1)).hasSize(4);
        assertThat(answers).containsSubsequence("200 OK", "adminToken", "404 Not Found", "200 OK", "\"items\":[]");
    }

    @Test
    void refusesABodyWithoutATokenBeforeItArrives() throws Exception {
        assertThat(talk("POST /api/v1/clients/disconnect HTTP/1.1\r\nContent-Length: 1000000\r\n\r\n"))
                .startsWith("HTTP/1.1 401");
    }

    @Test
    void refusesALargeBody() throws Exception {
        assertThat(talk("POST /api/v1/clients/disconnect HTTP/1.1\r\n" + TOKEN
                        + "Content-Length: 100000000\r\nExpect: 100-continue\r\n\r\n"))
                .startsWith("HTTP/1.1 413")
                .contains("application/problem+json", "too_large", "at most 8388608 bytes");
    }

    @Test
    void aClientThatIsStillSendingSeesWhyItsBodyIsTooLarge() throws Exception {
        HttpResponse<String> response = gateway.send("POST", "/publish?topic=a", "x".repeat(20 << 20));

        assertThat(response.statusCode()).isEqualTo(413);
        assertThat(response.body()).contains("body: too large (expected: at most 8388608 bytes)");
    }

    private static String publish(String topic) {
        return "POST /api/v1/publish?topic=" + topic + " HTTP/1.1\r\n" + TOKEN
                + "Content-Length: 2\r\nConnection: close\r\n\r\n\u00FF\u00C3";
    }

    @Test
    void refusesTextThatIsNoUtf8() throws Exception {
        assertThat(talk(publish("m/%C3"))).startsWith("HTTP/1.1 400").contains("topic: m/\uFFFD (expected: percent");
        assertThat(talk(publish("m/\u00C3"))).startsWith("HTTP/1.1 400").contains("topic: m/\uFFFD (expected: percent");
        assertThat(talk("GET /api/v1/clients/%C3 HTTP/1.1\r\n" + TOKEN + "Connection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 400")
                .contains("path: \uFFFD (expected: percent");
        assertThat(gateway.messages.appended()).isEmpty();
    }

    @Test
    void readsUtf8InUrisAndKeepsTheBytesOfPayloads() throws Exception {
        assertThat(talk(publish("m/%C3%A9+%2B"))).startsWith("HTTP/1.1 400").contains("wildcard");
        assertThat(talk(publish("m/%C3%A9+e"))).startsWith("HTTP/1.1 200");
        assertThat(talk(publish("m/\u00C3\u00A9"))).startsWith("HTTP/1.1 200");

        assertThat(gateway.messages.appended())
                .extracting(message -> message.topic().value())
                .containsExactly("m/é e", "m/é");
        assertThat(gateway.messages.appended().get(0).payload().bytes()).containsExactly(0xFF, 0xC3);
    }

    @Test
    void theAuditLogHasAllReasons() throws Exception {
        assertThat(gateway.send("POST", "/publish?topic=a&reason=one&reason=two", "x")
                        .statusCode())
                .isEqualTo(200);
        assertThat(gateway.send("GET", "/audit", "").body()).contains("one; two");
    }

    private String detail(String method, String path) throws Exception {
        HttpResponse<String> response = gateway.send(method, path, "x");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
        return JsonParser.parseString(response.body())
                .getAsJsonObject()
                .get("detail")
                .getAsString();
    }

    @Test
    void refusesUnknownParametersBeforeItDoesAnything() throws Exception {
        assertThat(detail("POST", "/publish?topic=a&retian=true"))
                .isEqualTo("parameter: retian (expected: topic, qos, retain, reason, responseTopic, correlationData,"
                        + " delaySeconds, receipt, wait, timeoutSeconds, tenant)");
        assertThat(gateway.messages.appended()).isEmpty();
        assertThat(detail("GET", "/overview?x")).isEqualTo("parameter: x (expected: none)");
    }

    @Test
    void knowsAParameterOfThePathOnlyIfThePathHasADash() throws Exception {
        gateway.clients.connect("car", "ann");

        assertThat(detail("DELETE", "/clients/car?id=truck")).isEqualTo("parameter: id (expected: reason, tenant)");
        assertThat(gateway.clients.count()).isEqualTo(1);
        assertThat(gateway.send("DELETE", "/clients/-?id=car", "").statusCode()).isEqualTo(200);
    }

    @Test
    void generatedClientsMaySendAParameterOfThePathTwice() throws Exception {
        gateway.clients.connect("car", "ann");

        assertThat(gateway.send("GET", "/clients/car?id=car", "").statusCode()).isEqualTo(200);
    }

    @Test
    void anUnknownPathNamesTheListOfAllPaths() throws Exception {
        assertThat(gateway.send("GET", "/none", "").body())
                .contains("path: /api/v1/none (expected: a path that /api/v1/openapi.json lists)");
    }

    @Test
    void aSemicolonBelongsToAValue() throws Exception {
        assertThat(gateway.send("POST", "/publish?topic=a;b&reason=old;new", "x")
                        .statusCode())
                .isEqualTo(200);

        assertThat(gateway.messages.appended())
                .singleElement()
                .extracting(message -> message.topic().value())
                .isEqualTo("a;b");
        assertThat(gateway.send("GET", "/audit", "").body()).contains("old;new");
    }

    @Test
    void refusesInvalidRequests() throws Exception {
        assertThat(talk("GET /api/v1/" + "x".repeat(20_000) + " HTTP/1.1\r\n" + TOKEN + "\r\n"))
                .startsWith("HTTP/1.1 400");
        assertThat(talk("GET /api/v1/clients/%zz HTTP/1.1\r\n" + TOKEN + "Connection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 400")
                .contains("invalid_request");
        assertThat(talk("DELETE /api/v1/clients/x?reason=%zz HTTP/1.1\r\n" + TOKEN + "Connection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 400")
                .contains("invalid_request");
    }
}
