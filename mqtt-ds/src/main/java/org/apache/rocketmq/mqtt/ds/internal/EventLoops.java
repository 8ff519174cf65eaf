// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The event loops of the gateway's clients. Work that begins on one of them stays there, since waking another thread
 * costs more than a message. Thread-safe.
 */
public final class EventLoops {

    private final AtomicInteger handedOut = new AtomicInteger();
    private volatile EventLoop[] loops = {};
    private volatile @Nullable Supplier<? extends Channel> sockets;

    /**
     * @param group must run until the data server is closed
     * @param newSocket makes the sockets that its loops can serve
     */
    public void use(EventLoopGroup group, Supplier<? extends Channel> newSocket) {
        List<EventLoop> all = new ArrayList<>();
        group.forEach(loop -> all.add((EventLoop) loop));
        sockets = newSocket;
        loops = all.toArray(EventLoop[]::new);
    }

    /** Null on any other thread. */
    public @Nullable EventLoop current() {
        for (EventLoop loop : loops) {
            if (loop.inEventLoop()) {
                return loop;
            }
        }
        return null;
    }

    /** One loop after the other, for work that belongs to no client. Without loops, the caller runs the tasks. */
    public Executor next() {
        EventLoop[] all = loops;
        return all.length == 0
                ? Runnable::run
                : new OwnerLoop(all[Math.floorMod(handedOut.getAndIncrement(), all.length)]);
    }

    /** Always in the same order. */
    public List<EventLoop> all() {
        return List.of(loops);
    }

    /** A socket for one of the loops. */
    public Channel newSocket() {
        return Objects.requireNonNull(sockets).get();
    }
}
