// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.LeadingSlash;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consume queues that have the messages of one first level, and their tails. The default topic belongs to them: it has
 * the messages from times when the parent topic was missing. For a filter such as {@code /#}, they are the queues of all
 * open topics of a namespace. Lives while it has replays.
 */
final class TopicHistory {
    private static final Logger LOG = LoggerFactory.getLogger(TopicHistory.class);
    private static final long REFRESH_MILLIS = 10_000;

    /** The first message creates the topic, and a broker that returns brings its queues. */
    private static final long WHILE_MISSING_MILLIS = 1_000;

    /** A broker that joins the cluster gets its topics only after the name server has listed it. */
    private static final long NEW_BROKER_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final String ALL = "*";

    private final ReplayContext context;
    private final String parent;

    /** Each list only grows: the name server forgets the queues of a broker that is down. */
    private final Map<Broker, List<QueueAddress>> queues = new LinkedHashMap<>();

    private final Map<Broker, LogTail> tails = new HashMap<>();
    private final Set<TopicReplay> replays = new LinkedHashSet<>();
    private final Set<Broker> knownBrokers = new HashSet<>();
    private Set<QueueAddress> listed = Set.of();
    private long refreshes;
    private long newBrokerUntilNanos;

    /** The RocketMQ topic that the replays of a filter read, or the name that stands for all. */
    static String parentOf(TopicFilter filter, ParentTopics parents) {
        return LeadingSlash.hasAnyFirstLevel(filter)
                ? Namespaces.topicIn(Tenant.of(filter), ALL)
                : parents.of(filter.value());
    }

    static boolean isAll(String parent) {
        return parent.endsWith(ALL);
    }

    TopicHistory(ReplayContext context, String parent) {
        this.context = context;
        this.parent = parent;
        this.newBrokerUntilNanos = context.cluster.host().nanos();
        knownBrokers.addAll(context.cluster.expected());
    }

    /** The replay begins when the queues are known anew. */
    void add(TopicReplay replay) {
        replays.add(replay);
        refresh();
    }

    /** @return whether that was the last one */
    boolean remove(TopicReplay replay) {
        replays.remove(replay);
        return replays.isEmpty();
    }

    private void refresh() {
        long refresh = ++refreshes;
        List<TopicReplay> waiting = List.copyOf(replays);
        CompletionStage<List<QueueAddress>> own = isAll(parent) ? readableInNamespace() : readable(parent);
        CompletionStage<?> _ = own.thenCombine(
                        readable(context.parents.defaultBeside(parent)),
                        (some, more) -> Stream.concat(some.stream(), more.stream())
                                .distinct()
                                .toList())
                .whenCompleteAsync(
                        (found, fault) -> {
                            if (fault == null) {
                                use(found);
                                waiting.forEach(replay -> replay.brokersKnown(queues.keySet()));
                            } else {
                                LOG.debug("topic={} its queues are not known: {}", parent, fault.toString());
                            }
                            boolean isKnown = fault == null
                                    && context.cluster.expected().stream().allMatch(Broker::isListed)
                                    && context.cluster.away().isEmpty()
                                    && found.stream()
                                            .anyMatch(each -> isAll(parent)
                                                    || each.topic().equals(parent));
                            refreshAfter(isKnown ? REFRESH_MILLIS : WHILE_MISSING_MILLIS, refresh);
                        },
                        context.thread);
    }

    /**
     * A new broker ends the wait early, because messages go there within seconds.
     * See {@code SpreadTest#aReplayReadsANewBrokerPromptly}.
     */
    private void refreshAfter(long millis, long lastRefresh) {
        context.after(WHILE_MISSING_MILLIS, () -> {
            if (lastRefresh != refreshes || replays.isEmpty()) {
                return;
            }
            if (checkForNewBroker() || millis <= WHILE_MISSING_MILLIS) {
                refresh();
            } else {
                refreshAfter(millis - WHILE_MISSING_MILLIS, lastRefresh);
            }
        });
    }

    /** Returns whether a broker has joined the cluster recently. */
    private boolean checkForNewBroker() {
        long now = context.cluster.host().nanos();
        if (knownBrokers.addAll(context.cluster.expected())) {
            newBrokerUntilNanos = now + NEW_BROKER_NANOS;
        }
        return now - newBrokerUntilNanos < 0;
    }

    /** The pulls of a compaction topic show no positions in the commit log. */
    private CompletionStage<List<QueueAddress>> readableInNamespace() {
        Tenant tenant = context.parents.tenantOf(parent);
        return context.cluster.openTopics().list().thenCompose(open -> {
            List<CompletionStage<List<QueueAddress>>> found = open.stream()
                    .filter(topic -> context.parents.isOpen(topic)
                            && context.parents.tenantOf(topic).equals(tenant))
                    .sorted()
                    .map(this::readable)
                    .toList();
            return Stages.results(found)
                    .thenApply(lists -> lists.stream()
                            .flatMap(List::stream)
                            .filter(queue -> !context.cluster.routes().isCompacted(queue.topic()))
                            .toList());
        });
    }

    private CompletionStage<List<QueueAddress>> readable(String topic) {
        return context.cluster
                .openTopics()
                .queues(topic)
                .thenApply(found -> found.map(TopicQueues::readable).orElse(List.of()));
    }

    private void use(List<QueueAddress> found) {
        boolean isChanged = !listed.containsAll(found);
        listed = Ordered.copyOf(found);
        for (QueueAddress queue : found) {
            List<QueueAddress> atBroker = queues.computeIfAbsent(queue.broker(), first -> new ArrayList<>());
            if (!atBroker.contains(queue)) {
                atBroker.add(queue);
            }
        }
        if (isChanged) {
            tails.values().forEach(LogTail::wake);
        }
    }

    List<QueueAddress> queuesAt(Broker broker) {
        return queues.getOrDefault(broker, List.of());
    }

    boolean isListed(QueueAddress queue) {
        return listed.contains(queue);
    }

    /** @param from where a new tail starts */
    LogTail join(Broker broker, long from, BrokerReplay reader) {
        LogTail tail = tails.computeIfAbsent(broker, first -> new LogTail(context, this, broker, from));
        tail.add(reader);
        return tail;
    }

    void leave(Broker broker, LogTail tail, BrokerReplay reader) {
        tail.remove(reader);
        if (tail.isUnused()) {
            tails.remove(broker, tail);
        }
    }
}
