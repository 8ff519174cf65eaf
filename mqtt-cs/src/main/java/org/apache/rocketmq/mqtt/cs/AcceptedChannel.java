// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import java.net.SocketAddress;

/** A connection of a client that has no socket of its own. The other side opens it, so it never binds or connects. */
public abstract class AcceptedChannel extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final String whoOpens;

    /** @param whoOpens the text with which bind and connect fail */
    protected AcceptedChannel(String whoOpens) {
        super(null);
        this.whoOpens = whoOpens;
    }

    @Override
    public final ChannelConfig config() {
        return config;
    }

    @Override
    public final boolean isActive() {
        return isOpen();
    }

    @Override
    public final ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    protected final void doBind(SocketAddress local) {
        throw new UnsupportedOperationException(whoOpens);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // closing cannot fail
    protected final void doDisconnect() {
        close();
    }

    @Override
    protected final AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.setFailure(new UnsupportedOperationException(whoOpens));
            }
        };
    }
}
