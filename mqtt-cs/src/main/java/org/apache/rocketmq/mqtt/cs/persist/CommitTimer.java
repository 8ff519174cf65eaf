// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.SessionOwner;

/**
 * Writes the changes of the persistent sessions of one event loop, all sessions together, once per commit interval. The
 * timer runs only while a session has something to write. Event loop only.
 */
public final class CommitTimer implements Runnable {

    final SessionStore store;
    final EventExecutor loop;
    final ConnectSettings settings;
    private final Set<BatchWriter> waiting = new LinkedHashSet<>();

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
        List<BatchWriter> due = new ArrayList<>(waiting);
        waiting.clear();
        due.forEach(BatchWriter::writeNow);
    }
}
