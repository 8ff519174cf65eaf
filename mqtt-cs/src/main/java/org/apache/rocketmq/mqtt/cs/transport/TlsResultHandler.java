// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.rocketmq.mqtt.cs.ChainCheck;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.Opening;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the result of a TLS handshake: stores the client's certificate in the channel before the first packet is
 * decoded, reports failures as a {@link Fault}, and reports when the client has closed TLS. Limits the time of a
 * close. Stands after the TLS handler. Event loop only.
 */
final class TlsResultHandler extends ChannelDuplexHandler {

    private static final Logger LOG = LoggerFactory.getLogger(TlsResultHandler.class);

    /** How long a close waits until the socket has taken the last records. A close without TLS does not wait. */
    private static final long CLOSE_SECONDS = 3;

    private final ChainCheck check;
    private boolean failed;
    /** The client has closed TLS. */
    private boolean closed;

    TlsResultHandler(ChainCheck check) {
        this.check = check;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                Opening.of(ctx.channel()).reach(Opening.Stage.LOGIN);
                storeCertificate(ctx);
            } else {
                fail(ctx, handshake.cause());
            }
        } else if (event instanceof SslCloseCompletionEvent) {
            closed = true;
            if (!failed) {
                ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            }
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    private void storeCertificate(ChannelHandlerContext ctx) {
        try {
            X509Certificate certificate = check.certificateOf(
                    ctx.channel(), ctx.pipeline().get(SslHandler.class).engine().getSession());
            ConnectionOrigin.of(ctx.channel()).with(certificate).put(ctx.channel());
        } catch (SSLPeerUnverifiedException e) {
            LOG.trace("remote={} shows no certificate", ctx.channel().remoteAddress(), e);
        } catch (CertificateException e) {
            fail(ctx, e);
        }
    }

    private void fail(ChannelHandlerContext ctx, Throwable cause) {
        if (!failed
                && !(cause instanceof ClosedChannelException)
                && ctx.channel().isActive()) {
            failed = true;
            ctx.fireUserEventTriggered(new Fault(Fault.Kind.TLS, detail(cause)));
        }
    }

    /** Excludes the bytes from the client: if it does not use TLS, they contain its password. */
    private static String detail(Throwable cause) {
        for (Throwable each = cause; each != null; each = each.getCause()) {
            if (each instanceof CertificateExpiredException) {
                return Fault.EXPIRED_CERTIFICATE + ": " + each.getMessage();
            }
        }
        String message = cause instanceof NotSslRecordException ? "not TLS" : HandshakeCauses.explain(Causes.of(cause));
        return message.substring(0, Math.min(message.length(), 500));
    }

    /** Netty's own time limit would log a warning for each client on a slow or dead link. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the promise belongs to the caller
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        ctx.close(promise);
        Channel channel = ctx.channel();
        if (channel.isOpen()) {
            Runnable giveUp = () -> {
                LOG.debug("remote={} has not read the last TLS records", channel.remoteAddress());
                channel.unsafe().close(channel.voidPromise());
            };
            Future<?> timer = ctx.executor().schedule(giveUp, CLOSE_SECONDS, TimeUnit.SECONDS);
            channel.closeFuture().addListener(done -> timer.cancel(false));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Throwable reason = cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
        boolean isOfTls = reason instanceof SSLException || reason instanceof TooLongFrameException;
        if (isOfTls && !closed) { // reading and writing can fail after the client has closed TLS
            fail(ctx, reason);
        } else {
            ctx.fireExceptionCaught(reason instanceof SSLException ? reason : cause);
        }
    }
}
