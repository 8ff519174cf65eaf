// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;

/** The REST API of one gateway. Safe for any thread. */
public final class AdminApi {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final URI gateway;
    private final Path tokenFile;

    /** @param gateway scheme, host and port */
    public AdminApi(URI gateway, Path tokenFile) {
        this.gateway = gateway;
        this.tokenFile = tokenFile;
    }

    /**
     * @param path after /api/v1
     * @param headers names and values by turns
     * @return fails if there is no answer
     */
    public CompletableFuture<HttpResponse<String>> send(String method, String path, byte[] body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(gateway.resolve("/api/v1" + path))
                .timeout(TIMEOUT)
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        try { // each time, since a gateway writes the file when it starts
            request.header(
                    "Authorization", "Bearer " + Files.readString(tokenFile).strip());
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        return http.sendAsync(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** The members of a JSON object. */
    public static Map<?, ?> fields(String json) {
        return RemotingSerializable.fromJson(json, Map.class);
    }
}
