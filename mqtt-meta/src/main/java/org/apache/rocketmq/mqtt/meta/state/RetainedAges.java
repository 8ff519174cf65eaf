// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.RetainedRow;
import org.jspecify.annotations.Nullable;

/**
 * The maximum ages of retained messages. Queries leave out older messages at once. For their deletion each has a key {@link
 * Keys#BY_MAX_AGE}, which is only a hint: the limits may have changed since. Times are those of the system clock.
 *
 * @param sinceMillis when the limits were set; 0 if they never were
 * @param exactFromMillis since when the times of messages are known to be those of the system clock; 0: not yet. Earlier
 *     releases and {@code compatibleWith} limit them to the clock of the state, which stands still without a leader
 * @param earlierLag how far that clock was behind then, in milliseconds
 */
record RetainedAges(FilterLimits limits, long sinceMillis, long exactFromMillis, long earlierLag) {

    static final RetainedAges NONE = new RetainedAges(FilterLimits.NONE, 0, 0, 0);
    static final Codec<RetainedAges> CODEC =
            Codec.record(RetainedAges.class, MetaCodec.FILTER_LIMITS, Codec.I64, Codec.I64, Codec.I64);

    /** Each gateway sets its limits, even none, as soon as the state knows the lag of its clock. */
    RetainedAges with(FilterLimits maxAge, long systemMillis, long clockLag) {
        return exactFromMillis == 0
                ? new RetainedAges(maxAge, systemMillis, systemMillis, clockLag)
                : new RetainedAges(maxAge, systemMillis, exactFromMillis, earlierLag);
    }

    /** The latest time at which a message can have been retained. One without a time is as old as the limits. */
    private long retainedAt(RetainedRow row) {
        long at = row.atMillis();
        return at == RetainedRow.UNKNOWN ? sinceMillis : Math.max(at, Math.min(at + earlierLag, exactFromMillis));
    }

    /** When a message is too old; 0: never. */
    private long endOf(byte[] topic, RetainedRow row) {
        FilterLimits.Rule rule = limits.isEmpty() ? null : limits.find(new TopicName(Keys.text(topic)));
        return rule == null ? 0 : rule.limit() + retainedAt(row);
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
