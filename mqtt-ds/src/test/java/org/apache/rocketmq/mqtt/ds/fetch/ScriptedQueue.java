// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.ConsumeQueueData;
import org.apache.rocketmq.remoting.protocol.body.QueryConsumeQueueResponseBody;
import org.apache.rocketmq.remoting.protocol.header.PullMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.PullMessageResponseHeader;

/**
 * What a {@link ScriptedServer} answers about a light queue.
 *
 * @param entries the commit-log offsets of its messages
 * @param firstKept the messages before this offset have expired
 * @param names all light queues that have these messages
 * @param contents of some messages, by offset
 * @param change gets each message before it is encoded
 */
public record ScriptedQueue(
        List<Long> entries,
        long firstKept,
        List<String> names,
        Map<Integer, MessageCodec.Encoded> contents,
        Consumer<MessageExt> change) {

    public ScriptedQueue(
            List<Long> entries, long firstKept, List<String> names, Map<Integer, MessageCodec.Encoded> contents) {
        this(entries, firstKept, names, contents, message -> {});
    }

    public ScriptedQueue(List<Long> entries, long firstKept, List<String> names) {
        this(entries, firstKept, names, Map.of());
    }

    public RemotingCommand positions(List<Long> commitLogOffsets) {
        QueryConsumeQueueResponseBody body = new QueryConsumeQueueResponseBody();
        body.setMaxQueueIndex(entries.size());
        body.setQueueData(new ArrayList<>());
        for (long each : commitLogOffsets) {
            ConsumeQueueData entry = new ConsumeQueueData();
            entry.setPhysicOffset(each);
            body.getQueueData().add(entry);
        }
        RemotingCommand answer = ScriptedServer.code(ResponseCode.SUCCESS, "");
        answer.setBody(body.encode());
        return answer;
    }

    public static PullMessageRequestHeader askedBy(RemotingCommand pull) {
        try {
            return pull.decodeCommandCustomHeader(PullMessageRequestHeader.class);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    public RemotingCommand pulled(PullMessageRequestHeader asked) {
        int from = Math.toIntExact(asked.getQueueOffset());
        int to = Math.min(entries.size(), from + asked.getMaxMsgNums());
        RemotingCommand answer = RemotingCommand.createResponseCommand(PullMessageResponseHeader.class);
        PullMessageResponseHeader header = (PullMessageResponseHeader) answer.readCustomHeader();
        header.setMinOffset(firstKept);
        header.setMaxOffset((long) entries.size());
        header.setSuggestWhichBrokerId(0L);
        if (from < firstKept) {
            answer.setCode(ResponseCode.PULL_OFFSET_MOVED);
            header.setNextBeginOffset(firstKept);
        } else if (from > entries.size()) {
            answer.setCode(ResponseCode.PULL_OFFSET_MOVED);
            header.setNextBeginOffset((long) entries.size());
        } else {
            answer.setCode(from == to ? ResponseCode.PULL_NOT_FOUND : ResponseCode.SUCCESS);
            header.setNextBeginOffset((long) to);
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            for (int i = from; i < to; i++) {
                body.writeBytes(stored(i));
            }
            answer.setBody(body.toByteArray());
        }
        return answer;
    }

    private byte[] stored(int offset) {
        MessageExt message = new MessageExt();
        message.setTopic("t");
        message.setBody(new byte[] {1});
        MessageCodec.Encoded content = contents.get(offset);
        if (content != null) {
            message.setBody(content.body().bytes());
            MessageAccessor.setProperties(message, new HashMap<>(content.properties()));
        }
        message.setQueueOffset(offset);
        message.setCommitLogOffset(entries.get(offset));
        message.putUserProperty("INNER_MULTI_DISPATCH", String.join(",", names));
        if (names.size() > 1) {
            MessageAccessor.putProperty(
                    message,
                    "INNER_MULTI_QUEUE_OFFSET",
                    String.join(",", Collections.nCopies(names.size(), "" + offset)));
        }
        message.setBornHost(new InetSocketAddress("127.0.0.1", 1));
        message.setStoreHost(new InetSocketAddress("127.0.0.1", 1));
        change.accept(message);
        try {
            return MessageDecoder.encode(message, false);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
