// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import com.google.common.base.CharMatcher;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.netty.buffer.ByteBuf;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TimeZone;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Owns the seed, the time, the event queue and the trace of one run. It belongs to the thread that created it. Other
 * threads may run other worlds at the same time.
 */
public final class World implements AutoCloseable {
    private static final long LIVELOCK_EVENTS = 1_000_000;
    private static final long LIVELOCK_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int MAX_FAILURES = 1000;

    static {
        // The unique keys of RocketMQ count from the start of the local month, and keys choose queues.
        TimeZone.setDefault(TimeZone.getTimeZone(ZoneOffset.UTC));
    }

    private final long seed;
    private final long startMillis;
    private final long uptimeMillis;
    private final EventQueue queue = new EventQueue();
    private final Map<String, RandomGenerator> streams = new HashMap<>();
    private final Map<InetAddress, Machine> machines = new LinkedHashMap<>();
    private final List<Runnable> invariants = new ArrayList<>();
    private final List<Failure> failures = new CopyOnWriteArrayList<>();
    private final WorldLog log = new WorldLog(this);
    private Thread owner = Thread.currentThread();
    private long now;
    private long events;
    private long lastLivelockCheck;
    private long hash;
    private boolean inEvent;
    private boolean stopped;

    @Nullable
    SimLoop runningLoop;

    @Nullable
    Coroutine runningCoroutine;

    public World(long seed) {
        this(seed, 0, 0);
    }

    /**
     * @param startMillis what a correct wall clock shows at the start; 0: {@link Machine#START_MILLIS}
     * @param uptimeMillis about what the monotonic clocks show then; 0: any time of up to 13 days
     */
    public World(long seed, long startMillis, long uptimeMillis) {
        this.seed = seed;
        this.startMillis = startMillis == 0 ? Machine.START_MILLIS : startMillis;
        this.uptimeMillis = uptimeMillis;
        log.attach();
    }

    public long seed() {
        return seed;
    }

    public long startMillis() {
        return startMillis;
    }

    /** What the monotonic clock of a machine shows at the start. */
    long drawUptimeNanos(String machine) {
        return TimeUnit.MILLISECONDS.toNanos(uptimeMillis)
                + random("clock " + machine).nextLong(uptimeMillis == 0 ? 1L << 50 : 1L << 30);
    }

    /** The true time since the start, which no process can read. */
    public long nanos() {
        checkThread();
        return now;
    }

    public long millis() {
        return nanos() / 1_000_000;
    }

    public long events() {
        return events;
    }

    /** The same name gives the same stream, which continues. */
    public RandomGenerator random(String name) {
        return streams.computeIfAbsent(name, key -> new SeededRandom(seed, key));
    }

    public Machine newMachine(String name, String ip) {
        Machine machine =
                new Machine(this, name, Objects.requireNonNull(NetUtil.createInetAddressFromIpAddressString(ip), ip));
        if (machines.putIfAbsent(machine.ip(), machine) != null) {
            throw new IllegalArgumentException("two machines have the address " + ip);
        }
        return machine;
    }

    public List<Machine> machines() {
        return List.copyOf(machines.values());
    }

    public @Nullable Machine machineAt(InetAddress ip) {
        return machines.get(ip);
    }

    /** The task runs outside any process, so no fault affects it. */
    public Alarm newAlarm(Runnable task) {
        checkThread();
        return new Alarm(queue, task);
    }

    @CanIgnoreReturnValue
    public Future<?> after(Duration delay, Runnable task) {
        return at(delay.plusNanos(now), task);
    }

    @CanIgnoreReturnValue
    public Future<?> at(Duration sinceStart, Runnable task) {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        newAlarm(() -> {
                    if (begun.complete(true)) {
                        task.run();
                    }
                })
                .set(Math.max(now, sinceStart.toNanos()));
        return begun;
    }

    /** The invariant reports with {@link #fail}, or throws. */
    public void afterEachEvent(Runnable invariant) {
        invariants.add(invariant);
    }

    public void runFor(Duration time) {
        runUntil(() -> false, time);
    }

    /** Tests the condition after each event, and returns false if the time ends first. */
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        if (inEvent) {
            throw new IllegalStateException(runningName() + " blocks outside SimProcess.runBlocking");
        }
        long end = nanos() + bounded(TimeUnit.NANOSECONDS.convert(limit));
        log.attach();
        while (!condition.getAsBoolean()) {
            if (stopped || queue.nextNanos() > end) {
                now = end;
                return false;
            }
            runEvent();
        }
        return true;
    }

    /** Runs until the stage is complete, and throws like {@link CompletableFuture#join}. */
    public <T> T await(CompletionStage<T> stage, Duration limit) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        if (!runUntil(result::isDone, limit)) {
            throw new IllegalStateException("no result after " + limit + "; failures: " + failures);
        }
        return result.join();
    }

    private void runEvent() {
        now = Math.max(now, queue.nextNanos());
        trace(now);
        inEvent = true;
        runGuarded(queue.take());
        runningLoop = null;
        for (int i = 0; i < invariants.size(); i++) {
            runGuarded(invariants.get(i));
        }
        inEvent = false;
        if (++events % LIVELOCK_EVENTS == 0) {
            if (now - lastLivelockCheck < LIVELOCK_NANOS) {
                livelock(LIVELOCK_EVENTS + " events in " + Duration.ofNanos(now - lastLivelockCheck));
            }
            lastLivelockCheck = now;
        }
    }

    void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            fail(Failure.UNCAUGHT, runningName(), e);
        }
    }

    void livelock(String text) {
        fail(Failure.LIVELOCK, text);
        stopped = true;
    }

    /** Records a failure. The run continues. */
    public void fail(String kind, String text) {
        fail(kind, text, null);
    }

    public void fail(String kind, String text, @Nullable Throwable cause) {
        if (failures.size() < MAX_FAILURES) {
            failures.add(new Failure(now, kind, text, cause));
        }
        log.print(now, "FAILURE " + kind + ": " + text, cause);
    }

    public List<Failure> failures() {
        return List.copyOf(failures);
    }

    /** Adds a line to the trace and to the log. */
    public void note(String text) {
        trace(text.hashCode());
        log.print(now, text, null);
    }

    /** Only the size counts for the hash, because the version of the build is among the bytes. */
    public void traceWrite(InetSocketAddress to, ByteBuf bytes) {
        trace(bytes.readableBytes());
        if (log.showsTasks()) {
            String text = CharMatcher.inRange(' ', '~')
                    .negate()
                    .replaceFrom(bytes.toString(StandardCharsets.ISO_8859_1), '.');
            log.print(now, "writes to " + to + ": " + text, null);
        }
    }

    public void trace(long value) {
        hash = SeededRandom.mix(hash + value);
    }

    /** Covers the time and thread of each event, the notes and the traffic. */
    public long traceHash() {
        return hash;
    }

    /** Prints notes and the logs of the product. {@link Level#TRACE} adds each task and each write. */
    public void logTo(Consumer<String> lines, Level level) {
        log.printTo(lines, level);
    }

    WorldLog log() {
        return log;
    }

    String runningName() {
        return runningLoop == null ? "world" : runningLoop.toString();
    }

    void passTo(Thread thread) {
        owner = thread;
    }

    void checkThread() {
        if (!Thread.currentThread().equals(owner)) {
            IllegalStateException e = new IllegalStateException("a real thread uses the simulation");
            fail(Failure.FOREIGN_THREAD, Thread.currentThread().getName(), e);
            throw e;
        }
    }

    /** Limits a delay, so that adding it to a time cannot overflow. */
    static long bounded(long nanos) {
        return Math.max(0, Math.min(nanos, Long.MAX_VALUE / 16));
    }

    @Override
    public void close() {
        stopped = true;
        log.mute();
        machines.values().forEach(Machine::dispose);
        queue.clear();
        log.detach();
    }
}
