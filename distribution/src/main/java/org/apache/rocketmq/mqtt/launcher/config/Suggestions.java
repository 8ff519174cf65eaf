// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.codec.Nearest;

/** Finds the key or the value that a user probably means. */
final class Suggestions {

    private static final Pattern NOT_OF_WORD = Pattern.compile("[^\\w.]+");

    private Suggestions() {}

    /** @param name of a key, or of a variable without its prefix */
    static Optional<Key<?>> key(String name) {
        Map<String, Key<?>> byName = new LinkedHashMap<>();
        Map<String, Key<?>> byMeaning = new LinkedHashMap<>();
        for (Key<?> key : Keys.ALL) {
            if (key.hasEffect()) {
                byName.put(letters(key.name()), key);
                byMeaning.putIfAbsent(meaning(key.name()), key);
            }
        }
        Optional<String> similar = Nearest.to(meaning(name), byMeaning.keySet());
        return similar.filter(near -> Nearest.distance(meaning(name), near) <= 1)
                .<Key<?>>map(byMeaning::get)
                .or(() -> Nearest.to(letters(name), byName.keySet()).map(byName::get))
                .or(() -> similar.map(byMeaning::get));
    }

    /** One of the words that the expectation of the key lists. */
    static Optional<String> value(Key<?> key, String text) {
        List<String> words = NOT_OF_WORD
                .splitAsStream(key.syntax().expectation())
                .filter(word ->
                        word.matches("[A-Za-z].*") && key.syntax().parse(word).isPresent())
                .toList();
        boolean isFreeText = key.syntax().parse("notOneOfThem").isPresent();
        return isFreeText ? Optional.empty() : Nearest.to(text, words);
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[_.-]", "");
    }

    /** With the same words for what other servers name differently. */
    private static String meaning(String name) {
        return letters(name)
                .replaceAll("websockets?", "ws")
                .replace("ssl", "tls")
                .replaceFirst("^mqtt", "");
    }
}
