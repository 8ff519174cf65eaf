// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.Arrays;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;

/** The question which {@link Feature}s a member can apply, and its answer. */
public final class MemberFeatures {

    /** No bookmark has this prefix, so a member that does not know the question answers that it has none. */
    public static final Query QUERY = new Query.LoadBookmarks("\0features");

    private MemberFeatures() {}

    static Answer answer() {
        return new Answer.BookmarkValues(
                Arrays.stream(Feature.values()).collect(Collectors.toMap(Feature::name, feature -> 1L)));
    }

    /** The newest {@link DataFormat} that both this release and the member with this answer know. */
    public static int formatIn(Answer answer) {
        return DataFormat.neededFor(((Answer.BookmarkValues) answer).values().keySet());
    }
}
