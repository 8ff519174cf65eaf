// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The values of all keys. Each value has the correct syntax; a key that is not set has its default.
 *
 * @param texts values of the keys that are set
 * @param origins of these values
 * @param secretFiles files that set a secret, even if the environment overrides it
 * @param warnings lines for the log, including the doubts
 * @param doubts about values that may contain characters by mistake: a possible cause of a fault
 */
record Configuration(
        Map<Key<?>, String> texts,
        Map<Key<?>, Origin> origins,
        List<Path> secretFiles,
        List<String> warnings,
        List<String> doubts) {

    <T> T get(Key<T> key) {
        return key.syntax()
                .parse(texts.getOrDefault(key, key.fallback()))
                .orElseThrow(() -> new IllegalStateException("unchecked value of " + key.name()));
    }

    Origin origin(Key<?> key) {
        return origins.getOrDefault(key, Origin.of(Origin.Kind.DEFAULT));
    }

    /** Whether the key is set, even to its default. */
    boolean isSet(Key<?> key) {
        return texts.containsKey(key);
    }

    /** As {@link #get}, but without a value if the text is empty. */
    Optional<String> find(Key<String> key) {
        return Optional.of(get(key)).filter(text -> !text.isEmpty());
    }
}
