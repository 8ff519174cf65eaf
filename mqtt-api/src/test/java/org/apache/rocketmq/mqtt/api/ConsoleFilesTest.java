// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The console as a browser gets it: without a token for its files, with a cookie for the API. */
final class ConsoleFilesTest {

    private static final Path FOLDER = Path.of("src/main/resources/org/apache/rocketmq/mqtt/api/console");

    private final HttpClient http = HttpClient.newHttpClient();
    private TestGateway gateway;

    @BeforeEach
    void start(@TempDir Path folder) {
        gateway = new TestGateway(new InMemoryCluster().join("one"), new FakeDirectory(), folder);
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    /** @param headers names and values */
    private HttpResponse<String> send(String method, String path, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + gateway.address().getPort() + path))
                .method(method, HttpRequest.BodyPublishers.noBody());
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return http.send(request.build(), BodyHandlers.ofString());
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    @Test
    void servesAllFiles() throws Exception {
        List<Path> files;
        try (Stream<Path> all = Files.walk(FOLDER)) {
            files = all.filter(Files::isRegularFile)
                    .filter(file -> !file.endsWith("LICENSE"))
                    .toList();
        }
        assertThat(files).isNotEmpty();
        for (Path file : files) {
            HttpResponse<String> response = send("GET", "/console/" + FOLDER.relativize(file));
            assertThat(response.body()).as("%s", file).isEqualTo(Files.readString(file));
            assertThat(header(response, "Content-Security-Policy")).startsWith("default-src 'self';");
        }
    }

    @Test
    void servesTheManualAndNothingBesideIt() throws Exception {
        assertThat(send("GET", "/console/manual/guides/access.zh-CN.md").body())
                .isEqualTo(Files.readString(Path.of("../docs/guides/access.zh-CN.md")));
        assertThat(header(send("GET", "/console/manual/operation/console.png"), "Content-Type"))
                .isEqualTo("image/png");
        assertThat(send("GET", "/console/manual/../../openapi.json").statusCode())
                .isEqualTo(404);
    }

    @Test
    void sendsAFileAgainOnlyIfItHasChanged() throws Exception {
        String tag = header(send("GET", "/console/app.js"), "ETag");

        assertThat(send("GET", "/console/app.js", "If-None-Match", tag).statusCode())
                .isEqualTo(304);
        assertThat(send("GET", "/console/app.js", "If-None-Match", "\"0\"").statusCode())
                .isEqualTo(200);
    }

    @Test
    void needsNoTokenForFilesOnly() throws Exception {
        assertThat(header(send("GET", "/console"), "Location")).isEqualTo("console/");
        assertThat(header(send("GET", "/"), "Location")).isEqualTo("console/");
        assertThat(send("GET", "/console/").body()).contains("<!doctype html>");
        assertThat(send("GET", "/console/none.js").statusCode()).isEqualTo(404);
        assertThat(send("GET", "/console/%2e%2e/openapi.json").statusCode()).isEqualTo(404);
        assertThat(send("POST", "/console/").statusCode()).isEqualTo(401);
        assertThat(send("GET", "/consoles").statusCode()).isEqualTo(401);
    }

    @Test
    void acceptsTheCookieOnlyFromTheConsole() throws Exception {
        HttpResponse<String> signedIn =
                send("PUT", "/api/v1/session?secure=true", "Authorization", "Bearer " + TestGateway.ADMIN);
        assertThat(header(signedIn, "Set-Cookie")).contains("HttpOnly", "SameSite=Strict", "Secure");
        String cookie = header(signedIn, "Set-Cookie").split(";", 2)[0];

        assertThat(send("GET", "/api/v1/self", "Cookie", cookie, "X-Console", "1")
                        .body())
                .contains("adminToken");
        assertThat(send("GET", "/api/v1/self", "Cookie", cookie).statusCode()).isEqualTo(401);
        assertThat(send("GET", "/api/v1/self", "Cookie", "mqttToken=%", "X-Console", "1")
                        .statusCode())
                .isEqualTo(401);
        assertThat(header(send("DELETE", "/api/v1/session", "Cookie", cookie, "X-Console", "1"), "Set-Cookie"))
                .contains("Max-Age=0");
    }

    /** The files of the npm packages lit-html 3.3.3 and uplot 1.6.32. */
    @ParameterizedTest
    @CsvSource({
        "lit/lit-html.js, b878e7f95dec8a9b6e9b217faca6b6a11bad82ebc44c0caa77419ed83edd81f2",
        "uplot/uplot.js, 19c8d4c6ad88929a79f4ae49d6f7161566dfd0ba3d15cc495e974f787eb78f1f",
        "uplot/uplot.css, df630c6a8d6f8eeaff264b50f73ce5b114f646ffd9a0bb74f049b0a00135fa04"
    })
    void librariesAreUnchanged(String file, String sha256) throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(FOLDER.resolve(file)));

        assertThat(HexFormat.of().formatHex(hash)).isEqualTo(sha256);
    }
}
