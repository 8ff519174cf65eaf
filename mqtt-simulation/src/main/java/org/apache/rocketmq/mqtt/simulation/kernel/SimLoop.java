// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractEventExecutor;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.ScheduledFuture;
import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated thread, which owns its tasks, timers and channels. Like a loop of Netty, it alternates between ready
 * sockets and tasks. Each task is one event and takes a random time, so the seed decides how threads interleave.
 */
public final class SimLoop extends AbstractEventExecutor implements EventLoop {
    private static final int MAX_WAKE_NANOS = 1 << 16;
    private static final int MAX_TASK_NANOS = 1 << 13;
    private static final int MAX_PREEMPTION_NANOS = 1 << 21;
    private static final int WAKES_PER_PREEMPTION = 64;
    private static final int TASKS_PER_TIME_SLICE = 64;
    private static final int MAX_TASKS_BETWEEN_READS = 1024;
    private static final int LIVELOCK_TASKS = 200_000;

    private enum State {
        RUNNING,
        CLOSING_CHANNELS,
        SHUT_DOWN,
        TERMINATED
    }

    final EventQueue timers = new EventQueue();
    private final SimProcess process;
    private final World world;
    private final String name;
    private final RandomGenerator random;
    private final Ticker ticker;
    private final Alarm wakeUp;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Runnable> readySockets = new ArrayDeque<>();
    private final Set<Channel> channels = new LinkedHashSet<>();
    private final Promise<Boolean> terminated = new DefaultPromise<>(ImmediateEventExecutor.INSTANCE);
    private State state = State.RUNNING;
    private boolean busy;
    private int tasksSinceIdle;
    private int socketsInRound;

    /** With the events of sockets. */
    long tasksRun;

    SimLoop(SimProcess process, String name, RandomGenerator random) {
        this.process = process;
        this.world = process.world();
        this.name = name;
        this.random = random;
        this.ticker = new SimTicker(process);
        this.wakeUp = world.newAlarm(this::runNext);
    }

    public SimProcess process() {
        return process;
    }

    @Override
    public void execute(Runnable task) {
        if (admits()) {
            tasks.add(task);
            wake();
        }
    }

    /** Like {@link #execute}, for an event of the network. A loop that has ended ignores it. */
    public void executeIo(Runnable event) {
        if (process.isAlive() && !isShutdown()) {
            readySockets.add(event);
            wake();
        }
    }

    private boolean admits() {
        world.checkThread();
        if (process.isAlive() && isShutdown()) {
            throw new RejectedExecutionException(name + " is shut down");
        }
        return process.isAlive();
    }

    private void wake() {
        if (!busy && process.isAlive()) {
            busy = true;
            wakeAfter(world.nanos());
        }
    }

    private void wakeAfter(long readyAt) {
        int longest = random.nextInt(WAKES_PER_PREEMPTION) == 0 ? MAX_PREEMPTION_NANOS : MAX_WAKE_NANOS;
        wakeUp.set(readyAt + 1 + random.nextInt(longest) + process.lag(readyAt, random));
    }

    void waitForTimer() {
        if (!busy && timers.nextNanos() != Long.MAX_VALUE) {
            wakeAfter(Math.max(world.nanos(), process.machine().worldTimeOf(timers.nextNanos())));
        }
    }

    private void runNext() {
        busy = true;
        if (process.isPaused()) {
            wakeAfter(process.pausedUntil());
            return;
        }
        world.runningLoop = this;
        Runnable task = nextTask();
        if (task != null) {
            tasksRun++;
            world.trace(name.hashCode());
            if (world.log().showsTasks()) {
                world.log().print(world.nanos(), "runs " + task, null);
            }
            world.runGuarded(task);
        }
        if (!process.isAlive()) {
            dropWork();
        } else if (!tasks.isEmpty() || !readySockets.isEmpty()) {
            continueAfter(task);
        } else if (isShuttingDown()) {
            terminate();
        } else {
            busy = false;
            tasksSinceIdle = 0;
            waitForTimer();
        }
    }

    private @Nullable Runnable nextTask() {
        long now = ticker.nanoTime();
        while (timers.nextNanos() <= now) {
            tasks.add(timers.take());
        }
        // After a pause, either the overdue timers or the bytes that have arrived can be first.
        if (socketsInRound == 0
                && (tasks.isEmpty() || (tasksSinceIdle % MAX_TASKS_BETWEEN_READS == 0 && random.nextBoolean()))) {
            socketsInRound = readySockets.size();
        }
        if (socketsInRound == 0) {
            return tasks.poll();
        }
        socketsInRound--;
        return readySockets.poll();
    }

    private void continueAfter(@Nullable Runnable task) {
        if (++tasksSinceIdle == LIVELOCK_TASKS) {
            world.livelock(name + " is never idle, and runs " + task);
        } else if (random.nextInt(TASKS_PER_TIME_SLICE) == 0) {
            wakeAfter(world.nanos());
        } else {
            wakeUp.set(world.nanos() + 1 + random.nextInt(MAX_TASK_NANOS));
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return schedule(Executors.callable(task), delay, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return start(new SimTimer<>(this, task, 0, false), unit.toNanos(delay));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period, TimeUnit unit) {
        return repeat(task, unit.toNanos(delay), unit.toNanos(period), true);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long delay, long pause, TimeUnit unit) {
        return repeat(task, unit.toNanos(delay), unit.toNanos(pause), false);
    }

    private ScheduledFuture<?> repeat(Runnable task, long delay, long period, boolean fixedRate) {
        if (period <= 0) {
            throw new IllegalArgumentException("period: " + period + " (expected: > 0)");
        }
        return start(new SimTimer<>(this, Executors.callable(task), period, fixedRate), delay);
    }

    private <V> ScheduledFuture<V> start(SimTimer<V> timer, long delay) {
        if (admits()) {
            long earliest = timers.nextNanos();
            timer.start(delay);
            if (timers.nextNanos() < earliest) {
                waitForTimer();
            }
        }
        return timer;
    }

    @Override
    public Ticker ticker() {
        return ticker;
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        world.checkThread();
        return equals(world.runningLoop);
    }

    @Override
    public EventLoopGroup parent() {
        return this;
    }

    @Override
    public EventLoop next() {
        return this;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(new DefaultChannelPromise(channel, this));
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Override
    @SuppressWarnings("deprecation")
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    /** The loop closes the channel when it shuts down. */
    public void attach(Channel channel) {
        channels.add(channel);
    }

    public void detach(Channel channel) {
        channels.remove(channel);
    }

    @Override
    public Future<?> shutdownGracefully(long quiet, long limit, TimeUnit unit) {
        if (state == State.RUNNING) {
            state = State.CLOSING_CHANNELS;
            timers.clear();
            execute(() ->
                    List.copyOf(channels).forEach(channel -> channel.unsafe().close(channel.voidPromise())));
        }
        return terminated;
    }

    @Override
    @SuppressWarnings("deprecation")
    public void shutdown() {
        if (!isShutdown()) {
            state = State.SHUT_DOWN;
            while (timers.nextNanos() <= ticker.nanoTime()) {
                tasks.add(timers.take());
            }
            timers.clear();
            wake();
        }
    }

    @Override
    @SuppressWarnings("deprecation")
    public List<Runnable> shutdownNow() {
        shutdown();
        List<Runnable> dropped = List.copyOf(tasks);
        tasks.clear();
        return dropped;
    }

    void dropWork() {
        tasks.clear();
        readySockets.clear();
        timers.clear();
        wakeUp.cancel();
    }

    void terminate() {
        state = State.TERMINATED;
        dropWork();
        terminated.trySuccess(true);
    }

    @Override
    public Future<?> terminationFuture() {
        return terminated;
    }

    @Override
    public boolean isShuttingDown() {
        return state != State.RUNNING;
    }

    @Override
    public boolean isShutdown() {
        return state == State.SHUT_DOWN || isTerminated();
    }

    @Override
    public boolean isTerminated() {
        return state == State.TERMINATED;
    }

    @Override
    public boolean awaitTermination(long limit, TimeUnit unit) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Future<?> _ = terminated.addListener(done -> ended.complete(true));
        return Coroutine.block(world, ended, Duration.ofNanos(unit.toNanos(limit)));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    /** Maps with loops as keys iterate alike in each JVM. */
    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public String toString() {
        return name;
    }
}
