// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.common.filter.ExpressionType;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.sysflag.PullSysFlag;
import org.apache.rocketmq.common.topic.TopicValidator;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.apache.rocketmq.remoting.protocol.header.PullMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.SendMessageRequestHeaderV2;

/**
 * Sends messages to a light queue of a RocketMQ on free ports, reads them, and ends. The JVM then writes the archive of
 * loaded classes.
 */
final class TrialMain {

    private static final int ROUNDS = 10;
    private static final int MESSAGES_PER_ROUND = 10;
    private static final long TIMEOUT_MILLIS = 5_000;
    private static final String TOPIC = "trial";
    private static final String QUEUE = "%LMQ%trial";

    private TrialMain() {}

    /** The argument is a new folder for the data. */
    public static void main(String[] args) {
        int code = 1;
        try {
            exchange(
                    EmbeddedRocketMq.start(EmbeddedOptions.in(Path.of(args[0]))).brokerAddr());
            code = 0;
        } catch (RuntimeException e) {
            System.err.println("the trial run failed: " + e);
        } finally {
            System.exit(code); // some threads of RocketMQ would keep the process running
        }
    }

    /** Returns when all messages were read. */
    static void exchange(String broker) {
        NettyRemotingClient client = new NettyRemotingClient(new NettyClientConfig());
        client.start();
        for (int round = 0; round < ROUNDS; round++) {
            exchange(client, broker, (long) round * MESSAGES_PER_ROUND);
        }
        client.shutdown();
    }

    private static void exchange(NettyRemotingClient client, String broker, long offset) {
        List<CompletableFuture<RemotingCommand>> answers = new ArrayList<>();
        answers.add(client.invoke(broker, request(RequestCode.PULL_MESSAGE, pull(offset)), TIMEOUT_MILLIS));
        for (int i = 0; i < MESSAGES_PER_ROUND; i++) {
            RemotingCommand send = request(RequestCode.SEND_MESSAGE_V2, send());
            send.setBody(new byte[256]);
            answers.add(client.invoke(broker, send, TIMEOUT_MILLIS));
        }
        answers.forEach(CompletableFuture::join);
    }

    private static RemotingCommand request(int code, CommandCustomHeader header) {
        RemotingCommand request = RemotingCommand.createRequestCommand(code, header);
        request.setSerializeTypeCurrentRPC(SerializeType.ROCKETMQ);
        return request;
    }

    private static SendMessageRequestHeaderV2 send() {
        SendMessageRequestHeaderV2 header = new SendMessageRequestHeaderV2();
        header.setA(TOPIC); // the group of the producer
        header.setB(TOPIC);
        header.setC(TopicValidator.AUTO_CREATE_TOPIC_KEY_TOPIC);
        header.setD(1);
        header.setE(0);
        header.setF(0);
        header.setG(System.currentTimeMillis());
        header.setH(0);
        header.setI(MessageDecoder.messageProperties2String(Map.of(
                MessageConst.PROPERTY_INNER_MULTI_DISPATCH,
                QUEUE,
                MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX,
                Long.toHexString(System.nanoTime()))));
        header.setJ(0);
        header.setK(false);
        header.setM(false);
        return header;
    }

    private static PullMessageRequestHeader pull(long offset) {
        PullMessageRequestHeader header = new PullMessageRequestHeader();
        header.setConsumerGroup("CID_RMQ_SYS_trial"); // its prefix marks a system group, which needs no subscription
        header.setTopic(QUEUE);
        header.setQueueId(0);
        header.setQueueOffset(offset);
        header.setMaxMsgNums(MESSAGES_PER_ROUND);
        header.setSysFlag(PullSysFlag.buildSysFlag(false, true, true, false));
        header.setCommitOffset(0L);
        header.setSuspendTimeoutMillis(TIMEOUT_MILLIS);
        header.setSubscription("*");
        header.setSubVersion(0L);
        header.setExpressionType(ExpressionType.TAG);
        return header;
    }
}
