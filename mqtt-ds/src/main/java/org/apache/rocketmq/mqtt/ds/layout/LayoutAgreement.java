// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.layout;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.layout.StoredLayout.Member;
import org.apache.rocketmq.mqtt.ds.layout.StoredLayout.Phase;
import org.apache.rocketmq.mqtt.ds.layout.StoredLayout.Write;
import org.apache.rocketmq.mqtt.ds.send.BrokerChoice;
import org.apache.rocketmq.mqtt.ds.send.Layout;
import org.apache.rocketmq.mqtt.ds.send.LayoutSwitch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in the changes of the {@link Layout}: see ADR 013. Each gateway stores what it wants and which step it has
 * done. When all want the same or have done a step, any of them stores the next one.
 *
 * <p>No change begins unless this gateway wants it too, so it asks the metadata nothing while it has what it wants. Owned
 * by the scheduler's thread.
 */
public final class LayoutAgreement implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LayoutAgreement.class);
    private static final long IDLE_MILLIS = 1_000;
    private static final long WANTING_MILLIS = 200;
    private static final long HOLDING_MILLIS = 20;
    private static final Backoff ATTEMPTS = new Backoff(5_000, 60_000);

    private final Parts parts;
    private final Settings settings;
    private final Nodes nodes;
    private final Scheduler scheduler;
    private final LongSupplier nanos;
    private final Brokers brokers;
    private final Meters.Counter changes;
    private final Meters.Counter aborts;
    private final CompletableFuture<Void> started = new CompletableFuture<>();

    /** Null until it is loaded, and after a write that may have changed what this gateway wants. */
    private @Nullable StoredLayout stored;

    /** Null unless a change is under way. */
    private @Nullable Attempt attempt;

    private int failedAttempts;
    private long nextAttemptNanos;
    private volatile boolean closed;

    /** @param ownTopic one that each broker needs */
    public record Settings(
            BrokerChoice choice,
            boolean skipsSlash,
            String ownTopic,
            Duration refreshInterval,
            Duration sendTimeout,
            Duration storeTimeout) {

        /** An attempt without progress ends after this time. The other gateways need a poll to notice it at all. */
        long longestStallNanos() {
            return Math.max(sendTimeout.toNanos(), TimeUnit.MILLISECONDS.toNanos(5 * WANTING_MILLIS));
        }

        /** Any attempt ends after this time, so that the held messages can still be stored. */
        long longestHoldNanos() {
            return Math.max(longestStallNanos(), storeTimeout.toNanos() / 4 * 3);
        }

        /** The same if the metadata does not confirm the end. */
        long latestReleaseNanos() {
            return longestHoldNanos() + storeTimeout.toNanos() / 8;
        }
    }

    /** The brokers, as this gateway sees them. */
    interface Brokers {

        Set<String> first();

        /** Whether no topic can move: the layout has the only broker. */
        boolean isOnly(Set<String> present);

        Set<String> wanted(Set<String> present);

        boolean allAnswer();

        /** A point behind all stored messages. Brokers that work have indexed them. */
        CompletionStage<StartPoint> ends();
    }

    /**
     * @param runs null if the routes do not tell which runs have ended, as with a single gateway
     * @param whenAnnounced completes when the other gateways know of the stored messages that are not in their feeds
     * @param expectBefore completes when the subscribed queues know of their messages before a cut
     */
    public record Parts(
            Bookmarks bookmarks,
            @Nullable RouteCopy runs,
            Nodes nodes,
            Predicate<String> isLinked,
            LayoutSwitch sends,
            Supplier<CompletionStage<Void>> whenAnnounced,
            Function<StartPoint, CompletionStage<Void>> expectBefore,
            Consumer<List<StartPoint>> setCuts) {}

    /** This gateway's part in one attempt. */
    private static final class Attempt {

        final long number;
        final Layout before;
        final long sinceNanos;

        /** The last step that this gateway has finished, and the last that it has begun. */
        long done;

        long begun;
        boolean isCutting;

        /** Messages are stored again, so this gateway must confirm no further step. */
        boolean isGivenUp;

        /** The messages that this gateway was storing when it last counted them, and how often they have become fewer. */
        int running;

        long countedNanos;
        long progress;

        /** The sum of the progress of all gateways, and when it last changed. */
        long totalProgress;

        long progressNanos;

        Attempt(long number, Layout before, long sinceNanos) {
            this.number = number;
            this.before = before;
            this.sinceNanos = sinceNanos;
            this.countedNanos = sinceNanos;
            this.progressNanos = sinceNanos;
            this.done = number;
            this.begun = number;
        }
    }

    public LayoutAgreement(
            Settings settings,
            Parts parts,
            Cluster cluster,
            TopicDirectory topics,
            Scheduler scheduler,
            Meters meters) {
        this(
                settings,
                parts,
                new LayoutBrokers(cluster, topics, settings.ownTopic, settings.refreshInterval.toMillis(), scheduler),
                cluster.host()::nanos,
                scheduler,
                meters);
    }

    LayoutAgreement(
            Settings settings, Parts parts, Brokers brokers, LongSupplier nanos, Scheduler scheduler, Meters meters) {
        this.settings = settings;
        this.parts = parts;
        this.nodes = parts.nodes;
        this.scheduler = scheduler;
        this.nanos = nanos;
        this.nextAttemptNanos = nanos.getAsLong();
        this.brokers = brokers;
        this.changes = meters.counter("mqtt_layout_changes", "result", "done");
        this.aborts = meters.counter("mqtt_layout_changes", "result", "aborted");
    }

    /** Completes when messages may be stored: no change can pass this gateway by while it has its lease. */
    public CompletionStage<Void> start() {
        scheduler.after(0, this::poll);
        return started;
    }

    private void poll() {
        if (closed) {
            return;
        }
        if (isSettled()) {
            started.complete(null);
            scheduler.after(IDLE_MILLIS, this::poll);
            return;
        }
        CompletionStage<Boolean> _ = Stages.invoke(() -> parts.bookmarks.load(StoredLayout.PREFIX))
                .thenComposeAsync(loaded -> onLoaded(new StoredLayout(new TreeMap<>(loaded))), this::execute)
                .whenCompleteAsync(
                        (hasWritten, fault) -> {
                            if (fault != null) {
                                LOG.debug("the layout is not known: {}", fault.toString());
                            }
                            long pause = attempt == null || attempt.isGivenUp ? WANTING_MILLIS : HOLDING_MILLIS;
                            scheduler.after(fault == null && hasWritten ? 0 : pause, this::poll);
                        },
                        this::execute);
    }

    private void execute(Runnable task) {
        scheduler.after(0, task);
    }

    /** Whether the metadata says that this run wants the layout as it is, and that is still true. */
    private boolean isSettled() {
        if (stored == null || attempt != null) {
            return false;
        }
        Member own = stored.members().get(nodes.self());
        Layout now = stored.now();
        return own != null
                && own.equals(Member.of(run(), own.step(), now))
                && wanted(now).equals(now);
    }

    private long run() {
        return parts.runs == null
                ? nodes.find(nodes.self()).map(Nodes.Node::incarnation).orElse(0L)
                : parts.runs.run();
    }

    /** A gateway that lacks a broker could not finish an attempt, and would pause the publishers of all others in vain. */
    private Layout wanted(Layout now) {
        if (attempt == null && !brokers.allAnswer()) {
            return now;
        }
        boolean skipsSlash = now.skipsSlash() ? settings.skipsSlash : mayBeginToSkipSlash();
        return brokers.isOnly(now.brokers())
                ? new Layout(now.choice(), now.brokers(), skipsSlash)
                : new Layout(settings.choice, brokers.wanted(now.brokers()), skipsSlash);
    }

    /** Release 2.2.0 looks for such messages only in the default topic: for a repeated message, and in a replay. */
    private boolean mayBeginToSkipSlash() {
        return settings.skipsSlash && nodes.allSupport(Feature.FORMAT_7);
    }

    /** Returns whether it has tried to write. */
    private CompletionStage<Boolean> onLoaded(StoredLayout loaded) {
        if (closed) {
            return CompletableFuture.completedStage(false);
        }
        if (!loaded.exists()) {
            return write(loaded.create(new Layout(settings.choice, brokers.first(), mayBeginToSkipSlash())));
        }
        adopt(loaded);
        long run = run();
        if (run == RouteCopy.NO_RUN) {
            started.complete(null); // like any gateway without a lease, it goes on with the layout that it knows
            return CompletableFuture.completedStage(false);
        }
        Attempt own = attempt;
        if (own != null && (own.isGivenUp || !mayContinue(own, loaded))) {
            return write(loaded.abort());
        }
        Layout wanted = wanted(loaded.now());
        Member self = own == null
                ? Member.of(run, loaded.step(), wanted)
                : Member.of(run, own.done, wanted).withProgress(own.progress);
        if (!self.equals(loaded.members().get(nodes.self()))) {
            stored = null;
            return write(loaded.put(nodes.self(), self));
        }
        started.complete(null);
        return removeEnded(loaded)
                .thenComposeAsync(
                        hasRemoved -> hasRemoved ? CompletableFuture.completedStage(true) : advance(loaded, wanted),
                        this::execute);
    }

    /** A backlog takes its time, so a gateway tells the others that its own is shrinking. */
    private boolean mayContinue(Attempt own, StoredLayout loaded) {
        long now = nanos.getAsLong();
        if (now - own.countedNanos > settings.longestStallNanos() / 3) {
            int running = parts.sends.running();
            own.progress += running < own.running ? 1 : 0;
            own.running = running;
            own.countedNanos = now;
        }
        long total =
                loaded.members().values().stream().mapToLong(Member::progress).sum();
        if (total != own.totalProgress) {
            own.totalProgress = total;
            own.progressNanos = now;
        }
        return now - own.progressNanos <= settings.longestStallNanos()
                && now - own.sinceNanos <= settings.longestHoldNanos();
    }

    private void adopt(StoredLayout loaded) {
        Attempt ended = attempt;
        if (ended != null && ended.number != loaded.attempt()) {
            attempt = null;
            report(ended, loaded.now());
        }
        stored = loaded;
        Attempt own = attempt;
        if (own == null) {
            parts.setCuts.accept(loaded.cuts());
            parts.sends.release(loaded.now());
            if (loaded.phase() != Phase.STEADY) {
                hold(new Attempt(loaded.attempt(), loaded.now(), nanos.getAsLong()));
            }
        } else if (loaded.phase() == Phase.CUT && own.done == loaded.step() - 1 && own.begun == own.done) {
            StartPoint cut = loaded.nextCut();
            List<StartPoint> cuts =
                    Stream.concat(loaded.cuts().stream(), Stream.of(cut)).toList();
            work(own, parts.expectBefore.apply(cut), () -> parts.setCuts.accept(cuts));
        }
    }

    private void report(Attempt ended, Layout now) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - ended.sinceNanos);
        if (now.equals(ended.before)) {
            aborts.increment();
            nextAttemptNanos =
                    nanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(ATTEMPTS.pauseMillis(failedAttempts++));
            LOG.warn("the brokers in use stay for now: a gateway or broker was not ready after {} ms", millis);
        } else {
            changes.increment();
            failedAttempts = 0;
            LOG.info(
                    "brokers={} by={} skipLeadingSlash={} are in use, after a pause of {} ms",
                    now.brokers(),
                    now.choice().text(),
                    now.skipsSlash(),
                    millis);
        }
    }

    private void hold(Attempt own) {
        attempt = own;
        work(own, parts.sends.hold().thenCompose(finished -> parts.whenAnnounced.get()), () -> {});
        giveUpIfStalled(own);
    }

    /** Clients must continue without metadata. If the change has happened meanwhile, that costs their order. */
    private void giveUpIfStalled(Attempt own) {
        if (attempt != own) {
            return;
        }
        long now = nanos.getAsLong();
        long leftNanos = Math.min(
                own.progressNanos + 2 * settings.longestStallNanos() - now,
                own.sinceNanos + settings.latestReleaseNanos() - now);
        if (leftNanos > 0) {
            scheduler.after(TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1, () -> giveUpIfStalled(own));
        } else {
            own.isGivenUp = true;
            parts.sends.release(own.before);
        }
    }

    /** Work that fails leaves its step undone, so that the attempt is aborted. */
    private void work(Attempt own, CompletionStage<Void> work, Runnable then) {
        own.begun++;
        CompletionStage<Void> _ = work.whenCompleteAsync(
                (done, fault) -> {
                    if (fault != null) {
                        LOG.debug("step={} of the layout is not done: {}", own.begun, fault.toString());
                    } else if (attempt == own && !own.isGivenUp) {
                        then.run();
                        own.done++;
                    }
                },
                this::execute);
    }

    /** Removes the gateways that have lost their lease. Returns whether there were any. */
    private CompletionStage<Boolean> removeEnded(StoredLayout loaded) {
        CompletionStage<Boolean> any = CompletableFuture.completedStage(false);
        for (Map.Entry<String, Member> each : loaded.members().entrySet()) {
            String name = each.getKey();
            Member member = each.getValue();
            RouteCopy runs = parts.runs;
            if (name.equals(nodes.self()) || isLiving(name, member)) {
                continue;
            }
            CompletionStage<Boolean> hasEnded =
                    runs == null ? CompletableFuture.completedStage(true) : runs.hasEnded(name, member.run());
            any = hasEnded.thenCompose(ended ->
                            ended ? write(loaded.remove(name, member)) : CompletableFuture.completedStage(false))
                    .thenCombine(any, Boolean::logicalOr);
        }
        return any;
    }

    private boolean isLiving(String name, @Nullable Member member) {
        return member != null
                && nodes.find(name)
                        .filter(node -> node.incarnation() == member.run())
                        .isPresent();
    }

    private CompletionStage<Boolean> advance(StoredLayout loaded, Layout wanted) {
        Attempt own = attempt;
        NavigableMap<String, Member> members = loaded.members();
        if (own == null) {
            Layout next = loaded.agreed(wanted);
            return !next.equals(loaded.now()) && mayBegin(members)
                    ? write(loaded.begin(next))
                    : CompletableFuture.completedStage(false);
        }
        if (members.values().stream().allMatch(each -> each.step() == loaded.step())) {
            if (loaded.phase() == Phase.CUT) {
                return write(loaded.commit());
            }
            if (!own.isCutting && members.firstKey().equals(nodes.self())) {
                own.isCutting = true;
                cut(own, loaded);
            }
        }
        return CompletableFuture.completedStage(false);
    }

    /** Only saves pauses that would be in vain. The order does not depend on it. */
    private boolean mayBegin(Map<String, Member> members) {
        return nanos.getAsLong() - nextAttemptNanos >= 0
                && nodes.living().stream()
                        .map(Nodes.Node::name)
                        .allMatch(name -> name.equals(nodes.self())
                                || (isLiving(name, members.get(name)) && parts.isLinked.test(name)));
    }

    /** Beside the polls, since a broker can take longer than the attempt may. */
    private void cut(Attempt own, StoredLayout loaded) {
        CompletionStage<Boolean> _ = brokers.ends()
                .thenCompose(ends -> write(loaded.cutAt(ends)))
                .whenCompleteAsync(
                        (done, fault) -> {
                            if (fault != null) {
                                LOG.debug("the cut is not stored yet: {}", fault.toString());
                                own.isCutting = false;
                            }
                        },
                        this::execute);
    }

    private CompletionStage<Boolean> write(Write write) {
        return Stages.invoke(() -> parts.bookmarks.saveIf(write.expected(), write.changes()))
                .thenApply(isAsExpected -> true);
    }

    /** Held messages stay unacknowledged. */
    @Override
    public void close() {
        closed = true;
    }
}
