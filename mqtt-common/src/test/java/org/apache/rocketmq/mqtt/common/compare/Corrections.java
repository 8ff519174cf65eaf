// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.EnumSet;
import java.util.Set;

/** The corrections that one run may make, and those that it has made. A run on a gateway may make none. */
final class Corrections {

    private final Set<KnownDifference> allowed;
    private final Set<KnownDifference> made = EnumSet.noneOf(KnownDifference.class);

    Corrections(Set<KnownDifference> allowed) {
        this.allowed = allowed;
    }

    /** To be called where the correction is due. Returns whether the caller makes it. */
    boolean make(KnownDifference difference) {
        if (allowed.contains(difference)) {
            made.add(difference);
        }
        return allowed.contains(difference);
    }

    Set<KnownDifference> made() {
        return made;
    }
}
