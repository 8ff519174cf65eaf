// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.Forward;
import org.apache.rocketmq.mqtt.common.internal.ForwardTarget;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of a forward, one request at a time. A batch that the receiver calls invalid is halved until the
 * messages are found that it refuses. Any thread.
 */
public final class ForwardWebhook implements ForwardTarget {
    private static final int TOO_LARGE = 413;

    /** Longer pauses would only let the backlog grow: there is one request, not one for each message. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

    /** After so many requests, a receiver that has refused a size is offered more again. */
    private static final int REQUESTS_BEFORE_GROWTH = 100;

    private final Forward forward;
    private final Webhook webhook;

    // owned by the one request
    private int perRequest;
    private int requests;

    public ForwardWebhook(Forward forward, Scheduler scheduler, Meters meters) {
        this.forward = forward;
        this.perRequest = forward.batchSize();
        this.webhook = new Webhook(
                new WebhookSettings(forward.url(), forward.secret(), false, forward.token()),
                new Webhook.Purpose(
                        forward.toString(), "mqtt_forward_requests", "until the forward is saved again", LONGEST_PAUSE),
                scheduler,
                System::nanoTime,
                meters);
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
        return webhook.send(() -> MessageEvents.of(forward.name(), items, forward.batchSize() > 1), isWanted)
                .thenCompose(status -> {
                    if (Webhook.isAccepted(status)) {
                        grow();
                    } else if (items.size() == 1) {
                        refused.add(new Refused(items.get(0), "the receiver answered with status " + status));
                    } else {
                        int half = (items.size() + 1) / 2;
                        perRequest = status == TOO_LARGE ? half : perRequest;
                        return sendInParts(items, half, isWanted, refused);
                    }
                    return CompletableFuture.completedStage(null);
                });
    }

    private CompletionStage<Void> sendInParts(
            List<Item> items, int first, BooleanSupplier isWanted, List<Refused> refused) {
        return sendAll(items.subList(0, first), isWanted, refused)
                .thenCompose(done -> sendAll(items.subList(first, items.size()), isWanted, refused));
    }

    private void grow() {
        if (++requests % REQUESTS_BEFORE_GROWTH == 0) {
            perRequest = Math.min(forward.batchSize(), 2 * perRequest);
        }
    }

    @Override
    public @Nullable String problem() {
        return webhook.problem();
    }

    @Override
    public void close() {
        webhook.close();
    }
}
