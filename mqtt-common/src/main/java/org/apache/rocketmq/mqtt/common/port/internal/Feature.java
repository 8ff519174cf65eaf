// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port.internal;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A part of a stored format. The cluster uses it once all live gateways have offered it, and then refuses gateways
 * without it. The metadata stores the names, so they must never change.
 *
 * <p>A gateway joins only a cluster that has format 6. So the features up to {@link #FORMAT_6} matter only for the
 * replay of old entries of the Raft log, and all other code asks only for {@link #FORMAT_7}.
 */
public enum Feature {

    /** Entries of light queues that refer to messages. */
    REFERENCES(3),

    /**
     * Stored sessions know their queue offsets and which messages beyond their positions were sent, a claim tells which
     * one it has fenced, and a claim that has ended with its lease can store its last changes.
     */
    SENT_AHEAD(3),

    /** Messages of a light queue may be in a bucket, which many light queues share. */
    BUCKETS(3),

    /**
     * The metadata ends the clients of a dead gateway in several log entries, lets its next run join after that, and
     * tells which wills were never tried.
     */
    STEPWISE_ENDS(3),
    /** One command stores the new subscriptions of a session and adds the routes of its gateway. */
    ROUTES_WITH_SESSION(3),
    /** The metadata keeps delayed messages and receipts, and gateways know replays and forwards. */
    TIMETABLES(3),

    /** Gateways know named queues, and the metadata keeps their sessions as long as they ask. */
    NAMED_QUEUES(3),
    /** The metadata parks sessions, and delays the wills of drained clients. */
    PLANNED_RESTARTS(3),

    /** The formats for large fleets. */
    FLEETS(4),
    /** A claim names the due wills of its client and adds its routes, and sessions store known entries. */
    FORMAT_5(5),
    /** Filters name their gateways, and due wills go only to ready gateways. */
    FORMAT_6(6),
    /** All that release 2.2.0 lacks. */
    FORMAT_7(7);

    /** Why something is refused that needs {@link #FORMAT_7}. */
    public static final String NOT_YET =
            "not available during an upgrade (expected: all gateways have this release, and compatibleWith=none)";

    private final int format;

    Feature(int format) {
        this.format = format;
    }

    /** The names that a gateway with this format offers. */
    public static Set<String> namesIn(int format) {
        return Stream.of(values())
                .filter(feature -> feature.format <= format)
                .map(Feature::name)
                .collect(Collectors.toUnmodifiableSet());
    }
}
