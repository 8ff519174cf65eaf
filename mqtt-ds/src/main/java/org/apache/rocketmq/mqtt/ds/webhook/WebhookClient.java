// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import java.net.ConnectException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.apache.rocketmq.mqtt.common.http.HttpEndpoint;
import org.apache.rocketmq.mqtt.common.http.Urls;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends events as "HTTP 1.1 Web Hooks for Event Delivery" 1.0.2 describes, after it has asked the receiver for
 * permission. Does not follow redirects. Owns its threads until {@link #close}; any thread.
 */
final class WebhookClient implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(WebhookClient.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    static final String REQUEST_ORIGIN = "WebHook-Request-Origin";
    static final String ALLOWED_ORIGIN = "WebHook-Allowed-Origin";
    /** The name of all gateways, in the form of a DNS name. */
    static final String ORIGIN = "rocketmq-mqtt";

    private final Host host;
    private final WebhookSettings settings;
    private final WebhookSignature signature;
    private final AllowedRate rate;
    private final ExecutorService executor;
    private final HttpEndpoint client;
    private final LogThrottle log;
    /** The receiver has given permission, or has accepted an event without being asked to permit it. */
    private volatile boolean isPermitted;

    WebhookClient(WebhookSettings settings, AllowedRate rate, Host host) {
        this.host = host;
        this.log = new LogThrottle(host::nanos);
        this.settings = settings;
        this.rate = rate;
        this.signature = WebhookSignature.of(settings.secret());
        this.executor = host.newThread("mqtt-webhook");
        this.client = HttpEndpoint.of(settings.url(), executor, "mqtt-webhook-request", TIMEOUT);
    }

    /** For work that is too much for an event loop. */
    Executor thread() {
        return executor;
    }

    /** Completes with null if the event was not sent, because the allowed rate is used up. */
    CompletableFuture<@Nullable HttpResponse<Void>> send(CloudEvent event) {
        return CompletableFuture.completedFuture(Urls.hostOf(settings.url()))
                .thenCompose(name -> CompletableFuture.runAsync(() -> WebhookAddress.check(name), executor))
                .thenCompose(checked -> isPermitted ? CompletableFuture.completedFuture(null) : askForPermission())
                .thenCompose(answer -> answer == null && rate.tryRequest()
                        ? exchange(request(event))
                        : CompletableFuture.completedFuture(answer))
                .whenComplete((response, fault) -> {
                    if (response != null && response.statusCode() / 100 == 2) {
                        isPermitted = true;
                    }
                });
    }

    /**
     * Fails if the receiver permits only others, or if permission is required and it gives none. Completes with an
     * answer that forbids further requests for now, or with null.
     */
    private CompletableFuture<@Nullable HttpResponse<Void>> askForPermission() {
        HttpRequest question =
                requestTo().method("OPTIONS", BodyPublishers.noBody()).build();
        return exchange(question).handle((response, fault) -> {
            if (fault == null && Webhook.concernsAllRequests(response.statusCode())) {
                return response;
            }
            if (fault == null && isAllowed(response.headers())) {
                response.headers().firstValue(AllowedRate.HEADER).ifPresent(rate::set);
                isPermitted = true;
            } else {
                String answer = fault == null ? "status " + response.statusCode() : describe(fault);
                String problem = "the answer to OPTIONS was " + answer + " (expected: the header " + ALLOWED_ORIGIN
                        + " with " + ORIGIN + " or *)";
                boolean isForOthers = fault == null
                        && response.headers().firstValue(ALLOWED_ORIGIN).isPresent();
                if (isForOthers || settings.requiresPermission()) {
                    throw new GatewayException(Category.RETRY, problem);
                }
                if (log.isDue(settings)) {
                    LOG.info(
                            "{}: {}; events are sent all the same, because no permission is required",
                            settings,
                            problem);
                }
            }
            return null;
        });
    }

    /** Status codes say nothing about the permission, because many servers answer OPTIONS by themselves. */
    private static boolean isAllowed(HttpHeaders headers) {
        return headers.firstValue(ALLOWED_ORIGIN)
                .map(String::strip)
                .filter(origin -> origin.equals("*") || origin.equalsIgnoreCase(ORIGIN))
                .isPresent();
    }

    private HttpRequest request(CloudEvent event) {
        HttpRequest.Builder request =
                requestTo().header("Content-Type", event.contentType()).POST(BodyPublishers.ofByteArray(event.body()));
        if (!settings.secret().isEmpty()) {
            long seconds = host.millis() / 1_000;
            request.header("webhook-id", event.globalId())
                    .header("webhook-timestamp", Long.toString(seconds))
                    .header("webhook-signature", signature.sign(event.globalId(), seconds, event.body()));
        }
        return request.build();
    }

    private HttpRequest.Builder requestTo() {
        HttpRequest.Builder request = client.newRequest().header(REQUEST_ORIGIN, ORIGIN);
        return settings.token().isEmpty() ? request : request.header("Authorization", "Bearer " + settings.token());
    }

    /** The time-out of a request ends with the headers of the answer, so the body needs another. */
    private CompletableFuture<HttpResponse<Void>> exchange(HttpRequest request) {
        CompletableFuture<HttpResponse<Void>> answer = client.send(request, BodyHandlers.discarding());
        return host.within(TIMEOUT.multipliedBy(2), answer).whenComplete((response, fault) -> answer.cancel(true));
    }

    @Override
    public void close() {
        client.close();
        executor.shutdownNow();
    }

    static String describe(Throwable fault) {
        Throwable cause = fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
        return cause instanceof ConnectException ? "no connection to the receiver" : GatewayException.plainText(fault);
    }
}
