// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers what the system clock showed, for operators who ask when a client disconnected. The clock of the state stands
 * still while there is no leader, so it falls behind. Safe for any thread.
 */
final class SystemTimes {

    private static final Logger LOG = LoggerFactory.getLogger(SystemTimes.class);

    static final String FILE = "system-times";
    private static final int MAX_ENTRIES = 1_000;

    /** A member that follows knows the clock of the leader from the last entry, which is some seconds old. */
    private static final long FOLLOWER_TOLERANCE_MILLIS = 5_000;

    /** The leader reads both clocks itself, so it also notices a restart or an election of a second. */
    private static final long LEADER_TOLERANCE_MILLIS = 100;

    private final Path file;
    private final LongSupplier systemMillis;

    /** How much the system clock was ahead, from a time of the state on. Guarded by this object. */
    private final TreeMap<Long, Long> ahead = new TreeMap<>();

    /** The time of the state at the last observation; negative before the first. Guarded by this object. */
    private long observedUpTo = -1;

    /** The time of the state in the last round, if this member followed and had caught up. Guarded by this object. */
    private long caughtUpAt = Long.MAX_VALUE;

    SystemTimes(Path directory, LongSupplier systemMillis) {
        this.file = directory.resolve(FILE);
        this.systemMillis = systemMillis;
        if (Files.exists(file)) {
            load();
        }
    }

    private void load() {
        try {
            for (String line : Files.readAllLines(file)) {
                String[] times = line.split(" ", 2);
                ahead.put(Long.valueOf(times[0]), Long.valueOf(times[times.length - 1]));
            }
        } catch (IOException | NumberFormatException e) {
            ahead.clear();
            LOG.warn("{}: not readable, so operators see when clients disconnected only roughly", file, e);
        }
    }

    /** To be called often while this member leads. */
    synchronized void observe(long clockMillis) {
        pause();
        ahead.tailMap(clockMillis, false).clear(); // after a restart, the clock goes back to the last entry
        record(clockMillis, clockMillis, LEADER_TOLERANCE_MILLIS);
    }

    /**
     * To be called often while this member follows. Only an entry that arrives after it has caught up tells the present
     * time of the leader.
     *
     * @param stateMillis time of the last applied entry
     */
    synchronized void follow(long stateMillis, boolean hasCaughtUp) {
        if (observedUpTo < 0) {
            observedUpTo = stateMillis;
        }
        if (hasCaughtUp && stateMillis > caughtUpAt) {
            record(Math.min(observedUpTo + 1, stateMillis), stateMillis, FOLLOWER_TOLERANCE_MILLIS);
        }
        caughtUpAt = hasCaughtUp ? stateMillis : Long.MAX_VALUE;
    }

    /** To be called while this member follows no leader. */
    synchronized void pause() {
        caughtUpAt = Long.MAX_VALUE;
    }

    /** @param from time of the state from which a new difference applies */
    private void record(long from, long clockMillis, long toleranceMillis) {
        observedUpTo = clockMillis;
        long now = systemMillis.getAsLong() - clockMillis;
        Map.Entry<Long, Long> last = ahead.lastEntry();
        if (last != null && Math.abs(now - last.getValue()) <= toleranceMillis) {
            return;
        }
        ahead.put(from, now);
        if (ahead.size() > MAX_ENTRIES) {
            ahead.pollFirstEntry();
        }
        String lines = ahead.entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue() + "\n")
                .collect(Collectors.joining());
        try {
            AtomicFile.write(file, lines.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("{}: not written, the next change repeats it", file, e);
        }
    }

    /** What the system clock showed at a time of the state. */
    synchronized long of(long clockMillis) {
        Map.Entry<Long, Long> since = ahead.floorEntry(clockMillis);
        Map.Entry<Long, Long> nearest = since == null ? ahead.firstEntry() : since;
        return nearest == null ? clockMillis : clockMillis + nearest.getValue();
    }

    /** The same answer for operators. */
    Answer in(Answer answer) {
        if (answer instanceof Answer.FoundClient found && found.client() != null) {
            return new Answer.FoundClient(in(found.client()), found.state(), found.parts());
        }
        if (answer instanceof Answer.QuotaRefusals all) {
            return new Answer.QuotaRefusals(
                    all.refusals().stream().map(this::in).toList());
        }
        return answer instanceof Answer.ClientPage page
                ? new Answer.ClientPage(page.clients().stream().map(this::in).toList(), page.next())
                : answer;
    }

    private Quotas.Refused in(Quotas.Refused last) {
        return new Quotas.Refused(
                last.user(), last.kind(), last.limit(), last.client(), of(last.atMillis()), last.count());
    }

    private Answer.Client in(Answer.Client client) {
        return client.endedAt() == 0
                ? client
                : new Answer.Client(
                        client.id(),
                        client.epoch(),
                        client.isStored(),
                        of(client.endedAt()),
                        client.node(),
                        client.expirySeconds());
    }
}
