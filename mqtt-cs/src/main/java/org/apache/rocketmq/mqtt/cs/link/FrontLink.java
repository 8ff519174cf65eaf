// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A gateway's end of a link. Owns its streams until the front has their last frame. Event loop only. */
final class FrontLink extends LinkHandler {
    private static final Logger LOG = LoggerFactory.getLogger(FrontLink.class);

    /** The availability depends on time and load, so no event reports its changes. */
    private static final Duration STATE_INTERVAL = Duration.ofMillis(50);

    private final StreamAcceptor gateway;
    private final BufferLimit budget;
    private final Runnable onAuthenticated;
    private final Map<Integer, StreamChannel> streams = new HashMap<>();
    private final LinkedFronts fronts;
    private Availability announced = Availability.NOT_READY;

    /** Null until the link is authenticated. */
    private LinkedFronts.@Nullable Entry status;

    FrontLink(
            LinkSide side,
            Channel channel,
            StreamAcceptor gateway,
            BufferLimit budget,
            LinkedFronts fronts,
            Runnable onAuthenticated) {
        super(side, channel);
        this.fronts = fronts;
        this.gateway = gateway;
        this.budget = budget;
        this.onAuthenticated = onAuthenticated;
    }

    @Override
    protected void authenticated() {
        LOG.debug("front={} linked", channel.remoteAddress());
        status = fronts.add(
                channel.remoteAddress() instanceof InetSocketAddress remote
                        ? remote.getHostString()
                        : String.valueOf(channel.remoteAddress()));
        onAuthenticated.run();
        output().send(LinkFrame.Signal.KNOWS_TENANTS);
        announce();
        repeat(STATE_INTERVAL, this::announce);
    }

    private void announce() {
        Availability now = gateway.availability();
        if (now != announced) {
            announced = now;
            output().send(new LinkFrame.State(
                    now, now.isStopping() ? (int) gateway.timeToStop().toMillis() : 0));
        }
    }

    @Override
    protected void read(int id, LinkFrame frame) {
        StreamChannel stream = streams.get(id);
        if (stream != null) {
            stream.receive(frame);
        } else if (frame instanceof LinkFrame.Open open) {
            open(id, open);
        } else if (frame instanceof LinkFrame.About about) {
            status().identify(about.run(), about.isStopping());
        } else if (frame instanceof LinkFrame.Refused refused) {
            gateway.refusedAtFront(refused.connection());
        }
    }

    private LinkedFronts.Entry status() {
        return Objects.requireNonNull(status);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // on the event loop, a channel registers at once
    private void open(int id, LinkFrame.Open open) {
        StreamChannel stream = new StreamChannel(this, id, open, budget, channel.alloc());
        streams.put(id, stream);
        status().streams = streams.size();
        channel.eventLoop().register(stream);
        try {
            open.source().origin().put(stream);
        } catch (CertificateException e) {
            stream.fail(LinkFailure.TLS, "its certificate cannot be read: " + e.getMessage());
            return;
        }
        announce();
        if (announced.takesStreams() && open.handover().ticket().isEmpty()) {
            gateway.acceptNew(stream);
        } else if (!announced.takesStreams() || !gateway.acceptMoved(stream)) {
            stream.handOver(open.handover(), Unpooled.EMPTY_BUFFER);
        }
        stream.start(open.inputEnded());
    }

    void end(int id, LinkFrame last) {
        streams.remove(id);
        status().streams = streams.size();
        output().send(id, last);
    }

    @Override
    protected void ended() {
        if (!streams.isEmpty()) {
            LOG.warn("front={} link lost, closing {} connections", channel.remoteAddress(), streams.size());
        }
        List.copyOf(streams.values()).forEach(StreamChannel::linkLost);
        status().remove();
    }
}
