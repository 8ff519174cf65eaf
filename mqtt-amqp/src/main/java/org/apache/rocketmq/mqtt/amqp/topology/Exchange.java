// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the declaration of an exchange chooses.
 *
 * @param isDurable only compared with later declarations: all exchanges survive a restart
 * @param isInternal whether only other exchanges and dead letters lead to it
 * @param alternate the exchange for messages that no binding takes; it need not exist
 */
public record Exchange(
        Type type,
        boolean isDurable,
        boolean isAutoDelete,
        boolean isInternal,
        @Nullable String alternate) {

    public enum Type {
        DIRECT(0),
        TOPIC(1),
        FANOUT(16),
        HEADERS(17);

        private static final int BITS = 17;

        private final int stored;

        Type(int stored) {
            this.stored = stored;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static Exchange builtIn(Type type) {
        return new Exchange(type, true, false, false, null);
    }

    static Exchange of(long stored, @Nullable String alternate) {
        Type type = Stream.of(Type.values())
                .filter(each -> each.stored == (stored & Type.BITS))
                .findFirst()
                .orElseThrow();
        return new Exchange(type, (stored & 2) != 0, (stored & 4) != 0, (stored & 8) != 0, alternate);
    }

    long stored() {
        return type.stored | (isDurable ? 2 : 0) | (isAutoDelete ? 4 : 0) | (isInternal ? 8 : 0);
    }

    /** Whether bindings compare their keys with those of messages. */
    public boolean usesKeys() {
        return type == Type.DIRECT || type == Type.TOPIC;
    }

    @Override
    public String toString() {
        return "type=" + type + " durable=" + isDurable + " auto_delete=" + isAutoDelete
                + (isInternal ? " internal=true" : "") + (alternate == null ? "" : " alternate-exchange=" + alternate);
    }
}
