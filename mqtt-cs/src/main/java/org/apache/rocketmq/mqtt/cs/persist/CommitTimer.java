// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import io.netty.util.concurrent.EventExecutor;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;

/**
 * Writes the changes of the persistent sessions of one event loop, all sessions together, once per commit interval. The
 * timer runs only while a session has something to write. Event loop only.
 */
public final class CommitTimer implements Runnable {

    /** A broadcast changes thousands of sessions at once. A write of QoS 2 waits for one step of them, not for all. */
    private static final int MIN_STEP = 100;

    private static final int MAX_STEPS = 10;

    final SessionStore store;
    final EventExecutor loop;
    final ConnectSettings settings;
    private final Set<BatchWriter> waiting = new LinkedHashSet<>();
    private final Set<BatchWriter> due = new LinkedHashSet<>();
    private CompletionStage<?> lastWrite = CompletableFuture.completedStage(null);

    public CommitTimer(SessionStore store, EventExecutor loop, ConnectSettings settings) {
        this.store = store;
        this.loop = loop;
        this.settings = settings;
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

    @SuppressWarnings("FutureReturnValueIgnored") // the task is never cancelled
    void schedule(BatchWriter writer) {
        assert loop.inEventLoop();
        if (waiting.add(writer) && waiting.size() == 1 && !loop.isShuttingDown()) {
            loop.schedule(this, settings.commitInterval().toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void run() {
        due.addAll(waiting);
        waiting.clear();
        writeInSteps(Math.max(MIN_STEP, due.size() / MAX_STEPS));
    }

    private void writeInSteps(int step) {
        List<BatchWriter> next = due.stream().limit(step).toList();
        next.forEach(due::remove);
        next.forEach(BatchWriter::commit);
        if (!due.isEmpty()) {
            CompletionStage<?> unused =
                    lastWrite.whenComplete((done, fault) -> PortCall.execute(loop, () -> writeInSteps(step)));
        }
    }

    CompletionStage<Set<Integer>> write(Claim claim, List<SessionChange> changes) {
        CompletionStage<Set<Integer>> written = store.writeTaken(claim, changes);
        lastWrite = written;
        return written;
    }
}
