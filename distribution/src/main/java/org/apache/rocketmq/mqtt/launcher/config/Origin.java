// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.Path;

/**
 * Where the value of a key comes from.
 *
 * @param line in the file of the key; 0 for other kinds
 */
record Origin(Kind kind, int line) {

    /** Stands for the name of the file if a value comes from a variable. */
    static final String ENVIRONMENT = "environment";

    enum Kind {
        DEFAULT,
        FILE,
        ENVIRONMENT,
        /** {@link Trial} has chosen the value. */
        TRIAL,
        /** The script has set the variable for one node of {@code --nodes}. */
        NODES
    }

    static Origin of(Kind kind) {
        return new Origin(kind, 0);
    }

    boolean isVariable() {
        return kind == Kind.ENVIRONMENT || kind == Kind.NODES;
    }

    /** For the list of settings that operators see. */
    String source(Key<?> key) {
        return switch (kind) {
            case DEFAULT -> "default";
            case FILE -> key.file().fileName();
            case ENVIRONMENT -> ENVIRONMENT;
            case TRIAL -> "--embedded";
            case NODES -> "--nodes";
        };
    }

    /** For messages: the file with its line, or the environment, and the name of the key there. */
    String where(Key<?> key, Path directory) {
        return isVariable()
                ? ENVIRONMENT + ": " + key.environmentName()
                : directory.resolve(key.file().fileName()) + (line > 0 ? ":" + line : "") + ": " + key.name();
    }
}
