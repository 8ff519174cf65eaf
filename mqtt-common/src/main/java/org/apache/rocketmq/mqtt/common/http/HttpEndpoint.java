// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.http;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Sends requests to one URL with HTTP/1.1, and follows no redirects. Uses the proxies of the JVM. Thread-safe. */
public interface HttpEndpoint extends AutoCloseable {

    /**
     * @param executor of the caller, for work that does not block
     * @param threadName of further threads, if the URL needs them
     * @param timeout for the connection, and for the headers of a response
     */
    static HttpEndpoint of(URI url, Executor executor, String threadName, Duration timeout) {
        if (url.getHost() == null) {
            return new BlockingEndpoint(url, threadName, timeout);
        }
        HttpClient client = HttpClient.newBuilder()
                .executor(executor)
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(timeout)
                .build();
        return new HttpEndpoint() {
            @Override
            public HttpRequest.Builder newRequest() {
                return HttpRequest.newBuilder(url).timeout(timeout);
            }

            @Override
            public <T> CompletableFuture<HttpResponse<T>> send(HttpRequest request, BodyHandler<T> body) {
                return client.sendAsync(request, body);
            }
        };
    }

    HttpRequest.Builder newRequest();

    /**
     * Cancelling the result ends the request. The caller limits the number of pending requests.
     *
     * @param request from {@link #newRequest}, with a body that is in memory
     * @param body must accept data without limiting its demand
     */
    <T> CompletableFuture<HttpResponse<T>> send(HttpRequest request, BodyHandler<T> body);

    @Override
    default void close() {}
}
