// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.util.ArrayList;
import java.util.List;

/**
 * The keys for one task, all in one configuration file. The class that declares them adds each key while it is loaded,
 * so that a key is declared in one place. Nothing changes the section later.
 *
 * @param keys in the order in which the sample file and docs/reference/configuration.md show them
 */
record KeySection(ConfigFile file, String title, List<Key<?>> keys) {

    KeySection(ConfigFile file, String title) {
        this(file, title, new ArrayList<>());
    }

    /** The second half of the declaration of a key. */
    @FunctionalInterface
    interface Declaration<T> {
        Key<T> describe(String description);
    }

    <T> Declaration<T> key(String name, String fallback, Syntax<T> syntax) {
        return description -> add(new Key<>(file, name, fallback, syntax, Key.Support.EFFECTIVE, description));
    }

    /** A key without a default, and with a value that is never shown. */
    Declaration<String> secret(String name, Syntax<String> syntax) {
        return description -> add(new Key<>(file, name, "", syntax, Key.Support.SECRET, description));
    }

    private <T> Key<T> add(Key<T> key) {
        keys.add(key);
        return key;
    }
}
