// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.cluster;

import com.google.common.collect.ImmutableList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A number that only grows, and so is large in an old cluster. It starts just below a boundary, so that a run crosses
 * that. Each is a key of the {@link Variant}, so a shortened story keeps only the numbers that cause its finding.
 */
public enum Age {
    /** In milliseconds. The boundaries are 2^31 s in 2038, 2^41 ms in 2039, and 2^32 s in 2106. */
    WALL_CLOCK(7_000, 25_000, 1000L << 31, 1L << 41, 1000L << 32),
    /** The monotonic clocks, in milliseconds. */
    UPTIME(7_000, 25_000, 1L << 31, 1L << 32, 1000L << 31),
    /** The commit log of the first broker. */
    LOG_OFFSET(1, 100_000, logBoundaries()),
    /** The commit logs of the other brokers. */
    OTHER_LOG_OFFSET(1, 100_000, logBoundaries()),
    /** Most consume queues and light queues are a few entries below this offset. */
    QUEUE_OFFSET(1, 2, 1L << 31, 1L << 32, 1L << 40, 1L << 48),
    /** The same for buckets, which gateways have used since earlier years. */
    BUCKET_OFFSET(1, 2, 1L << 31, 1L << 32, 1L << 40),
    /** The same for the wide buckets of brokers with RocksDB, which have got their boundaries then. */
    WIDE_BUCKET_OFFSET(1, 2, 1L << 31, 1L << 32, 1L << 40),
    LOG_GENERATION(1, 3, 1L << 3, 1L << 6, 1L << 8, 1L << 11),
    /** RocketMQ has it in an {@code int}, so the last boundary leaves room for the elections of a run. */
    CONTROLLER_EPOCH(2, 4, 1L << 15, 1L << 16, (1L << 31) - 1_000),
    RAFT_TERM(1, 4, 1L << 31, 1L << 32),
    RAFT_INDEX(1, 300, 1L << 31, 1L << 32, 1L << 40),
    /** Revisions of retained messages share these numbers. */
    CLAIM_EPOCH(1, 60, 1L << 31, 1L << 32, 1L << 40, 1L << 50),
    ROUTE_REVISION(1, 60, 1L << 31, 1L << 32, 1L << 40, 1L << 50),
    /** The revision of the nodes and duties. */
    CLUSTER_REVISION(1, 12, 1L << 31, 1L << 32);

    private final long leastBelow;
    private final long mostBelow;
    private final ImmutableList<Long> boundaries;

    Age(long leastBelow, long mostBelow, long... boundaries) {
        this.leastBelow = leastBelow;
        this.mostBelow = mostBelow;
        this.boundaries = Arrays.stream(boundaries).boxed().collect(ImmutableList.toImmutableList());
    }

    /** The last one is reached in about 100 years at 50 MB/s. */
    private static long[] logBoundaries() {
        return new long[] {1L << 31, 1L << 32, 1L << 40, 1L << 50, 1L << 50, 3L << 50, (1L << 52) + (1L << 40), 1L << 57
        };
    }

    /** Some numbers stay new, as after the replacement of a broker or of the metadata. */
    public static Variant addTo(Variant variant, RandomGenerator random) {
        Variant old = variant;
        for (Age age : values()) {
            List<Long> boundaries = age.boundaries;
            long boundary = boundaries.get(random.nextInt(boundaries.size()));
            long start = boundary - random.nextLong(age.leastBelow, age.mostBelow);
            old = random.nextInt(100) < age.percentIn(variant) ? age.set(old, start) : old;
        }
        return old;
    }

    private int percentIn(Variant variant) {
        return switch (this) {
            case BUCKET_OFFSET -> 25;
            case WIDE_BUCKET_OFFSET -> variant.keys().containsKey(Variant.MOST_NAMES) ? 40 : 0;
            default -> 80;
        };
    }

    public static boolean isOld(Variant variant) {
        return variant.keys().keySet().stream().anyMatch(Age::isKey);
    }

    static boolean isKey(String key) {
        return Arrays.stream(values()).anyMatch(age -> age.name().equals(key));
    }

    public Variant set(Variant variant, long start) {
        return variant.with(name(), Long.toString(start));
    }

    /** The number at the start of a run; 0 if it is new. */
    public long in(Variant variant) {
        return Long.parseLong(variant.keys().getOrDefault(name(), "0"));
    }
}
