// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.LinkActivity;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.Opening;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.connect.RefusedConnects;
import org.apache.rocketmq.mqtt.cs.front.FrontMeters.Reason;
import org.apache.rocketmq.mqtt.cs.link.LinkFrame;
import org.apache.rocketmq.mqtt.cs.link.LinkOutput;
import org.apache.rocketmq.mqtt.cs.transport.ActivityHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One client of the front: passes its bytes to a stream and back, and keeps them between two streams. It outlives its
 * socket until a gateway has got the last bytes. An idle client has no buffer and no timer. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // channelInactive reports the end
final class ClientHandler extends ChannelInboundHandlerAdapter implements LinkOutput.Sender {
    private static final Logger LOG = LoggerFactory.getLogger(ClientHandler.class);

    /** The memory that Netty needs for a waiting write, beside its bytes. */
    private static final int WRITE_OVERHEAD = 256;

    /** The credit for slow clients while buffers are scarce, so that their messages wait at the gateways. */
    private static final int SMALL_WINDOW = 8 << 10;

    private final FrontLoop loop;
    private final Router router;
    private final Channel channel;
    private final int port;
    private final Pings pings = new Pings();

    /** Null after the first byte of MQTT. */
    private @Nullable Future<?> handshakeTimer;

    /** For the {@link ConnectOrder}; null after the first answer. */
    private @Nullable CompletableFuture<Boolean> attempt;
    /** Null while a gateway reads the client. */
    private @Nullable Transit transit;

    /** Until when the client waits for a gateway. */
    private long deadline;

    /** Since when no gateway has answered the client: its first bytes, or the answer to an earlier attempt. */
    private long heldSince;

    private int unwrittenBytes;
    private int unwrittenMemory;

    /** Whether the socket was ever full. */
    private boolean isSlow;

    private boolean inputEnded;

    /** Whether the socket had bytes since the last data for the gateway. */
    private boolean hasUnreportedInput;

    // valid for one stream
    private @Nullable GatewayLink link;
    private int stream;
    private int credit;

    /** Bytes that the socket has taken and for which the gateway has no new credit yet. */
    private int written;

    ClientHandler(Router router, Channel channel) {
        this.loop = router.loop;
        this.router = router;
        this.channel = channel;
        this.port = ((InetSocketAddress) channel.localAddress()).getPort();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        loop.meters().connections.up();
        handshakeTimer =
                loop.executor().schedule(this::timedOut, loop.connectTimeout().toNanos(), TimeUnit.NANOSECONDS);
    }

    private void timedOut() {
        Opening opening = Opening.of(channel);
        long left =
                opening.nanosLeft(loop.connectTimeout(), () -> loop.limiter().connected(channel));
        if (left > 0) {
            handshakeTimer = loop.executor().schedule(this::timedOut, left, TimeUnit.NANOSECONDS);
        } else {
            failHandshake(opening.timedOut(false));
            abort(Reason.HANDSHAKE_TIMEOUT, "no CONNECT in time");
        }
    }

    /** Returns false, and reports nothing, if the handshake has ended before. */
    private boolean failHandshake(@Nullable RefusedConnection refused) {
        boolean ends = endHandshake();
        if (ends && refused != null && !router.isStopping()) {
            router.report(refused);
        }
        return ends;
    }

    /** Returns false if the handshake has ended before. */
    private boolean endHandshake() {
        if (handshakeTimer == null) {
            return false;
        }
        handshakeTimer.cancel(false);
        handshakeTimer = null;
        return true;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (!inputEnded && bytes.isReadable()) {
                read(bytes);
            }
        } finally {
            bytes.release();
        }
    }

    private void noticed(LinkActivity activity) {
        if (activity == LinkActivity.SENDING) {
            hasUnreportedInput = true;
        } else {
            report(LinkFrame.Signal.READING);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (hasUnreportedInput) {
            hasUnreportedInput = false;
            report(LinkFrame.Signal.SENDING);
        }
    }

    /** These frames need no credit, so they must not pile up before a gateway that does not read. */
    private void report(LinkFrame.Signal activity) {
        if (link != null && link.output().backlog() == 0) {
            send(activity);
        }
    }

    private void read(ByteBuf bytes) {
        hasUnreportedInput = false;
        pings.readFromClient(bytes, loop.now());
        if (pings.areUnanswered()) {
            router.pings.asks(this);
        }
        if (endHandshake()) { // the address and the certificate are known now
            channel.pipeline().addFirst(new ActivityHandler(this::noticed));
            transit = new Transit(loop.budget(), channel.alloc());
            deadline = loop.now() + loop.connectTimeout().toNanos();
            heldSince = loop.now();
            attempt = new CompletableFuture<>();
            router.addAfter(loop.order().add(ConnectionOrigin.of(channel).address(), bytes, attempt), this);
        }
        if (transit != null) {
            if (!transit.unread.append(bytes)) {
                dropWaitingBytes();
            }
        } else if (link != null) {
            credit -= bytes.readableBytes();
            link.output().send(stream, new LinkFrame.Data(bytes));
            if (link.output().backlog() > loop.budget().limit()) {
                abort(Reason.OUT_OF_MEMORY, "its gateway does not read");
            }
        }
        updateReading();
    }

    private void dropWaitingBytes() {
        if (link != null) {
            link.remove(stream);
        }
        close(Reason.OUT_OF_MEMORY, "too many bytes wait for a gateway");
    }

    private void updateReading() {
        if (inputEnded) {
            return;
        }
        if (transit != null) {
            channel.config().setAutoRead(transit.hasRoom());
        } else if (link != null) {
            channel.config().setAutoRead(credit > 0 && link.output().isWritableFor(this));
        }
    }

    @Override
    public void linkWritable() {
        updateReading();
    }

    /** Sends a frame if a gateway reads the client. */
    private void send(LinkFrame frame) {
        if (link != null && transit == null) {
            link.output().send(stream, frame);
        }
    }

    /** Continues on a new stream, which gets all that has waited. */
    void open(GatewayLink next, int id) {
        Transit waited = Objects.requireNonNull(transit);
        transit = null;
        link = next;
        stream = id;
        credit = LinkFrame.WINDOW - waited.unread.size();
        written = 0;
        LinkFrame.Source source = LinkFrame.Source.of(port, ConnectionOrigin.of(channel));
        long held = waited.hasTicket() ? 0 : TimeUnit.NANOSECONDS.toMillis(loop.now() - heldSince);
        // The gateway may need a round trip for a held connection, so one that has passed at once does not count.
        int heldMillis = held < Router.TICK_MILLIS ? 0 : (int) Math.min(held, Integer.MAX_VALUE);
        send(new LinkFrame.Open(
                source,
                waited.handover(),
                LinkFrame.WINDOW - unwrittenBytes,
                inputEnded,
                waited.unread.peek(),
                heldMillis));
        waited.release();
        loop.limiter().connected(channel);
        updateReading();
    }

    /** The connection of that attempt must not count as a later one. */
    void earlierAttemptAnswered() {
        heldSince = loop.now();
    }

    void addCredit(int bytes) {
        credit += bytes;
        updateReading();
    }

    /** Copies the bytes, because a slice would keep the link's whole buffer in memory. */
    void write(ByteBuf bytes) {
        endAttempt(true);
        ByteBuf copy = channel.alloc().ioBuffer(bytes.readableBytes());
        pings.copyToClient(bytes, copy);
        if (copy.isReadable()) {
            writeToSocket(copy);
        } else {
            copy.release();
        }
    }

    boolean awaitsPingAnswer() {
        return pings.areUnanswered();
    }

    boolean hasLivingGateway() {
        return link != null && link.isAlive();
    }

    /** These bytes count towards the gateway's credit, in place of its dropped PINGRESP. */
    void answerPingsSince(long nanos) {
        if (pings.areDueSince(nanos) && channel.isWritable()) {
            writeToSocket(pings.answer());
        }
    }

    private void writeToSocket(ByteBuf bytes) {
        int size = bytes.readableBytes();
        unwrittenBytes += size;
        ChannelFuture write = channel.writeAndFlush(bytes);
        if (write.isDone()) {
            wrote(size);
            return;
        }
        if (!isSlow && loop.budget().isScarce()) { // the first credit cannot be taken back
            router.loop.network().limitUnsent(channel, LinkFrame.WINDOW * 2L);
        }
        isSlow = true;
        boolean fits = addMemory(size + WRITE_OVERHEAD);
        write.addListener(done -> {
            addMemory(-size - WRITE_OVERHEAD);
            wrote(size);
        });
        if (!fits) {
            abort(Reason.OUT_OF_MEMORY, "too many bytes wait for slow clients");
        }
    }

    private void endAttempt(boolean isAnswered) {
        if (attempt != null) {
            attempt.complete(isAnswered);
            attempt = null;
        }
    }

    private boolean addMemory(int bytes) {
        unwrittenMemory += bytes;
        return loop.budget().resize((long) unwrittenMemory - bytes, unwrittenMemory);
    }

    /** A failed write counts too, so that the session continues to the end of its input. */
    private void wrote(int size) {
        unwrittenBytes -= size;
        written += size;
        int window = isSlow && loop.budget().isScarce() ? SMALL_WINDOW : LinkFrame.WINDOW;
        int withheld = LinkFrame.WINDOW - window;
        if (written - withheld >= window / 2) {
            send(new LinkFrame.Credit(written - withheld));
            written = withheld;
        }
    }

    /** The gateway gives the connection back, as soon as it knows that no further bytes are on their way. */
    void pause() {
        send(LinkFrame.Signal.PAUSED);
        transit = new Transit(loop.budget(), channel.alloc());
    }

    /** @param isDeclined whether the gateway has not started a session; then the client keeps its deadline */
    void left(LinkFrame.Left left, boolean isDeclined) {
        link = null;
        if (!Objects.requireNonNull(transit).add(left)) {
            dropWaitingBytes();
        } else if (isDeclined && loop.now() - deadline >= 0) {
            giveUp(false);
        } else if (isDeclined) {
            router.addDeclined(this);
        } else {
            deadline = loop.now() + left.handover().patience().toNanos();
            router.add(this);
        }
        updateReading();
    }

    boolean hasTicket() {
        return transit != null && transit.hasTicket();
    }

    /** Called regularly while the client waits for a gateway. */
    void keepWaiting(long now) {
        if (now - deadline >= 0) {
            giveUp(hasTicket());
        } else if (inputEnded && transit != null && transit.hasOnlyConnect()) {
            // its late CONNECT could take over the client's next connection
            close(Reason.NO_GATEWAY, "it has given up waiting for a gateway");
        } else {
            updateReading(); // buffers may be free again
        }
    }

    /** @param keepsTicket so that the next gateway ends the session at once, with its will and its event */
    private void giveUp(boolean keepsTicket) {
        if (channel.isOpen()) {
            abort(Reason.NO_GATEWAY, "no gateway has taken it in time");
        }
        if (!keepsTicket) {
            close();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            endInput();
        } else if (event instanceof Fault fault) {
            failHandshake(new RefusedConnection(
                    "", ConnectionOrigin.of(channel).address(), RefusedConnects.reasonOf(fault), fault.detail()));
            loop.meters()
                    .closed(channel, Reason.TRANSPORT_ERROR, fault.kind().tag() + ": " + LogText.of(fault.detail()));
            channel.close();
            endInput();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        LOG.atLevel(fault instanceof IOException ? Level.DEBUG : Level.ERROR)
                .setCause(fault)
                .log("remote={} connection broken", channel.remoteAddress());
        closeSocket();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        loop.meters().connections.down();
        endInput();
    }

    private void endInput() {
        if (!inputEnded) {
            inputEnded = true;
            send(LinkFrame.Signal.INPUT_ENDED);
        }
        if (failHandshake(Opening.of(channel).clientLeft())) {
            channel.close();
        }
    }

    private void abort(Reason reason, String detail) {
        loop.meters().closed(channel, reason, detail);
        closeSocket();
    }

    /** Discards the unwritten bytes. The gateway sees a lost connection. */
    private void closeSocket() {
        if (!inputEnded) {
            send(LinkFrame.Signal.BROKEN);
        }
        channel.unsafe().close(channel.voidPromise());
        endInput();
    }

    void close(Reason reason, String detail) {
        loop.meters().closed(channel, reason, detail);
        close();
    }

    /** Ends a client that has no stream any longer. */
    void close() {
        endAttempt(false);
        router.pings.remove(this);
        link = null;
        inputEnded = true;
        if (transit != null) {
            router.remove(this);
            transit.release();
            transit = null;
        }
        GracefulClose.close(channel, loop.connectTimeout());
    }
}
