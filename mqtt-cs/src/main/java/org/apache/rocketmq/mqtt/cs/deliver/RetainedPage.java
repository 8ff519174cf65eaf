// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.cs.memory.CachedMessage;
import org.apache.rocketmq.mqtt.cs.memory.MessageCache;
import org.jspecify.annotations.Nullable;

/** A page of retained messages that counts for the memory budget until it is released. */
record RetainedPage(List<CachedMessage> messages, @Nullable TopicName next, long revision) {

    static RetainedPage of(RetainedStore.Page read, MessageCache cache) {
        return new RetainedPage(
                read.messages().stream().map(cache::keepRetained).toList(), read.next(), read.revision());
    }

    int bytes() {
        return messages.stream().mapToInt(CachedMessage::weight).sum();
    }

    void release() {
        messages.forEach(CachedMessage::release);
    }
}
