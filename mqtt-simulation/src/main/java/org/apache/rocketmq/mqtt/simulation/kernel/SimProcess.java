// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/** Owns the threads of one program, from its start until it crashes. A restart is a new process. */
public final class SimProcess {
    private final Machine machine;
    private final String name;
    private final String id;
    private final List<SimLoop> loops = new ArrayList<>();
    private final List<Coroutine> coroutines = new ArrayList<>();
    private final List<Runnable> crashListeners = new ArrayList<>();
    private final SimLoop loop;
    private final Host host;
    private long pausedUntil;
    private long slowUntil;
    private long maxLagNanos;
    private boolean alive = true;
    private boolean lostPower;

    SimProcess(Machine machine, String name, String id) {
        this.machine = machine;
        this.name = name;
        this.id = id;
        this.loop = newLoop("main");
        this.host = new SimHost(this);
    }

    public String name() {
        return name;
    }

    public Machine machine() {
        return machine;
    }

    public World world() {
        return machine.world();
    }

    public Host host() {
        return host;
    }

    /** The thread of {@link Host#after}. A model needs no other. */
    public SimLoop loop() {
        return loop;
    }

    public SimLoop newLoop(String threadName) {
        SimLoop added = new SimLoop(this, name + "/" + threadName, random("thread " + loops.size()));
        loops.add(added);
        return added;
    }

    /** How many tasks each thread has run, in the order of their creation. */
    public List<Long> tasksOfThreads() {
        return loops.stream().map(each -> each.tasksRun).toList();
    }

    public EventLoopGroup newLoops(int threads, String threadName) {
        if (threads < 1) {
            throw new IllegalArgumentException("threads: " + threads + " (expected: > 0)");
        }
        return new SimLoops(IntStream.range(0, threads)
                .mapToObj(i -> newLoop(threadName + "-" + i))
                .toList());
    }

    /** Runs code that blocks through its {@link Host}. There is no result if the process crashes first. */
    public <T> CompletableFuture<T> runBlocking(String threadName, Callable<T> code) {
        Coroutine coroutine = new Coroutine(world(), newLoop(threadName));
        coroutines.add(coroutine);
        return coroutine.start(code);
    }

    /** Stops all threads. The clocks go on, and the machine still accepts connections and bytes. */
    public void pause(Duration time) {
        pausedUntil = Math.max(pausedUntil, world().nanos() + time.toNanos());
    }

    /** Saturates the processors: each thread waits on its own, mostly for a small part of {@code maxLag}. */
    public void slowDown(Duration maxLag, Duration time) {
        maxLagNanos = Math.max(maxLag.toNanos(), world().nanos() < slowUntil ? maxLagNanos : 0);
        slowUntil = Math.max(slowUntil, world().nanos() + time.toNanos());
    }

    /** Like {@code kill -9}: tasks vanish, and the machine closes the sockets. */
    public void crash() {
        if (alive) {
            alive = false;
            loops.forEach(SimLoop::dropWork);
            List.copyOf(crashListeners).forEach(Runnable::run);
        }
    }

    /** Like {@link #crash}, but the sockets go silent. */
    public void powerOff() {
        lostPower = true;
        crash();
        machine.switchOffIfUnused();
    }

    public void onCrash(Runnable listener) {
        crashListeners.add(listener);
    }

    public boolean isAlive() {
        return alive;
    }

    public boolean hasLostPower() {
        return lostPower;
    }

    public boolean isPaused() {
        return world().nanos() < pausedUntil;
    }

    long pausedUntil() {
        return pausedUntil;
    }

    /** How long a thread that is ready at the given time waits for a processor. */
    long lag(long readyAt, RandomGenerator random) {
        if (readyAt >= slowUntil) {
            return 0;
        }
        double share = random.nextDouble();
        return Math.min(slowUntil - readyAt, (long) (maxLagNanos * share * share * share));
    }

    RandomGenerator random(String subject) {
        return new SeededRandom(world().seed(), id + " " + subject);
    }

    void clockChanged() {
        loops.forEach(SimLoop::waitForTimer);
    }

    void dispose() {
        alive = false;
        List.copyOf(coroutines).forEach(Coroutine::unwind);
        // Netty keeps a resolver for each loop in a static map until the loop terminates.
        List.copyOf(loops).forEach(SimLoop::terminate);
    }

    @Override
    public String toString() {
        return name;
    }
}
