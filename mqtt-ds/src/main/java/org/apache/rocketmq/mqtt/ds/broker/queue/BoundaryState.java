// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.queue;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.jspecify.annotations.Nullable;

/** What this gateway knows of the {@link Boundary} of one broker, and the sends that it has to wait for. Thread-safe. */
public final class BoundaryState {

    private final AtomicInteger sends = new AtomicInteger();
    private volatile @Nullable Boundary boundary;
    private volatile long firstBudget;
    private volatile boolean isAnnounced;
    private volatile boolean areEarlierMessagesDeleted;

    /** Null while none is known. */
    public @Nullable Boundary boundary() {
        return boundary;
    }

    public void set(Boundary agreed) {
        boundary = agreed;
    }

    public boolean areEarlierMessagesDeleted() {
        return areEarlierMessagesDeleted;
    }

    public void onEarlierMessagesDeleted() {
        areEarlierMessagesDeleted = true;
    }

    public void setAnnounced(boolean announced) {
        isAnnounced = announced;
    }

    /** Whether messages with light queues wait, because a boundary is being chosen. */
    public boolean holdsSends() {
        return isAnnounced && boundary == null;
    }

    /** False if a message with these light queues must not be sent now. Otherwise {@link #endSend} has to follow. */
    public boolean beginSend(String dispatchList) {
        sends.incrementAndGet(); // first, so that the gateway does not agree to a boundary in between
        Boundary known = boundary;
        boolean mayLeave = known == null
                ? !isAnnounced || LmqNames.isOfNode(dispatchList)
                : known.counts(known.position(), dispatchList);
        if (!mayLeave) {
            endSend();
        }
        return mayLeave;
    }

    public void endSend() {
        sends.decrementAndGet();
    }

    public boolean hasOpenSends() {
        return sends.get() > 0;
    }

    /** The first budget of names that any gateway has had for the broker; 0 if none is known. */
    public long firstBudget() {
        return firstBudget;
    }

    public void setFirstBudget(long names) {
        firstBudget = names;
    }
}
