// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.remoting.OpenRequests.Pending;
import org.apache.rocketmq.remoting.exception.RemotingConnectException;
import org.apache.rocketmq.remoting.exception.RemotingSendRequestException;
import org.apache.rocketmq.remoting.exception.RemotingTimeoutException;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to a broker or name server. Its event loop owns the state, and completes the answers; any thread may
 * call the methods that say so. The requests of one turn of the loop are written with one system call.
 */
final class ServerConnection extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(ServerConnection.class);

    /** One timer serves all requests. */
    private static final long CHECK_MILLIS = 500;

    private static final long PING_AFTER_MILLIS = 50;

    private final Host host;
    private final String address;
    private final EventLoop loop;
    private final Listener listener;
    private final OpenRequests requests = new OpenRequests();
    private final Runnable flush = this::flush;

    private @Nullable Channel channel;
    private @Nullable List<Unsent> unsent = new ArrayList<>(); // null once the connection is ready
    private @Nullable Throwable fault;
    private boolean isFlushPlanned;
    private boolean isCheckPlanned;
    private boolean isPingPlanned;
    private boolean isEnded;

    /** Is called on the loop of the connection. */
    interface Listener {

        void onReady(ServerConnection connection, SocketAddress server);

        void onAnswer(ServerConnection connection);

        /** A request that waited since this time of the monotonic clock is late. */
        void onSilence(ServerConnection connection, long sinceNanos);

        /** A request fails as late, and the server has not shown that it has read it. Comes before the failure. */
        void onLateUnread(ServerConnection connection);

        /** Comes before its requests fail. */
        void onEnd(ServerConnection connection);
    }

    private record Unsent(RemotingCommand request, Pending pending) {}

    ServerConnection(Host host, String address, EventLoop loop, Listener listener) {
        this.host = host;
        this.address = address;
        this.loop = loop;
        this.listener = listener;
    }

    EventLoop loop() {
        return loop;
    }

    void open(Connector connector, Supplier<Channel> sockets, SocketAddress server) {
        if (isEnded) {
            return;
        }
        ChannelFuture connecting = connector.connect(loop, sockets, server, this);
        Channel opened = connecting.channel();
        channel = opened;
        connecting.addListener(connected -> {
            SslHandler tls = connected.isSuccess() ? opened.pipeline().get(SslHandler.class) : null;
            if (tls == null) {
                onOpened(opened, connected.cause());
            } else {
                tls.handshakeFuture()
                        .addListener(secured -> onOpened(opened, secured.isSuccess() ? null : noTls(secured.cause())));
            }
        });
    }

    /** Has no cause, because users see only the innermost text, and a server without TLS just closes the connection. */
    private static SSLException noTls(Throwable cause) {
        return new SSLException("the TLS handshake failed: " + GatewayException.plainText(cause)
                + " (expected: a server with TLS, and certificates that both sides trust)");
    }

    private void onOpened(Channel opened, @Nullable Throwable failure) {
        List<Unsent> waiting = unsent;
        if (failure != null) {
            fault = failure;
            run(this::end, () -> {}); // another thread reports a socket that could not be created
        } else if (waiting != null && !isEnded) {
            unsent = null;
            listener.onReady(this, opened.remoteAddress());
            waiting.forEach(each -> write(each.request(), each.pending()));
        }
    }

    /** Any thread. The requests of one thread keep their order. */
    void send(RemotingCommand request, Pending pending) {
        if (loop.inEventLoop()) {
            write(request, pending);
        } else {
            run(() -> write(request, pending), () -> notSent(pending));
        }
    }

    private void write(RemotingCommand request, Pending pending) {
        if (isEnded) {
            notSent(pending);
        } else if (unsent != null || channel == null) {
            waitUntilReady(new Unsent(request, pending));
        } else {
            request.setOpaque(requests.add(pending));
            var _ = channel.write(request, channel.voidPromise()); // a failure ends the connection
            if (!isFlushPlanned) {
                isFlushPlanned = true;
                loop.execute(flush);
            }
            planCheck();
        }
    }

    private void waitUntilReady(Unsent request) {
        if (unsent != null) {
            unsent.add(request);
            planCheck();
        }
    }

    private void flush() {
        isFlushPlanned = false;
        if (channel != null) {
            channel.flush();
        }
    }

    /**
     * Any thread. Completes the answer when the server has read all requests that were sent before this call.
     *
     * @param ping is run if that does not show soon: the answers to sends can wait for a disk or a slave
     */
    void awaitReading(Pending pending, Runnable ping) {
        Runnable await = () -> {
            if (requests.isRead(requests.written())) {
                pending.answer.complete(null);
            } else if (isEnded) {
                notSent(pending);
            } else {
                requests.awaitReading(pending);
                planCheck();
                planPing(ping);
            }
        };
        run(await, () -> notSent(pending));
    }

    private void planPing(Runnable ping) {
        if (!isPingPlanned) {
            isPingPlanned = true;
            Runnable due = () -> {
                isPingPlanned = false;
                if (requests.isReadingAwaited()) {
                    ping.run();
                }
            };
            var _ = loop.schedule(due, PING_AFTER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    boolean isEnded() {
        return isEnded;
    }

    OpenRequests requests() {
        return requests;
    }

    boolean wasReady() {
        return unsent == null;
    }

    /** Whether nothing is lost if the connection ends now. */
    boolean isSettled() {
        return requests.isEmpty() && requests.isRead(requests.written());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object decoded) {
        if (decoded instanceof RemotingCommand response && response.isResponseType()) {
            requests.answered(response);
            listener.onAnswer(this);
        } else {
            LOG.debug("server={} sent a request, which is ignored: {}", address, decoded);
        }
    }

    private void planCheck() {
        if (!isCheckPlanned) {
            isCheckPlanned = true;
            long dueNanos = host.nanos() + TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS);
            Future<?> _ = loop.schedule(() -> check(dueNanos), CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void check(long dueNanos) {
        isCheckPlanned = false;
        long now = host.nanos();
        long pausedNanos = Math.max(0, now - dueNanos);
        requests.postponeAll(pausedNanos);
        if (unsent != null) {
            unsent.forEach(each -> each.pending().postpone(pausedNanos));
        }
        if (unsent != null && unsent.stream().anyMatch(each -> each.pending().isLate(now))) {
            end();
        }
        List<Long> silences = new ArrayList<>(0);
        List<Pending> late = requests.removeLate(now, silences::add);
        silences.forEach(since -> listener.onSilence(this, since));
        if (!late.isEmpty()) {
            if (requests.hasLateUnread()) {
                listener.onLateUnread(this);
            }
            Exception timeout = new RemotingTimeoutException("timed out");
            late.forEach(each -> each.answer.completeExceptionally(timeout));
        }
        if (!isEnded && (unsent != null || !requests.isEmpty())) {
            planCheck();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(cause);
    }

    void fail(Throwable cause) {
        LOG.debug("server={} connection failed", address, cause);
        fault = fault == null ? cause : fault;
        end();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end();
    }

    /** Any thread. */
    void close() {
        run(this::end, () -> {}); // a loop that ends closes its connections
    }

    void end() {
        if (isEnded) {
            return;
        }
        isEnded = true;
        listener.onEnd(this);
        if (channel != null) {
            var _ = channel.close();
        }
        if (unsent != null) {
            List<Unsent> failed = List.copyOf(unsent);
            unsent.clear();
            failed.forEach(each -> notSent(each.pending()));
        }
        Exception closed = new RemotingSendRequestException(address, fault);
        requests.removeAll().forEach(each -> each.answer.completeExceptionally(closed));
    }

    private void notSent(Pending pending) {
        pending.answer.completeExceptionally(new RemotingConnectException(address, fault));
    }

    /** Any thread. Runs a task on the loop, behind those that wait there. */
    void run(Runnable task, Runnable ifLoopHasEnded) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("server={} the event loop has ended", address, e);
            ifLoopHasEnded.run();
        }
    }
}
