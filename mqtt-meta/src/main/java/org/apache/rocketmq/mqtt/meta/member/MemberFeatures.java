// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;

/** The question which {@link Feature}s a member can apply, and its answer. */
final class MemberFeatures {

    /** No bookmark has this prefix, so a member of an earlier release answers that it has none. */
    static final Query QUERY = new Query.LoadBookmarks("\0features");

    private MemberFeatures() {}

    static Answer answer() {
        return new Answer.BookmarkValues(
                Arrays.stream(Feature.values()).collect(Collectors.toMap(Feature::name, feature -> 1L)));
    }

    /** Reads an {@link #answer}. Leaves out the features that this release does not know. */
    static Set<Feature> of(Answer answer) {
        Set<Feature> found = EnumSet.allOf(Feature.class);
        found.removeIf(feature -> !((Answer.BookmarkValues) answer).values().containsKey(feature.name()));
        return found;
    }
}
