// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Lifetimes;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.ds.fetch.SkipSearch.Entry;
import org.apache.rocketmq.mqtt.ds.fetch.SkipSearch.Stretch;
import org.apache.rocketmq.mqtt.ds.format.Tally;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Searches a queue in memory, in which the log offset of an entry is the offset that the broker has assigned. */
final class SkipSearchTest {

    private static final long NOW = 1_000;
    private static final Lifetimes QOS_0 = Lifetimes.of(true, 0);
    private static final Lifetimes EXPIRED = Lifetimes.of(false, NOW);
    private static final Lifetimes VALID = Lifetimes.of(false, NOW + 1);
    private static final Lifetimes COMMAND = Lifetimes.of(false, 0);

    private final List<Stored> queue = new ArrayList<>();
    private final Map<Integer, Tally> tallies = new HashMap<>();
    private Unwanted unwanted = awayBefore(Long.MAX_VALUE, Qos.AT_LEAST_ONCE);
    private long assigned;
    private long entriesRead;

    private record Stored(
            long position, Lifetimes lifetimes, @Nullable Tally tally) {}

    @Test
    void readsFewEntriesOfALongBacklog() {
        store(1, QOS_0, 100_000);
        store(1, EXPIRED, 50_000);
        store(2, COMMAND, 1);
        store(1, QOS_0, 50_000);

        assertThat(skipFrom(0)).isEqualTo(new Skipped(150_000, 149_999, 100_000, 50_000));
        assertThat(entriesRead).isLessThan(1_500);
    }

    @Test
    void needsNoTalliesForASubscriptionWithQos0() {
        store(1, COMMAND, 100_000);
        unwanted = awayBefore(90_000, Qos.AT_MOST_ONCE);

        assertThat(skipFrom(0)).isEqualTo(new Skipped(90_000, 89_999, 90_000, 0));
        assertThat(entriesRead).isLessThan(1_500);
    }

    @Test
    void wastesFewReadsWhereGatewaysAlternate() {
        for (int i = 0; i < 20_000; i++) {
            store(i % 2, QOS_0, 1);
        }

        assertThat(skipFrom(0).entries()).isEqualTo(20_000);
        assertThat(entriesRead).isLessThan(30_000);
    }

    @Test
    void doesNotTakeACommandForAnEntryThatTheBrokerHasDropped() {
        store(1, QOS_0, 1_001);
        queue.remove(1_000);
        store(1, COMMAND, 1);
        store(1, QOS_0, 5_000);

        assertThat(skipFrom(0).entries()).isEqualTo(1_000);
    }

    @Test
    void stopsAtEachWantedEntry() {
        Random random = new Random(1);
        for (int i = 0; i < 300; i++) {
            store(random.nextInt(3), random.nextBoolean() ? QOS_0 : EXPIRED, random.nextInt(1 << random.nextInt(13)));
            store(random.nextInt(3), random.nextInt(20) == 0 ? VALID : COMMAND, random.nextInt(2));
        }
        unwanted = awayBefore(queue.size() - 3_000, Qos.AT_LEAST_ONCE);
        List<Long> stops = new ArrayList<>();

        for (long at = skipFrom(0).entries();
                at < queue.size();
                at += 1 + skipFrom(at + 1).entries()) {
            stops.add(at);
        }

        assertThat(stops)
                .isEqualTo(queue.stream()
                        .filter(each -> each.lifetimes.othersUntil() > NOW
                                || (each.lifetimes.equals(QOS_0) && each.position >= unwanted.awayBefore()))
                        .map(Stored::position)
                        .toList());
    }

    private static Unwanted awayBefore(long position, Qos granted) {
        return new Unwanted(position, Long.MAX_VALUE, granted, NOW, 0);
    }

    private void store(int gateway, Lifetimes lifetimes, int count) {
        for (int i = 0; i < count; i++, assigned++) {
            Tally tally = tallies.getOrDefault(gateway, new Tally(gateway, 0, -1, Lifetimes.NO_MESSAGES));
            queue.add(new Stored(assigned, lifetimes, tally.entries() % 16 == 15 ? tally : null));
            if (lifetimes.areShort()) {
                tallies.put(gateway, tally.plus(assigned, lifetimes));
            }
        }
    }

    private Skipped skipFrom(long offset) {
        Skipped first = new SkipSearch(this::read, unwanted, offset, queue.size())
                .run()
                .toCompletableFuture()
                .join();
        Skipped rest = first.entries() == 0 ? first : skipFrom(offset + first.entries());
        return rest.entries() == 0 ? first : first.plus(rest);
    }

    private CompletionStage<Stretch> read(long offset, int count) {
        entriesRead += count;
        List<Entry> entries = new ArrayList<>();
        for (Stored each : queue.subList((int) offset, (int) offset + count)) {
            Skipped skipped = unwanted.skip(1, each.lifetimes, each.position, 0);
            if (skipped == null) {
                break;
            }
            entries.add(new Entry(offset + entries.size(), each.position, each.position, 0, skipped, each.tally));
        }
        return CompletableFuture.completedStage(new Stretch(entries, entries.size() < count));
    }
}
