// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.resource.messages.Publisher.Published;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/**
 * The idempotency keys of messages that are being stored, or that brokers may not find yet: a request may be repeated
 * before the first one is answered, or just after. Safe for any thread. As many entries as requests in half a second.
 */
final class RecentKeys {

    private final Host host;

    private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();

    private record Attempt(Fingerprint message, CompletableFuture<Published> result) {}

    RecentKeys(Host host) {
        this.host = host;
    }

    /**
     * Stores a message, or returns the result of an equal request.
     *
     * @return fails with {@link ApiException.Code#KEY_REUSED} if the key has just been used for another message
     */
    CompletionStage<Published> publish(String key, Fingerprint message, Supplier<CompletionStage<Published>> store) {
        Attempt attempt = new Attempt(message, new CompletableFuture<>());
        Attempt other = attempts.putIfAbsent(key, attempt);
        if (other == null) {
            start(key, attempt, store);
            return attempt.result;
        }
        if (other.message.equals(message)) {
            return other.result;
        }
        return other.result.handle((published, fault) -> fault == null).thenCompose(isUsed -> {
            if (isUsed) {
                throw reused(key);
            }
            return publish(key, message, store); // the store finds out whether it has the other message nevertheless
        });
    }

    private void start(String key, Attempt attempt, Supplier<CompletionStage<Published>> store) {
        CompletableFuture<Published> _ = CompletableFuture.completedFuture(store)
                .thenCompose(Supplier::get)
                .whenComplete((published, fault) -> {
                    if (fault == null) {
                        attempt.result.complete(published);
                        Future<?> unusedTimer =
                                host.after(MessageResource.INDEX_LAG, () -> attempts.remove(key, attempt));
                    } else {
                        attempts.remove(key, attempt);
                        attempt.result.completeExceptionally(fault);
                    }
                });
    }

    /** @param key ends with a null character and the key of the caller */
    static ApiException reused(String key) {
        return new ApiException(
                ApiException.Code.KEY_REUSED,
                "Idempotency-Key: " + key.substring(key.lastIndexOf('\0') + 1)
                        + " was used for another message to this topic (expected: a new key for each message)");
    }
}
