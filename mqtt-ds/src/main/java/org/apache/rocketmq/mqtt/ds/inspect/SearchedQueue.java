// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.function.Function;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.jspecify.annotations.Nullable;

/**
 * A consume queue or a light queue, and what a search wants of it.
 *
 * @param filter saves the transfer of entries without a hit, if the broker supports it
 * @param hitIn returns null for an entry that the search does not want
 */
record SearchedQueue(QueueAddress address, PullFilter filter, Function<MessageExt, @Nullable Hit> hitIn) {

    boolean isLight() {
        return MixAll.isLmq(address.topic());
    }

    boolean isFiltered() {
        return filter.isSql() && address.broker().capabilities().filtersByProperty();
    }
}
