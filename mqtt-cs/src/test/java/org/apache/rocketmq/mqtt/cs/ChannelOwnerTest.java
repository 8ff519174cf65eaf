// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ChannelOwnerTest {

    @Test
    void aRequestReachesTheHandlerAndIsDroppedOnceTheLoopHasEnded() throws Exception {
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
        CompletableFuture<Object> received = new CompletableFuture<>();
        Channel channel = new LocalChannel();
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                received.complete(event);
            }
        });
        ChannelOwner owner = new ChannelOwner(channel);
        try {
            loops.register(channel).sync();
            owner.end(EndRequest.TAKEN_OVER);
            assertThat(received.get(20, SECONDS)).isEqualTo(EndRequest.TAKEN_OVER);
        } finally {
            loops.shutdownGracefully(0, 20, SECONDS).sync();
        }

        assertThatCode(() -> owner.end(EndRequest.LEASE_LOST)).doesNotThrowAnyException();
    }
}
