// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The result of the last comparison of checksums with each other member. It stays until there is a newer one. One
 * thread changes it; any thread reads it.
 */
final class Comparisons {

    private static final Logger LOG = LoggerFactory.getLogger(Comparisons.class);

    private record Compared(long index, long own, long other) {
        boolean differs() {
            return own != other;
        }
    }

    private final Map<String, Compared> byMember = new ConcurrentSkipListMap<>();
    private volatile int members = 1;

    /** Forgets members that have left the partition. */
    void keepOnly(List<String> others) {
        members = others.size() + 1;
        byMember.keySet().retainAll(others);
    }

    /** Compares the checksums at the newest log index that both members have, if there is one. */
    void compare(String member, NavigableMap<Long, Long> own, Map<Long, Long> others) {
        for (Map.Entry<Long, Long> mine : own.descendingMap().entrySet()) {
            Long other = others.get(mine.getKey());
            if (other != null) {
                Compared now = new Compared(mine.getKey(), mine.getValue(), other);
                Compared before = byMember.put(member, now);
                if (now.differs() && (before == null || !before.differs())) {
                    LOG.error(
                            "the metadata differs from that of member={} index={} checksum={} other={}",
                            member,
                            now.index(),
                            StateChecksums.hex(now.own()),
                            StateChecksums.hex(now.other()));
                }
                return;
            }
        }
    }

    boolean isCompared(String member, long index) {
        Compared last = byMember.get(member);
        return last != null && last.index() >= index;
    }

    /** The members whose state is not the same as that of this member. */
    List<String> differing() {
        return byMember.entrySet().stream()
                .filter(each -> each.getValue().differs())
                .map(Map.Entry::getKey)
                .toList();
    }

    boolean differsFromMost() {
        return differing().size() > members / 2;
    }

    /** Whether most members agree with each other, but not with this one. */
    boolean isOutvoted() {
        return byMember.values().stream()
                .filter(Compared::differs)
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
                .values()
                .stream()
                .anyMatch(count -> count > members / 2);
    }

    /** The cause and the remedy, for operators. */
    Optional<String> problem() {
        List<String> differing = differing();
        if (differing.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("the metadata differs from that of " + String.join(",", differing) + ": "
                + (isOutvoted()
                        ? "stop this member, move its data folder away, and start it"
                        : "run meta.sh members verify, and give the member that differs an empty data folder"));
    }
}
