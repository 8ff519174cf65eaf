// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.health;

import org.jspecify.annotations.Nullable;

/**
 * Whether a broker failed since it last stored a message. With {@code needsProbe}, only a probe after the pause can end
 * the outage, and no other answer. The pause doubles each time. Immutable.
 *
 * @param failure the latest one; null while the broker is used
 */
public record Outage(@Nullable Failure failure, boolean needsProbe, long pauseMillis) {

    private static final long FIRST_PAUSE_MILLIS = 1_000;
    private static final long MAX_PAUSE_MILLIS = 30_000;

    /** For a broker that refuses at once, which costs it next to nothing. */
    private static final long MAX_PAUSE_AFTER_REFUSAL_MILLIS = 8_000;

    /** The broker has not failed since it last stored a message. */
    public static final Outage NONE = new Outage(null, false, FIRST_PAUSE_MILLIS);

    public boolean isNone() {
        return pauseMillis == FIRST_PAUSE_MILLIS;
    }

    public boolean isLeftOut() {
        return failure != null;
    }

    /** Whether the broker is left out and cannot be read either. */
    public boolean isSilent() {
        return failure != null && !failure.isAnswer();
    }

    /** If the broker refuses messages, or stored none since an earlier failure, its answers mean nothing. */
    public Outage after(Failure latest) {
        return isLeftOut()
                ? new Outage(latest, needsProbe || latest.isAnswer(), pauseMillis)
                : new Outage(latest, latest.isAnswer() || !isNone(), nextPause(latest));
    }

    public Outage afterFailedProbe() {
        return failure == null ? this : new Outage(failure, needsProbe, nextPause(failure));
    }

    /** The broker is tried again. The pause is kept until it stores a message. */
    public Outage end() {
        return isLeftOut() ? new Outage(null, needsProbe, pauseMillis) : this;
    }

    private long nextPause(Failure latest) {
        return Math.min(2 * pauseMillis, latest.isRefusal() ? MAX_PAUSE_AFTER_REFUSAL_MILLIS : MAX_PAUSE_MILLIS);
    }
}
