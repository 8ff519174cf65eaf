// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.SendResult;
import org.apache.rocketmq.mqtt.ds.format.ClientLabels;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts message properties to topics and refusals. Messages to a compaction topic get the MQTT topic as their key, and
 * others their client ID as {@link ClientIdUse} says. Those of QoS 0 leave out the light queues that a broker cannot
 * create, for half a minute. Others must not be acknowledged without them. Any thread. At most {@value #MOST_REFUSED}
 * queues.
 */
final class PropertyRules {

    private static final Logger LOG = LoggerFactory.getLogger(PropertyRules.class);
    private static final int MOST_REFUSED = 100_000;
    private static final long REFUSED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Predicate<String> compacted;
    private final Predicate<String> hasKnownType;
    private final Function<QueueAddress, CompletionStage<Boolean>> exists;
    private final LongSupplier nanoClock;
    private final LogThrottle throttle;
    private final Meters.Counter leftOut;
    private final Set<String> compactionTopics = ConcurrentHashMap.newKeySet();
    private final Map<QueueAddress, Long> refusedQueues = new ConcurrentHashMap<>(); // to the time of the refusal

    /**
     * @param compacted whether a topic is known to be a compaction topic
     * @param hasKnownType whether that is certain
     * @param exists asks a broker for a queue without creating it
     */
    PropertyRules(
            Predicate<String> compacted,
            Predicate<String> hasKnownType,
            Function<QueueAddress, CompletionStage<Boolean>> exists,
            LongSupplier nanoClock,
            Meters meters) {
        this.compacted = compacted;
        this.hasKnownType = hasKnownType;
        this.exists = exists;
        this.nanoClock = nanoClock;
        this.throttle = new LogThrottle(nanoClock);
        this.leftOut = meters.discard("light_queue_quota");
    }

    /** The properties that the broker accepts, as far as is known. */
    Map<String, String> apply(SenderKey sender, Broker broker, Outgoing message) {
        Map<String, String> properties = message.properties;
        boolean needsKey = isCompacted(sender.parent());
        if (!needsKey && refusedQueues.isEmpty() && sender.use().equals(ClientIdUse.NONE)) {
            return properties; // the usual case
        }
        Map<String, String> accepted = new LinkedHashMap<>(properties);
        if (needsKey) {
            String topic = properties.get(MessageProperties.TOPIC); // null if it is too long: then it is in the body
            accepted.put(
                    MessageConst.PROPERTY_KEYS,
                    topic == null ? LmqNames.sha256(Tenant.local(sender.topic().value())) : topic);
        } else {
            addClientId(sender, accepted);
        }
        if (refusedQueues.isEmpty()) {
            return accepted;
        }
        List<String> named = queuesOf(properties);
        List<String> created = named.stream()
                .filter(queue -> !(message.isAtMostOnce && isRefused(broker, queue)))
                .toList();
        if (created.isEmpty()) {
            accepted.remove(MessageProperties.DISPATCH_LIST);
        } else if (created.size() < named.size()) {
            accepted.put(MessageProperties.DISPATCH_LIST, String.join(",", created));
        }
        return accepted;
    }

    /** The client that chooses the queue; null if the MQTT topic does. Brokers compact each queue by itself. */
    @Nullable
    ClientId messageGroupOf(SenderKey sender) {
        return sender.use().choosesQueue() && !isCompacted(sender.parent()) ? sender.publisher() : null;
    }

    private boolean isCompacted(String parent) {
        return compactionTopics.contains(parent) || compacted.test(parent);
    }

    /** An unknown compaction topic would accept the key, and then keep only the last message of each client. */
    private void addClientId(SenderKey sender, Map<String, String> properties) {
        ClientId client = sender.publisher();
        if (client != null && sender.use().choosesQueue()) {
            ClientLabels.putMessageGroup(Tenant.local(client), properties);
        }
        if (client == null || !sender.use().isKey()) {
            return;
        }
        if (hasKnownType.test(sender.parent())) {
            ClientLabels.addKey(Tenant.local(client), properties);
        } else if (throttle.isDue(ClientIdUse.class)) {
            LOG.warn(
                    "topic={} may be a compaction topic, so its messages do not get the client ID as key (expected: a"
                            + " broker that tells the gateway's user the configuration of the topic)",
                    sender.parent());
        }
    }

    /** Counts the queues that {@link #apply} left out of a stored message. */
    void stored(Map<String, String> wanted, Map<String, String> accepted) {
        if (!Objects.equals(
                wanted.get(MessageProperties.DISPATCH_LIST), accepted.get(MessageProperties.DISPATCH_LIST))) {
            leftOut.add(queuesOf(wanted).size() - queuesOf(accepted).size());
        }
    }

    /** Learns from a refusal. Completes when {@link #apply} respects it. */
    CompletionStage<Void> learn(SendResult refusal, String parent, Broker broker, Outgoing message) {
        if (refusal == SendResult.KEY_IS_MISSING) {
            if (compactionTopics.add(parent)) {
                LOG.info("topic={} is a compaction topic: it keeps the latest message of each MQTT topic", parent);
            }
            return CompletableFuture.completedStage(null);
        }
        if (throttle.isDue(broker)) {
            LOG.error(
                    "broker={} cannot create further light queues (expected: maxLmqConsumeQueueNum above their"
                            + " number). Messages that need one go to other brokers, or are refused",
                    broker);
        }
        if (!message.isAtMostOnce) {
            return CompletableFuture.completedStage(null);
        }
        return Stages.all(queuesOf(message.properties).stream()
                .map(queue -> new QueueAddress(broker, queue, 0))
                .map(queue -> exists.apply(queue).thenAccept(found -> {
                    if (!found) {
                        refused(queue);
                    }
                }))
                .toList());
    }

    private void refused(QueueAddress queue) {
        if (refusedQueues.size() >= MOST_REFUSED) {
            refusedQueues.clear();
        }
        refusedQueues.put(queue, nanoClock.getAsLong());
    }

    private boolean isRefused(Broker broker, String name) {
        QueueAddress queue = new QueueAddress(broker, name, 0);
        Long since = refusedQueues.get(queue);
        if (since == null) {
            return false;
        }
        return nanoClock.getAsLong() - since < REFUSED_NANOS || !refusedQueues.remove(queue, since);
    }

    private static List<String> queuesOf(Map<String, String> properties) {
        String names = properties.get(MessageProperties.DISPATCH_LIST);
        return names == null ? List.of() : Arrays.asList(names.split(",", -1));
    }
}
