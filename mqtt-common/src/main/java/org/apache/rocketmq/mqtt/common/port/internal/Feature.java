// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port.internal;

import java.util.EnumSet;
import java.util.Set;

/**
 * A format that gateways of earlier releases cannot read. A gateway uses it only while all live gateways support it. From
 * then on, the metadata refuses gateways without it. The metadata stores the names, so they must never change.
 */
public enum Feature {

    /** Entries of light queues that refer to messages. */
    REFERENCES,

    /**
     * Stored sessions know their queue offsets and which messages beyond their positions were sent, a claim tells which
     * one it has fenced, and a claim that has ended with its lease can store its last changes.
     */
    SENT_AHEAD,

    /** Messages of a light queue may be in a bucket, which many light queues share. */
    BUCKETS,

    /**
     * The metadata ends the clients of a dead gateway in several log entries, lets its next run join after that, and
     * tells which wills were never tried.
     */
    STEPWISE_ENDS,
    /** One command stores the new subscriptions of a session and adds the routes of its gateway. */
    ROUTES_WITH_SESSION,
    /** The metadata keeps delayed messages and receipts, and gateways know replays and forwards. */
    TIMETABLES,

    /** Gateways know named queues, and the metadata keeps their sessions as long as they ask. */
    NAMED_QUEUES,
    /** The metadata parks sessions, and delays the wills of drained clients. */
    PLANNED_RESTARTS,

    /** The formats for large fleets: all that release 9dc8cae3 lacks. */
    FLEETS,
    /** All that release 2.0.0 lacks. A claim names the due wills of its client and adds its routes, and sessions store known entries. */
    FORMAT_5,
    /** All that release 2.1.0 lacks. */
    FORMAT_6;

    /** Why something is refused that needs a feature. */
    public static final String NOT_YET =
            "not available during an upgrade (expected: all gateways have this release, and compatibleWith=none)";

    /** The features that a gateway may use with a value of the key {@code compatibleWith}. */
    public static Set<Feature> compatibleWith(String release) {
        return switch (release) {
            case "none" -> EnumSet.allOf(Feature.class);
            case "5", "2.1.0" -> EnumSet.range(REFERENCES, FORMAT_5);
            case "4", "2.0.0" -> EnumSet.range(REFERENCES, FLEETS);
            case "3", "9dc8cae3" -> EnumSet.range(REFERENCES, PLANNED_RESTARTS);
            case "2", "d44a9946" -> EnumSet.noneOf(Feature.class);
            default -> throw new IllegalArgumentException("release: " + release + " (expected: none, 2, 3, 4 or 5)");
        };
    }
}
