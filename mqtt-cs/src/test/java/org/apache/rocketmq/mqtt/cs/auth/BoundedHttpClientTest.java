// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The service closes connections without a response, as it may do with idle ones. */
final class BoundedHttpClientTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final String ANSWER = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

    private final ServerSocket service = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final BoundedHttpClient calls = new BoundedHttpClient(
            Host.system(),
            URI.create("http://127.0.0.1:" + service.getLocalPort() + "/"),
            "calls-of-test",
            PATIENCE,
            1_000);
    private final AtomicInteger questions = new AtomicInteger();
    private final AtomicInteger connections = new AtomicInteger();

    BoundedHttpClientTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        calls.close();
        service.close();
    }

    /** @param answers responses on each connection before it is closed after a further request */
    private void serve(int... answers) {
        CompletableFuture<Void> _ = CompletableFuture.runAsync(
                () -> {
                    try {
                        for (int most : answers) {
                            try (Socket connection = service.accept()) {
                                connections.incrementAndGet();
                                answer(connection, most);
                            }
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                Thread::startVirtualThread);
    }

    private void answer(Socket connection, int most) throws IOException {
        BufferedReader in =
                new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.US_ASCII));
        for (int i = 0; i <= most; i++) {
            String line = in.readLine();
            while (line != null && !line.isEmpty()) {
                line = in.readLine();
            }
            if (line == null || in.read() < 0) { // the body is one byte
                return;
            }
            questions.incrementAndGet();
            if (i < most) {
                connection.getOutputStream().write(ANSWER.getBytes(StandardCharsets.US_ASCII));
            }
        }
    }

    private CompletableFuture<HttpResponse<byte[]>> ask() {
        return calls.send(calls.newRequest().POST(BodyPublishers.ofString("?")).build());
    }

    @Test
    void repeatsARequestOnceIfTheConnectionWasClosedWithoutAResponse() {
        serve(1, 1);
        assertThat(ask()).succeedsWithin(PATIENCE);
        assertThat(ask())
                .succeedsWithin(PATIENCE)
                .extracting(HttpResponse::statusCode)
                .isEqualTo(200);
        assertThat(questions).hasValue(3);
        assertThat(connections).hasValue(2);
    }

    @Test
    void failsAfterTheSecondAttempt() {
        serve(0, 0, 1);
        assertThat(ask()).failsWithin(PATIENCE);
        assertThat(questions).hasValue(2);
    }

    @Test
    void closesIdleConnectionsAfterSeconds() {
        assertThat(Integer.getInteger("jdk.httpclient.keepalive.timeout")).isBetween(1, 4);
    }
}
