// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.jspecify.annotations.Nullable;

/** The topics that subscriptions on any node may match, and their start points. Owned by the scheduler's thread. */
public final class SubscribedTopics {

    private final String handler;
    private final Cluster cluster;
    private final AgreedStartPoints starts;
    private final Executor owner;
    private final Map<String, Entry> entries = new HashMap<>();
    private boolean started; // before, all subscriptions are those of an earlier run or of other nodes

    private static final class Entry {
        final boolean resumed;
        final @Nullable StartPoint since;

        @Nullable
        CompletableFuture<TopicStart> start; // null: not requested yet, or the request failed

        Entry(boolean resumed, @Nullable StartPoint since) {
            this.since = since;
            this.resumed = resumed;
        }
    }

    /** @param handler names the start points */
    public SubscribedTopics(String handler, Cluster cluster, AgreedStartPoints starts, Executor owner) {
        this.handler = handler;
        this.cluster = cluster;
        this.starts = starts;
        this.owner = owner;
    }

    public void started() {
        started = true;
    }

    /** @param since where to start if subscribers may have waited for the topic; otherwise null */
    public void add(String topic, @Nullable StartPoint since) {
        entries.put(topic, new Entry(!started, since));
    }

    public void remove(String topic) {
        entries.remove(topic);
    }

    public boolean has(String topic) {
        return entries.containsKey(topic);
    }

    public List<String> topics() {
        return List.copyOf(entries.keySet());
    }

    /** Uses a start point that was loaded with the shard. Only the shard's reader can delete it. */
    public void loaded(String topic, StartPoint from) {
        Entry entry = entries.get(topic);
        if (entry != null && entry.start == null) {
            entry.start = CompletableFuture.completedFuture(startOf(entry, from));
        }
    }

    /** Where reading a subscribed topic starts, agreed with the other nodes. Completes on the scheduler's thread. */
    public CompletionStage<TopicStart> start(String topic) {
        Entry entry = entries.get(topic);
        if (entry == null) {
            return CompletableFuture.failedStage(
                    new GatewayException(Category.RETRY, "topic " + topic + ": no subscription left"));
        }
        if (entry.start != null) {
            return entry.start;
        }
        CompletableFuture<TopicStart> start = new CompletableFuture<>();
        entry.start = start;
        CompletionStage<StartPoint> proposal = entry.since != null
                ? CompletableFuture.completedStage(entry.since)
                : entry.resumed
                        ? cluster.commitLogs().marksOfLastRun()
                        : cluster.commitLogs().refreshAll();
        proposal.thenCompose(marks -> starts.agree(handler, topic, marks))
                .whenCompleteAsync(
                        (from, fault) -> {
                            if (fault == null) {
                                start.complete(startOf(entry, from));
                            } else {
                                entry.start = null;
                                start.completeExceptionally(fault);
                            }
                        },
                        owner);
        return start;
    }

    /** Completes when the metadata has a start point for each topic that subscribers may have waited for. */
    public CompletionStage<Void> storeLateStarts() {
        return Stages.all(entries.entrySet().stream()
                .filter(each -> each.getValue().since != null)
                .map(each -> start(each.getKey()))
                .toList());
    }

    private TopicStart startOf(Entry entry, StartPoint from) {
        return new TopicStart(from, entry.resumed && cluster.commitLogs().hadEarlierRun());
    }
}
