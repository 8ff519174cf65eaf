// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** An embedded channel that keeps what a front would get. */
final class StreamOfTest extends SocketOfTest implements FrontConnection {
    private @Nullable Handover arriving;

    /** Null until the gateway gives the connection back. */
    @Nullable
    Handover leaving;

    final ByteArrayOutputStream unread = new ByteArrayOutputStream();
    boolean isDeclined;
    int stays;

    StreamOfTest(@Nullable Handover arriving) {
        this.arriving = arriving;
        this.isDeclined = arriving != null && !arriving.ticket().isEmpty();
    }

    @Override
    public @Nullable Handover takeHandover() {
        Handover taken = arriving;
        arriving = null;
        return taken;
    }

    @Override
    public void handOver(Handover handover, ByteBuf bytes) {
        leaving = handover;
        unread.writeBytes(ByteBufUtil.getBytes(bytes));
        bytes.release();
        flush();
        unsafe().close(unsafe().voidPromise());
    }

    @Override
    public Duration heldFor() {
        return Duration.ZERO;
    }

    @Override
    public void resumed() {
        isDeclined = false;
    }

    @Override
    public void stays() {
        stays++;
    }
}
