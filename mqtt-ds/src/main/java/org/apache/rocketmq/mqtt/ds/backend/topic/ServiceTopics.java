// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import java.util.Set;
import java.util.function.Predicate;
import org.apache.rocketmq.common.attribute.TopicMessageType;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;

/**
 * Decides which of the two handlers of a RocketMQ topic delivers a message to subscribers. Subscriptions start readers
 * only for their parent topics. But RocketMQ 5 wants delayed, transactional and FIFO messages in topics of their own.
 *
 * @param feedTopics those that are read without subscriptions; empty for all. The topics of tenants are always read
 * @param reachesDevices see {@code OpenTopics.reachesDevices}
 */
public record ServiceTopics(ParentTopics parents, Set<String> feedTopics, Predicate<MessageExt> reachesDevices) {

    public boolean isFeedTopic(String topic) {
        return readsAllBeside(topic) || feedTopics.contains(topic);
    }

    private boolean readsAllBeside(String topic) {
        return feedTopics.isEmpty() || !parents.tenantOf(topic).isDefault();
    }

    /**
     * Whether the message names an MQTT topic with another parent, and is meant for its subscribers. A normal message
     * there may be a record in an archive, which must not repeat a command: an operator has to name its topic.
     */
    public boolean isRoutedOutsideItsParent(MessageExt stored) {
        String topic = stored.getUserProperty(MessageProperties.TOPIC);
        return topic != null
                && !parents.mayStore(
                        stored.getTopic(), Namespaces.tenantOf(stored).qualify(topic))
                && (feedTopics.contains(stored.getTopic())
                        || (readsAllBeside(stored.getTopic()) && needsOwnTopic(stored)));
    }

    /**
     * Whether a boundary or a local name hides the broker's entries of a message that {@linkplain #namesForeignQueue names a foreign
     * queue}. The reader of all topics then routes it. The answer depends on no route, so both handlers agree on it.
     */
    public boolean needsReaderOfAllTopics(Broker broker, MessageExt stored) {
        return (!broker.countsEntriesOf(stored) || MessageCodec.hasLocalQueueNames(stored))
                && namesForeignQueue(stored);
    }

    /** Whether a message names the queue of a filter whose subscription may start no reader for its RocketMQ topic. */
    public boolean namesForeignQueue(MessageExt stored) {
        return isFeedTopic(stored.getTopic())
                && MessageCodec.queueNames(stored).stream().anyMatch(name -> isForeign(stored, name));
    }

    private boolean isForeign(MessageExt stored, String name) {
        QueueName queue = LmqNames.isOfClient(name) ? null : MessageCodec.queueName(name);
        if (queue == null) {
            return false;
        }
        TopicFilter filter = LmqNames.filterOf(queue);
        return filter == null
                || !(Tenant.local(filter).startsWithWildcard() || parents.mayStore(stored.getTopic(), filter.value()));
    }

    /** A message that a consumer has received and sent again keeps the type of the original. */
    private static boolean needsOwnTopic(MessageExt stored) {
        boolean isSentAgain = stored.getProperty(MessageConst.PROPERTY_MAX_OFFSET) != null
                || stored.getProperty(MessageConst.PROPERTY_CONSUME_START_TIMESTAMP) != null;
        return !isSentAgain
                && (TopicMessageType.parseFromMessageProperty(stored.getProperties()) != TopicMessageType.NORMAL
                        || MessageSysFlag.getTransactionValue(stored.getSysFlag())
                                == MessageSysFlag.TRANSACTION_COMMIT_TYPE
                        || stored.getProperty(MessageConst.PROPERTY_REAL_TOPIC) != null); // it had a delay level
    }
}
