// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas.Demand;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.TokenBucket;
import org.jspecify.annotations.Nullable;

/**
 * This gateway's share of one rate of a tenant, and the clients that wait for it. They are served in their order, and what is
 * left is divided equally. Each connection waits at most once. Safe for any thread.
 */
public final class SharedRate {
    /** Longer pauses release the messages in bursts, which delay other tenants. All clients of a rate share one timer. */
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** After so many rounds without a message, the share is given back. */
    private static final int IDLE_ROUNDS = 5;

    /** How fast the demand grows in each round while clients wait, and how much room it leaves otherwise. */
    private static final double GROWTH = 4;

    private static final double ROOM = 1.25;

    private final Host host;
    private final Tenant tenant;
    private final QuotaKind kind;
    private final Consumer<SharedRate> onFirstUse;

    // guarded by this
    private final Set<Publisher> waiting = new LinkedHashSet<>();

    /** Has the debts of closed connections. */
    private final Publisher departed = new Publisher();

    /** Stands for all requests of the API. They cannot be paused, so they are refused while it has debts. */
    private final Publisher requests = new Publisher();

    /** Whether the metadata has answered since the rate became active. */
    private boolean isGranted;

    private boolean isActive;
    private boolean isUnlimited;

    /** In thousandths a second. */
    private long share;

    /** Null while the share is 0. */
    private @Nullable TokenBucket bucket;

    private long fullAt = TokenBucket.FULL;

    /** The tokens of the last bucket. Only an idle rate begins with a full one. */
    private double carried = Double.POSITIVE_INFINITY;

    /** The largest message. An open connection owes at most two. */
    private int largest;

    private @Nullable Future<?> timer;

    // valid for round
    private long roundFrom;
    private double arrived;
    private int mostWaiting;

    // from earlier rounds
    private double used;
    private double wanted;
    private int clients;
    private int idleRounds;

    /** One connection. */
    public final class Publisher {
        /** Tokens that it has got in advance; negative: tokens that it owes. */
        private double balance;

        private @Nullable CompletableFuture<Void> pause;

        private Publisher() {}

        /**
         * Counts a message. A client may owe one, so that it is not slowed by the others if it seldom publishes.
         *
         * @return null if the client may continue; otherwise completes when it may, on any thread
         */
        public @Nullable CompletionStage<Void> take(int amount) {
            boolean isFirstUse;
            CompletionStage<Void> newPause;
            synchronized (SharedRate.this) {
                isFirstUse = arrive(amount);
                newPause = isUnlimited ? null : charge(this, amount);
            }
            if (isFirstUse) {
                onFirstUse.accept(SharedRate.this);
            }
            return newPause;
        }

        public void close() {
            synchronized (SharedRate.this) {
                if (waiting.remove(this)) {
                    departed.balance += balance;
                    waiting.add(departed);
                }
            }
        }
    }

    SharedRate(Host host, Tenant tenant, QuotaKind kind, Consumer<SharedRate> onFirstUse) {
        this.host = host;
        this.tenant = tenant;
        this.kind = kind;
        this.onFirstUse = onFirstUse;
    }

    public Publisher newPublisher() {
        return new Publisher();
    }

    /** Until the share is known, requests pass and run up debts: the tenant may have no limit at all. */
    synchronized boolean refusesRequests() {
        return isGranted && !isUnlimited && waiting.contains(requests);
    }

    /**
     * The last packets of a connection cannot be paused, and each new one may owe a message. So clients could pass the rate by
     * reconnecting. They are refused while closed connections owe more than a second's share.
     */
    synchronized boolean refusesConnections() {
        return isGranted && !isUnlimited && -departed.balance > (double) share / Demand.PER_UNIT + 2.0 * largest;
    }

    void countRequest(int amount) {
        var _ = requests.take(amount);
    }

    private boolean arrive(int amount) {
        arrived += amount;
        largest = Math.max(largest, amount);
        if (isActive) {
            return false;
        }
        isActive = true;
        isGranted = false;
        roundFrom = host.nanos();
        idleRounds = 0;
        clients = 1;
        wanted = amount;
        return true;
    }

    /** Returns each pause only once. */
    private @Nullable CompletionStage<Void> charge(Publisher publisher, int amount) {
        publisher.balance -= amount;
        if (publisher.balance >= 0 || (waiting.isEmpty() && pay(publisher, host.nanos()))) {
            return null;
        }
        boolean isFirstDebt = waiting.add(publisher);
        mostWaiting = Math.max(mostWaiting, waiting.size());
        schedule();
        if (isFirstDebt || publisher.pause != null) {
            return null;
        }
        publisher.pause = new CompletableFuture<>();
        return publisher.pause;
    }

    /** Returns whether all is paid. A large debt is paid in parts, so that it stays with its publisher. */
    private boolean pay(Publisher publisher, long now) {
        double part = -publisher.balance;
        if (!isUnlimited) {
            if (bucket == null || bucket.nanosUntilOne(fullAt, now) > 0) {
                return false;
            }
            part = Math.min(part, bucket.tokens(fullAt, now) + 2.0 * largest);
            fullAt = bucket.after(fullAt, now, part);
        }
        publisher.balance += part;
        return publisher.balance >= 0;
    }

    private void schedule() {
        if (timer == null && bucket != null && !waiting.isEmpty()) {
            long nanos = Math.max(MIN_PAUSE_NANOS, bucket.nanosUntilOne(fullAt, host.nanos()));
            timer = host.after(Duration.ofNanos(nanos), this::serve);
        }
    }

    private void serve() {
        takeServed().forEach(pause -> pause.complete(null));
    }

    private synchronized List<CompletableFuture<Void>> takeServed() {
        Timers.cancel(timer);
        timer = null;
        long now = host.nanos();
        List<Publisher> resumed = new ArrayList<>();
        List<CompletableFuture<Void>> pauses = new ArrayList<>();
        for (Iterator<Publisher> all = waiting.iterator(); all.hasNext(); ) {
            Publisher next = all.next();
            if (!pay(next, now)) {
                break;
            }
            all.remove();
            if (next.pause != null) {
                resumed.add(next);
                pauses.add(next.pause);
                next.pause = null;
            }
        }
        if (bucket != null && waiting.isEmpty() && resumed.size() > 1) { // or the first to run would take it all
            double spare = Math.max(0, bucket.tokens(fullAt, now));
            fullAt = bucket.after(fullAt, now, spare);
            resumed.forEach(each -> each.balance = spare / resumed.size());
        }
        schedule();
        return pauses;
    }

    /** @param isAnswered whether the metadata answers; otherwise an idle rate keeps its share */
    synchronized void endRound(boolean isAnswered) {
        long now = host.nanos();
        double seconds = Math.max(1, (now - roundFrom) / 1e9);
        used = arrived / seconds;
        double granted = (double) share / Demand.PER_UNIT;
        wanted = mostWaiting > 0
                ? Math.min((double) Demand.HIGHEST, GROWTH * Math.max(Math.max(1, used), Math.max(wanted, granted)))
                : Math.max(ROOM * used, Math.min(wanted, granted) / GROWTH);
        clients = Math.max(1, mostWaiting);
        idleRounds = arrived == 0 && mostWaiting == 0 ? idleRounds + 1 : 0;
        if (idleRounds >= IDLE_ROUNDS && isAnswered && isActive) {
            setShare(0, now);
            carried = carried < 0 ? carried : Double.POSITIVE_INFINITY;
            isActive = false;
        }
        roundFrom = now;
        arrived = 0;
        mostWaiting = waiting.size();
    }

    synchronized boolean isActive() {
        return isActive;
    }

    synchronized Demand demand() {
        return new Demand(
                tenant,
                kind,
                isActive ? clients : 0,
                (long) (wanted * Demand.PER_UNIT),
                (long) (used * Demand.PER_UNIT),
                share);
    }

    /** @return whether the share has become smaller, which the other gateways wait to hear */
    boolean granted(long next) {
        boolean isSmaller;
        synchronized (this) {
            isGranted = true;
            isUnlimited = next == Quotas.UNLIMITED;
            isSmaller = next < share;
            setShare(isUnlimited || !isActive ? 0 : next, host.nanos());
        }
        serve();
        return isSmaller;
    }

    private void setShare(long next, long now) {
        if (next == share) {
            return;
        }
        double perSecond = (double) next / Demand.PER_UNIT;
        carried = bucket == null ? carried : bucket.tokens(fullAt, now);
        share = next;
        bucket = next == 0 ? null : new TokenBucket(perSecond);
        fullAt = bucket == null
                ? TokenBucket.FULL
                : bucket.after(TokenBucket.FULL, now, Math.max(0, perSecond - carried));
    }
}
