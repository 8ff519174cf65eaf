// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.forward;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;

/**
 * The messages of {@link OrderedRequests} that keep their order, and how the first of them has failed. A lane has at most
 * one request on the way, and ends when it is empty.
 *
 * <p>If its first message always fails, only a later one can show whether the receiver works. Such a <i>probe</i> follows
 * at once on a failure. If it is accepted, the earlier messages are tried again: an outage may just have ended.
 */
final class RequestLane<T> {
    private static final Backoff PAUSES = new Backoff(100, 5_000);

    /** So many that a receiver which fails by chance gets its message in the end. */
    private static final int OWN_FAILURES = 9;

    /** After so many messages in a row, the next ones are taken to be alike. Otherwise they would fill the memory. */
    private static final int PATIENT_MESSAGES = 3;

    final Object key;
    final List<Keyed<T>> messages = new ArrayList<>(2);

    /** Index of the message that is sent next; above 0 only during a probe. */
    private int next;

    private int lastProbed;
    /** So many of the first messages have failed in a request of their own. */
    private int failedMessages;

    private int failures;
    /** Of the first message, in requests of its own. */
    private int failuresAlone;

    private int pauses;
    private int timeouts;
    /** Failures while the receiver accepted other messages. */
    private int ownFailures;

    private int refusedInARow;

    /** Several keys can share a lane. */
    record Keyed<T>(Object key, T message) {}

    RequestLane(Object key) {
        this.key = key;
    }

    /** A view of the messages that the next request may have. */
    List<Keyed<T>> upcoming(int most) {
        return messages.subList(next, Math.min(messages.size(), next + (isProbing() ? 1 : most)));
    }

    boolean isProbing() {
        return next > 0;
    }

    boolean isFailing() {
        return failures > 0;
    }

    boolean hasNextFailedBefore() {
        return next < failedMessages;
    }

    int timeouts() {
        return isProbing() ? 0 : timeouts;
    }

    /** To be called when the accepted messages are removed. */
    void accepted() {
        if (isProbing()) {
            failedMessages = Math.min(failedMessages, next);
            next = 0;
        } else {
            failedMessages = 0;
            ownFailures = 0;
            refusedInARow = 0;
            beginNextMessage();
        }
    }

    /** To be called when the refused message is removed. */
    void refused() {
        failedMessages -= hasNextFailedBefore() ? 1 : 0;
        if (isProbing()) {
            next = next <= failedMessages && next < messages.size() ? next : 0;
        } else {
            ownFailures = ++refusedInARow < PATIENT_MESSAGES ? 0 : ownFailures;
            beginNextMessage();
        }
    }

    private void beginNextMessage() {
        failures = 0;
        failuresAlone = 0;
        pauses = 0;
        timeouts = 0;
    }

    /**
     * @param isAlone whether the request had one message
     * @param acceptsOthers whether the receiver is known to work
     * @return whether the first message is to be given up
     */
    boolean failed(boolean isAlone, boolean isTimeout, boolean acceptsOthers) {
        if (isAlone && next <= failedMessages) {
            failedMessages = Math.max(failedMessages, next + 1);
        }
        if (isProbing()) {
            next = next < lastProbed && next + 1 < messages.size() && !acceptsOthers ? next + 1 : 0;
            return false;
        }
        failures++;
        failuresAlone += isAlone ? 1 : 0;
        timeouts += isTimeout ? 1 : 0;
        if (isAlone && acceptsOthers && ++ownFailures == 1) {
            pauses = 0;
        }
        return isAlone && acceptsOthers && ownFailures >= OWN_FAILURES;
    }

    boolean mayProbe() {
        return failuresAlone >= OWN_FAILURES && messages.size() > 1;
    }

    /** @param depth how many messages are tried, until one is accepted. A single one has another key, if possible */
    void beginProbe(int depth) {
        Object first = messages.get(0).key;
        next = IntStream.range(1, messages.size())
                .filter(i -> depth > 1 || !messages.get(i).key.equals(first))
                .findFirst()
                .orElse(1);
        lastProbed = depth;
    }

    void endProbe() {
        next = 0;
    }

    long nextPauseMillis() {
        return PAUSES.pauseMillis(pauses++);
    }
}
