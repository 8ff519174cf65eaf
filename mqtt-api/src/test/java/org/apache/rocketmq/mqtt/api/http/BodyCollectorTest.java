// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.api.access.AuditLog;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Operators;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Tokens;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BodyCollectorTest {

    private static final String TOKEN = "token-of-the-test";
    private static final int MAX_BODIES = 100;

    private final List<EmbeddedChannel> connections = new ArrayList<>();
    /** The answer to all requests. */
    private final CompletableFuture<String> answer = new CompletableFuture<>();

    private Dispatcher dispatcher;
    private HttpPipeline pipeline;

    @BeforeEach
    void start(@TempDir Path folder) {
        AccessFeed feed = new MemoryAccessStore().newFeed();
        Tokens tokens = new Tokens(
                folder.resolve("tokens"), Map.of(TOKEN, new Caller("test", Role.ADMIN)), InstantSource.system(), feed);
        dispatcher = new Dispatcher(
                List.of(Route.post("/size", Role.VIEWER, request -> answer)),
                tokens,
                new Operators(feed, InstantSource.system(), Duration.ofHours(1)),
                Tenants.none(),
                new AuditLog("one", null, InstantSource.system()),
                Runnable::run);
        pipeline = new HttpPipeline(new ApiRoutes(dispatcher), MAX_BODIES);
    }

    @AfterEach
    void stop() {
        connections.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    /** Opens a connection, and sends a request with the first bytes of its body. */
    private EmbeddedChannel post(int length, int firstBytes) {
        EmbeddedChannel connection = open("Content-Length: " + length);
        write(connection, "x".repeat(firstBytes));
        return connection;
    }

    private EmbeddedChannel open(String headers) {
        EmbeddedChannel connection = new EmbeddedChannel();
        connections.add(connection);
        pipeline.addTo(connection.pipeline());
        write(
                connection,
                "POST /api/v1/size HTTP/1.1\r\nAuthorization: Bearer " + TOKEN + "\r\n" + headers + "\r\n\r\n");
        return connection;
    }

    private static void write(EmbeddedChannel connection, String text) {
        connection.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
    }

    /** Everything that the gateway has sent. */
    private static String responseOn(EmbeddedChannel connection) {
        connection.runPendingTasks();
        StringBuilder response = new StringBuilder();
        for (ByteBuf part = connection.readOutbound(); part != null; part = connection.readOutbound()) {
            response.append(part.toString(StandardCharsets.UTF_8));
            part.release();
        }
        return response.toString();
    }

    @Test
    void refusesABodyWhenOthersUseAllMemory() {
        answer.complete("done");
        EmbeddedChannel slow = post(80, 60);

        EmbeddedChannel refused = post(60, 50);
        assertThat(responseOn(refused)).as("before the end of the request").isEmpty();
        write(refused, "x".repeat(10));
        assertThat(responseOn(refused))
                .startsWith("HTTP/1.1 503")
                .containsIgnoringCase("\r\nRetry-After: 1\r\n")
                .contains("\"unavailable\"");

        write(slow, "x".repeat(20));
        assertThat(responseOn(slow)).startsWith("HTTP/1.1 200");
        assertThat(responseOn(post(MAX_BODIES, MAX_BODIES))).startsWith("HTTP/1.1 200");
    }

    @Test
    void bodiesUseMemoryUntilTheAnswer() {
        EmbeddedChannel first = post(60, 60);
        assertThat(responseOn(first)).isEmpty();
        assertThat(responseOn(post(60, 60))).startsWith("HTTP/1.1 503");

        answer.complete("done");
        assertThat(responseOn(first)).startsWith("HTTP/1.1 200");
        assertThat(responseOn(post(MAX_BODIES, MAX_BODIES))).startsWith("HTTP/1.1 200");
    }

    @Test
    void answersABodyThatIsTooLargeAfterItsEnd() {
        int tooMuch = HttpPipeline.MAX_BODY + 1;
        EmbeddedChannel refused = post(tooMuch, tooMuch - 1);
        assertThat(responseOn(refused)).as("before the end of the request").isEmpty();
        answer.complete("done");
        assertThat(responseOn(post(MAX_BODIES, MAX_BODIES)))
                .as("the large body uses no memory")
                .startsWith("HTTP/1.1 200");

        write(refused, "x");

        assertTooLarge(responseOn(refused));
    }

    @Test
    void refusesChunksThatTogetherAreTooLarge() {
        pipeline = new HttpPipeline(new ApiRoutes(dispatcher), 10L * HttpPipeline.MAX_BODY);
        EmbeddedChannel refused = open("Transfer-Encoding: chunked");
        String chunk = "100000\r\n" + "x".repeat(1 << 20) + "\r\n";
        for (int sent = 0; sent <= HttpPipeline.MAX_BODY; sent += 1 << 20) {
            write(refused, chunk);
        }
        assertThat(responseOn(refused)).as("before the end of the request").isEmpty();

        write(refused, "0\r\n\r\n");

        assertTooLarge(responseOn(refused));
    }

    @Test
    void refusesALargeBodyBeforeItIsSentIfTheClientAsks() {
        assertTooLarge(responseOn(open("Expect: 100-continue\r\nContent-Length: " + (HttpPipeline.MAX_BODY + 1))));
        assertThat(responseOn(open("Expect: 100-continue\r\nContent-Length: 10")))
                .startsWith("HTTP/1.1 100");
    }

    private static void assertTooLarge(String response) {
        assertThat(response)
                .startsWith("HTTP/1.1 413")
                .containsIgnoringCase("\r\nContent-Type: application/problem+json\r\n")
                .contains("\"too_large\"", "body: too large (expected: at most 8388608 bytes)");
    }

    @Test
    void aClosedConnectionUsesNoMemory() {
        answer.complete("done");
        post(80, 60).close().syncUninterruptibly();
        assertThat(responseOn(post(MAX_BODIES, MAX_BODIES))).startsWith("HTTP/1.1 200");
    }
}
