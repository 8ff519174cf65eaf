// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.memory;

import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.PullSysFlag;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.PullMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.PullMessageResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.SendMessageRequestHeaderV2;
import org.apache.rocketmq.remoting.protocol.header.SendMessageResponseHeader;
import org.jspecify.annotations.Nullable;

/** The light queues of a broker, and the pulls that wait for messages. Keeps all messages. One thread owns it. */
final class MemoryLightQueues {

    private static final InetSocketAddress HOST = new InetSocketAddress("127.0.0.1", 0);
    private static final String HOST_IN_MESSAGE_ID = "7F00000100000000";

    private final Map<String, List<byte[]>> queues = new HashMap<>();
    private final Map<String, HeldPull> held = new HashMap<>();
    private long commitLogEnd = 1;

    interface Answer {
        void send(RemotingCommand response);
    }

    private record HeldPull(PullMessageRequestHeader request, Answer answer) {}

    long commitLogEnd() {
        return commitLogEnd;
    }

    long end(String queue) {
        return queues.getOrDefault(queue, List.of()).size();
    }

    /** Adds a message to the light queues that its properties name, and answers the pulls that wait for it. */
    RemotingCommand store(SendMessageRequestHeaderV2 request, byte[] body) {
        Map<String, String> properties = MessageDecoder.string2messageProperties(request.getI());
        String names = properties.getOrDefault(MessageConst.PROPERTY_INNER_MULTI_DISPATCH, "");
        for (String name : names.split(",", -1)) {
            List<byte[]> queue = queues.computeIfAbsent(name, missing -> new ArrayList<>());
            queue.add(encode(request.getB(), properties, body, queue.size(), request.getG()));
            HeldPull pull = held.remove(name);
            if (pull != null) {
                pull.answer.send(read(pull.request));
            }
        }
        SendMessageResponseHeader stored = new SendMessageResponseHeader();
        stored.setMsgId(HOST_IN_MESSAGE_ID + HexFormat.of().toHexDigits(commitLogEnd));
        stored.setQueueId(request.getE());
        stored.setQueueOffset(0L);
        commitLogEnd += body.length;
        return RemotingCommand.createResponseCommandWithHeader(ResponseCode.SUCCESS, stored);
    }

    private byte[] encode(String topic, Map<String, String> properties, byte[] body, long offset, long millis) {
        MessageExt message = new MessageExt();
        message.setTopic(topic);
        message.setBody(body);
        MessageAccessor.setProperties(message, properties);
        message.setQueueOffset(offset);
        message.setCommitLogOffset(commitLogEnd);
        message.setBornHost(HOST);
        message.setStoreHost(HOST);
        message.setStoreTimestamp(millis);
        try {
            return MessageDecoder.encode(message, false);
        } catch (Exception e) { // declared for compression
            throw new IllegalStateException(e);
        }
    }

    /** @return null if the pull waits for a message. The queue has one reader, so at most one pull waits */
    @Nullable
    RemotingCommand pull(PullMessageRequestHeader request, Answer later) {
        if (request.getQueueOffset() >= end(request.getTopic()) && PullSysFlag.hasSuspendFlag(request.getSysFlag())) {
            held.put(request.getTopic(), new HeldPull(request, later));
            return null;
        }
        return read(request);
    }

    private RemotingCommand read(PullMessageRequestHeader request) {
        List<byte[]> queue = queues.getOrDefault(request.getTopic(), List.of());
        int first = (int) Math.min(request.getQueueOffset(), queue.size());
        int next = Math.min(first + request.getMaxMsgNums(), queue.size());
        PullMessageResponseHeader result = new PullMessageResponseHeader();
        result.setSuggestWhichBrokerId(MixAll.MASTER_ID);
        result.setNextBeginOffset((long) next);
        result.setMinOffset(0L);
        result.setMaxOffset((long) queue.size());
        RemotingCommand response = RemotingCommand.createResponseCommandWithHeader(
                next > first ? ResponseCode.SUCCESS : ResponseCode.PULL_NOT_FOUND, result);
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        queue.subList(first, next).forEach(messages::writeBytes);
        response.setBody(messages.toByteArray());
        return response;
    }
}
