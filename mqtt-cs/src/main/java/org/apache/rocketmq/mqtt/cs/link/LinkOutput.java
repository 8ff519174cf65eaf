// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;

/**
 * Copies the frames of a link into one buffer, and writes it in the same iteration of the event loop. Streams must stop
 * sending data while it is not writable. Event loop only.
 */
public final class LinkOutput {
    /** The stream of the frames that concern the link itself. */
    public static final int NO_STREAM = 0;

    private static final int BATCH_BYTES = 32 << 10;

    private final Channel channel;
    private final Set<Sender> blocked = new LinkedHashSet<>();
    private @Nullable ByteBuf batch;
    private int lastFrameAt;

    /** The stream whose data is at the end of the batch; further data extends that frame. */
    private int lastDataStream = NO_STREAM;

    /** A stream that waits for the link. */
    public interface Sender {
        void linkWritable();
    }

    LinkOutput(Channel channel) {
        this.channel = channel;
    }

    void send(LinkFrame frame) {
        send(NO_STREAM, frame);
    }

    /** Reads the buffer of the frame, and does not release it. */
    public void send(int stream, LinkFrame frame) {
        if (!channel.isActive()) {
            return;
        }
        if (batch == null) {
            batch = channel.alloc().ioBuffer();
            PortCall.execute(channel.eventLoop(), this::flush);
        }
        if (frame instanceof LinkFrame.Data data && stream == lastDataStream) {
            batch.writeBytes(data.bytes());
        } else {
            lastFrameAt = batch.writerIndex();
            lastDataStream = frame instanceof LinkFrame.Data ? stream : NO_STREAM;
            frame.write(batch.writeInt(0).writeInt(stream));
        }
        batch.setInt(lastFrameAt, batch.writerIndex() - lastFrameAt - Integer.BYTES);
        if (batch.readableBytes() >= BATCH_BYTES) {
            flush();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the link
    void flush() {
        ByteBuf full = batch;
        if (full != null) {
            batch = null;
            lastDataStream = NO_STREAM;
            channel.writeAndFlush(full);
        }
    }

    /** If this returns false, the sender is called when it may continue. */
    public boolean isWritableFor(Sender sender) {
        if (channel.isWritable()) {
            return true;
        }
        blocked.add(sender);
        return false;
    }

    /** Bytes that the socket must take before the link is writable. */
    public long backlog() {
        return channel.isActive() ? channel.bytesBeforeWritable() : 0;
    }

    void resumeSenders() {
        while (channel.isWritable() && !blocked.isEmpty()) {
            Sender first = blocked.iterator().next();
            blocked.remove(first);
            first.linkWritable();
        }
    }
}
