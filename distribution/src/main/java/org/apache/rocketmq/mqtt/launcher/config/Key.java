// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.util.Locale;

/**
 * One configuration key.
 *
 * @param fallback text of the value that applies if the key is not set
 * @param description one sentence for the sample file and docs/reference/configuration.md
 */
record Key<T>(ConfigFile file, String name, String fallback, Syntax<T> syntax, Support support, String description) {

    /** What the gateway does with a key that is set. */
    enum Support {
        EFFECTIVE,
        /** As {@code EFFECTIVE}, but the value never appears in logs and messages. */
        SECRET,
        /** A key of rocketmq-mqtt without effect here. The gateway logs a warning. */
        IGNORED,
        /** A key of rocketmq-mqtt for a feature that is missing here. The gateway refuses to start. */
        UNSUPPORTED
    }

    static Key<String> ignored(ConfigFile file, String name, String reason) {
        return new Key<>(file, name, "", Syntax.anyText(), Support.IGNORED, reason);
    }

    static Key<String> unsupported(ConfigFile file, String name, String reason) {
        return new Key<>(file, name, "", Syntax.nothing(), Support.UNSUPPORTED, reason);
    }

    boolean hasEffect() {
        return support == Support.EFFECTIVE || support == Support.SECRET;
    }

    /** The environment variable that overrides the files: {@code MQTT_MAX_CONN} for {@code maxConn}. */
    String environmentName() {
        return "MQTT_" + name.replaceAll("([a-z0-9])([A-Z])", "$1_$2").toUpperCase(Locale.ROOT);
    }
}
