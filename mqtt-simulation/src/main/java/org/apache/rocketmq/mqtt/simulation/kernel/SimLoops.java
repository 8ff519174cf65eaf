// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractEventExecutorGroup;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.Ticker;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A group that hands out its loops in rotation. */
final class SimLoops extends AbstractEventExecutorGroup implements EventLoopGroup {
    private final List<SimLoop> loops;
    private final Promise<Boolean> terminated = new DefaultPromise<>(ImmediateEventExecutor.INSTANCE);
    private int next;

    SimLoops(List<SimLoop> loops) {
        this.loops = loops;
        for (SimLoop loop : loops) {
            Future<?> _ = loop.terminationFuture().addListener(done -> {
                if (isTerminated()) {
                    terminated.trySuccess(true);
                }
            });
        }
    }

    @Override
    public EventLoop next() {
        return loops.get(next++ % loops.size());
    }

    @Override
    public Iterator<EventExecutor> iterator() {
        return List.<EventExecutor>copyOf(loops).iterator();
    }

    @Override
    public Ticker ticker() {
        return loops.get(0).ticker();
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return next().register(channel);
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        return next().register(promise);
    }

    @Override
    @SuppressWarnings("deprecation")
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    @Override
    public Future<?> shutdownGracefully(long quiet, long limit, TimeUnit unit) {
        for (SimLoop loop : loops) {
            var _ = loop.shutdownGracefully(quiet, limit, unit);
        }
        return terminated;
    }

    @Override
    @SuppressWarnings("deprecation")
    public void shutdown() {
        loops.forEach(SimLoop::shutdown);
    }

    @Override
    public Future<?> terminationFuture() {
        return terminated;
    }

    @Override
    public boolean isShuttingDown() {
        return loops.stream().allMatch(SimLoop::isShuttingDown);
    }

    @Override
    public boolean isShutdown() {
        return loops.stream().allMatch(SimLoop::isShutdown);
    }

    @Override
    public boolean isTerminated() {
        return loops.stream().allMatch(SimLoop::isTerminated);
    }

    @Override
    public boolean awaitTermination(long limit, TimeUnit unit) {
        return loops.stream().allMatch(loop -> loop.awaitTermination(limit, unit));
    }
}
