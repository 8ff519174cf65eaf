// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.AbstractSniHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the certificate for an incoming link by the caller's first bytes, and is then replaced by the handler for TLS.
 * Event loop only.
 */
final class TlsChoice extends AbstractSniHandler<Optional<SslContext>> {

    /** The name of the alert for an unknown server name (RFC 6066, section 3). */
    static final String UNKNOWN_NAME = "unrecognized_name";

    private static final byte UNKNOWN_NAME_ALERT = 112;
    private static final byte HANDSHAKE_FAILURE_ALERT = 40;

    /** A link without TLS begins with 0, the first byte of a small length. */
    private static final byte HANDSHAKE_RECORD = 22;

    private static final int MAX_CLIENT_HELLO = 1 << 14;

    private final Map<String, SslContext> derived;
    private final @Nullable SslContext withFiles;
    private final BooleanSupplier acceptsPlain;
    private boolean isRefused;

    /**
     * @param derived by server name
     * @param withFiles for callers that send no name; null if they are refused
     */
    TlsChoice(Map<String, SslContext> derived, @Nullable SslContext withFiles, BooleanSupplier acceptsPlain) {
        super(MAX_CLIENT_HELLO, 0); // the handler of the link limits the time
        this.derived = derived;
        this.withFiles = withFiles;
        this.acceptsPlain = acceptsPlain;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws Exception {
        if (isRefused) {
            in.skipBytes(in.readableBytes());
        } else if (in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
            super.decode(ctx, in, out);
        } else if (acceptsPlain.getAsBoolean()) {
            ctx.pipeline().remove(this);
        } else {
            refuse(ctx, "not TLS (expected: a release after 2.2.0, because the upgrade is finished)");
        }
    }

    @Override
    protected Future<Optional<SslContext>> lookup(ChannelHandlerContext ctx, @Nullable String name) {
        return ctx.executor().newSucceededFuture(Optional.ofNullable(name == null ? withFiles : derived.get(name)));
    }

    @Override
    protected void onLookupComplete(
            ChannelHandlerContext ctx, @Nullable String name, Future<Optional<SslContext>> lookup) {
        Optional<SslContext> found = lookup.getNow();
        if (found.isPresent()) {
            ctx.pipeline().replace(this, ctx.name(), found.get().newHandler(ctx.alloc()));
        } else if (name == null) {
            alert(ctx, HANDSHAKE_FAILURE_ALERT);
            refuse(ctx, "no certificate from the secret (expected: own certificates on both sides or on none)");
        } else {
            alert(ctx, UNKNOWN_NAME_ALERT);
            refuse(ctx, UNKNOWN_NAME);
        }
    }

    /** A record with a fatal alert (RFC 8446, section 6), so that the caller can report the reason too. */
    private static void alert(ChannelHandlerContext ctx, byte description) {
        Future<?> _ = ctx.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {21, 3, 3, 0, 2, 2, description}));
    }

    /** The handler of the link counts the failure, and closes the channel. */
    private void refuse(ChannelHandlerContext ctx, String reason) {
        isRefused = true;
        ctx.fireExceptionCaught(new SSLException(reason));
    }
}
