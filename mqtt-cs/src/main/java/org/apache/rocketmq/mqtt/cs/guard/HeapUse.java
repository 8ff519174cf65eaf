// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import com.sun.management.GcInfo;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Measures the heap in use after each garbage collection, so that garbage does not count. Used by one thread. */
final class HeapUse {

    private final LongSupplier collections;
    private final LongSupplier used;
    private final long max;
    private long collectionsSeen;
    private long percent;

    static HeapUse ofThisProcess() {
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        List<String> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .map(MemoryPoolMXBean::getName)
                .toList();
        Runtime runtime = Runtime.getRuntime();
        return new HeapUse(
                () -> collectors.stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                        .sum(),
                () -> usedAfterLastCollection(collectors, pools),
                runtime.maxMemory());
    }

    /** The present use would be far too high: large messages fill a small heap with garbage in milliseconds. */
    private static long usedAfterLastCollection(List<GarbageCollectorMXBean> collectors, List<String> pools) {
        return collectors.stream()
                .flatMap(each -> Stream.ofNullable(
                        each instanceof com.sun.management.GarbageCollectorMXBean known ? known.getLastGcInfo() : null))
                .filter(collection ->
                        usedAfter(collection, pools) > 0) // the pauses of concurrent collectors have no figures
                .max(Comparator.comparingLong(GcInfo::getEndTime))
                .map(last -> usedAfter(last, pools))
                .orElseGet(() -> Runtime.getRuntime().totalMemory()
                        - Runtime.getRuntime().freeMemory());
    }

    private static long usedAfter(GcInfo collection, List<String> pools) {
        return pools.stream()
                .map(collection.getMemoryUsageAfterGc()::get)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }

    /** @param used bytes in use after the last collection */
    HeapUse(LongSupplier collections, LongSupplier used, long max) {
        this.collections = collections;
        this.used = used;
        this.max = max;
        this.collectionsSeen = collections.getAsLong();
    }

    /** Heap in use after the last garbage collection, in percent of the largest heap; 0 before the first. */
    long percentUsed() {
        long count = collections.getAsLong();
        if (count != collectionsSeen) {
            collectionsSeen = count;
            percent = used.getAsLong() * 100 / max;
        }
        return percent;
    }
}
