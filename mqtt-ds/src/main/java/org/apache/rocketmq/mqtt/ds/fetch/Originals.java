// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.format.GatewayStamp;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the message from which a consumer has made a copy. No state; any thread. */
record Originals(Cluster cluster, ParentTopics parents, String dispatchTopic) {

    private static final Logger LOG = LoggerFactory.getLogger(Originals.class);

    record Original(Broker broker, MessageExt message) {}

    /** Empty if it has expired, or its broker is away or keeps no index of keys. */
    CompletionStage<Optional<Original>> find(MessageExt copy, Broker first) {
        String key = GatewayStamp.keyOfOriginal(copy);
        CompletionStage<Optional<Original>> found = CompletableFuture.completedStage(Optional.empty());
        if (key == null) {
            return found;
        }
        List<Broker> brokers = Stream.concat(Stream.of(first), cluster.answering().stream())
                .distinct()
                .toList();
        for (String topic : topicsOf(copy)) {
            for (Broker broker : brokers) {
                found = found.thenCompose(known ->
                        known.isPresent() ? CompletableFuture.completedStage(known) : findAt(broker, topic, key));
            }
        }
        return found;
    }

    private CompletionStage<Optional<Original>> findAt(Broker broker, String topic, String key) {
        return broker.referenceReads()
                .run(() -> cluster.calls().keys().findAll(broker, topic, key))
                .thenApply(all -> all.stream()
                        .filter(each -> !MessageCodec.mayHaveCopiedOffsets(each))
                        .findFirst()
                        .map(each -> new Original(broker, each)))
                .exceptionally(fault -> {
                    throwUnlessRefused(topic, fault);
                    return Optional.empty();
                });
    }

    /** A topic that the gateway may not read must not block a light queue. */
    static void throwUnlessRefused(String topic, Throwable fault) {
        if (GatewayException.of(fault).category() == Category.RETRY && !BrokerCalls.isTopicMissing(fault)) {
            throw GatewayException.of(fault);
        }
        LOG.debug("topic={} is not searched for a displaced message: {}", topic, fault.toString());
    }

    /** The topics that may have the original, the most likely first. The copy can be in the namespace of another tenant. */
    List<String> topicsOf(MessageExt copy) {
        Set<String> queues = MessageCodec.queueNames(
                copy.getProperty(MessageProperties.DISPATCH_LIST), copy.getProperty(MessageProperties.IN_BUCKETS));
        Tenant tenant = queues.stream().findFirst().map(LmqNames::tenantOf).orElse(Tenant.DEFAULT);
        Stream<String> filters = queues.stream()
                .flatMap(name -> Stream.ofNullable(MessageCodec.queueName(name)))
                .flatMap(queue -> Stream.ofNullable(LmqNames.filterOf(queue)))
                .map(TopicFilter::value);
        Stream<String> topic = Stream.ofNullable(MessageCodec.topicProperty(copy))
                .filter(local -> Tenant.faultOfLocal(local) == null)
                .map(tenant::qualify);
        List<String> own = Stream.concat(topic, filters).map(parents::of).toList();
        List<String> all = new ArrayList<>(own);
        own.forEach(each -> all.add(parents.defaultBeside(each)));
        all.add(dispatchTopic);
        return Stream.concat(Stream.ofNullable(copy.getProperty(MessageConst.PROPERTY_RETRY_TOPIC)), all.stream())
                .distinct()
                .toList();
    }
}
