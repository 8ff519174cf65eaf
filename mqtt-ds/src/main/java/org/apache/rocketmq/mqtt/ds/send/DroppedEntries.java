// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Stored;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the light queues that lack a message which a {@link DuplicateCheck} has found. A broker that cannot open the file
 * of a queue drops the entry after 30 s, and then indexes the message's key. No reader sees a message that has reached
 * the own queues of its filters behind the boundary of a broker. No state; any thread.
 */
record DroppedEntries(BrokerCalls calls) {

    private static final Logger LOG = LoggerFactory.getLogger(DroppedEntries.class);

    /** Without the master, the key at a slave counts: a slave has its own files, and may refuse pulls. */
    private static boolean arePossible(Stored message) {
        Broker broker = message.broker();
        return message.wasFound() && (broker.mayGetBoundary() || broker.boundary() != null || mayLackFiles(broker));
    }

    private static boolean mayLackFiles(Broker broker) {
        return broker.opensFilesForLightQueues() && broker.answers();
    }

    /**
     * The key to search for before a message is sent again; null if there is no search. One of QoS 1 does not wait for a
     * broker that is away. It waits for the index of one that has stored it: subscribers would get it twice.
     */
    static @Nullable String keyToFind(Outgoing message) {
        Broker broker = message.unindexedAt;
        return message.key == null && broker != null && broker.answers()
                ? message.properties.get(MessageProperties.UNIQUE_KEY)
                : message.key;
    }

    /** The names of the queues, also of those whose entries belong in a bucket. */
    CompletionStage<Set<String>> queuesWithout(Stored message) {
        if (!arePossible(message)) {
            return CompletableFuture.completedStage(Set.of());
        }
        return calls.withKnownBoundary(message.broker(), CompletableFuture.completedStage(message))
                .thenCompose(this::read);
    }

    private CompletionStage<Set<String>> read(Stored message) {
        Broker broker = message.broker();
        if (broker.boundary() == null && !mayLackFiles(broker)) {
            return CompletableFuture.completedStage(Set.of());
        }
        return message.read(calls)
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedStage(Set.<String>of())
                        : queuesWithout(broker, found.get()))
                .exceptionally(fault -> {
                    if (GatewayException.of(fault).category() == Category.RETRY) {
                        throw GatewayException.of(fault);
                    }
                    LOG.debug("broker={} may not be read, so its index of keys counts: {}", broker, fault.toString());
                    return Set.of();
                });
    }

    private CompletionStage<Set<String>> queuesWithout(Broker broker, MessageExt message) {
        if (broker.boundary() != null) {
            return CompletableFuture.completedStage(
                    broker.countsEntriesOf(message) ? Set.of() : MessageCodec.queueNames(message));
        }
        String list = message.getProperty(MessageProperties.DISPATCH_LIST);
        List<String> named = list == null ? List.of() : List.of(list.split(",", -1));
        Set<String> lacking = ConcurrentHashMap.newKeySet();
        return Stages.all(named.stream()
                        .filter(name -> !LmqNames.isOfNode(name))
                        .map(name -> has(QueueAddress.ofLightQueue(broker, name), message)
                                .thenApply(isThere -> isThere || lacking.add(name)))
                        .toList())
                .thenApply(asked -> MessageCodec.queueNames(message).stream()
                        .filter(name -> lacking.contains(named.contains(name) ? name : LmqNames.bucketOf(name)))
                        .collect(Collectors.toSet()));
    }

    /** An entry is at the offset that the broker has assigned, unless it has dropped earlier ones. */
    private CompletionStage<Boolean> has(QueueAddress queue, MessageExt message) {
        long assigned = Math.max(0, MessageCodec.offsetIn(message, queue.topic()));
        long position = queue.broker().positionOf(message.getCommitLogOffset());
        return isAt(queue, assigned, message)
                .thenCompose(isThere -> isThere
                        ? CompletableFuture.completedStage(true)
                        : new QueueOffsetSearch(calls, queue, position)
                                .run()
                                .thenCompose(found -> isAt(queue, found.offset(), message)));
    }

    private CompletionStage<Boolean> isAt(QueueAddress queue, long offset, MessageExt message) {
        return calls.pullFromMaster(queue, PullFilter.ALL, offset, 1)
                .thenApply(pulled -> pulled.messages().stream()
                        .anyMatch(entry -> entry.getCommitLogOffset() == message.getCommitLogOffset()));
    }
}
