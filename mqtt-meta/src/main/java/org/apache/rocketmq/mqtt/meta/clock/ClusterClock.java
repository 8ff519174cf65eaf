// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.clock;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.meta.clock.Reading.Range;
import org.jspecify.annotations.Nullable;

/**
 * The time of a gateway or a member. It runs on the monotonic clock, and moves only if the system clocks of most members
 * are ahead of it, or behind it. So one wrong clock has no effect, not even before the next {@link ClockComparison}. Until
 * the first one, and with a single member, it is the system clock. Safe for any thread.
 */
public final class ClusterClock {

    /** A system clock that is this close counts as right, and is used: brokers on the same host read it too. */
    static final long TOLERANCE_MILLIS = 20;

    private final Host machine;
    private final Host host;
    private final long startNanos;

    private volatile @Nullable Setting setting;

    private volatile Runnable jumpListener = () -> {};
    private volatile boolean isJumpReported;

    /** What the time of the cluster and the system clock showed when {@link #elapsed} was 0, as last compared. */
    private record Setting(long origin, long systemOrigin) {}

    public ClusterClock(Host machine) {
        this.machine = machine;
        this.startNanos = machine.nanos();
        this.host = new ClusterHost(machine, this::millis);
    }

    /** The machine, with this time in place of its system clock. */
    public Host host() {
        return host;
    }

    /** Reads both clocks of the machine, and takes no lock. */
    private long millis() {
        long system = machine.millis();
        Setting known = setting;
        if (known == null) {
            return system;
        }
        long elapsed = elapsed();
        if (Math.abs(system - elapsed - known.systemOrigin) <= TOLERANCE_MILLIS) {
            return known.origin == known.systemOrigin ? system : known.origin + elapsed;
        }
        // The system clock has jumped, or the monotonic one stood still in a suspended machine. Only the others can
        // tell.
        if (!isJumpReported) {
            isJumpReported = true;
            jumpListener.run();
        }
        return known.origin + elapsed;
    }

    /** The monotonic clock, in milliseconds. */
    long elapsed() {
        return (machine.nanos() - startNanos) / 1_000_000;
    }

    /** The listener runs on any thread that reads the time, and must not block. */
    void onJump(Runnable listener) {
        jumpListener = listener;
    }

    boolean isSet() {
        return setting != null;
    }

    /** How far the system clock is ahead of the cluster now; negative if it is behind. */
    long systemAheadMillis() {
        Setting known = setting;
        long ahead = known == null ? 0 : machine.millis() - elapsed() - known.origin;
        return Math.abs(ahead) <= TOLERANCE_MILLIS ? 0 : ahead;
    }

    /** The same for a member. The time that its answer took does not count against it. */
    long aheadMillis(Reading reading) {
        Setting known = setting;
        return known == null ? 0 : reading.ofSystem().nearest(known.origin) - known.origin;
    }

    /** See {@link ClockReport} for the parameters. */
    public ClockReport report(String member, int voters, long storedMillis) {
        return new ClockReport(member, voters, machine.millis(), isSet() ? millis() : 0, storedMillis);
    }

    /** There is no clock to compare with. */
    void followSystem() {
        setting = null;
    }

    /**
     * Moves the time as little as the readings allow. With all of three, that is to their median. With two, the time stays
     * if it is between them. One call at a time.
     *
     * @param readings at most one for each of the voters
     */
    void adjust(Collection<Reading> readings, int voters) {
        int majority = voters / 2 + 1;
        long systemOrigin = machine.millis() - elapsed();
        Setting known = setting;
        OptionalLong present = known == null ? originOfOthers(readings, systemOrigin) : OptionalLong.of(known.origin);
        if (readings.size() >= majority) {
            Range median = medianOf(readings, majority);
            set(median.nearest(present.orElseGet(() -> firstOrigin(readings, majority, systemOrigin))), systemOrigin);
        } else {
            present.ifPresent(origin -> set(origin, systemOrigin));
        }
    }

    private void set(long origin, long systemOrigin) {
        setting =
                new Setting(Math.abs(systemOrigin - origin) <= TOLERANCE_MILLIS ? systemOrigin : origin, systemOrigin);
        isJumpReported = false;
    }

    /** The range in which the median of the members' clocks must lie, also if some have not answered. */
    private static Range medianOf(Collection<Reading> readings, int majority) {
        long[] least = readings.stream()
                .mapToLong(each -> each.ofSystem().least())
                .sorted()
                .toArray();
        long[] most = readings.stream()
                .mapToLong(each -> each.ofSystem().most())
                .sorted()
                .toArray();
        return new Range(least[least.length - majority], most[majority - 1]);
    }

    /** A process that starts takes the time from a member that has it. */
    private static OptionalLong originOfOthers(Collection<Reading> readings, long systemOrigin) {
        Optional<Reading> fastest = readings.stream()
                .filter(each -> each.report().clusterMillis() != 0)
                .min(Comparator.comparingLong(each -> each.answeredAt() - each.askedAt()));
        return fastest.stream()
                .mapToLong(each -> each.ofCluster().nearest(systemOrigin))
                .findAny();
    }

    /**
     * All members have just started, and the one that would decide between two clocks may come later. The earlier clock
     * expires nothing, so it counts, unless it shows a time that has passed, as it does after a flat battery.
     */
    private static long firstOrigin(Collection<Reading> readings, int majority, long systemOrigin) {
        if (readings.stream()
                        .filter(each -> each.ofSystem().isNear(systemOrigin))
                        .count()
                >= majority) {
            return systemOrigin;
        }
        long stored = readings.stream()
                .mapToLong(each -> each.report().storedMillis())
                .max()
                .orElse(0);
        return readings.stream()
                .filter(each -> each.report().systemMillis() >= stored)
                .mapToLong(each -> each.ofSystem().nearest(systemOrigin))
                .min()
                .orElse(systemOrigin);
    }
}
