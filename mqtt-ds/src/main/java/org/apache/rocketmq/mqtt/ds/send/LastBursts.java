// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.OnceKeys;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the bursts that ended gateways have stored just before a log generation began. One request runs at a time and
 * owns the state.
 */
final class LastBursts {
    private static final Logger LOG = LoggerFactory.getLogger(LastBursts.class);

    /** Of each consume queue. Far more than are stored between a message and its reference. */
    private static final int MOST_MESSAGES = 2_048;

    private static final int MOST_PER_PULL = 32;

    private final Cluster cluster;
    private final Broker broker;
    private final long end;
    private final long longestBurstMillis;
    private final Set<String> livingWriters;
    private final List<Part> found = new ArrayList<>();
    private final Set<String> keysOfEntries = new HashSet<>();
    private long latestMillis;

    /** A message of QoS 1 or 2 in a burst. */
    record Part(
            String burst,
            int index,
            String uniqueKey,
            TopicName topic,
            Qos qos,
            Reference.Target target,
            long storedAtMillis) {}

    /** @param end the log position at which the next generation begins */
    LastBursts(Cluster cluster, Broker broker, long end, Duration longestBurst, Set<String> livingWriters) {
        this.cluster = cluster;
        this.broker = broker;
        this.end = end;
        this.longestBurstMillis = longestBurst.toMillis();
        this.livingWriters = livingWriters;
    }

    /** The bursts by their ids, in the order of the log. */
    CompletionStage<Map<String, List<Part>>> find(ParentTopics parents, Function<TopicName, String> topicOfCopies) {
        return cluster.routes()
                .topics()
                .thenCompose(topics -> Stages.inTurn(
                        topics.stream().filter(parents::isOpen).sorted().toList(),
                        topic -> searchTopic(cluster.openTopics().queues(topic), this::note)))
                .thenCompose(searched -> Stages.inTurn(
                        found.stream()
                                .filter(each -> each.qos == Qos.EXACTLY_ONCE && isRecent(each.storedAtMillis))
                                .map(each -> topicOfCopies.apply(each.topic))
                                .distinct()
                                .toList(),
                        topic -> searchTopic(cluster.routes().queues(topic), this::noteEntry)))
                .thenApply(done -> found.stream()
                        .filter(each -> isRecent(each.storedAtMillis))
                        .sorted(Comparator.comparingLong(each -> each.target.logOffset()))
                        .collect(Collectors.groupingBy(Part::burst, LinkedHashMap::new, Collectors.toList())));
    }

    /**
     * Whether the log has kept another entry for a message that {@link #find} has returned. If a publisher leaves between the
     * two steps of a burst, no reference is ever stored, and its next gateway stores a copy.
     */
    boolean hasEntry(Part part) {
        return part.qos == Qos.EXACTLY_ONCE && keysOfEntries.contains(part.uniqueKey);
    }

    private boolean isRecent(long storedAtMillis) {
        return storedAtMillis >= latestMillis - longestBurstMillis;
    }

    private CompletionStage<Void> searchTopic(
            CompletionStage<Optional<TopicQueues>> topic, Consumer<MessageExt> reader) {
        return topic.thenCompose(route -> Stages.inTurn(
                route.stream()
                        .flatMap(queues -> queues.readable().stream())
                        .filter(queue -> queue.broker().equals(broker))
                        .toList(),
                queue -> searchQueue(queue, reader)));
    }

    private CompletionStage<Void> searchQueue(QueueAddress queue, Consumer<MessageExt> reader) {
        return new QueueOffsetSearch(cluster.calls(), queue, end)
                .run()
                .thenCompose(cut -> readBack(queue, Math.max(0, cut.offset() - MOST_MESSAGES), cut.offset(), 1, reader))
                .exceptionally(fault -> {
                    if (GatewayException.of(fault).category() == GatewayException.Category.RETRY
                            && !BrokerCalls.isTopicMissing(fault)) {
                        throw GatewayException.of(fault);
                    }
                    LOG.debug("queue={} is not the gateway's to read: {}", queue, fault.toString());
                    return null;
                });
    }

    private CompletionStage<Void> readBack(
            QueueAddress queue, long lowest, long to, int count, Consumer<MessageExt> reader) {
        long from = Math.max(lowest, to - count);
        return from == to
                ? CompletableFuture.completedStage(null)
                : read(queue, from, to, reader)
                        .thenCompose(goesOn -> readBack(queue, goesOn ? lowest : from, from, MOST_PER_PULL, reader));
    }

    /** Returns whether earlier messages may belong to such bursts, too. */
    private CompletionStage<Boolean> read(QueueAddress queue, long from, long to, Consumer<MessageExt> reader) {
        return cluster.calls()
                .pullFromMaster(queue, PullFilter.ALL, from, (int) (to - from))
                .thenCompose(pulled -> {
                    List<MessageExt> messages = List.copyOf(pulled.messages());
                    messages.forEach(reader);
                    boolean goesOn = !messages.isEmpty()
                            && isRecent(messages.get(0).getStoreTimestamp())
                            && (isOfFormerMaster(messages.get(0)) || broker.hadSlave());
                    return pulled.next() > from && pulled.next() < to
                            ? read(queue, pulled.next(), to, reader).thenApply(rest -> goesOn)
                            : CompletableFuture.completedStage(goesOn);
                });
    }

    private boolean isOfFormerMaster(MessageExt stored) {
        return broker.hasController()
                || !stored.getStoreHost().equals(cluster.calls().resolvedMaster(broker));
    }

    /**
     * Whether a message without a reference gets one. If its master has only restarted, the reference was never stored,
     * and the message has got a copy or was sent again. A reference would repeat it.
     *
     * <p>But with a slave, a failover can look like a restart. Master A stores a burst and its reference, slave B takes
     * over without the reference, and A takes over again with the log of B, perhaps before any gateway has seen B. See
     * {@code BrokerFailuresTest#aBurstArrivesIfItsGatewayEndsAndItsFormerMasterReturnsWithoutItsReference}.
     *
     * <p>In that doubt, QoS 1 is restored. QoS 2 is restored only if {@link #hasEntry} would find its copy, which it
     * does not at another broker [MQTT-4.3.3-2]. See
     * {@code BrokerFailuresTest#aBurstThatWasCopiedToAnotherBrokerIsNotRestoredAfterARestart_MQTT_4_3_3_2}.
     */
    private boolean isToRestore(MessageExt stored, Qos qos) {
        if (qos == Qos.AT_MOST_ONCE) {
            return false; // [MQTT-4.3.1-1]
        }
        return isOfFormerMaster(stored)
                || (broker.hadSlave()
                        && (qos == Qos.AT_LEAST_ONCE || cluster.allBrokers().size() == 1));
    }

    private void noteEntry(MessageExt stored) {
        OnceKeys once = OnceKeys.of(stored);
        if (once != null) {
            keysOfEntries.addAll(once.keys());
        }
    }

    private void note(MessageExt stored) {
        latestMillis = Math.max(latestMillis, stored.getStoreTimestamp());
        String burst = Reference.idIn(stored);
        if (burst == null || MessageCodec.isCopy(stored) || BurstIds.isOfAny(burst, livingWriters)) {
            return;
        }
        Message message = MessageCodec.decode(stored);
        String key = MessageCodec.uniqueKey(stored);
        if (message != null && key != null && isToRestore(stored, message.qos())) {
            Reference.Target target = new Reference.Target(
                    stored.getTopic(),
                    stored.getQueueId(),
                    stored.getQueueOffset(),
                    stored.getCommitLogOffset(),
                    message.weight());
            found.add(new Part(
                    burst,
                    Reference.indexIn(stored),
                    key,
                    message.topic(),
                    message.qos(),
                    target,
                    stored.getStoreTimestamp()));
        }
    }
}
