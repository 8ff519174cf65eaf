// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.history.TopicActivity;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.jspecify.annotations.Nullable;

/**
 * Stores messages of the API. Safe for any thread.
 */
public final class Publisher {

    private final Host host;
    private final PublishStore store;
    private final MessageArchive archive;
    private final TopicActivity activity;
    private final Timetable delayed;
    private final RecentKeys recent;

    /** @param id finds the message */
    record Published(String id, String topic) {}

    /** A message whose id is known before it is stored. */
    record Planned(Published published, Supplier<CompletionStage<Published>> start) {}

    /** A request cannot be withdrawn. The store asks for permission unless it has found a message with the key. */
    private record RequestAttempt(String key, boolean mayBeStored, long receivedAt, AtomicBoolean isNew)
            implements PublishStore.Attempt {

        RequestAttempt(String key, boolean mayBeStored, long receivedAt) {
            this(key, mayBeStored, receivedAt, new AtomicBoolean());
        }

        @Override
        public boolean getAsBoolean() {
            isNew.set(true);
            return true;
        }

        @Override
        public boolean begin() {
            return true;
        }

        @Override
        public void finished() {}
    }

    public Publisher(PublishStore store, MessageArchive archive, TopicActivity activity, Timetable delayed, Host host) {
        this.host = host;
        this.delayed = delayed;
        this.store = store;
        this.recent = new RecentKeys(host);
        this.archive = archive;
        this.activity = activity;
    }

    /**
     * Completes when the message is stored.
     *
     * @param key of the caller, so that repeated requests store the message once; null: none
     * @return fails with {@link ApiException.Code#KEY_REUSED} if the key has stored another message for the topic
     */
    CompletionStage<Published> publish(Message message, Request request, @Nullable String key) {
        return plan(message, request, key).start.get();
    }

    /** The same in two steps. */
    Planned plan(Message message, Request request, @Nullable String key) {
        Person author = PublishChecks.authorOf(request);
        if (key == null) {
            String random = "api-" + host.newUuid();
            Published published = published(message, random);
            return new Planned(
                    published,
                    () -> store(message, new RequestAttempt(random, false, host.nanos()), author)
                            .thenApply(done -> published));
        }
        String unique = String.join(
                "\0", "api", request.caller().user(), message.topic().value(), key);
        Fingerprint wanted = Fingerprint.of(message);
        return new Planned(
                published(message, unique),
                () -> recent.publish(unique, wanted, () -> storeOnce(message, unique, wanted, author)));
    }

    private Published published(Message message, String key) {
        TopicName topic = DelayedTopic.targetOf(message.topic());
        return new Published(archive.idOf(topic, key), topic.value());
    }

    private CompletionStage<Void> store(Message message, RequestAttempt attempt, @Nullable Person author) {
        activity.add(DelayedTopic.targetOf(message.topic()), null);
        return store.store(message, new Origin.Backend(host.millis(), false), attempt, null, author);
    }

    /** Does not retain a message again that is stored: a later one may have replaced it since. */
    private CompletionStage<Published> storeOnce(
            Message message, String key, Fingerprint wanted, @Nullable Person author) {
        Published published = published(message, key);
        if (DelayedTopic.isOne(message.topic())) {
            return delayed.find(published.id())
                    .thenCompose(waiting -> waiting.isPresent()
                            ? CompletableFuture.completedStage(
                                    requireSame(waiting.get().message(), key, wanted, published))
                            : appendOnce(message, key, wanted, author));
        }
        if (!message.retain()) {
            return appendOnce(message, key, wanted, author);
        }
        return archive.find(published.id())
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedStage(
                                requireSame(found.get().message(), key, wanted, published))
                        : appendOnce(message, key, wanted, author));
    }

    private CompletionStage<Published> appendOnce(
            Message message, String key, Fingerprint wanted, @Nullable Person author) {
        Published published = published(message, key);
        RequestAttempt attempt = new RequestAttempt(key, true, host.nanos());
        return store(message, attempt, author)
                .thenCompose(done -> attempt.isNew.get()
                        ? CompletableFuture.completedStage(published)
                        : archive.find(published.id())
                                .thenApply(found -> found.map(
                                                stored -> requireSame(stored.message(), key, wanted, published))
                                        .orElse(published))); // a broker without an index of keys cannot find it
    }

    private static Published requireSame(Message stored, String key, Fingerprint wanted, Published published) {
        if (!Fingerprint.of(stored).equals(wanted)) {
            throw RecentKeys.reused(key);
        }
        return published;
    }
}
