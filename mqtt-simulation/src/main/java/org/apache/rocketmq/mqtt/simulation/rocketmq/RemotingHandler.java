// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;
import org.apache.rocketmq.remoting.netty.NettyDecoder;
import org.apache.rocketmq.remoting.netty.NettyEncoder;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.SerializeType;

/** The server's end of a connection. It answers with binary headers, which cost less than RocketMQ's JSON. */
final class RemotingHandler extends SimpleChannelInboundHandler<RemotingCommand> {
    private static final NettyEncoder ENCODER = new NettyEncoder();

    private final World world;
    private final Consumer<Request> server;

    private RemotingHandler(World world, Consumer<Request> server) {
        this.world = world;
        this.server = server;
    }

    static void listen(SimNetwork network, SimProcess process, int port, Consumer<Request> server) {
        ChannelFuture _ = network.of(process)
                .listen(
                        port,
                        channel -> channel.pipeline()
                                .addLast(ENCODER, new NettyDecoder(), new RemotingHandler(process.world(), server)));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, RemotingCommand request) {
        Map<String, String> fields = Objects.requireNonNullElse(request.getExtFields(), Map.of());
        ByteBuffer body = ByteBuffer.wrap(Objects.requireNonNullElse(request.getBody(), new byte[0]));
        server.accept(new Request(request.getCode(), fields, body, answer -> {
            if (context.channel().isActive()) {
                answer.setOpaque(request.getOpaque());
                answer.setSerializeTypeCurrentRPC(SerializeType.ROCKETMQ);
                var _ = context.writeAndFlush(answer);
            }
        }));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException)) {
            world.fail("broker model", cause + " at " + Arrays.toString(cause.getStackTrace()));
        }
        var _ = context.close();
    }
}
