// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;

/** An embedded channel with a client that can stop reading. */
class SocketOfTest extends EmbeddedChannel {

    private boolean full;

    void stopReading() {
        full = true;
    }

    void continueReading() {
        full = false;
        flush();
    }

    /** Takes some of the bytes that wait, after {@link #stopReading}. */
    void read(int bytes) {
        ByteBuf waiting = (ByteBuf) unsafe().outboundBuffer().current();
        unsafe().outboundBuffer().removeBytes(Math.min(bytes, waiting.readableBytes()));
        flush();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer in) throws Exception {
        if (!full) {
            super.doWrite(in);
        }
    }
}
