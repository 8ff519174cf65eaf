// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import org.apache.rocketmq.mqtt.common.internal.Codec;
import org.apache.rocketmq.mqtt.common.internal.FilterLimits;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.jspecify.annotations.Nullable;

/**
 * The maximum ages of retained messages. Queries leave out older messages at once. For their deletion each has a key {@link
 * Keys#BY_MAX_AGE}, which is only a hint: the limits may have changed since. Times are those of the system clock.
 *
 * @param sinceMillis when the limits were set; 0 if there have never been any
 */
record RetainedAges(FilterLimits limits, long sinceMillis) {

    static final RetainedAges NONE = new RetainedAges(FilterLimits.NONE, 0);
    static final Codec<RetainedAges> CODEC = Codec.record(RetainedAges.class, MetaCodec.FILTER_LIMITS, Codec.I64);

    /** When a message is too old; 0: never. One without a time is as old as the limits. */
    private long endOf(byte[] topic, RetainedRow row) {
        FilterLimits.Rule rule = limits.isEmpty() ? null : limits.find(new TopicName(Keys.text(topic)));
        return rule == null ? 0 : rule.limit() + (row.atMillis() == RetainedRow.UNKNOWN ? sinceMillis : row.atMillis());
    }

    boolean isTooOld(byte[] topic, RetainedRow row, long systemMillis) {
        long end = endOf(topic, row);
        return end != 0 && end <= systemMillis;
    }

    /** Null if the message has no maximum age. */
    byte @Nullable [] keyOf(byte[] topic, RetainedRow row) {
        long end = endOf(topic, row);
        return end == 0 ? null : Keys.join(Keys.BY_MAX_AGE, Keys.of(end), topic);
    }
}
