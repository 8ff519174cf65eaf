// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.history.TopicActivity;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.common.internal.PublishStore;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.MessageArchive.Found;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.jspecify.annotations.Nullable;

/**
 * Stores messages of the API.  Safe for any thread.
 */
public final class Publisher {

    private final PublishStore store;
    private final MessageArchive archive;
    private final TopicActivity activity;
    private final RecentKeys recent = new RecentKeys();

    /** @param id finds the message */
    record Published(String id, String topic) {}

    /** A request cannot be withdrawn. The store asks for permission unless it has found a message with the key. */
    private record RequestAttempt(String key, boolean mayBeStored, long receivedAt, AtomicBoolean isNew)
            implements PublishStore.Attempt {

        RequestAttempt(String key, boolean mayBeStored) {
            this(key, mayBeStored, System.nanoTime(), new AtomicBoolean());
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

    public Publisher(PublishStore store, MessageArchive archive, TopicActivity activity) {
        this.store = store;
        this.archive = archive;
        this.activity = activity;
    }

    /**
     * Completes when the message is stored.
     *
     * @param key of the caller, so that repeated requests store the message once; null: none
     * @return fails with {@link ApiException.Code#KEY_REUSED} if the key has stored another message for the topic
     */
    CompletionStage<Published> publish(Message message, Caller caller, @Nullable String key) {
        if (key == null) {
            String random = "api-" + UUID.randomUUID();
            return store(message, new RequestAttempt(random, false)).thenApply(done -> published(message, random));
        }
        String unique = String.join("\0", "api", caller.name(), message.topic().value(), key);
        Fingerprint wanted = Fingerprint.of(message);
        return recent.publish(unique, wanted, () -> storeOnce(message, unique, wanted));
    }

    private Published published(Message message, String key) {
        return new Published(archive.idOf(message.topic(), key), message.topic().value());
    }

    private CompletionStage<Void> store(Message message, RequestAttempt attempt) {
        activity.add(message.topic(), null);
        return store.store(message, new Origin.Backend(System.currentTimeMillis(), false), attempt);
    }

    /** Does not retain a message again that is stored: a later one may have replaced it since. */
    private CompletionStage<Published> storeOnce(Message message, String key, Fingerprint wanted) {
        Published published = published(message, key);
        if (!message.retain()) {
            return appendOnce(message, key, wanted);
        }
        return archive.find(published.id())
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedStage(requireSame(found.get(), key, wanted, published))
                        : appendOnce(message, key, wanted));
    }

    private CompletionStage<Published> appendOnce(Message message, String key, Fingerprint wanted) {
        Published published = published(message, key);
        RequestAttempt attempt = new RequestAttempt(key, true);
        return store(message, attempt)
                .thenCompose(done -> attempt.isNew.get()
                        ? CompletableFuture.completedStage(published)
                        : archive.find(published.id())
                                .thenApply(found -> found.map(stored -> requireSame(stored, key, wanted, published))
                                        .orElse(published))); // a broker without an index of keys cannot find it
    }

    private static Published requireSame(Found stored, String key, Fingerprint wanted, Published published) {
        if (!Fingerprint.of(stored.message()).equals(wanted)) {
            throw RecentKeys.reused(key);
        }
        return published;
    }
}
