// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The last warnings and errors of a start. RocketMQ logs why it fails, and only returns false. Used by one thread. */
final class LoggedFaults {

    private static final int MOST_SHOWN = 3;

    private final Deque<String> withCause = new ArrayDeque<>();
    private final Deque<String> others = new ArrayDeque<>();

    void add(String message, @Nullable Throwable cause) {
        Deque<String> kind = cause == null ? others : withCause;
        kind.add(cause == null ? message : message + ": " + EmbeddedStartException.describe(cause));
        if (kind.size() > MOST_SHOWN) {
            kind.remove();
        }
    }

    String describe() {
        Deque<String> shown = withCause.isEmpty() ? others : withCause;
        return shown.isEmpty() ? "see its log" : String.join("; ", shown);
    }
}
