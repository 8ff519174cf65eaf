// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Admits new connections only as fast as their work gets done. An event loop works on {@linkplain ConnectPermits some}
 * CONNECTs at a time, and begins no TLS handshake and no login while all permits are taken. A claim waits behind all
 * other commands for the metadata, so the permits return at the pace of the cluster, and connected clients come first.
 *
 * <p>Owns the waiting connections, which {@code maxPendingConnects} limits. Event loop only; lives as long as the loop.
 */
public final class ConnectQueue {

    /** The number of permits while the metadata is near or busy. */
    public static final int PERMITS = 32;

    /** More sessions that read what they have missed would not be faster, and their clients would give up after the CONNACK. */
    public static final int MOST_RESUMES = 128;

    /** A login that takes longer waits for a password check, a service or its client, and returns its permit. */
    static final long LOGIN_NANOS = Duration.ofMillis(50).toNanos();

    /** If the gateway cannot detect a closed socket, it assumes that the client gives up after this time. */
    private static final long ASSUMED_PATIENCE_NANOS = Duration.ofSeconds(3).toNanos();

    /** The oldest connection still gets every fourth turn, because its client may wait longer. */
    private static final int OLDEST_ONE_OF = 4;

    private final EventExecutor loop;
    private final IntConsumer waitingChange;

    /** The tickets of each step, by their numbers. */
    private final List<TreeMap<Long, Ticket>> waiting =
            Stream.of(Step.values()).map(step -> new TreeMap<Long, Ticket>()).toList();

    /** With a permit, the oldest first. */
    private final Set<Ticket> logins = new LinkedHashSet<>();

    private final ClientPatience patience = new ClientPatience();
    private final ConnectPermits permits = new ConnectPermits();
    private int claims;
    private int resumes;
    private long lastNumber;
    private long turns;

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

        private final BooleanSupplier seesEnd;
        private Step step = Step.HANDSHAKE;
        private long number;
        private final long createdAtNanos = now();
        private long sinceNanos;
        private long waitedForClaimNanos;
        private boolean isClaiming;
        private boolean claimsAlone;

        /** Null unless it waits. */
        private @Nullable Runnable task;

        private Ticket(BooleanSupplier seesEnd) {
            this.seesEnd = seesEnd;
        }

        private boolean mayBeInVain() {
            long waited = now() - createdAtNanos;
            return seesEnd.getAsBoolean()
                    ? patience.endsSoon(waited, now())
                    : waited > ASSUMED_PATIENCE_NANOS && (turns + 1) % OLDEST_ONE_OF != 0;
        }

        /** Runs a task, which must not throw, at once or when the step may begin. */
        public void await(Step next, Runnable then) {
            step = next;
            boolean hasPermit = logins.remove(this);
            // A login passes its permit on to its claim. Any other step begins at once only if no connection waits
            // before it.
            if (hasPermit || (makeRoom() && first() == null && !(next == Step.HANDSHAKE && isStartPlanned))) {
                begin(then);
                return;
            }
            task = then;
            sinceNanos = now();
            number = ++lastNumber;
            waitingFor(next).put(number, this);
            waitingChange.accept(1);
            plan();
        }

        public boolean isWaiting() {
            return task != null;
        }

        /** How long its claim has waited for a permit until now. That happens after a slow login. */
        public long waitedForClaimNanos() {
            return waitedForClaimNanos + (isWaiting() && step == Step.CLAIM ? now() - sinceNanos : 0);
        }

        private void begin(Runnable then) {
            switch (step) {
                case CLAIM -> {
                    isClaiming = true;
                    claimsAlone = claims == 0;
                    sinceNanos = now();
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
                waitedForClaimNanos = waitedForClaimNanos();
                task = null;
                waitingFor(step).remove(number);
                waitingChange.accept(-1);
            }
            return waited;
        }

        /** The client has closed its connection. Does not release the ticket. */
        public void clientLeft() {
            if (isWaiting() || isClaiming) {
                patience.gaveUp(now() - createdAtNanos, now());
            }
        }

        /** The metadata has answered the claim. Does not release the ticket. */
        public void claimAnswered() {
            if (isClaiming) {
                permits.onAnswer(now() - sinceNanos, claimsAlone, now());
            }
        }

        /** Leaves the queue, and returns the permit. May be called again. */
        public void release() {
            var _ = stopWaiting();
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

    /** @param seesEnd whether the ticket would now be told that its client has left */
    public Ticket newTicket(BooleanSupplier seesEnd) {
        return new Ticket(seesEnd);
    }

    /** Without epoll, a socket that is not read does not report its end. */
    public static boolean reportsEnd(Channel channel) {
        return !(channel instanceof NioSocketChannel);
    }

    @SuppressWarnings("EnumOrdinal") // the order of the steps is their priority
    private NavigableMap<Long, Ticket> waitingFor(Step step) {
        return waiting.get(step.ordinal());
    }

    /** A session begins to read what it has missed. {@link #resumeEnded} must follow within seconds. */
    public void resumeBegins() {
        resumes++;
    }

    public void resumeEnded() {
        resumes--;
        plan();
    }

    public int waitingHandshakes() {
        return waitingFor(Step.HANDSHAKE).size();
    }

    private long now() {
        return loop.ticker().nanoTime();
    }

    /**
     * Takes the permits back from slow logins if none is free, and returns whether a further CONNECT may begin.
     * Otherwise a slow password service would keep all clients out.
     * See {@code ReturningFleetTest#silentClientsAndWaitingLoginsLetOthersIn}.
     */
    private boolean makeRoom() {
        while (logins.size() + claims >= permits.count() && !logins.isEmpty() && nanosUntilExpiry() <= 0) {
            logins.remove(logins.iterator().next());
        }
        return logins.size() + claims < permits.count() && resumes < MOST_RESUMES;
    }

    private long nanosUntilExpiry() {
        return logins.iterator().next().sinceNanos + LOGIN_NANOS - now();
    }

    /**
     * The oldest, unless its client is about to give up. The newest can then still be served in time. With the oldest
     * first, a long queue would serve only clients that have just left.
     * See {@code ReturningFleetTest#admitsTheNewestFirstWhenTheOldestIsAboutToGiveUp}.
     */
    private @Nullable Ticket first() {
        for (TreeMap<Long, Ticket> tickets : waiting) {
            if (!tickets.isEmpty()) {
                Ticket oldest = tickets.firstEntry().getValue();
                return oldest.mayBeInVain() ? tickets.lastEntry().getValue() : oldest;
            }
        }
        return null;
    }

    private void plan() {
        if (first() == null) {
            return;
        }
        if (makeRoom()) {
            planStart();
        } else if (resumes < MOST_RESUMES && !logins.isEmpty() && !isExpiryPlanned) {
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
            var _ = loop.schedule(task, nanos, TimeUnit.NANOSECONDS);
        }
    }

    private void startSome() {
        isStartPlanned = false;
        for (int started = 0; started < PERMITS && makeRoom(); started++) {
            Ticket next = first();
            if (next == null) {
                break;
            }
            Step step = next.step;
            turns++;

            next.begin(Objects.requireNonNull(next.stopWaiting()));
            if (step == Step.HANDSHAKE) {
                break;
            }
        }
        plan();
    }
}
