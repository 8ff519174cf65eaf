// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.SharedSecret;
import org.apache.rocketmq.mqtt.common.internal.store.SpecialTopics;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the topics on which devices answer requests of the API. Publishing there needs no access rule, so they must not
 * be guessable. Safe for any thread.
 */
public final class AnswerTopics {
    private static final String SECRET = "answers/secret/";

    private final Host host;
    private final Bookmarks bookmarks;

    private volatile @Nullable String secret;

    public AnswerTopics(Bookmarks bookmarks, Host host) {
        this.host = host;
        this.bookmarks = bookmarks;
    }

    /** @param key of a request that may be repeated: it gets the same topic from each gateway. Null: a new topic */
    CompletionStage<TopicName> choose(@Nullable String key) {
        CompletionStage<UUID> id = key == null
                ? CompletableFuture.completedStage(host.newUuid())
                : secret().thenApply(shared -> UUID.nameUUIDFromBytes(Sha256.of(shared + '\0' + key)));
        return id.thenApply(chosen -> new TopicName(SpecialTopics.API_ANSWERS + chosen));
    }

    private CompletionStage<String> secret() {
        String known = secret;
        if (known != null) {
            return CompletableFuture.completedStage(known);
        }
        return SharedSecret.load(bookmarks, SECRET, host).thenApply(loaded -> {
            secret = loaded;
            return loaded;
        });
    }
}
