// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Admits new connections only as fast as their work gets done. An event loop works on {@value #PERMITS} CONNECTs at a
 * time, and begins no TLS handshake and no login while all permits are taken. A claim waits behind all other commands
 * for the metadata, so the permits return at the pace of the cluster, and connected clients come first.
 *
 * <p>Owns the waiting connections, which {@code maxPendingConnects} limits. Event loop only; lives as long as the loop.
 */
public final class ConnectQueue {

    public static final int PERMITS = 32;

    /** A login that takes longer waits for a password check, a service or its client, and returns its permit. */
    static final long LOGIN_NANOS = Duration.ofMillis(50).toNanos();

    /** After this time a client may have given up. The newest ones then go first, so that these are served in time. */
    static final long PATIENCE_NANOS = Duration.ofSeconds(3).toNanos();

    /** One start of so many is still that of the oldest. A patient client would otherwise wait for as long as others come. */
    static final int OLDEST_ONE_OF = 4;

    private final EventExecutor loop;
    private final IntConsumer waitingChange;

    /** The tickets of each step, by their numbers. */
    private final List<TreeMap<Long, Ticket>> waiting =
            Stream.of(Step.values()).map(step -> new TreeMap<Long, Ticket>()).toList();

    /** With a permit, the oldest first. */
    private final Set<Ticket> logins = new LinkedHashSet<>();

    private int claims;
    private long lastNumber;
    private long starts;
    private boolean isStartPlanned;
    private boolean isExpiryPlanned;

    /** What a connection waits for. A step that is listed earlier goes first, because more work is done for it. */
    public enum Step {
        /** Keeps a permit until {@link Ticket#release}. */
        CLAIM,
        /** Takes a permit for a short time, and passes it on to the claim. */
        LOGIN,
        /** Takes no permit, because it then waits for its client. Each iteration of the event loop has one. */
        HANDSHAKE
    }

    /** The state of one connection in this queue. */
    public final class Ticket {

        private Step step = Step.HANDSHAKE;
        private long number;
        private long sinceNanos;
        private boolean isClaiming;

        /** Null unless it waits. */
        private @Nullable Runnable task;

        /** Runs a task, which must not throw, at once or when the step may begin. */
        public void await(Step next, Runnable then) {
            step = next;
            boolean hasPermit = logins.remove(this);
            if (hasPermit || (hasRoom() && first() == null && !(next == Step.HANDSHAKE && isStartPlanned))) {
                begin(then);
                return;
            }
            task = then;
            number = ++lastNumber;
            sinceNanos = now();
            waitingFor(next).put(number, this);
            waitingChange.accept(1);
            plan();
        }

        public boolean isWaiting() {
            return task != null;
        }

        private void begin(Runnable then) {
            switch (step) {
                case CLAIM -> {
                    isClaiming = true;
                    claims++;
                }
                case LOGIN -> {
                    sinceNanos = now();
                    logins.add(this);
                }
                case HANDSHAKE -> planStart(); // it takes milliseconds, so other connections are served in between
            }
            then.run();
        }

        private @Nullable Runnable stopWaiting() {
            Runnable waited = task;
            if (waited != null) {
                task = null;
                waitingFor(step).remove(number);
                waitingChange.accept(-1);
            }
            return waited;
        }

        /** Leaves the queue, and returns the permit. May be called again. */
        public void release() {
            Runnable unused = stopWaiting();
            logins.remove(this);
            claims -= isClaiming ? 1 : 0;
            isClaiming = false;
            plan();
        }
    }

    /** @param waitingChange learns by how much the number of waiting connections changes */
    public ConnectQueue(EventExecutor loop, IntConsumer waitingChange) {
        this.loop = loop;
        this.waitingChange = waitingChange;
    }

    public Ticket newTicket() {
        return new Ticket();
    }

    @SuppressWarnings("EnumOrdinal") // the order of the steps is their priority
    private NavigableMap<Long, Ticket> waitingFor(Step step) {
        return waiting.get(step.ordinal());
    }

    public int waitingHandshakes() {
        return waitingFor(Step.HANDSHAKE).size();
    }

    private long now() {
        return loop.ticker().nanoTime();
    }

    private boolean hasRoom() {
        while (logins.size() + claims >= PERMITS && !logins.isEmpty() && nanosUntilExpiry() <= 0) {
            logins.remove(logins.iterator().next());
        }
        return logins.size() + claims < PERMITS;
    }

    private long nanosUntilExpiry() {
        return logins.iterator().next().sinceNanos + LOGIN_NANOS - now();
    }

    private @Nullable Ticket first() {
        for (TreeMap<Long, Ticket> tickets : waiting) {
            if (!tickets.isEmpty()) {
                Ticket oldest = tickets.firstEntry().getValue();
                boolean isLate = now() - oldest.sinceNanos > PATIENCE_NANOS;
                boolean isTurnOfOldest = (starts + 1) % OLDEST_ONE_OF == 0;
                return isLate && !isTurnOfOldest ? tickets.lastEntry().getValue() : oldest;
            }
        }
        return null;
    }

    private void plan() {
        if (first() == null) {
            return;
        }
        if (hasRoom()) {
            planStart();
        } else if (!logins.isEmpty() && !isExpiryPlanned) {
            isExpiryPlanned = true;
            schedule(nanosUntilExpiry(), () -> {
                isExpiryPlanned = false;
                plan();
            });
        }
    }

    private void planStart() {
        if (!isStartPlanned) {
            isStartPlanned = true;
            schedule(0, this::startSome);
        }
    }

    /** Unlike other tasks, a scheduled one runs only after the loop has read from its sockets again. */
    private void schedule(long nanos, Runnable task) {
        if (!loop.isShuttingDown()) {
            Future<?> unused = loop.schedule(task, nanos, TimeUnit.NANOSECONDS);
        }
    }

    private void startSome() {
        isStartPlanned = false;
        for (int started = 0; started < PERMITS && hasRoom(); started++) {
            Ticket next = first();
            if (next == null) {
                break;
            }
            Step step = next.step;
            starts++;
            next.begin(Objects.requireNonNull(next.stopWaiting()));
            if (step == Step.HANDSHAKE) {
                break;
            }
        }
        plan();
    }
}
