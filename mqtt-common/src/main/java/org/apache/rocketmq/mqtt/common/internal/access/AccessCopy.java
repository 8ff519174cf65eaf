// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/** All rows of one kind in memory, for the kinds that have few and are needed without waiting. Safe for any thread. */
public final class AccessCopy implements AccessFeed.Follower {
    /** The limits of a kind, beyond which {@link #write} refuses to let it grow. */
    private static final int MAX_ROWS = 100_000;

    private static final long MAX_CHARACTERS = 16L << 20;

    private final AccessFeed feed;
    private final String kind;
    private final Consumer<SortedMap<String, Row>> onChange;
    private volatile SortedMap<String, Row> rows = Collections.emptySortedMap();

    private AccessCopy(AccessFeed feed, String kind, Consumer<SortedMap<String, Row>> onChange) {
        this.feed = feed;
        this.kind = kind;
        this.onChange = onChange;
    }

    /** @param onChange gets all rows, possibly before this call returns. While it throws, the gateway is not ready */
    public static AccessCopy of(AccessFeed feed, String kind, Consumer<SortedMap<String, Row>> onChange) {
        AccessCopy copy = new AccessCopy(feed, kind, onChange);
        feed.follow(kind, copy);
        return copy;
    }

    /** By name; immutable. They may grant access only while {@link AccessFeed#isCurrent}. */
    public SortedMap<String, Row> rows() {
        return rows;
    }

    /** Like {@link AccessStore#write}, and completes when this copy is up to date. */
    public CompletionStage<Boolean> write(List<Edit> edits) {
        if (wouldExceedLimits(edits)) {
            return Stages.failed(
                    Category.REFUSED,
                    kind + ": too many (expected: at most " + MAX_ROWS + " with " + MAX_CHARACTERS
                            + " characters in all)");
        }
        return feed.store()
                .write(kind, edits)
                .thenCompose(isDone -> feed.catchUp().thenApply(done -> isDone));
    }

    private boolean wouldExceedLimits(List<Edit> edits) {
        SortedMap<String, Row> now = rows;
        long moreRows = 0;
        long moreText = 0;
        for (Edit edit : edits) {
            Row old = now.get(edit.name());
            String value = edit.value();
            moreRows += (value == null ? 0 : 1) - (old == null ? 0 : 1);
            moreText += (value == null ? 0 : value.length())
                    - (old == null ? 0 : old.value().length());
        }
        long text = now.values().stream().mapToLong(row -> row.value().length()).sum();
        return moreText > 0 && (now.size() + moreRows > MAX_ROWS || text + moreText > MAX_CHARACTERS);
    }

    @Override
    public CompletionStage<Void> reload() {
        return feed.store()
                .listAll(kind, "", new ArrayList<>())
                .thenAcceptAsync(all -> use(with(new TreeMap<>(), all)), feed.thread());
    }

    @Override
    public CompletionStage<Void> apply(AccessStore.Write write) {
        List<String> names =
                Stream.concat(write.added().stream(), write.changed().stream()).toList();
        return feed.store()
                .find(kind, names)
                .thenAcceptAsync(
                        found -> {
                            NavigableMap<String, Row> next = new TreeMap<>(rows);
                            names.forEach(next::remove);
                            use(with(next, found));
                        },
                        feed.thread());
    }

    private static SortedMap<String, Row> with(SortedMap<String, Row> rows, List<Row> added) {
        added.forEach(row -> rows.put(row.name(), row));
        return rows;
    }

    private void use(SortedMap<String, Row> next) {
        if (!next.equals(rows)) {
            SortedMap<String, Row> fixed = Collections.unmodifiableSortedMap(next);
            onChange.accept(fixed);
            rows = fixed;
        }
    }
}
