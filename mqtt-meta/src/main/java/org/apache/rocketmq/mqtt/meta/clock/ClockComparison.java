// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the members for the time, sets a {@link ClusterClock} by their answers, and names the wrong clocks. The scheduler
 * owns the state; any thread calls the public methods.
 */
public final class ClockComparison implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClockComparison.class);

    private static final long CHECK_MILLIS = 1_000;

    /** While the system clock is right, only one of so many checks asks. */
    private static final int CHECKS_PER_QUIET_ROUND = 5;

    /** A later answer counts for the next round. */
    private static final long ROUND_MILLIS = 1_000;

    /** A time service may be slewing such a clock, and the monotonic one with it, by up to a tenth. */
    private static final long RESTLESS_MILLIS = 100;

    /** From this difference on, operators hear of a clock. */
    private static final long WRONG_MILLIS = 1_000;

    private static final String REMEDY = ": check the time service (NTP) of that host";

    private final ClusterClock clock;
    private final Members members;
    private final Scheduler scheduler;
    private final CompletableFuture<Void> known = new CompletableFuture<>();

    /** Each member has one question at a time. */
    private final Set<String> asked = new HashSet<>();

    /** Of the voters since the end of the last round, by their address in the partition. */
    private final Map<String, Reading> readings = new TreeMap<>();

    private @Nullable Round round;
    private boolean hasMetEarlierRelease;
    private boolean isWantedAgain;
    private int checksUntilRound;
    private boolean wasWrong;

    private volatile List<String> ofMembers = List.of();
    private volatile boolean isClosed;

    /** The way to the members of one partition. */
    public interface Members {
        /** Empty while they are unknown. May include former members. */
        List<String> addresses();

        /** Asks this member alone, without blocking. The stage must end, also without an answer. */
        CompletionStage<Answer> ask(String address, Query query);
    }

    private static final class Round {
        int unanswered;
    }

    public ClockComparison(ClusterClock clock, Members members, Scheduler scheduler) {
        this.clock = clock;
        this.members = members;
        this.scheduler = scheduler;
    }

    /** Call this once. */
    public void start() {
        clock.onJump(this::compareSoon);
        scheduler.after(0, this::check);
    }

    public void compareSoon() {
        scheduler.after(0, this::compare);
    }

    /** Completes when the clock is set, or when there is nothing to set it by. Before that, its time may be any. */
    public CompletableFuture<Void> known() {
        return known;
    }

    private void check() {
        if (isClosed) {
            return;
        }
        scheduler.after(CHECK_MILLIS, this::check);
        if (--checksUntilRound <= 0 || !known.isDone() || Math.abs(clock.systemAheadMillis()) > RESTLESS_MILLIS) {
            compare();
        }
    }

    private void compare() {
        isWantedAgain = round != null;
        if (isWantedAgain || isClosed) {
            return;
        }
        checksUntilRound = CHECKS_PER_QUIET_ROUND;
        List<String> addresses = members.addresses();
        if (addresses.size() == 1) {
            followSystem();
            return;
        }
        Round begun = new Round();
        round = begun;
        for (String address : addresses) {
            if (asked.add(address)) {
                ask(address, begun);
            }
        }
        scheduler.after(begun.unanswered == 0 ? 0 : ROUND_MILLIS, () -> finish(begun));
    }

    private void ask(String address, Round of) {
        of.unanswered++;
        long askedAt = clock.elapsed();
        CompletionStage<?> _ = Stages.invoke(() -> members.ask(address, ClockReport.QUERY))
                .thenApply(
                        answer -> ClockReport.in(answer).map(report -> new Reading(report, askedAt, clock.elapsed())))
                .whenComplete((reading, fault) -> scheduler.after(0, () -> {
                    asked.remove(address);
                    if (fault != null) {
                        LOG.trace("no time from member={}", address, fault);
                    } else if (reading.isEmpty()) {
                        hasMetEarlierRelease = true;
                    } else if (reading.get().report().voters() > 0) {
                        readings.put(reading.get().report().member(), reading.get());
                    }
                    if (--of.unanswered == 0) {
                        finish(of);
                    }
                }));
    }

    private void finish(Round ended) {
        if (!ended.equals(round)) {
            return;
        }
        round = null;
        int voters = readings.values().stream()
                .mapToInt(each -> each.report().voters())
                .reduce(readings.size(), Math::max);
        if (voters == 1) {
            followSystem();
        } else {
            clock.adjust(readings.values(), voters);
            if (clock.isSet() || hasMetEarlierRelease) {
                known.complete(null);
            }
            report();
        }
        readings.clear();
        if (isWantedAgain) {
            compare();
        }
    }

    private void followSystem() {
        clock.followSystem();
        ofMembers = List.of();
        known.complete(null);
    }

    private void report() {
        List<String> wrong = new ArrayList<>();
        readings.forEach((member, reading) -> describe("metadata member " + member, clock.aheadMillis(reading))
                .ifPresent(wrong::add));
        ofMembers = List.copyOf(wrong);
        Optional<String> own = problemOfHost();
        if (own.isPresent() && !wasWrong) {
            LOG.warn(own.get());
        } else if (own.isEmpty() && wasWrong) {
            LOG.info("the clock of this host agrees with the cluster again");
        }
        wasWrong = own.isPresent();
    }

    /** For operators, with the remedy. */
    public Optional<String> problemOfHost() {
        return describe("this host", clock.systemAheadMillis());
    }

    /** The same for the members in the last round. */
    public List<String> problemsOfMembers() {
        return ofMembers;
    }

    private static Optional<String> describe(String owner, long aheadMillis) {
        return Math.abs(aheadMillis) < WRONG_MILLIS
                ? Optional.empty()
                : Optional.of("the clock of " + owner + " is " + roughly(Math.abs(aheadMillis))
                        + (aheadMillis > 0 ? " ahead of" : " behind") + " the cluster" + REMEDY);
    }

    private static String roughly(long millis) {
        Duration time = Duration.ofSeconds(Math.round(millis / 1_000.0));
        if (time.toDays() >= 2) {
            return time.plusHours(12).toDays() + " days";
        }
        return time.toMinutes() >= 2 ? time.plusSeconds(30).toMinutes() + " minutes" : time.toSeconds() + " s";
    }

    public void measure(Meters meters) {
        meters.gauge("mqtt_clock_ahead_ms", clock::systemAheadMillis);
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
