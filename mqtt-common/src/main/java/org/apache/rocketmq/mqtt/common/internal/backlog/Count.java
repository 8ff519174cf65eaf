// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

/** A number of messages, as the two bounds that are certain. */
public record Count(long atLeast, long atMost) {

    /** The upper bound if some messages were not seen. */
    public static final long OPEN = Long.MAX_VALUE;

    public static final Count ZERO = exactly(0);
    public static final Count UNKNOWN = new Count(0, OPEN);

    // What the API calls the kinds of figures.
    public static final String EXACT = "exact";
    public static final String AT_LEAST = "at_least";
    public static final String AT_MOST = "at_most";

    public Count {
        if (atLeast < 0 || atMost < atLeast) {
            throw new IllegalArgumentException(atLeast + ".." + atMost + " (expected: 0 <= atLeast <= atMost)");
        }
    }

    public static Count exactly(long messages) {
        return new Count(messages, messages);
    }

    public static Count upTo(long messages) {
        return new Count(0, messages);
    }

    /** The inverse of {@link #value} and {@link #bound}. */
    public static Count of(long value, String bound) {
        return new Count(bound.equals(AT_MOST) ? 0 : value, bound.equals(AT_LEAST) ? OPEN : value);
    }

    public Count plus(Count other) {
        return new Count(atLeast + other.atLeast, isOpen() || other.isOpen() ? OPEN : atMost + other.atMost);
    }

    public boolean isExact() {
        return atLeast == atMost;
    }

    public boolean isOpen() {
        return atMost == OPEN;
    }

    /** The figure that operators see, together with its {@link #bound}. */
    public long value() {
        return isOpen() ? atLeast : atMost;
    }

    public String bound() {
        if (isExact()) {
            return EXACT;
        }
        return isOpen() ? AT_LEAST : AT_MOST;
    }
}
