// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;

/**
 * Makes a handshake of the JDK fit small devices. The JDK fills each record, so it cuts messages that would fit into
 * one, and Mbed TLS before 3.6.3 cannot join them. These records are not encrypted, and no hash covers their boundaries,
 * so this handler gives each message its own. Stands before the TLS handler, which writes whole records, until the
 * handshake ends. Owns the beginning of one message. Event loop only.
 */
final class JdkHandshakeOutput extends ChannelOutboundHandlerAdapter {

    private static final int HANDSHAKE = 22;
    private static final int RECORD_HEADER = 5;
    private static final int MESSAGE_HEADER = 4;

    private final SSLEngine engine;
    private final int maxRecordSize;
    private final ByteBuf messages = Unpooled.buffer(0);

    /** Each record after one of another type may be encrypted. */
    private boolean isPlain = true;

    JdkHandshakeOutput(SSLEngine engine, int maxRecordSize) {
        this.engine = engine;
        this.maxRecordSize = maxRecordSize;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the promise belongs to the caller
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        keepSessionHere();
        ByteBuf records = (ByteBuf) message;
        ctx.write(isPlain ? withOwnRecords(records, ctx.alloc().ioBuffer()) : records, promise);
    }

    /**
     * The JDK would put the certificates of both sides into the session ticket, which is then larger than any other
     * message. A session with a value stays in the cache instead, and its ticket only names it.
     */
    private void keepSessionHere() {
        SSLSession session = engine.getHandshakeSession();
        if (session != null) {
            session.putValue("cached", true);
        }
    }

    private ByteBuf withOwnRecords(ByteBuf records, ByteBuf out) {
        while (records.isReadable() && records.getByte(records.readerIndex()) == HANDSHAKE) {
            int version = records.skipBytes(1).readUnsignedShort();
            messages.writeBytes(records, records.readUnsignedShort());
            writeWholeMessages(version, out);
        }
        isPlain = !records.isReadable();
        out.writeBytes(records);
        records.release();
        return out;
    }

    private void writeWholeMessages(int version, ByteBuf out) {
        while (messages.isReadable(MESSAGE_HEADER)) {
            int size = MESSAGE_HEADER + messages.getUnsignedMedium(messages.readerIndex() + 1);
            if (!messages.isReadable(size)) {
                return;
            }
            for (; size > 0; size -= maxRecordSize) {
                int length = Math.min(size, maxRecordSize);
                out.ensureWritable(RECORD_HEADER + length);
                out.writeByte(HANDSHAKE).writeShort(version).writeShort(length).writeBytes(messages, length);
            }
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        messages.release();
    }
}
