// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;

/**
 * Resumes the subscriptions of a large session. Each asks the brokers for missed messages, and the requests of other
 * clients would wait behind them all, so only a few ask at a time. The session delivers nothing meanwhile: any queue may
 * have its earliest message [MQTT-4.6.0-5]. Event loop only; ends when the last one has its answer.
 */
public final class GradualResume {
    private static final int SEARCHES = 128;

    private final SessionDelivery delivery;
    private final DeliveryContext context;
    private final SessionState state;
    private final Consumer<MessagesExpired> onExpired;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    private record Waiting(QueueSubscription subscription, Runnable onStart) {}

    public GradualResume(SessionDelivery delivery, SessionState state, Consumer<MessagesExpired> onExpired) {
        this.delivery = delivery;
        this.context = delivery.context;
        this.state = state;
        this.onExpired = onExpired;
        delivery.sources.pause();
    }

    /** Like {@link SessionDelivery#resume}. The task runs when it is the subscription's turn. */
    public QueueSubscription add(QueueName queue, StartPoint from, Absence absence, Qos granted, Runnable onStart) {
        QueueSubscription subscription = new QueueSubscription(context, delivery.merges, queue, from, absence, granted);
        subscription.knownEntries = state.knownEntriesOf(queue);
        delivery.merges.add(subscription);
        delivery.subscriptions.add(subscription);
        waiting.add(new Waiting(subscription, onStart));
        return subscription;
    }

    /** To be called once, when all subscriptions are added. */
    public void start() {
        searchSoon();
    }

    private void searchSoon() {
        if (!context.isClosed()) {
            Future<?> _ = context.schedule(Duration.ZERO, this::search);
        }
    }

    private void search() {
        if (waiting.isEmpty()) {
            delivery.sources.resume();
            return;
        }
        List<CompletionStage<Void>> searches = new ArrayList<>();
        while (searches.size() < SEARCHES && !waiting.isEmpty()) {
            Waiting next = waiting.remove();
            QueueSubscription subscription = next.subscription;
            // The subscription has ended before its turn. Nothing would close its watch
            // (GradualResumeTest#aSubscriptionThatEndsBeforeItsTurnWatchesNoQueue).
            if (!subscription.isClosed()) {
                context.loop.attach(subscription);
                subscription.changed();
                searches.add(
                        Objects.requireNonNull(subscription.watch).interest().searched());
                new ExpiryCheck(context).resume(subscription, state, onExpired);
                next.onStart.run();
            }
        }
        // The store repeats a search that fails.
        context.call(() -> Stages.all(searches), done -> searchSoon(), fault -> searchSoon());
    }
}
