// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

/**
 * Finds out whether a receiver reads a body of the type text/plain, or needs text as bytes: Google's Functions Framework
 * 5 answers each such body with status 500. Once the receiver has accepted text, its failures have other causes. Any
 * thread; guarded by this.
 */
final class TextSupport {
    private static final int SERVER_ERROR = 500;
    /** Status 500 is more often an outage, during which the format should stay. */
    private static final int ERRORS_FOR_OFFER = 4;
    /** The end of an outage can look like a receiver that needs bytes, but only once. */
    private static final int PROOFS = 3;

    private boolean readsText;
    private int errors;
    private int acceptedAsBytes;

    /** Whether text need not be tried. */
    synchronized boolean needsBytes() {
        return !readsText && acceptedAsBytes >= PROOFS;
    }

    /** @param status the receiver's answer to text */
    synchronized boolean offersBytesAfter(int status) {
        readsText |= status / 100 == 2;
        return !readsText && status == SERVER_ERROR && (acceptedAsBytes > 0 || ++errors % ERRORS_FOR_OFFER == 0);
    }

    /** For a test, which has no further attempts. */
    synchronized void offerBytesAfterNextError() {
        errors = ERRORS_FOR_OFFER - 1;
    }

    /** Returns true once, when bytes have proved necessary. */
    synchronized boolean acceptedBytes() {
        return ++acceptedAsBytes == PROOFS;
    }
}
