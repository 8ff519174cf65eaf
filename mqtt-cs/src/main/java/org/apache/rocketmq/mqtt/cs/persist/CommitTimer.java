// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.SessionOwner;

/**
 * Writes the changes of the persistent sessions of one event loop, at most one commit interval after the first change of
 * each. The writes are spread evenly over the interval, so that they hold up neither the event loop nor a write of QoS 2.
 * The timer runs only while a session has something to write. Event loop only.
 */
public final class CommitTimer implements Runnable {

    private static final int TICKS_PER_INTERVAL = 20;

    /**
     * So many sessions write together, also if most are not due yet, because a log entry costs far more than a write.
     * See {@code CommitTimerTest#aFewSessionsShareOneWriteInEachInterval}.
     */
    static final int MIN_STEP = 64;

    final SessionStore store;
    final EventExecutor loop;
    final ConnectSettings settings;
    private final long tickNanos;

    /** The oldest first. */
    private final ArrayDeque<Tick> waiting = new ArrayDeque<>();

    private boolean isRunning;

    /** The sessions that had their first change during one tick. */
    private record Tick(long dueAtNanos, Queue<BatchWriter> writers) {}

    public CommitTimer(SessionStore store, EventExecutor loop, ConnectSettings settings) {
        this.store = store;
        this.loop = loop;
        this.settings = settings;
        this.tickNanos = settings.commitInterval().toNanos() / TICKS_PER_INTERVAL;
    }

    /**
     * Begins to write the session of a claim.
     *
     * @param unwritten changes that the client's last connection could not write
     * @param onRefused called once, when the store refuses a write and this session can write nothing more
     */
    public SessionWriter open(
            Claim claim, SessionOwner owner, List<SessionChange> unwritten, Consumer<Throwable> onRefused) {
        return new BatchWriter(this, claim, owner, unwritten, onRefused);
    }

    /** Commits the writer once. */
    void schedule(BatchWriter writer) {
        assert loop.inEventLoop();
        long dueAt = loop.ticker().nanoTime() + settings.commitInterval().toNanos();
        if (waiting.isEmpty() || dueAt - waiting.getLast().dueAtNanos >= tickNanos) {
            waiting.add(new Tick(dueAt, new ArrayDeque<>()));
        }
        waiting.getLast().writers.add(writer);
        if (!isRunning) {
            runAfter(tickNanos);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task is never cancelled
    private void runAfter(long nanos) {
        isRunning = true;
        if (!loop.isShuttingDown()) {
            loop.schedule(this, nanos, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void run() {
        long now = loop.ticker().nanoTime();
        List<BatchWriter> step = takeStep(now);
        isRunning = false;
        if (!waiting.isEmpty()) {
            runAfter(Math.min(tickNanos, waiting.element().dueAtNanos - now));
        }
        SessionStore.Pack pack = store.newPack();
        step.forEach(writer -> writer.commit(pack));
        pack.send();
    }

    private List<BatchWriter> takeStep(long now) {
        long size = evenStep(now);
        if (size < MIN_STEP && waiting.element().dueAtNanos - now > 0) {
            return List.of();
        }
        List<BatchWriter> step = new ArrayList<>();
        while (!waiting.isEmpty() && step.size() < Math.max(size, MIN_STEP)) {
            Queue<BatchWriter> oldest = waiting.element().writers;
            step.add(oldest.remove());
            if (oldest.isEmpty()) {
                waiting.remove();
            }
        }
        return Collections.unmodifiableList(step);
    }

    /**
     * How many sessions must write at each tick from now on, so that none is late.
     * See {@code CommitTimerTest#aBroadcastIsSpreadOverTheIntervalBesideASteadyLoad}.
     */
    private long evenStep(long now) {
        long sessions = 0;
        long step = 0;
        for (Tick tick : waiting) {
            sessions += tick.writers.size();
            step = Math.max(step, sessions / (1 + Math.max(0, tick.dueAtNanos - now) / tickNanos));
        }
        return step;
    }
}
