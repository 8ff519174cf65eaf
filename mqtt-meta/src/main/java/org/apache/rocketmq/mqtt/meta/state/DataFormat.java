// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.Set;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;

/**
 * The versions of the stored metadata as a whole. It keeps its version until a gateway with newer features joins, so an
 * operator can go back to the earlier release until then.
 */
public final class DataFormat {

    /** All rows and log entries are readable for release d44a9946. */
    public static final int PLAIN = 2;

    /** A gateway with features has joined. Release 9dc8cae3 can read this. */
    public static final int WITH_FEATURES = 3;

    /** A gateway with {@link Feature#FLEETS} has joined. Release 2.0.0 can read this. */
    public static final int WITH_FLEETS = 4;

    /** A gateway with {@link Feature#FORMAT_5} has joined. Release 2.1.0 can read this. */
    public static final int WITH_FORMAT_5 = 5;

    /** A gateway with {@link Feature#FORMAT_6} has joined. Release 2.2.0 can read this. */
    public static final int WITH_FORMAT_6 = 6;

    /** A gateway has offered {@link Feature#FORMAT_7}. */
    public static final int NEWEST = 7;

    /** The bookmark with the format of the installation's first gateway. It is missing for formats before 7. */
    public static final String FIRST_FORMAT = "first-format";

    private DataFormat() {}

    /** Whether the refusal of a join says that the gateway lacks the newest format. */
    public static boolean isNewestMissingIn(String refusal) {
        return refusal.contains(Feature.FORMAT_7.name());
    }

    /** The format that a gateway with these features needs. */
    public static int neededFor(Set<String> features) {
        if (features.contains(Feature.FORMAT_7.name())) {
            return NEWEST;
        }
        if (features.contains(Feature.FORMAT_6.name())) {
            return WITH_FORMAT_6;
        }
        if (features.contains(Feature.FORMAT_5.name())) {
            return WITH_FORMAT_5;
        }
        if (features.contains(Feature.FLEETS.name())) {
            return WITH_FLEETS;
        }
        return features.isEmpty() ? PLAIN : WITH_FEATURES;
    }

    /** Data of a later release, which must not be treated as damaged. */
    public static final class TooNewException extends RuntimeException {

        TooNewException(int format) {
            super("format " + format + " of a later release (expected: at most " + NEWEST
                    + "): start the later release, or restore a backup");
        }
    }

    /** @throws TooNewException if this release cannot read the format */
    public static int checked(int format) {
        if (format > NEWEST) {
            throw new TooNewException(format);
        }
        return format;
    }
}
