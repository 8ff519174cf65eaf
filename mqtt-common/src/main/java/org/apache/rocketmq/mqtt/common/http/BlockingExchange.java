// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient.Version;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import javax.net.ssl.SSLSession;

/** One request over an {@link HttpURLConnection}, with the types of the JDK's {@code HttpClient}. One thread runs it. */
final class BlockingExchange<T> implements Flow.Subscription {

    private static final int BUFFER_BYTES = 8_192;

    /** If another thread completes it, the exchange ends after its present read. */
    final CompletableFuture<HttpResponse<T>> result = new CompletableFuture<>();

    private final URI url;
    private final HttpRequest request;
    private final BodyHandler<T> handler;
    private volatile boolean isCancelled;

    BlockingExchange(URI url, HttpRequest request, BodyHandler<T> handler) {
        this.url = url;
        this.request = request;
        this.handler = handler;
    }

    void run(HttpURLConnection connection) throws IOException {
        write(connection);
        Head head = new Head(connection.getResponseCode(), headersOf(connection), Version.HTTP_1_1);
        BodySubscriber<T> subscriber = handler.apply(head);
        subscriber.onSubscribe(this);
        boolean isError = head.statusCode() >= HttpURLConnection.HTTP_BAD_REQUEST;
        try (InputStream in = isError ? connection.getErrorStream() : connection.getInputStream()) {
            if (in != null) {
                read(in, subscriber);
            }
        }
        subscriber.onComplete();
        T body = subscriber.getBody().toCompletableFuture().join();
        result.complete(new Response<>(head.statusCode(), head.headers(), head.version(), body, request, url));
    }

    private void write(HttpURLConnection connection) throws IOException {
        connection.setRequestMethod(request.method());
        connection.setRequestProperty("Accept", "*/*"); // the default prefers HTML
        request.headers()
                .map()
                .forEach((name, values) -> connection.setRequestProperty(name, String.join(", ", values)));
        BodyPublisher body = request.bodyPublisher().orElse(null);
        if (body != null && body.contentLength() != 0) {
            connection.setDoOutput(true);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(bytesOf(body));
            }
        }
    }

    private static byte[] bytesOf(BodyPublisher body) {
        BodySubscriber<byte[]> bytes = BodySubscribers.ofByteArray();
        body.subscribe(new Flow.Subscriber<ByteBuffer>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                bytes.onSubscribe(subscription);
            }

            @Override
            public void onNext(ByteBuffer part) {
                bytes.onNext(List.of(part));
            }

            @Override
            public void onError(Throwable fault) {
                bytes.onError(fault);
            }

            @Override
            public void onComplete() {
                bytes.onComplete();
            }
        });
        return bytes.getBody().toCompletableFuture().join();
    }

    private static HttpHeaders headersOf(HttpURLConnection connection) {
        Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        connection.getHeaderFields().forEach((name, values) -> {
            if (name != null) { // the status line has none
                headers.computeIfAbsent(name, first -> new ArrayList<>()).addAll(values);
            }
        });
        return HttpHeaders.of(headers, (name, value) -> true);
    }

    private void read(InputStream in, BodySubscriber<T> subscriber) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        int count;
        while (!isCancelled && !result.isDone() && (count = in.read(buffer)) >= 0) {
            subscriber.onNext(List.of(ByteBuffer.wrap(Arrays.copyOf(buffer, count))));
        }
    }

    @Override
    public void request(long parts) {
        // subscribers accept any number of parts, see HttpEndpoint
    }

    @Override
    public void cancel() {
        isCancelled = true;
    }

    private record Head(int statusCode, HttpHeaders headers, Version version) implements ResponseInfo {}

    private record Response<T>(
            int statusCode, HttpHeaders headers, Version version, T body, HttpRequest request, URI uri)
            implements HttpResponse<T> {

        @Override
        public Optional<HttpResponse<T>> previousResponse() {
            return Optional.empty();
        }

        @Override
        public Optional<SSLSession> sslSession() {
            return Optional.empty();
        }
    }
}
