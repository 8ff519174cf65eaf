// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.cs.AcceptedChannel;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FrontConnection;
import org.apache.rocketmq.mqtt.cs.LinkActivity;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.codec.InboundDecoder;
import org.jspecify.annotations.Nullable;

/**
 * A client of a front, as a channel of the gateway. Written bytes stay in Netty's outbound buffer while the stream has no
 * credit, so writability works as with a socket. Runs on the event loop of its link.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing cannot fail
final class StreamChannel extends AcceptedChannel implements FrontConnection, LinkOutput.Sender {

    private final FrontLink link;
    private final int stream;
    private final int port;
    private final String address;
    private final int heldMillis;
    private final UnreadBytes unread;

    /** Netty hides this buffer before it calls {@link #doClose}. */
    private final ChannelOutboundBuffer unsent = unsafe().outboundBuffer();

    private int credit;

    /** Bytes that the pipeline has read and for which the front has no new credit yet. */
    private int consumed;

    private @Nullable Handover arrival;
    private @Nullable Handover departure;
    private boolean mustMove;
    private volatile boolean open = true;

    StreamChannel(FrontLink link, int stream, LinkFrame.Open frame, BufferLimit budget, ByteBufAllocator allocator) {
        super("only a front opens streams");
        this.link = link;
        this.stream = stream;
        this.port = frame.source().port();
        this.address = frame.source().address();
        this.heldMillis = frame.heldMillis();
        this.credit = frame.credit();
        this.arrival = frame.handover().ticket().isEmpty() ? null : frame.handover();
        this.unread = new UnreadBytes(budget, allocator);
        unread.append(frame.unread());
        config().setAllocator(allocator);
    }

    /** Passes on what came with the stream, even if reading is paused: a session must know that its client has left. */
    void start(boolean inputEnded) {
        if (inputEnded) {
            endInput();
        } else {
            deliverUnread();
        }
    }

    void receive(LinkFrame frame) {
        if (frame instanceof LinkFrame.Data data) {
            receiveData(data.bytes());
        } else if (frame instanceof LinkFrame.Credit more) {
            credit += more.bytes();
            unsafe().flush();
        } else if (frame == LinkFrame.Signal.INPUT_ENDED) {
            endInput();
        } else if (frame == LinkFrame.Signal.BROKEN) {
            fire(InboundDecoder.Event.SOCKET_BROKEN);
        } else if (frame == LinkFrame.Signal.MOVE_IF_EASY && !mustMove) {
            moveIfEasy();
        } else if (frame == LinkFrame.Signal.MOVE && !mustMove) {
            mustMove = true;
            fire(MoveRequest.REQUIRED);
        } else if (frame == LinkFrame.Signal.SENDING) {
            fire(LinkActivity.SENDING);
        } else if (frame == LinkFrame.Signal.READING) {
            fire(LinkActivity.READING);
        } else if (frame == LinkFrame.Signal.STOP) {
            fire(EndRequest.STOP);
        } else if (frame == LinkFrame.Signal.PAUSED && departure != null) {
            end(new LinkFrame.Left(departure, unread.peek()));
        }
    }

    /** With each move of a client that does not read, the front would have to keep another full write buffer. */
    private void moveIfEasy() {
        if (unsent.isEmpty()) {
            fire(MoveRequest.IF_EASY);
        } else {
            stays();
        }
    }

    /** Copies the bytes, because a slice would keep the link's whole buffer in memory. */
    private void receiveData(ByteBuf bytes) {
        if (open && config().isAutoRead() && unread.size() == 0) {
            deliver(alloc().buffer(bytes.readableBytes()).writeBytes(bytes));
        } else if (!unread.append(bytes) && open) {
            fail(LinkFailure.OUT_OF_MEMORY, "too many bytes of paused clients wait");
        }
    }

    /** As with epoll, the end of the input is read even if reading is paused. */
    private void endInput() {
        deliverUnread();
        fire(ChannelInputShutdownEvent.INSTANCE);
    }

    private void fire(Object event) {
        if (open) {
            pipeline().fireUserEventTriggered(event);
        }
    }

    private void deliverUnread() {
        if (open && unread.size() > 0) {
            deliver(unread.take());
        }
    }

    private void deliver(ByteBuf bytes) {
        consumed += bytes.readableBytes();
        pipeline().fireChannelRead(bytes).fireChannelReadComplete();
    }

    /** Netty calls this when autoRead is switched on, and after each read while it is on. */
    @Override
    protected void doBeginRead() {
        if (unread.size() > 0 || consumed >= LinkFrame.WINDOW / 2) {
            PortCall.execute(eventLoop(), this::continueReading);
        }
    }

    private void continueReading() {
        if (config().isAutoRead()) {
            deliverUnread();
        }
        if (config().isAutoRead() && consumed >= LinkFrame.WINDOW / 2) {
            send(new LinkFrame.Credit(consumed));
            consumed = 0;
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer buffer) {
        while (!unsent.isEmpty() && credit > 0 && link.output().isWritableFor(this)) {
            sendNext(credit);
        }
    }

    private void sendNext(int most) {
        ByteBuf bytes = (ByteBuf) unsent.current();
        int length = Math.min(most, bytes.readableBytes());
        if (length > 0) {
            credit -= length;
            link.output().send(stream, new LinkFrame.Data(bytes.readSlice(length)));
        }
        if (!bytes.isReadable()) {
            unsent.remove();
        }
    }

    @Override
    public void linkWritable() {
        unsafe().flush();
    }

    private void send(LinkFrame frame) {
        if (open) {
            link.output().send(stream, frame);
        }
    }

    @Override
    public @Nullable Handover takeHandover() {
        Handover taken = arrival;
        arrival = null;
        return taken;
    }

    @Override
    public Duration heldFor() {
        return Duration.ofMillis(heldMillis);
    }

    @Override
    public void resumed() {
        send(LinkFrame.Signal.RESUMED);
    }

    @Override
    public void stays() {
        send(LinkFrame.Signal.STAYS);
    }

    @Override
    public void handOver(Handover handover, ByteBuf notHandled) {
        if (open) {
            departure = handover;
            unread.prepend(notHandled);
            close();
        }
        notHandled.release();
    }

    void fail(LinkFailure reason, String detail) {
        link.report(reason, "remote=" + remoteAddress() + " connection closed: " + detail);
        close();
    }

    void linkLost() {
        deliverUnread();
        close();
        unread.take().release();
    }

    /** The last bytes need no credit. A handover waits for the front, which may have sent further bytes. */
    @Override
    protected void doClose() {
        open = false;
        unsent.addFlush();
        while (!unsent.isEmpty()) {
            sendNext(LinkFrame.WINDOW);
        }
        if (departure == null) {
            end(LinkFrame.Signal.CLOSED);
        } else {
            link.output().send(stream, LinkFrame.Signal.PAUSE);
        }
    }

    private void end(LinkFrame last) {
        link.end(stream, last);
        unread.take().release();
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return new InetSocketAddress(port);
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return new InetSocketAddress(Network.addressOf(address), 0);
    }
}
