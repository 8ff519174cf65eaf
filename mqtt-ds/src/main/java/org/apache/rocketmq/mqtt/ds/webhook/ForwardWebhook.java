// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.Forward;
import org.apache.rocketmq.mqtt.common.internal.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the messages of a forward, one request at a time. A batch that the receiver calls invalid is halved until the
 * messages are found that it refuses. A receiver that knows no batches gets single events. Any thread.
 */
public final class ForwardWebhook implements ForwardTarget {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardWebhook.class);
    private static final int TOO_LARGE = 413;

    /** Longer pauses would only let the backlog grow: there is one request, not one for each message. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

    /** After so many requests, a receiver that has refused a size is offered more again. */
    private static final int REQUESTS_BEFORE_GROWTH = 100;
    /** Single refusals are faults of their messages. */
    private static final int REFUSALS_FOR_PROBLEM = 3;

    private final Forward forward;
    private final Webhook webhook;
    private final AtomicInteger refusedInARow = new AtomicInteger();

    // owned by the one request
    private int perRequest;
    private int requests;
    private boolean usesBatches;
    private boolean hasAcceptedBatch;

    public ForwardWebhook(Forward forward, Scheduler scheduler, Meters meters, Host host) {
        this.forward = forward;
        this.perRequest = forward.batchSize();
        this.usesBatches = forward.batchSize() > 1;
        this.webhook = new Webhook(
                new WebhookSettings(forward.url(), forward.secret(), false, forward.token()),
                new Webhook.Purpose(
                        forward.toString(),
                        (all, result) -> all.counter("mqtt_forward_requests", "result", result),
                        "until the forward is saved again",
                        LONGEST_PAUSE),
                scheduler,
                host::nanos,
                meters,
                host);
    }

    @Override
    public CompletionStage<List<Refused>> send(List<Item> messages, BooleanSupplier isWanted) {
        List<Refused> refused = new ArrayList<>(0);
        return sendAll(messages, isWanted, refused).thenApply(done -> refused);
    }

    private CompletionStage<Void> sendAll(List<Item> items, BooleanSupplier isWanted, List<Refused> refused) {
        if (items.size() > perRequest) {
            return sendInParts(items, perRequest, isWanted, refused);
        }
        return post(items, usesBatches, isWanted).thenCompose(status -> {
            if (Webhook.isAccepted(status)) {
                hasAcceptedBatch = usesBatches;
                grow();
            } else if (items.size() == 1 && usesBatches && !hasAcceptedBatch) {
                return trySingleEvent(items, isWanted, refused);
            } else if (items.size() == 1) {
                refused.add(refusal(items.get(0), status));
            } else {
                int half = (items.size() + 1) / 2;
                perRequest = status == TOO_LARGE ? half : perRequest;
                return sendInParts(items, half, isWanted, refused);
            }
            return CompletableFuture.completedStage(null);
        });
    }

    private CompletionStage<Integer> post(List<Item> items, boolean isBatch, BooleanSupplier isWanted) {
        return webhook.send(() -> MessageEvents.of(forward.name(), items, isBatch), isWanted)
                .thenApply(status -> {
                    if (Webhook.isAccepted(status)) {
                        refusedInARow.set(0);
                    }
                    return status;
                });
    }

    private Refused refusal(Item item, int status) {
        refusedInARow.incrementAndGet();
        return new Refused(item, "the receiver answered with status " + status);
    }

    /** Many receivers of CloudEvents cannot read a batch. That must not turn all messages into dead letters. */
    private CompletionStage<Void> trySingleEvent(List<Item> one, BooleanSupplier isWanted, List<Refused> refused) {
        return post(one, false, isWanted).thenAccept(status -> {
            if (Webhook.isAccepted(status)) {
                usesBatches = false;
                perRequest = 1;
                LOG.warn("{} refuses batches, and gets one event in each request (expected: batchSize 1)", forward);
            } else {
                refused.add(refusal(one.get(0), status));
            }
        });
    }

    private CompletionStage<Void> sendInParts(
            List<Item> items, int first, BooleanSupplier isWanted, List<Refused> refused) {
        return sendAll(items.subList(0, first), isWanted, refused)
                .thenCompose(done -> sendAll(items.subList(first, items.size()), isWanted, refused));
    }

    private void grow() {
        if (usesBatches && ++requests % REQUESTS_BEFORE_GROWTH == 0) {
            perRequest = Math.min(forward.batchSize(), 2 * perRequest);
        }
    }

    @Override
    public @Nullable String problem() {
        String failure = webhook.problem();
        return failure == null && refusedInARow.get() >= REFUSALS_FOR_PROBLEM
                ? "it has refused the last " + refusedInARow + " messages"
                : failure;
    }

    @Override
    public void close() {
        webhook.close();
    }
}
