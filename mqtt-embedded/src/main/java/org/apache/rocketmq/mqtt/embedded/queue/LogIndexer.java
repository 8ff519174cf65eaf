// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import java.io.File;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;
import org.apache.rocketmq.store.CommitLog;
import org.apache.rocketmq.store.DispatchRequest;
import org.apache.rocketmq.store.SelectMappedBufferResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the messages of the commit log to the index, in their order, and knows how far it has come. Each message names
 * its light queues and its offsets in them. One thread adds at a time; any thread can save.
 */
final class LogIndexer {

    private static final Logger LOG = LoggerFactory.getLogger(LogIndexer.class);

    private final LightQueueIndex index;
    private final CommitLog log;
    private final Consumer<String> added;
    private final AtomicLong unsaved = new AtomicLong();
    private volatile long indexedTo;

    /** @param added gets the name of a queue after each of its messages */
    LogIndexer(LightQueueIndex index, CommitLog log, Consumer<String> added) {
        this.index = index;
        this.log = log;
        this.added = added;
        this.indexedTo = index.checkpoint();
    }

    /** As in RocketMQ's files, a name with a separator of folders is no light queue. */
    static boolean isLightQueue(String topic, int queueId) {
        return queueId == 0 && MixAll.isLmq(topic) && !topic.contains(File.separator);
    }

    /** Makes the index agree with a commit log that is recovered and gets no new messages yet. */
    void catchUp() {
        long end = log.getMaxOffset();
        cutAt(end);
        long position = Math.max(indexedTo, log.getMinOffset());
        while (position < end) {
            addRestOfFile(position);
            position = log.rollNextFile(position);
            save(); // a start that is interrupted goes on from here
        }
    }

    private void addRestOfFile(long position) {
        SelectMappedBufferResult rest = log.getData(position);
        if (rest == null) {
            throw new IllegalStateException("the commit log cannot be read at " + position);
        }
        try {
            while (rest.getByteBuffer().hasRemaining()) {
                long at = position + rest.getByteBuffer().position();
                DispatchRequest message = log.checkMessageAndReturnSize(rest.getByteBuffer(), false, false, false);
                if (!message.isSuccess()) {
                    LOG.error("the commit log is damaged at {}: the rest of its file is in no light queue", at);
                    return;
                }
                if (message.getMsgSize() == 0) { // the filler at the end of a file
                    return;
                }
                add(message);
            }
        } finally {
            rest.release();
        }
    }

    void add(DispatchRequest message) {
        int type = MessageSysFlag.getTransactionValue(message.getSysFlag());
        if (type == MessageSysFlag.TRANSACTION_NOT_TYPE || type == MessageSysFlag.TRANSACTION_COMMIT_TYPE) {
            if (isLightQueue(message.getTopic(), message.getQueueId())) {
                add(message, message.getTopic(), message.getConsumeQueueOffset());
            }
            if (message.containsLMQ()) {
                addToNamedQueues(message, message.getPropertiesMap());
            }
        }
        indexedTo = message.getCommitLogOffset() + message.getMsgSize();
    }

    /** A broker without light queues stores both properties as the producer wrote them, so they may be malformed. */
    private void addToNamedQueues(DispatchRequest message, Map<String, String> properties) {
        String[] queues = listIn(properties, MessageConst.PROPERTY_INNER_MULTI_DISPATCH);
        String[] offsets = listIn(properties, MessageConst.PROPERTY_INNER_MULTI_QUEUE_OFFSET);
        for (int i = 0; i < Math.min(queues.length, offsets.length); i++) {
            if (isLightQueue(queues[i], 0) && isOffset(offsets[i])) {
                add(message, queues[i], Long.parseLong(offsets[i]));
            }
        }
    }

    private static String[] listIn(Map<String, String> properties, String name) {
        return properties.getOrDefault(name, "").split(MixAll.LMQ_DISPATCH_SEPARATOR, -1);
    }

    private static boolean isOffset(String text) {
        return !text.isEmpty() && text.length() <= 18 && text.chars().allMatch(digit -> digit >= '0' && digit <= '9');
    }

    private void add(DispatchRequest message, String queue, long offset) {
        index.add(queue, new Entry(offset, message.getCommitLogOffset(), message.getMsgSize(), message.getTagsCode()));
        unsaved.incrementAndGet();
        added.accept(queue);
    }

    /** The number of entries that were added since the last attempt to save. */
    long unsaved() {
        return unsaved.get();
    }

    /** Saves at once, because other messages will get the positions that were cut off. */
    void cutAt(long logEnd) {
        index.removeFrom(logEnd);
        indexedTo = Math.min(indexedTo, logEnd);
        save();
    }

    synchronized void save() {
        unsaved.set(0);
        index.save(indexedTo);
    }
}
