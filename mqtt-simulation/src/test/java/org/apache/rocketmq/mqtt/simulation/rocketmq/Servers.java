// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.common.MQVersion;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.PullSysFlag;
import org.apache.rocketmq.remoting.netty.NettyDecoder;
import org.apache.rocketmq.remoting.netty.NettyEncoder;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.SerializeType;

/** A name server, a master and its slave, real or simulated. Each request has a connection of its own. */
interface Servers extends AutoCloseable {
    String BROKER = "broker-a";
    Duration PATIENCE = Duration.ofSeconds(45);

    InetSocketAddress nameServer();

    InetSocketAddress master();

    InetSocketAddress slave();

    ChannelFuture connect(InetSocketAddress server, Consumer<Channel> init);

    RemotingCommand await(CompletableFuture<RemotingCommand> answer);

    void awaitUntil(BooleanSupplier condition);

    /** Until the next failover. */
    void stopReplication();

    /** Kills the master, and starts it again when the controller has elected the slave. */
    void failOver(BooleanSupplier isElected);

    @Override
    void close();

    /** @param header names and values in turn */
    static RemotingCommand request(int code, Object... header) {
        RemotingCommand request = RemotingCommand.createRequestCommand(code, null);
        request.setVersion(MQVersion.CURRENT_VERSION);
        request.setSerializeTypeCurrentRPC(code > Short.MAX_VALUE ? SerializeType.JSON : SerializeType.ROCKETMQ);
        for (int i = 0; i < header.length; i += 2) {
            request.addExtField(header[i].toString(), header[i + 1].toString());
        }
        return request;
    }

    static RemotingCommand send(String topic, int queueId, String body, Map<String, String> properties) {
        RemotingCommand request = request(
                RequestCode.SEND_MESSAGE_V2,
                "a",
                "GID_MQTT_SEND",
                "b",
                topic,
                "c",
                "TBW102",
                "d",
                4,
                "e",
                queueId,
                "f",
                0,
                "g",
                1,
                "h",
                0,
                "j",
                0);
        request.addExtField("i", MessageDecoder.messageProperties2String(properties));
        request.setBody(body.getBytes(StandardCharsets.UTF_8));
        return request;
    }

    static RemotingCommand pull(String topic, long offset, long holdMillis) {
        return request(
                RequestCode.PULL_MESSAGE,
                "consumerGroup",
                "CID_RMQ_SYS_CONTRACT",
                "topic",
                topic,
                "queueId",
                0,
                "queueOffset",
                offset,
                "maxMsgNums",
                100,
                "sysFlag",
                PullSysFlag.buildSysFlag(false, holdMillis > 0, true, false),
                "commitOffset",
                0,
                "suspendTimeoutMillis",
                holdMillis,
                "subscription",
                "*",
                "subVersion",
                0,
                "expressionType",
                "TAG");
    }

    static List<MessageExt> messages(RemotingCommand answer) {
        return answer.getBody() == null ? List.of() : MessageDecoder.decodes(ByteBuffer.wrap(answer.getBody()));
    }

    static List<String> bodies(RemotingCommand answer) {
        return messages(answer).stream()
                .map(each -> new String(each.getBody(), StandardCharsets.UTF_8))
                .toList();
    }

    default RemotingCommand call(InetSocketAddress server, RemotingCommand request) {
        return await(begin(server, request));
    }

    default CompletableFuture<RemotingCommand> begin(InetSocketAddress server, RemotingCommand request) {
        CompletableFuture<RemotingCommand> answer = new CompletableFuture<>();
        SimpleChannelInboundHandler<RemotingCommand> handler = new SimpleChannelInboundHandler<>() {
            @Override
            public void channelActive(ChannelHandlerContext context) {
                var _ = context.writeAndFlush(request);
            }

            @Override
            protected void channelRead0(ChannelHandlerContext context, RemotingCommand response) {
                answer.complete(response);
                var _ = context.close();
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                answer.completeExceptionally(cause);
            }
        };
        connect(server, channel -> channel.pipeline().addLast(new NettyEncoder(), new NettyDecoder(), handler))
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        answer.completeExceptionally(connected.cause());
                    }
                });
        return answer;
    }
}
