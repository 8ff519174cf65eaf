// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.OrderedRequests;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.backend.ReadAheadHandler;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each event with one POST request, those of a RocketMQ queue in their order. The readers of the queues limit the
 * number of waiting events. The scheduler's thread owns the state; the methods hand over.
 */
public final class Webhook implements ReadAheadHandler.Target, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Webhook.class);

    private static final int MOST_REQUESTS = 64;
    private static final Backoff PAUSES = new Backoff(200, 1_000);
    /** How often to check whether another gateway sends the events. */
    private static final long CHECK_MILLIS = 1_000;

    private final Host host;
    private final WebhookSettings settings;
    private final WebhookClient client;
    private final DeadLetters deadLetters;
    private final Retry retry;
    private final Meters.Counter lost;
    private final Executor owner;
    private final Scheduler.RepeatingTask checks;
    private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();
    private OrderedRequests<Waiting> requests;
    private boolean isLeaving;
    private volatile @Nullable String problem;

    private record Waiting(
            CloudEvent event, Tenant tenant, Payload stored, BooleanSupplier isWanted, CompletableFuture<Void> done) {}

    /** Keeps the events that are given up. */
    @FunctionalInterface
    public interface DeadLetters {
        /** @param event the body of its message in the events topic */
        CompletionStage<Void> bury(Tenant tenant, Payload event, String reason);
    }

    public Webhook(WebhookSettings settings, DeadLetters deadLetters, Scheduler scheduler, Meters meters, Host host) {
        this.host = host;
        this.deadLetters = deadLetters;
        this.retry = new Retry(PAUSES, scheduler::after);
        this.lost = meters.discard("client_event_refused");
        this.settings = settings;
        this.client = new WebhookClient(
                settings,
                new WebhookClient.Purpose(
                        "webhookUrl",
                        result -> meters.counter("mqtt_webhook_requests", "result", result),
                        "until it is restarted",
                        "webhookToken or webhookSecret"),
                host);
        this.owner = task -> scheduler.after(0, task);
        this.requests = newRequests();
        this.checks = scheduler.every(CHECK_MILLIS, this::checkDuty);
        meters.gauge("mqtt_webhook_lag_ms", this::lagMillis);
    }

    private OrderedRequests<Waiting> newRequests() {
        return new OrderedRequests<>(
                new OrderedRequests.Limits<>(MOST_REQUESTS, 1, each -> each.event.body().length),
                new Results(),
                owner,
                host);
    }

    /** Why events wait or become dead letters; null if the receiver accepts them. */
    public @Nullable String problem() {
        return problem;
    }

    private long lagMillis() {
        long now = host.millis();
        return waiting.stream()
                .mapToLong(each -> now - each.event.millis())
                .filter(age -> age > 0) // the clock of the broker can be ahead
                .max()
                .orElse(0);
    }

    @Override
    public CompletionStage<Void> handle(Object queue, MessageExt message, BooleanSupplier isWanted) {
        Tenant tenant = Namespaces.tenantOf(message);
        Waiting added = new Waiting(
                CloudEvent.of(message.getBody(), message.getStoreTimestamp(), tenant),
                tenant,
                Payload.of(message.getBody()),
                isWanted,
                new CompletableFuture<>());
        owner.execute(() -> {
            waiting.add(added);
            requests.add(queue, added);
            requests.flush();
        });
        return added.done;
    }

    private final class Results implements OrderedRequests.Receiver<Waiting> {
        @Override
        public CompletionStage<List<Answer>> send(List<Waiting> events, Duration limit) {
            Waiting next = events.get(0);
            if (!next.isWanted.getAsBoolean()) {
                owner.execute(Webhook.this::leave);
                return CompletableFuture.completedStage(List.of(Answer.unavailable("another gateway takes over")));
            }
            return client.send(next::event, limit).thenApply(result -> List.of(result.answer()));
        }

        @Override
        public void accepted(Waiting sent) {
            waiting.remove(sent);
            sent.done.complete(null);
        }

        /** The stored position passes the event only when its dead letter is stored. */
        @Override
        public void givenUp(Waiting sent, String reason) {
            LOG.warn("{} event={} becomes a dead letter: {}", settings, sent.event.id(), reason);
            CompletionStage<Void> _ = retry.asLongAs(() -> waiting.contains(sent))
                    .run(failures -> deadLetters.bury(sent.tenant, sent.stored, reason))
                    .whenCompleteAsync((buried, fault) -> afterBurial(sent, fault), owner);
        }

        private void afterBurial(Waiting sent, @Nullable Throwable fault) {
            if (!waiting.contains(sent)) {
                return; // another gateway sends it again
            }
            if (fault != null) {
                lost.increment();
                LOG.error(
                        "{} event={} is skipped, because RocketMQ refuses its dead letter",
                        settings,
                        sent.event.id(),
                        fault);
            }
            accepted(sent);
        }

        @Override
        public void answered() {
            problem = requests.problem();
        }
    }

    private void checkDuty() {
        if (waiting.stream().anyMatch(each -> !each.isWanted.getAsBoolean())) {
            leave();
        }
    }

    /** All events fail together, so that none overtakes one that is read again. */
    private void leave() {
        if (isLeaving) {
            return;
        }
        isLeaving = true;
        CompletionStage<Void> _ = requests.stop()
                .thenRunAsync(
                        () -> {
                            List<Waiting> left = List.copyOf(waiting);
                            waiting.clear();
                            requests = newRequests();
                            isLeaving = false;
                            problem = null;
                            left.forEach(each -> each.done.completeExceptionally(
                                    new GatewayException(Category.RETRY, "another gateway sends the events")));
                        },
                        owner);
    }

    @Override
    public void close() {
        checks.stop();
        owner.execute(() -> requests.close());
        client.close();
    }
}
