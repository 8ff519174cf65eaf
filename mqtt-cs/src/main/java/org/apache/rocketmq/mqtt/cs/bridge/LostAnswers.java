// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Notices that the server has dropped an answer, as mosquitto does while 1,000 packets wait for its socket. Time alone cannot
 * tell that, because an answer can wait behind a long backlog on a slow link. So a request is overdue only some time after
 * the server has answered a later one. The connection's thread owns it.
 */
final class LostAnswers {
    static final long CHECK_SECONDS = 5;

    /** A server may answer a PINGREQ at once, and a message only when it has stored it. */
    private static final int PATIENT_CHECKS = 4;

    /** The numbers of the unanswered requests, oldest first. */
    private final Set<Long> open = new LinkedHashSet<>();

    private long sent;
    private long latestAnswered;
    private long oldestAtLastCheck;
    private int checksSinceOvertaken;

    enum Verdict {
        FINE,
        /** The answer to a PINGREQ would show whether the oldest request is only slow. */
        UNCLEAR,
        OVERDUE
    }

    /** Returns the number of a request that is being written. */
    long sent() {
        open.add(++sent);
        return sent;
    }

    void answered(long request) {
        open.remove(request);
        latestAnswered = Math.max(latestAnswered, request);
    }

    /** To be called every {@link #CHECK_SECONDS}. */
    Verdict check() {
        long oldest = open.isEmpty() ? 0 : open.iterator().next();
        if (oldest == 0 || oldest != oldestAtLastCheck) {
            oldestAtLastCheck = oldest;
            checksSinceOvertaken = 0;
            return Verdict.FINE;
        }
        if (oldest > latestAnswered) {
            return Verdict.UNCLEAR;
        }
        return ++checksSinceOvertaken < PATIENT_CHECKS ? Verdict.FINE : Verdict.OVERDUE;
    }
}
