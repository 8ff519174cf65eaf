// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.forward;

import java.time.Duration;

/**
 * What a receiver says about one of the {@link OrderedRequests}, or about one message in it.
 *
 * @param reason for operators; it contains no secret
 * @param pause the receiver wants no request for this long, and then one at a time
 */
public record Answer(Kind kind, String reason, Duration pause) {
    public static final Answer ACCEPTED = new Answer(Kind.ACCEPTED, "", Duration.ZERO);

    public enum Kind {
        ACCEPTED,
        /** The receiver will never accept this. */
        REFUSED,
        /** The cause can be the message or the receiver. */
        FAILED,
        /** The cause is the receiver or the way to it, and never the message. */
        UNAVAILABLE
    }

    public static Answer refused(String reason) {
        return new Answer(Kind.REFUSED, reason, Duration.ZERO);
    }

    public static Answer failed(String reason) {
        return new Answer(Kind.FAILED, reason, Duration.ZERO);
    }

    public static Answer unavailable(String reason) {
        return unavailable(reason, Duration.ZERO);
    }

    public static Answer unavailable(String reason, Duration pause) {
        return new Answer(Kind.UNAVAILABLE, reason, pause);
    }
}
