// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;

/**
 * Lets the sessions of one event loop deliver in rotation, a few messages each. After {@value #MESSAGES_PER_RUN}
 * messages the event loop does its other work first, so that neither a busy session nor a queue with many subscribers
 * blocks it. The receivers of a broadcast have their own rotation, so a command does not wait for them. Event loop only.
 */
final class SessionScheduler implements Runnable {

    private static final int MESSAGES_PER_RUN = 512;

    /** The first message of a queue costs a session much more than a later one, and a command needs several runs. */
    private static final int BROADCAST_SESSIONS_PER_RUN = 32;

    private final Host host;
    private final EventExecutor loop;
    private final Nodes lease;
    /** Sessions with something to deliver, each at most once. */
    private final ArrayDeque<Session> ready = new ArrayDeque<>();

    private final ArrayDeque<Session> inBroadcast = new ArrayDeque<>();
    private boolean isBroadcast;

    private boolean scheduled; // or running, or it awaits the lease
    private boolean awaitsLease;
    private long nowMillis;

    interface Session {

        /** Delivers a few messages, and returns their number. */
        int deliverBatch();

        SessionOwner owner();
    }

    SessionScheduler(Host host, EventExecutor loop, Nodes lease) {
        this.lease = lease;
        this.host = host;
        this.loop = loop;
        lease.onRenewal(() -> PortCall.execute(loop, this::renewalEnded));
    }

    private void renewalEnded() {
        if (awaitsLease) {
            run();
        }
    }

    void add(Session session) {
        assert loop.inEventLoop();
        (isBroadcast ? inBroadcast : ready).add(session);
        if (!scheduled) {
            scheduled = true;
            PortCall.execute(loop, this);
        }
    }

    /**
     * Tells the subscribers of a queue of new messages. It is a broadcast if one run cannot serve all.
     * See {@code BroadcastTest#commandDoesNotWaitForTheReceiversOfABroadcast}.
     */
    <T> void wake(List<T> subscribers, Consumer<T> tell) {
        isBroadcast = subscribers.size() > MESSAGES_PER_RUN / 2;
        try {
            subscribers.forEach(tell);
        } finally {
            isBroadcast = false;
        }
    }

    /** Whether no session may send now: see {@link #run}. */
    boolean awaitsLease() {
        return lease.isLeaseUnchecked();
    }

    /** When the present run began. Deliveries use this time, so that they need not read the clock. */
    long nowMillis() {
        return nowMillis;
    }

    @Override
    public void run() {
        awaitsLease = lease.isLeaseUnchecked();
        // The process was suspended, and its lease may have ended. Its routes end with the lease, so other gateways may
        // have stored messages without announcing them, which later messages would overtake
        // (BrokerMergeTest#noSessionSendsUntilALeaseThatIsInDoubtIsRenewed).
        if (awaitsLease) {
            return;
        }
        nowMillis = host.millis();
        serve(ready, MESSAGES_PER_RUN);
        serve(inBroadcast, BROADCAST_SESSIONS_PER_RUN);
        scheduled = !ready.isEmpty() || !inBroadcast.isEmpty();
        if (scheduled) {
            runAgain();
        }
    }

    private static void serve(ArrayDeque<Session> rotation, int maxSessions) {
        int left = MESSAGES_PER_RUN;
        int sessions = Math.min(maxSessions, rotation.size()); // sessions added meanwhile wait for the next run
        while (left > 0 && sessions-- > 0) {
            left -= 1 + deliver(rotation.remove());
        }
    }

    private static int deliver(Session session) {
        try {
            return session.deliverBatch();
        } catch (RuntimeException e) {
            session.owner().fail(e); // a bug in the gateway ends this session alone
            return 0;
        }
    }

    /** The event loop reads its sockets before it runs a scheduled task, but after it runs an executed one. */
    @SuppressWarnings("FutureReturnValueIgnored") // the task is never cancelled
    private void runAgain() {
        if (!loop.isShuttingDown()) {
            loop.schedule(this, 0, TimeUnit.MILLISECONDS);
        }
    }
}
