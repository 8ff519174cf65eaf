// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import org.apache.rocketmq.mqtt.common.http.HttpEndpoint;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.HostProcess;
import org.jspecify.annotations.Nullable;

/**
 * Calls one HTTP service. Limits the duration of a call, including the whole response, and the size of the response.
 * Does not follow redirects, because they could send a secret to another host.
 *
 * <p>Owns the threads that complete the calls, until {@link #close}. Thread-safe.
 */
final class BoundedHttpClient implements AutoCloseable {

    static { // the JDK's client reads this property once, and has no other setting for it
        // seconds before the client closes an idle connection; services, firewalls and load balancers wait longer
        HostProcess.setDefault("jdk.httpclient.keepalive.timeout", "3");
    }

    private final Host host;
    private final HttpEndpoint client;
    private final ExecutorService executor;
    private final Duration timeout;
    private final int maxBytes;

    BoundedHttpClient(Host host, URI url, String threadName, Duration timeout, int maxBytes) {
        this.host = host;
        this.timeout = timeout;
        this.maxBytes = maxBytes;
        this.executor = host.newThread(threadName);
        this.client = HttpEndpoint.of(url, executor, threadName + "-request", timeout);
    }

    HttpRequest.Builder newRequest() {
        return client.newRequest();
    }

    /**
     * Sends a request. The service may close an idle connection at the moment when it is used again; then the request is
     * sent once more over another connection. So a request must not change anything.
     *
     * @return fails if the complete response does not arrive in time
     */
    CompletableFuture<HttpResponse<byte[]>> send(HttpRequest request) {
        CompletableFuture<HttpResponse<byte[]>> result = new CompletableFuture<>();
        send(request, result, true);
        Future<?> timer = host.after(timeout, () -> result.completeExceptionally(new TimeoutException()));
        CompletionStage<?> _ = result.whenComplete((response, fault) -> timer.cancel(false));
        return result;
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void send(HttpRequest request, CompletableFuture<HttpResponse<byte[]>> result, boolean mayRepeat) {
        CompletableFuture<HttpResponse<byte[]>> call;
        try {
            call = client.send(request, head -> new BoundedBody(maxBytes));
        } catch (RejectedExecutionException e) { // closed
            result.completeExceptionally(e);
            return;
        }
        result.whenComplete((response, fault) -> call.cancel(true)); // after a time-out
        call.whenComplete((response, fault) -> {
            if (fault == null) {
                result.complete(response);
            } else if (mayRepeat && !result.isDone() && isUnanswered(fault)) {
                send(request, result, false);
            } else {
                result.completeExceptionally(fault);
            }
        });
    }

    private static boolean isUnanswered(Throwable fault) {
        Throwable cause = Stages.causeOf(fault);
        return cause instanceof IOException
                && !(cause instanceof ConnectException)
                && !(cause instanceof HttpTimeoutException)
                && !(cause instanceof SocketTimeoutException)
                && !(cause instanceof SSLHandshakeException)
                && !(cause instanceof TooLongException);
    }

    @Override
    public void close() {
        client.close();
        executor.shutdownNow();
    }

    private static final class TooLongException extends IOException {
        private static final long serialVersionUID = 1L;

        TooLongException(int maxBytes) {
            super("response too long (expected: at most " + maxBytes + " bytes)");
        }
    }

    /** Collects the body of a response. Cancels the call if the body is too long. */
    private static final class BoundedBody implements BodySubscriber<byte[]> {

        private final int maxBytes;
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final CompletableFuture<byte[]> body = new CompletableFuture<>();
        private @Nullable Subscription subscription;

        BoundedBody(int maxBytes) {
            this.maxBytes = maxBytes;
        }

        @Override
        public CompletionStage<byte[]> getBody() {
            return body;
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            this.subscription = subscription;
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(List<ByteBuffer> parts) {
            for (ByteBuffer part : parts) {
                if (part.remaining() > maxBytes - bytes.size()) {
                    if (subscription != null) {
                        subscription.cancel();
                    }
                    body.completeExceptionally(new TooLongException(maxBytes));
                    return;
                }
                byte[] copy = new byte[part.remaining()];
                part.get(copy);
                bytes.writeBytes(copy);
            }
        }

        @Override
        public void onError(Throwable fault) {
            body.completeExceptionally(fault);
        }

        @Override
        public void onComplete() {
            body.complete(bytes.toByteArray());
        }
    }
}
