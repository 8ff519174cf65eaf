// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.admin.ConsumeStats;
import org.apache.rocketmq.remoting.protocol.admin.OffsetWrapper;
import org.apache.rocketmq.remoting.protocol.admin.TopicOffset;
import org.apache.rocketmq.remoting.protocol.admin.TopicStatsTable;
import org.apache.rocketmq.remoting.protocol.body.ConsumeQueueData;
import org.apache.rocketmq.remoting.protocol.body.QueryConsumeQueueResponseBody;
import org.apache.rocketmq.remoting.protocol.statictopic.TopicConfigAndQueueMapping;

/** Answers the requests that read the index or the commit log, except pulls. */
record Queries(BrokerProcess broker) {
    private static final int MOST_WITH_KEY = 64;

    void maxOffset(Request request) {
        request.answer(ResponseCode.SUCCESS, null, "offset", endOf(request.queue()));
    }

    private long endOf(QueueKey queue) {
        boolean staysMissing =
                broker.setup.flavour().isAtLeast(Flavour.V5) && !broker.setup.rocksDb() && !broker.index.has(queue);
        return staysMissing ? 0 : broker.index.open(queue).end();
    }

    /** Only for light queues. RocketMQ 4.9 ignores the list. */
    void consumeStats(Request request) {
        if (broker.group.deniesGroups) {
            request.refuse(ResponseCode.NO_PERMISSION, "no permission to access the group");
            return;
        }
        ConsumeStats stats = new ConsumeStats();
        Map<MessageQueue, OffsetWrapper> table = new TreeMap<>();
        for (String name : broker.setup.isV5() ? request.text("topicList").split(";", -1) : new String[0]) {
            OffsetWrapper offsets = new OffsetWrapper();
            offsets.setBrokerOffset(endOf(new QueueKey(name, 0)));
            table.put(new MessageQueue(name, broker.group.name(), 0), offsets);
        }
        stats.setOffsetTable(table);
        request.succeed(stats.encode());
    }

    void entries(Request request) {
        QueueKey key = request.queue();
        if (!broker.index.has(key) && !broker.setup.rocksDb()) {
            request.refuse(ResponseCode.SYSTEM_ERROR, key.id() + "@" + key.topic() + " is not exist!");
            return;
        }
        QueueEntries queue = broker.index.open(key);
        long first = request.number("index");
        if (first < queue.first || first >= queue.end()) {
            request.refuse(
                    ResponseCode.SUCCESS, "Index " + first + " of " + key.id() + "@" + key.topic() + " is not exist!");
            return;
        }
        QueryConsumeQueueResponseBody body = new QueryConsumeQueueResponseBody();
        body.setMinQueueIndex(queue.first);
        body.setMaxQueueIndex(queue.end());
        body.setQueueData(LongStream.range(first, queue.end())
                .limit(request.number("count"))
                .mapToObj(offset -> entry(queue.get(offset)))
                .toList());
        request.succeed(body.encode());
    }

    private static ConsumeQueueData entry(StoredMessage message) {
        ConsumeQueueData entry = new ConsumeQueueData();
        entry.setPhysicOffset(message.offset());
        entry.setPhysicSize(message.size());
        return entry;
    }

    /** RocketMQ 5 finds the first message since the time. 4.9 finds any message of that time, or else the nearest. */
    void offsetByTime(Request request) {
        QueueEntries queue = broker.index.open(request.queue());
        long millis = request.number("timestamp");
        long low = queue.first;
        long high = queue.end();
        while (low < high) {
            long middle = (low + high - 1) / 2;
            long stored = queue.get(middle).storedMillis();
            if (stored < millis) {
                low = middle + 1;
            } else {
                high = middle;
                low = stored == millis && !broker.setup.isV5() ? middle : low;
            }
        }
        boolean takesEarlier = !broker.setup.isV5()
                && low > queue.first
                && (low == queue.end()
                        || millis - queue.get(low - 1).storedMillis()
                                <= queue.get(low).storedMillis() - millis);
        request.answer(ResponseCode.SUCCESS, null, "offset", takesEarlier ? low - 1 : low);
    }

    void messageAt(Request request) {
        long offset = request.number("offset");
        StoredMessage message = broker.server.log.at(offset);
        String topic = request.fields().getOrDefault("topic", "");
        Flavour flavour = broker.setup.flavour();
        if (topic.isBlank() && flavour.isAtLeast(Flavour.NEXT)) {
            request.refuse(ResponseCode.NO_PERMISSION, "topic is null.");
        } else if (message == null) {
            request.refuse(ResponseCode.SYSTEM_ERROR, "can not find message by the offset, " + offset);
        } else if (!topic.isBlank() && flavour.isAtLeast(Flavour.V5_5_1) && !isIn(topic, message)) {
            request.refuse(ResponseCode.NO_PERMISSION, "The topic does not match the message");
        } else {
            request.succeed(StoredMessage.encode(List.of(message)));
        }
    }

    private static boolean isIn(String topic, StoredMessage message) {
        String lightQueues = message.properties().getOrDefault(MessageConst.PROPERTY_INNER_MULTI_DISPATCH, "");
        return topic.equals(message.topic())
                || (MixAll.isLmq(topic) && List.of(lightQueues.split(",", -1)).contains(topic));
    }

    void withKey(Request request) {
        long from = request.number("beginTimestamp");
        long to = request.number("endTimestamp");
        List<StoredMessage> found = broker.index.withKey(request.text("topic"), request.text("key")).stream()
                .filter(each -> each.storedMillis() >= from && each.storedMillis() <= to)
                .toList();
        StoredMessage last = broker.index.lastWithKey();
        if (found.isEmpty() || last == null) {
            request.refuse(ResponseCode.QUERY_NOT_FOUND, "can not find message");
            return;
        }
        int count = Math.min(found.size(), Math.min(MOST_WITH_KEY, (int) request.number("maxNum")));
        request.answer(
                ResponseCode.SUCCESS,
                StoredMessage.encode(found.subList(found.size() - count, found.size())),
                "indexLastUpdatePhyoffset",
                last.offset(),
                "indexLastUpdateTimestamp",
                last.storedMillis());
    }

    void topicStats(Request request) {
        String topic = request.text("topic");
        TopicStatsTable table = new TopicStatsTable();
        for (int id = 0; id < broker.server.queuesOf(topic); id++) {
            QueueEntries queue = broker.index.open(new QueueKey(topic, id));
            TopicOffset offsets = new TopicOffset();
            offsets.setMinOffset(queue.first);
            offsets.setMaxOffset(queue.end());
            offsets.setLastUpdateTimestamp(
                    queue.isEmpty() ? 0 : queue.get(queue.end() - 1).storedMillis());
            table.getOffsetTable().put(new MessageQueue(topic, broker.group.name(), id), offsets);
        }
        if (table.getOffsetTable().isEmpty()) {
            request.refuseTopic(topic);
        } else {
            request.succeed(table.encode());
        }
    }

    void topicConfig(Request request) {
        String topic = request.text("topic");
        int queues = broker.server.queuesOf(topic);
        if (queues == 0) {
            request.refuseTopic(topic);
        } else {
            request.succeed(RemotingSerializable.encode(
                    new TopicConfigAndQueueMapping(new TopicConfig(topic, queues, queues), null)));
        }
    }
}
