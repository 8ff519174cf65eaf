// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;

/** Checks messages and appends them to the commit log: see RocketMQ's {@code SendMessageProcessor}. */
record Sends(BrokerProcess broker) {
    // The names in SendMessageRequestHeaderV2
    static final String TOPIC = "b";
    static final String QUEUE_ID = "e";
    static final String BORN_MILLIS = "g";
    static final String PROPERTIES = "i";

    void store(Request request) {
        QueueKey queue = new QueueKey(request.text(TOPIC), (int) request.number(QUEUE_ID));
        MasterRole master = broker.asMaster();
        if (!hasQueue(request, queue)) {
            return;
        }
        if (master == null || broker.group.suffers(BrokerFault.DISK_FULL)) {
            request.refuse(ResponseCode.SERVICE_NOT_AVAILABLE, "service not available now");
            return;
        }
        if (request.body().remaining() > BrokerSetup.LARGEST_MESSAGE
                || Objects.toString(request.fields().get(PROPERTIES), "").length() > Short.MAX_VALUE) {
            request.refuse(ResponseCode.MESSAGE_ILLEGAL, "the message is illegal");
            return;
        }
        List<StoredMessage> stored = request.code() == RequestCode.SEND_BATCH_MESSAGE
                ? appendBatch(request, queue)
                : List.of(appendOne(request, queue));
        master.replicate(code -> {
            stored.forEach(each -> each.wasShown = true);
            request.answer(
                    code,
                    null,
                    "msgId",
                    stored.stream().map(StoredMessage::id).collect(Collectors.joining(",")),
                    "queueId",
                    queue.id(),
                    "queueOffset",
                    stored.get(0).message.getQueueOffset());
        });
        broker.index.follow();
    }

    /** No producer of the model waits for a reply. */
    void reply(Request request) {
        if (hasQueue(request, new QueueKey(request.text(TOPIC), (int) request.number(QUEUE_ID)))) {
            request.refuse(ResponseCode.SYSTEM_ERROR, "push reply message fail");
        }
    }

    /** Refuses the request if not. */
    private boolean hasQueue(Request request, QueueKey queue) {
        int queues = broker.server.queuesOf(queue.topic());
        if (queues == 0) {
            request.refuseTopic(queue.topic());
        } else if (queue.id() >= queues) {
            request.refuse(broker.invalidParameter(), "request queueId[" + queue.id() + "] is illegal");
        }
        return queue.id() < queues;
    }

    private StoredMessage appendOne(Request request, QueueKey queue) {
        Map<String, String> properties =
                MessageDecoder.string2messageProperties(request.fields().get(PROPERTIES));
        properties.put(MessageConst.PROPERTY_CLUSTER, RocketMq.CLUSTER);
        if (broker.setup.isV5()) {
            properties.put(MessageConst.PROPERTY_MSG_REGION, MixAll.DEFAULT_TRACE_REGION_ID);
            properties.put(MessageConst.PROPERTY_TRACE_SWITCH, "true");
        }
        List<QueueKey> queues = new ArrayList<>();
        String names = properties.getOrDefault(MessageConst.PROPERTY_INNER_MULTI_DISPATCH, "");
        if (!names.isEmpty()) {
            for (String name : names.split(",", -1)) {
                queues.add(new QueueKey(name, 0));
            }
            properties.put(
                    MessageConst.PROPERTY_INNER_MULTI_QUEUE_OFFSET,
                    queues.stream()
                            .map(each -> Long.toString(broker.server.log.nextOffset(each)))
                            .collect(Collectors.joining(",")));
        }
        if (!broker.setup.isV5()) {
            properties.remove(MessageConst.PROPERTY_WAIT_STORE_MSG_OK);
        }
        queues.add(0, queue);
        byte[] body = new byte[request.body().remaining()];
        request.body().get(body);
        return append(request, queues, properties, body);
    }

    /** Brokers ignore the light queues of these messages. */
    private List<StoredMessage> appendBatch(Request request, QueueKey queue) {
        List<Message> messages;
        try {
            messages = MessageDecoder.decodeMessages(request.body());
        } catch (Exception e) { // declared without a type
            throw new IllegalArgumentException("malformed batch for " + queue, e);
        }
        List<StoredMessage> stored = new ArrayList<>();
        for (Message each : messages) {
            if (!broker.setup.isV5()) {
                each.getProperties().put(MessageConst.PROPERTY_CLUSTER, RocketMq.CLUSTER);
            }
            stored.add(append(request, List.of(queue), each.getProperties(), each.getBody()));
        }
        return stored;
    }

    private StoredMessage append(Request request, List<QueueKey> queues, Map<String, String> properties, byte[] body) {
        Server server = broker.server;
        QueueKey queue = queues.get(0);
        InetSocketAddress host = server.machine.address(Server.PORT);
        MessageExt message =
                new MessageExt(queue.id(), request.number(BORN_MILLIS), host, server.machine.millis(), host, null);
        message.setTopic(queue.topic());
        message.setBrokerName(broker.group.name());
        message.setBody(body);
        message.setBodyCRC(UtilAll.crc32(body));
        message.setQueueOffset(server.log.nextOffset(queue));
        message.setCommitLogOffset(server.log.end());
        MessageAccessor.setProperties(message, properties);
        StoredMessage stored = new StoredMessage(message, queues);
        server.log.append(stored);
        broker.status.stored(stored);
        broker.group.stored(stored);
        return stored;
    }
}
