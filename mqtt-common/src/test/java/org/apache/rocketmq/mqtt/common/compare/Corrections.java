// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The corrections that one run may make, and those that it has made. A run on a gateway may make none. */
final class Corrections {

    private final Set<KnownDifference> allowed;
    private final Set<KnownDifference> made = EnumSet.noneOf(KnownDifference.class);

    private final Map<KnownDifference, List<String>> aside = new EnumMap<>(KnownDifference.class);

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

    /** Keeps something that either server has sent out of the comparison. */
    void setAside(KnownDifference why, String text) {
        aside.computeIfAbsent(why, key -> new ArrayList<>()).add(text);
    }

    List<String> aside(KnownDifference why) {
        return aside.getOrDefault(why, List.of()).stream().sorted().toList();
    }

    Set<KnownDifference> made() {
        return made;
    }
}
