// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import java.util.Set;

/**
 * Finds out whether a receiver can read a kind of request, or only a substitute for it. Once it has accepted the usual
 * request, its failures have other causes. Any thread; guarded by this.
 */
final class Substitute {
    private static final int SERVER_ERROR = 500;
    /** Status 500 is more often an outage, during which the format should stay. */
    private static final int ERRORS_FOR_OFFER = 4;
    /** The end of an outage can look like a receiver that needs the substitute, but only once. */
    private static final int PROOFS = 3;

    private final Set<Integer> unread;
    private boolean readsUsual;
    private int errors;
    private int accepted;

    /** @param unread status codes besides 500 that can mean that the usual request was not read */
    Substitute(Set<Integer> unread) {
        this.unread = unread;
    }

    /** Whether the usual request need not be tried. */
    synchronized boolean isNeeded() {
        return !readsUsual && accepted >= PROOFS;
    }

    /** The receiver has answered the usual request. */
    synchronized boolean offerAfter(int status) {
        readsUsual |= status / 100 == 2;
        return !readsUsual
                && (unread.contains(status)
                        || (status == SERVER_ERROR && (accepted > 0 || ++errors % ERRORS_FOR_OFFER == 0)));
    }

    /** For a test, which has no further attempts. */
    synchronized void offerAfterNextError() {
        errors = ERRORS_FOR_OFFER - 1;
    }

    /** Returns true once, when the substitute has proved necessary. */
    synchronized boolean wasAccepted() {
        return ++accepted == PROOFS;
    }
}
