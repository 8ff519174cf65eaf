// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelId;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.simulation.kernel.SimLoop;
import org.jspecify.annotations.Nullable;

/** What connections and listeners have in common: options, an id that is the same in each run, and read interest. */
abstract class SimChannel extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false, 16);

    final Sockets sockets;
    private final ChannelConfig config = new Options();
    private final Runnable poll = this::poll;
    private boolean open = true;
    private boolean signalled;
    boolean readPending;

    SimChannel(@Nullable Channel parent, Sockets sockets) {
        super(parent, new Id(sockets.nextChannelNumber()));
        this.sockets = sockets;
    }

    abstract boolean isReady();

    abstract void handleReady();

    abstract void closeSocket();

    /** Wakes the loop if the socket has something for it. */
    final void signal() {
        if (!signalled && open && isRegistered() && isReady()) {
            signalled = true;
            loop().executeIo(poll);
        }
    }

    private void poll() {
        signalled = false;
        if (open && isRegistered() && loop().inEventLoop()) {
            handleReady();
        }
        signal();
    }

    private SimLoop loop() {
        return (SimLoop) eventLoop();
    }

    @Override
    protected final void doBeginRead() {
        readPending = true;
        signal();
    }

    @Override
    protected final void doRegister(ChannelPromise promise) {
        loop().attach(this);
        promise.trySuccess();
    }

    @Override
    protected final void doDeregister() {
        loop().detach(this);
    }

    @Override
    protected final void doDisconnect() {
        doClose();
    }

    @Override
    protected final void doClose() {
        open = false;
        closeSocket();
    }

    @Override
    protected final boolean isCompatible(EventLoop loop) {
        return loop instanceof SimLoop own && own.process().equals(sockets.process());
    }

    @Override
    public final boolean isOpen() {
        return open;
    }

    @Override
    public final ChannelConfig config() {
        return config;
    }

    @Override
    public final ChannelMetadata metadata() {
        return METADATA;
    }

    private record Id(int number) implements ChannelId {
        @Override
        public String asShortText() {
            return Integer.toHexString(number);
        }

        @Override
        public String asLongText() {
            return asShortText();
        }

        @Override
        public int compareTo(ChannelId other) {
            return asLongText().compareTo(other.asLongText());
        }
    }

    /** Accepts all options of sockets. Only SO_LINGER 0 and ALLOW_HALF_CLOSURE have an effect. */
    private final class Options extends DefaultChannelConfig {
        private final Map<ChannelOption<?>, Object> ofSocket = new HashMap<>();

        Options() {
            super(SimChannel.this);
        }

        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
            if (!super.setOption(option, value)) {
                ofSocket.put(option, value);
            }
            return true;
        }

        @Override
        @SuppressWarnings("unchecked")
        public <T> T getOption(ChannelOption<T> option) {
            return (T) ofSocket.getOrDefault(option, super.getOption(option));
        }

        @Override
        public ByteBufAllocator getAllocator() {
            return HeapBuffers.INSTANCE;
        }

        @Override
        protected void autoReadCleared() {
            readPending = false;
        }
    }
}
