// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;

/**
 * The gateways that do not read buckets, or not the wide ones of a broker. Each has a bookmark with its run, which it can
 * only set while these are unused.
 * Thread-safe.
 */
final class BucketReaders {

    private final Bookmarks bookmarks;
    private final String use;
    private final String prefix;
    private final String own;
    private final RouteCopy runs;

    private volatile long listedRun = RouteCopy.NO_RUN;

    /** @param use the bookmark that announces the use of the buckets */
    BucketReaders(Bookmarks bookmarks, String use, String node, RouteCopy runs) {
        this.bookmarks = bookmarks;
        this.use = use;
        this.prefix = use + "/not-by/";
        this.own = prefix + node;
        this.runs = runs;
    }

    /** Whether a sender would wait for this gateway. */
    boolean isListed() {
        return listedRun != RouteCopy.NO_RUN && runs.hasAllFilters() && runs.run() == listedRun;
    }

    /** Lists the present run of this gateway, unless buckets are used by now. */
    CompletionStage<?> enter(Map<String, Long> loaded) {
        long run = runs.run();
        if (run == listedRun || run == RouteCopy.NO_RUN) {
            return CompletableFuture.completedStage(null);
        }
        return bookmarks.saveIf(Map.of(use, BucketUse.NONE), Map.of(own, run)).thenCompose(isUnused -> {
            listedRun = isUnused ? run : RouteCopy.NO_RUN;
            return removeEnded(loaded);
        });
    }

    /** For a gateway that reads buckets. Returns whether all others do, or have lost their lease. */
    CompletionStage<Boolean> leave(Map<String, Long> loaded) {
        listedRun = RouteCopy.NO_RUN; // it enters again if the announcement is withdrawn
        Long run = loaded.get(own);
        return run == null ? removeEnded(loaded) : remove(own, run).thenCompose(removed -> removeEnded(loaded));
    }

    private CompletionStage<Boolean> removeEnded(Map<String, Long> loaded) {
        CompletionStage<Boolean> all = CompletableFuture.completedStage(true);
        for (Map.Entry<String, Long> listed : new TreeMap<>(loaded).entrySet()) {
            String name = listed.getKey();
            if (name.startsWith(prefix) && !name.equals(own)) {
                all = runs.hasEnded(name.substring(prefix.length()), listed.getValue())
                        .thenCompose(hasEnded ->
                                hasEnded ? remove(name, listed.getValue()) : CompletableFuture.completedStage(false))
                        .thenCombine(all, Boolean::logicalAnd);
            }
        }
        return all;
    }

    private CompletionStage<Boolean> remove(String name, long run) {
        return bookmarks.saveIf(Map.of(name, run), Map.of(name, BucketUse.NONE));
    }
}
