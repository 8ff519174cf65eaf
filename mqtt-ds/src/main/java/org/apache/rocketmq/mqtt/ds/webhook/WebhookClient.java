// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.apache.rocketmq.mqtt.common.http.HttpEndpoint;
import org.apache.rocketmq.mqtt.common.http.Urls;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer.Kind;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends events as "HTTP 1.1 Web Hooks for Event Delivery" 1.0.2 describes, after it has asked the receiver for
 * permission, and tells what the answers mean. Repeats nothing, and follows no redirects. Owns its threads until {@link
 * #close}; any thread.
 */
final class WebhookClient implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(WebhookClient.class);

    /** For a connection, and for the question for permission. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    static final String REQUEST_ORIGIN = "WebHook-Request-Origin";
    static final String ALLOWED_ORIGIN = "WebHook-Allowed-Origin";
    static final String ALLOWED_RATE = "WebHook-Allowed-Rate";
    /** The name of all gateways, in the form of a DNS name. */
    static final String ORIGIN = "rocketmq-mqtt";

    private static final Pattern POSITIVE = Pattern.compile("0*[1-9]\\d{0,17}");
    private static final Set<Integer> FOR_ALL_REQUESTS = Set.of(410, 429, 503);
    private static final Duration FOR_EVER = Duration.ofDays(36_500);

    private final Host host;
    private final WebhookSettings settings;
    private final Purpose purpose;
    private final WebhookSignature signature;
    private final ExecutorService executor;
    private final HttpEndpoint client;
    private final LogThrottle log;
    private final Meters.Counter accepted;
    private final Meters.Counter failed;
    private final Meters.Counter refused;
    private final Map<Reply.Reader, Future<?>> exchanges = new ConcurrentHashMap<>();
    /** The receiver has given permission, or has accepted an event without being asked to permit it. */
    private volatile boolean isPermitted;
    /** Between two requests, by the rate that the receiver allows. */
    private volatile long intervalMillis;
    /** Null until the receiver says that it has ended. */
    private volatile @Nullable Result gone;

    /**
     * @param name for the log
     * @param requests counts the requests with a result
     * @param endOfGone how long a receiver that has ended gets nothing
     * @param credentials what users call the token and the secret
     */
    record Purpose(String name, Function<String, Meters.Counter> requests, String endOfGone, String credentials) {}

    /** @param reply null if the receiver did not answer */
    record Result(Answer answer, @Nullable Reply reply) {
        int status() {
            return reply == null ? 0 : reply.status();
        }
    }

    WebhookClient(WebhookSettings settings, Purpose purpose, Host host) {
        this.host = host;
        this.log = new LogThrottle(host::nanos);
        this.settings = settings;
        this.purpose = purpose;
        this.signature = WebhookSignature.of(settings.secret());
        this.executor = host.newThread("mqtt-webhook");
        this.client = HttpEndpoint.of(settings.url(), executor, "mqtt-webhook-request", TIMEOUT);
        this.accepted = purpose.requests.apply("accepted");
        this.failed = purpose.requests.apply("failed");
        this.refused = purpose.requests.apply("refused");
    }

    /**
     * Never fails.
     *
     * @param event runs on the client's thread, since it can be too much work for an event loop
     */
    CompletableFuture<Result> send(Supplier<CloudEvent> event, Duration limit) {
        Result last = gone;
        if (last != null) {
            return CompletableFuture.completedFuture(last);
        }
        return CompletableFuture.completedFuture(Urls.hostOf(settings.url()))
                .thenAcceptAsync(WebhookAddress::check, executor)
                .thenCompose(checked -> isPermitted ? CompletableFuture.completedFuture(null) : askForPermission())
                .thenComposeAsync(
                        busy -> busy == null
                                ? post(event.get(), limit)
                                : CompletableFuture.completedFuture(new Result(answerOf(busy, ""), busy)),
                        executor)
                .exceptionally(fault -> new Result(answerOf(Stages.causeOf(fault), limit), null))
                .thenApply(this::note);
    }

    private CompletableFuture<Result> post(CloudEvent event, Duration limit) {
        long startNanos = host.nanos();
        return exchange(request(event), limit).thenApply(reply -> {
            Answer answer = answerOf(reply, event.contentType());
            long interval = intervalMillis;
            long left = Math.max(1, interval - (host.nanos() - startNanos) / 1_000_000);
            boolean slowsDown = interval > 0 && left > answer.pause().toMillis();
            return new Result(
                    slowsDown ? new Answer(answer.kind(), answer.reason(), Duration.ofMillis(left)) : answer, reply);
        });
    }

    private Answer answerOf(Reply reply, String contentType) {
        String status = "status " + reply.status();
        return switch (reply.status()) {
            case 400, 413, 422 -> Answer.refused("the receiver answered with " + status);
            case 401 -> Answer.unavailable(status + " (expected: it accepts " + purpose.credentials + ")");
            case 410 -> Answer.unavailable(status + ": it has ended", FOR_EVER);
            case 415 -> Answer.failed(status + " (expected: it reads " + contentType + ")");
            case 429, 503 ->
                Answer.unavailable(
                        status, RetryAfter.of(reply.headers().firstValue(RetryAfter.HEADER), host.instant()));
            default -> reply.status() / 100 == 2 ? Answer.ACCEPTED : Answer.failed(status);
        };
    }

    /** A message can make its receiver hang or crash, so only a fault before the request rules it out. */
    private static Answer answerOf(Throwable fault, Duration limit) {
        if (fault instanceof ConnectException
                || fault instanceof HttpConnectTimeoutException
                || fault instanceof NoRouteToHostException
                || fault instanceof UnknownHostException) {
            return Answer.unavailable("no connection to the receiver");
        }
        if (fault instanceof TimeoutException) {
            return Answer.failed("no answer within " + limit.toSeconds() + " seconds");
        }
        return fault instanceof IOException && !(fault instanceof SSLException)
                ? Answer.failed(GatewayException.plainText(fault))
                : Answer.unavailable(GatewayException.plainText(fault));
    }

    private Result note(Result result) {
        Kind kind = result.answer.kind();
        (kind == Kind.ACCEPTED ? accepted : kind == Kind.REFUSED ? refused : failed).increment();
        if (kind == Kind.ACCEPTED) {
            isPermitted = true;
        } else if (result.answer.pause().equals(FOR_EVER)) {
            gone = result;
            LOG.error(
                    "{} has ended (status 410): this gateway sends no events {}; they wait. Change or remove {}",
                    settings,
                    purpose.endOfGone,
                    purpose.name);
        } else if (kind != Kind.REFUSED && !executor.isShutdown() && log.isDue(purpose)) {
            LOG.warn("{} {} does not accept events, they wait: {}", purpose.name, settings, result.answer.reason());
        }
        return result;
    }

    /**
     * Fails if the receiver permits only others, or if permission is required and it gives none. Completes with an
     * answer that forbids further requests for now, or with null.
     */
    private CompletableFuture<@Nullable Reply> askForPermission() {
        return exchange(requestTo().method("OPTIONS", BodyPublishers.noBody()), TIMEOUT)
                .handle((reply, fault) -> {
                    if (fault == null && FOR_ALL_REQUESTS.contains(reply.status())) {
                        return reply;
                    }
                    if (fault == null && isAllowed(reply.headers())) {
                        reply.headers().firstValue(ALLOWED_RATE).ifPresent(this::useRate);
                        isPermitted = true;
                    } else if (fault == null) {
                        lacksPermission(
                                "status " + reply.status(),
                                reply.headers().firstValue(ALLOWED_ORIGIN).isPresent());
                    } else {
                        lacksPermission(answerOf(Stages.causeOf(fault), TIMEOUT).reason(), false);
                    }
                    return null;
                });
    }

    private void lacksPermission(String answer, boolean isForOthers) {
        String problem = "the answer to OPTIONS was " + answer + " (expected: the header " + ALLOWED_ORIGIN + " with "
                + ORIGIN + " or *)";
        if (isForOthers || settings.requiresPermission()) {
            throw new GatewayException(Category.RETRY, problem);
        }
        if (log.isDue(settings)) {
            LOG.info("{}: {}; events are sent all the same, because no permission is required", settings, problem);
        }
    }

    /** @param header a number of requests a minute, or an asterisk for any number */
    private void useRate(String header) {
        String rate = header.strip();
        if (POSITIVE.matcher(rate).matches()) {
            intervalMillis = -Math.floorDiv(-60_000, Long.parseLong(rate)); // rounds up
        } else if (!rate.equals("*")) {
            LOG.warn(
                    "{} answers with {}: {} (expected: a positive number or *); it is ignored",
                    settings,
                    ALLOWED_RATE,
                    rate);
        }
    }

    /** Status codes say nothing about the permission, because many servers answer OPTIONS by themselves. */
    private static boolean isAllowed(HttpHeaders headers) {
        return headers.firstValue(ALLOWED_ORIGIN)
                .map(String::strip)
                .filter(origin -> origin.equals("*") || origin.equalsIgnoreCase(ORIGIN))
                .isPresent();
    }

    private HttpRequest.Builder request(CloudEvent event) {
        HttpRequest.Builder request =
                requestTo().header("Content-Type", event.contentType()).POST(BodyPublishers.ofByteArray(event.body()));
        event.headers().forEach(request::header);
        if (!settings.secret().isEmpty()) {
            long seconds = host.millis() / 1_000;
            request.header("webhook-id", event.globalId())
                    .header("webhook-timestamp", Long.toString(seconds))
                    .header("webhook-signature", signature.sign(event.globalId(), seconds, event.body()));
        }
        return request;
    }

    private HttpRequest.Builder requestTo() {
        HttpRequest.Builder request = client.newRequest().header(REQUEST_ORIGIN, ORIGIN);
        return settings.token().isEmpty() ? request : request.header("Authorization", "Bearer " + settings.token());
    }

    /** The HTTP client's own time limit ends with the headers, so it only backs up the one for the whole answer. */
    private CompletableFuture<Reply> exchange(HttpRequest.Builder request, Duration limit) {
        Reply.Reader reader = new Reply.Reader();
        CompletableFuture<HttpResponse<Void>> response =
                client.send(request.timeout(limit.plus(TIMEOUT)).build(), reader);
        exchanges.put(reader, response);
        return host.within(limit, response).handle((ended, fault) -> {
            var _ = exchanges.remove(reader);
            response.cancel(true);
            Reply reply = reader.reply(); // its status counts, also if its body does not end
            if (reply == null) {
                throw new CompletionException(Stages.causeOf(fault));
            }
            return reply;
        });
    }

    @Override
    public void close() {
        executor.shutdown();
        exchanges.values().forEach(each -> each.cancel(true));
        client.close();
        executor.shutdownNow();
    }
}
