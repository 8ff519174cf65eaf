// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.filter.ExpressionType;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.sysflag.PullSysFlag;
import org.apache.rocketmq.common.topic.TopicValidator;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.exception.RemotingCommandException;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.apache.rocketmq.remoting.protocol.header.PullMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.SendMessageRequestHeaderV2;

/**
 * Sends the requests of a gateway to a broker. It repeats the same bytes and decodes few responses, so that the JVM spends
 * its time on the code of the broker. Used by one thread.
 */
final class WarmUpClient implements AutoCloseable {

    static final String TOPIC = "warm-up";
    static final int QUEUES = 4;

    private static final String LIGHT_QUEUE = "%LMQ%warm-up";
    private static final String ORIGIN_PROPERTY = "fromGateway";
    private static final int PAYLOAD_BYTES = 256;
    private static final int ROUNDS_PER_PULL = 4;
    private static final int MESSAGES_PER_PULL = 16;

    /** The trial run has the lowest priority, so it may get no processor for a long time. */
    private static final int PATIENCE_MILLIS = 60_000;

    private final Socket socket = new Socket();
    private final DataInputStream in;

    private WarmUpClient(InetSocketAddress broker) throws IOException {
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(PATIENCE_MILLIS);
            socket.connect(broker, PATIENCE_MILLIS);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Each round stores a message in each queue of the topic.
     *
     * @return whether messages were read from the light queue before the end
     */
    static boolean exchange(InetSocketAddress broker, int rounds, BooleanSupplier end)
            throws IOException, RemotingCommandException {
        List<byte[]> sends =
                IntStream.range(0, QUEUES).mapToObj(WarmUpClient::send).toList();
        List<byte[]> pull = List.of(pull(LIGHT_QUEUE, 0, ExpressionType.TAG, "*", false));
        try (WarmUpClient backendReader = new WarmUpClient(broker);
                WarmUpClient client = new WarmUpClient(broker)) {
            for (int queue = 0; queue < QUEUES; queue++) { // the broker tests each message against these held pulls
                backendReader.write(pull(TOPIC, queue, ExpressionType.SQL92, ORIGIN_PROPERTY + " IS NULL", true));
            }
            RemotingCommand stored = RemotingCommand.decode(client.call(sends));
            if (stored.getCode() != ResponseCode.SUCCESS) {
                throw new IOException("send: code " + stored.getCode() + ", " + stored.getRemark());
            }
            for (int round = 1; round < rounds && !end.getAsBoolean(); round++) {
                client.call(sends);
                if (round % ROUNDS_PER_PULL == 0) {
                    client.call(pull);
                }
            }
            while (!end.getAsBoolean()) {
                if (RemotingCommand.decode(client.call(pull)).getCode() == ResponseCode.SUCCESS) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Returns the last response. */
    private byte[] call(List<byte[]> requests) throws IOException {
        for (byte[] request : requests) {
            write(request);
        }
        byte[] response = {};
        for (int i = 0; i < requests.size(); i++) {
            response = new byte[in.readInt()];
            in.readFully(response);
        }
        return response;
    }

    private void write(byte[] request) throws IOException {
        socket.getOutputStream().write(request);
    }

    private static byte[] send(int queue) {
        SendMessageRequestHeaderV2 header = new SendMessageRequestHeaderV2();
        header.setA(TOPIC); // the group of the producer
        header.setB(TOPIC);
        header.setC(TopicValidator.AUTO_CREATE_TOPIC_KEY_TOPIC);
        header.setD(QUEUES);
        header.setE(queue);
        header.setF(0);
        header.setG(System.currentTimeMillis());
        header.setH(0);
        header.setI(MessageDecoder.messageProperties2String(Map.of(
                MessageConst.PROPERTY_INNER_MULTI_DISPATCH,
                LIGHT_QUEUE,
                MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX,
                Integer.toString(queue),
                ORIGIN_PROPERTY,
                "1")));
        header.setJ(0);
        header.setK(false);
        header.setM(false);
        return encode(RequestCode.SEND_MESSAGE_V2, header, new byte[PAYLOAD_BYTES]);
    }

    private static byte[] pull(String topic, int queue, String filterType, String filter, boolean isHeld) {
        PullMessageRequestHeader header = new PullMessageRequestHeader();
        header.setConsumerGroup("CID_RMQ_SYS_warm-up"); // its prefix marks a system group, which needs no subscription
        header.setTopic(topic);
        header.setQueueId(queue);
        header.setQueueOffset(0L);
        header.setMaxMsgNums(MESSAGES_PER_PULL);
        header.setSysFlag(PullSysFlag.buildSysFlag(false, isHeld, true, false));
        header.setCommitOffset(0L);
        header.setSuspendTimeoutMillis((long) PATIENCE_MILLIS);
        header.setSubscription(filter);
        header.setSubVersion(0L);
        header.setExpressionType(filterType);
        return encode(RequestCode.PULL_MESSAGE, header, new byte[0]);
    }

    private static byte[] encode(int code, CommandCustomHeader header, byte[] body) {
        RemotingCommand request = RemotingCommand.createRequestCommand(code, header);
        request.setSerializeTypeCurrentRPC(SerializeType.ROCKETMQ);
        request.setBody(body);
        return request.encode().array();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
