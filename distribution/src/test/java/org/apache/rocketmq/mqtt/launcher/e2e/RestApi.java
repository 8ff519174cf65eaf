// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.launcher.Gateway;

/** Calls the REST API of one gateway with one token. Safe for any thread. */
public final class RestApi {

    private final HttpClient http = HttpClient.newHttpClient();
    private final int port;
    private final String token;

    public RestApi(int port, String token) {
        this.port = port;
        this.token = token;
    }

    /** With the token that the gateway has created in its home folder. */
    public static RestApi of(Gateway gateway, Path home) throws IOException {
        return new RestApi(
                gateway.adminAddress().getPort(),
                Files.readString(home.resolve("data/node/admin-token")).strip());
    }

    /**
     * @param path below {@code /api/v1}
     * @param headers names and values in turn
     */
    public CompletableFuture<HttpResponse<String>> start(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1" + path))
                .header("Authorization", "Bearer " + token)
                .method(method, BodyPublishers.ofString(body));
        return http.sendAsync(
                (headers.length == 0 ? request : request.headers(headers)).build(), BodyHandlers.ofString());
    }

    public HttpResponse<String> send(String method, String path, String body, String... headers) {
        return start(method, path, body, headers).join();
    }

    /** Expects the status 200, and returns the body. */
    public String done(String method, String path, String body, String... headers) {
        return bodyOf(send(method, path, body, headers));
    }

    static String bodyOf(HttpResponse<String> answer) {
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }
}
