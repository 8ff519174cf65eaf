// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Batches that {@code BatchCQ} topics store as one message. Their messages have the same commit-log offset. */
public final class InnerBatches {

    private static final Logger LOG = LoggerFactory.getLogger(InnerBatches.class);

    private InnerBatches() {}

    /** Replaces each batch by its messages. A batch that cannot be decoded becomes one message without a topic. */
    public static List<MessageExt> unwrap(List<MessageExt> stored) {
        if (stored.stream().noneMatch(InnerBatches::isBatch)) {
            return stored;
        }
        List<MessageExt> messages = new ArrayList<>();
        stored.forEach(each -> messages.addAll(isBatch(each) ? messagesOf(each) : List.of(each)));
        return messages;
    }

    /** Whether the message is a batch that is not unwrapped yet. */
    public static boolean isBatch(MessageExt stored) {
        return MessageSysFlag.check(stored.getSysFlag(), MessageSysFlag.INNER_BATCH_FLAG)
                && MessageSysFlag.check(stored.getSysFlag(), MessageSysFlag.NEED_UNWRAP_FLAG);
    }

    /** Whether the message was unwrapped from a batch. Only its queue offset distinguishes it from the others. */
    public static boolean isPart(MessageExt message) {
        return MessageSysFlag.check(message.getSysFlag(), MessageSysFlag.INNER_BATCH_FLAG) && !isBatch(message);
    }

    @SuppressWarnings("IllegalCatch") // decodeMessage declares Exception
    private static List<MessageExt> messagesOf(MessageExt batch) {
        List<MessageExt> messages = new ArrayList<>();
        try {
            MessageDecoder.decodeMessage(batch, messages);
        } catch (Exception e) {
            LOG.warn(
                    "topic={} offset={} is a batch that cannot be decoded",
                    batch.getTopic(),
                    batch.getQueueOffset(),
                    e);
            return List.of(withoutTopic(batch.getQueueOffset(), batch.getCommitLogOffset()));
        }
        messages.forEach(each -> each.setSysFlag(each.getSysFlag() & ~MessageSysFlag.NEED_UNWRAP_FLAG));
        if (Namespaces.isOfTenant(batch.getTopic())
                && Namespaces.tenantOf(batch).isDefault()) {
            messages.forEach(Namespaces::giveToDefaultTenant);
        } else if (Namespaces.isHidden(batch)) {
            messages.forEach(Namespaces::hide);
        }
        return Collections.unmodifiableList(messages);
    }

    /** Takes the place of a message that cannot be decoded. It is not delivered. */
    public static MessageExt withoutTopic(long queueOffset, long commitLogOffset) {
        MessageExt message = new MessageExt();
        message.setTopic("");
        message.setQueueOffset(queueOffset);
        message.setCommitLogOffset(commitLogOffset);
        return message;
    }
}
