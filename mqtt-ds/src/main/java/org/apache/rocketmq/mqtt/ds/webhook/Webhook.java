// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.backend.OrderedHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each event with one POST request, and repeats it until the receiver accepts it or calls it invalid. The pauses
 * grow from one second on, and are longer if the receiver asks for it. They end when the receiver accepts
 * another event. Any thread.
 */
public final class Webhook implements OrderedHandler.Target, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Webhook.class);

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Purpose EVENTS = new Purpose(
            "webhookUrl",
            (meters, result) -> meters.counter("mqtt_webhook_requests", "result", result),
            "until it is restarted",
            Duration.ofMinutes(5));
    /** During a pause, how often to check whether another gateway sends the events. */
    private static final Duration CHECK = Duration.ofSeconds(1);

    private static final Set<Integer> INVALID_EVENT = Set.of(400, 413, 422);
    private static final int UNAUTHORIZED = 401;
    private static final int GONE = 410;
    private static final int UNKNOWN_FORMAT = 415;
    private static final Set<Integer> BUSY = Set.of(429, 503);

    private final Host host;
    private final WebhookSettings settings;
    private final Purpose purpose;
    private final AllowedRate rate;
    private final WebhookClient client;
    private final Scheduler scheduler;
    private final LongSupplier nanoClock;
    private final Meters.Counter sent;
    private final Meters.Counter failed;
    private final Meters.Counter refused;
    private final LogThrottle log;
    /** At most one event of each queue: later ones wait for it. */
    private final Set<Sending> waiting = ConcurrentHashMap.newKeySet();
    /** How many requests the receiver has accepted. */
    private final AtomicLong accepted = new AtomicLong();
    /** Until this time of the clock, the receiver wants no request. */
    private final AtomicLong busyUntil;
    /** The receiver wants no request any more. */
    private volatile boolean isGone;

    private volatile @Nullable String problem;

    /**
     * @param name for the log
     * @param requests counts the requests with a result
     * @param endOfGone how long a receiver that has ended gets nothing
     */
    record Purpose(
            String name,
            BiFunction<Meters, String, Meters.Counter> requests,
            String endOfGone,
            Duration longestPause) {}

    public Webhook(WebhookSettings settings, Scheduler scheduler, Meters meters, Host host) {
        this(settings, scheduler, host::nanos, meters, host);
    }

    Webhook(WebhookSettings settings, Scheduler scheduler, LongSupplier nanoClock, Meters meters, Host host) {
        this(settings, EVENTS, scheduler, nanoClock, meters, host);
        meters.gauge("mqtt_webhook_lag_ms", this::lagMillis);
    }

    Webhook(
            WebhookSettings settings,
            Purpose purpose,
            Scheduler scheduler,
            LongSupplier nanoClock,
            Meters meters,
            Host host) {
        this.host = host;
        this.log = new LogThrottle(host::nanos);
        this.settings = settings;
        this.purpose = purpose;
        this.rate = new AllowedRate(nanoClock);
        this.client = new WebhookClient(settings, rate, host);
        this.scheduler = scheduler;
        this.nanoClock = nanoClock;
        this.busyUntil = new AtomicLong(nanoClock.getAsLong());
        this.sent = purpose.requests.apply(meters, "accepted");
        this.failed = purpose.requests.apply(meters, "failed");
        this.refused = purpose.requests.apply(meters, "refused");
    }

    /** Why the last request failed; null if it did not. */
    public @Nullable String problem() {
        return problem;
    }

    private long lagMillis() {
        long now = host.millis();
        return waiting.stream()
                .mapToLong(sending -> now - sending.event.millis())
                .filter(age -> age > 0) // the clock of the broker can be ahead
                .max()
                .orElse(0);
    }

    @Override
    public CompletionStage<Void> handle(MessageExt message, BooleanSupplier isWanted) {
        CloudEvent event = CloudEvent.of(message.getBody(), message.getStoreTimestamp());
        return send(event, isWanted).thenAccept(status -> {
            if (!isAccepted(status)) {
                LOG.warn("{} refuses event={} with status {}: it is not sent again", settings, event.id(), status);
            }
        });
    }

    static boolean isAccepted(int status) {
        return status / 100 == 2;
    }

    /** Makes the event on the webhook's own thread. @return the status with which the receiver accepts it or calls it invalid */
    CompletionStage<Integer> send(Supplier<CloudEvent> event, BooleanSupplier isWanted) {
        return CompletableFuture.supplyAsync(event, client.thread()).thenCompose(made -> send(made, isWanted));
    }

    private CompletionStage<Integer> send(CloudEvent event, BooleanSupplier isWanted) {
        Sending sending = new Sending(event, isWanted);
        waiting.add(sending);
        sending.sendWhenDue();
        return sending.done;
    }

    /** An event until it is sent, skipped or left to another gateway. One thread at a time. */
    private final class Sending {
        private final CloudEvent event;
        private final BooleanSupplier isWanted;
        private final CompletableFuture<Integer> done = new CompletableFuture<>();
        private long dueAt = nanoClock.getAsLong();
        private Duration nextPause = FIRST_PAUSE;
        /** Value of {@link #accepted} when the last request began. */
        private long acceptedBefore;
        /** Happens once, so that an event that the receiver never accepts keeps its pauses. */
        private boolean hasEndedPause;

        Sending(CloudEvent event, BooleanSupplier isWanted) {
            this.event = event;
            this.isWanted = isWanted;
        }

        void sendWhenDue() {
            if (!isWanted.getAsBoolean()) {
                waiting.remove(this);
                done.completeExceptionally(new GatewayException(Category.RETRY, "another gateway sends the events"));
                return;
            }
            long now = nanoClock.getAsLong();
            if (dueAt - now > 0 && !hasEndedPause && accepted.get() != acceptedBefore) { // the receiver is back
                hasEndedPause = true;
                dueAt = now;
                nextPause = FIRST_PAUSE;
            }
            long nanosLeft = Math.max(Math.max(dueAt - now, busyUntil.get() - now), rate.nanosLeft());
            if (isGone || nanosLeft > 0) {
                long nanos = isGone ? CHECK.toNanos() : Math.min(nanosLeft, CHECK.toNanos());
                scheduler.after(Duration.ofNanos(nanos).toMillis() + 1, this::sendWhenDue);
                return;
            }
            acceptedBefore = accepted.get();
            CompletableFuture<?> unused = client.send(event).whenComplete(this::answered);
        }

        private void answered(@Nullable HttpResponse<Void> response, @Nullable Throwable fault) {
            if (response == null && fault == null) { // an event of another queue was faster
                sendWhenDue();
                return;
            }
            int status = response == null ? 0 : response.statusCode();
            if (isAccepted(status)) {
                sent.increment();
                accepted.incrementAndGet();
                problem = null;
            } else if (INVALID_EVENT.contains(status)) {
                refused.increment();
                problem = null;
            } else {
                failed.increment();
                if (response == null) {
                    warn(WebhookClient.describe(Objects.requireNonNull(fault)));
                } else {
                    heed(response, event);
                }
                repeatLater();
                return;
            }
            waiting.remove(this);
            done.complete(status);
        }

        private void repeatLater() {
            long jitter = host.random().nextLong(nextPause.toNanos() / 4);
            dueAt = nanoClock.getAsLong() + nextPause.toNanos() - jitter;
            Duration twice = nextPause.multipliedBy(2);
            nextPause = twice.compareTo(purpose.longestPause) < 0 ? twice : purpose.longestPause;
            sendWhenDue();
        }
    }

    /** Whether an answer is about all requests, not only about this one. */
    static boolean concernsAllRequests(int status) {
        return status == GONE || BUSY.contains(status);
    }

    private void heed(HttpResponse<?> response, CloudEvent event) {
        int status = response.statusCode();
        if (status == GONE) {
            isGone = true;
            problem = "status " + status + ": it has ended";
            LOG.error(
                    "{} has ended (status {}): this gateway sends no events {}; they wait. Change or remove {}",
                    settings,
                    status,
                    purpose.endOfGone,
                    purpose.name);
            return;
        }
        if (BUSY.contains(status)) {
            Duration pause = RetryAfter.of(response.headers().firstValue(RetryAfter.HEADER), host.instant());
            long end = nanoClock.getAsLong() + pause.toNanos();
            busyUntil.accumulateAndGet(end, (old, wanted) -> wanted - old > 0 ? wanted : old);
        }
        String expectation = switch (status) {
            case UNKNOWN_FORMAT -> " (expected: it reads " + event.contentType() + ")";
            case UNAUTHORIZED ->
                purpose.equals(EVENTS)
                        ? " (expected: it accepts webhookToken or webhookSecret)"
                        : " (expected: it accepts the token or the secret)";
            default -> "";
        };
        warn("status " + status + expectation);
    }

    private void warn(String failure) {
        problem = failure;
        if (log.isDue(settings)) {
            LOG.warn("{} {} does not accept events, they wait: {}", purpose.name, settings, failure);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
