// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import org.apache.rocketmq.mqtt.cs.Opening;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.KnownProtocol;

/**
 * Notes that a client has begun with TLS or HTTP, and then leaves the pipeline. Refuses a client that begins with another
 * protocol: the next handler would wait for the end of a line, or not say what is wrong. Event loop only.
 */
final class FirstBytes extends ChannelInboundHandlerAdapter {

    private final KnownProtocol expected;
    private final Fault.Kind kind;
    private final Opening.Stage next;
    private boolean isRefused;

    private FirstBytes(KnownProtocol expected, Fault.Kind kind, Opening.Stage next) {
        this.expected = expected;
        this.kind = kind;
        this.next = next;
    }

    static FirstBytes ofTls() {
        return new FirstBytes(KnownProtocol.TLS, Fault.Kind.TLS, Opening.Stage.QUEUED);
    }

    static FirstBytes ofWebSocket() {
        return new FirstBytes(KnownProtocol.HTTP, Fault.Kind.WEBSOCKET, Opening.Stage.LOGIN);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (isRefused || !((ByteBuf) message).isReadable()) {
            ReferenceCountUtil.release(message);
            return;
        }
        String mistake = expected.mistakeIn((ByteBuf) message);
        if (mistake == null) {
            Opening.of(ctx.channel()).reach(next);
            ctx.pipeline().remove(this);
            ctx.fireChannelRead(message);
        } else {
            isRefused = true;
            ReferenceCountUtil.release(message);
            ctx.fireUserEventTriggered(new Fault(kind, mistake));
        }
    }
}
