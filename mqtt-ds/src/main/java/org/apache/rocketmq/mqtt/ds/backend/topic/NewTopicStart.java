// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one start point of all subscribed first levels that have no topic: their topics did not exist at these log
 * positions. It is stored, since a topic may appear while no gateway runs. It moves on, so that an old topic that comes
 * into view does not repeat its history. Owned by the scheduler's thread.
 */
public final class NewTopicStart {

    private static final Logger LOG = LoggerFactory.getLogger(NewTopicStart.class);
    private static final String PREFIX = "feed/new/";

    /** Brokers register all their topics at least once a minute. */
    static final long STEP_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Bookmarks bookmarks;
    private final Executor owner;
    private StartPoint current = StartPoint.EARLIEST;
    private @Nullable StartPoint next;
    private long nextSinceNanos;

    public NewTopicStart(Bookmarks bookmarks, Executor owner) {
        this.bookmarks = bookmarks;
        this.owner = owner;
    }

    public StartPoint get() {
        return current;
    }

    /** @param first used if none is stored */
    public CompletionStage<Void> load(StartPoint first) {
        return bookmarks
                .load(PREFIX)
                .thenComposeAsync(
                        stored -> {
                            Map<String, Long> marks = new HashMap<>();
                            stored.forEach((name, mark) -> marks.put(name.substring(PREFIX.length()), mark));
                            current = new StartPoint(marks);
                            return marks.isEmpty() ? save(first) : CompletableFuture.completedStage(null);
                        },
                        owner);
    }

    /**
     * To be called after each list of the topics of all brokers.
     *
     * @param storeStarts gives the subscribed topics in the list their own start points
     */
    public void onListed(StartPoint now, long nowNanos, Supplier<CompletionStage<Void>> storeStarts) {
        StartPoint due = next;
        if (due != null && nowNanos - nextSinceNanos < STEP_NANOS) {
            return;
        }
        next = now;
        nextSinceNanos = nowNanos;
        if (due != null && !due.equals(current)) {
            storeStarts.get().thenCompose(stored -> save(due)).exceptionally(fault -> {
                LOG.debug("the start point of new topics stays: {}", fault.toString());
                return null;
            });
        }
    }

    /** The list may lack the topics of a broker that is away. */
    public void onIncompleteList() {
        next = null;
    }

    private CompletionStage<Void> save(StartPoint point) {
        Map<String, Long> entries = new HashMap<>();
        point.marks().forEach((broker, mark) -> entries.put(PREFIX + broker, mark));
        return bookmarks.saveIf(Map.of(), entries).thenAcceptAsync(saved -> current = point, owner);
    }
}
