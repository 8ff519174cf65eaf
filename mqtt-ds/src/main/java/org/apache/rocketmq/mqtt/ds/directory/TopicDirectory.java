// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the RocketMQ queues that store the messages of a parent topic. A missing topic is created; if that is not
 * allowed, its messages go to the default topic. Thread-safe.
 */
public final class TopicDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(TopicDirectory.class);

    /** Topics that all gateways may create. Devices choose the names, and each topic costs resources on brokers. */
    static final int MAX_CREATED = 1_000;

    /** Limit of the missing topics that are remembered. Beyond it they are forgotten and looked up again. */
    private static final int MAX_MISSING = 100_000;

    /** A topic that only some brokers have is looked up so often again, with pauses, before it is used. */
    private static final int LOOKUPS_OF_NEW_TOPIC = 5;

    private static final long LOOKUP_PAUSE_MILLIS = 200;

    private final Cluster cluster;
    private final boolean autoCreate;
    private final int queuesOfNewTopic;
    private final String defaultTopic;
    private final Set<String> ownTopics;
    private final Meters.Counter refused;
    private final AtomicBoolean warned = new AtomicBoolean();
    private volatile boolean limitReached; // until the next refresh
    private final Map<String, CompletableFuture<TopicQueues>> topics = new ConcurrentHashMap<>();
    private final Set<String> missing = ConcurrentHashMap.newKeySet(); // stored in the default topic instead
    private final Set<String> rechecked = ConcurrentHashMap.newKeySet(); // with a look-up in progress

    /** @param ownTopics those that the gateway requires, with the default topic; created regardless of the limit */
    public TopicDirectory(
            Cluster cluster,
            boolean autoCreate,
            int queuesOfNewTopic,
            String defaultTopic,
            Set<String> ownTopics,
            Meters meters) {
        this.cluster = cluster;
        this.autoCreate = autoCreate;
        this.queuesOfNewTopic = queuesOfNewTopic;
        this.defaultTopic = defaultTopic;
        this.ownTopics = ownTopics;
        this.refused = meters.counter("mqtt_topics_refused");
        meters.gauge("mqtt_topics_missing", missing::size);
    }

    /** Whether the topic does not exist, so that the default topic stores its messages. */
    public boolean isMissing(String topic) {
        return missing.contains(topic);
    }

    /** See {@code TopicRoutes.hasLightQueues}. */
    public boolean hasLightQueues(String topic) {
        return cluster.routes().hasLightQueues(storedIn(topic));
    }

    /** See {@code TopicRoutes.isCompacted}. */
    public boolean isCompacted(String topic) {
        return cluster.routes().isCompacted(storedIn(topic));
    }

    /** See {@code TopicRoutes.takesBatches}. */
    public boolean takesBatches(String topic) {
        return cluster.routes().takesBatches(storedIn(topic));
    }

    /** Whether an operator has taken the write permission from a broker. The gateway's own topics show that. */
    public boolean isReadOnly(Broker broker) {
        List<TopicQueues> there = ownTopics.stream()
                .map(this::known)
                .filter(queues -> queues != null && queues.usedAt(broker, 0) != null)
                .toList();
        return !there.isEmpty() && there.stream().allMatch(queues -> queues.queueAt(broker, 0) == null);
    }

    /** The brokers that store new messages, and so get new topics. */
    public List<Broker> writableBrokers() {
        return cluster.masters().stream().filter(broker -> !isReadOnly(broker)).toList();
    }

    private String storedIn(String topic) {
        return missing.contains(topic) ? defaultTopic : topic;
    }

    /** The queues for a parent topic if they are already known; null otherwise. */
    public @Nullable TopicQueues known(String topic) {
        CompletableFuture<TopicQueues> entry = topics.get(storedIn(topic));
        return entry == null || !entry.isDone() || entry.isCompletedExceptionally() ? null : entry.join();
    }

    /**
     * The queues for a parent topic, which is created if it is missing and that is allowed. For the gateway's own
     * topics, fails with REFUSED if it is not allowed; the next call tries again.
     */
    public CompletionStage<TopicQueues> resolve(String parent) {
        String topic = storedIn(parent);
        CompletableFuture<TopicQueues> fresh = new CompletableFuture<>();
        CompletableFuture<TopicQueues> entry = topics.putIfAbsent(topic, fresh);
        if (entry != null) {
            return entry;
        }
        findOrCreate(topic)
                .exceptionallyCompose(fault -> {
                    boolean useDefault =
                            GatewayException.of(fault).category() == Category.REFUSED && !ownTopics.contains(topic);
                    if (useDefault) {
                        useDefault(topic, fault);
                    }
                    topics.remove(topic, fresh);
                    return useDefault ? resolve(topic) : CompletableFuture.failedStage(fault);
                })
                .whenComplete((queues, fault) -> {
                    if (fault == null) {
                        fresh.complete(queues);
                    } else {
                        fresh.completeExceptionally(fault);
                    }
                });
        return fresh;
    }

    private void useDefault(String topic, Throwable why) {
        if (missing.size() >= MAX_MISSING) {
            missing.clear();
        }
        missing.add(topic);
        if (warned.compareAndSet(false, true)) {
            LOG.warn(
                    "{}; topic={} stores its messages and those of other missing topics",
                    GatewayException.of(why).getMessage(),
                    defaultTopic);
        } else {
            LOG.debug("topic={} is missing, topic={} stores its messages", topic, defaultTopic);
        }
    }

    /** Looks a topic up again after a failed send, and creates it if missing. Until then the known queues remain. */
    public void recheck(String parent) {
        String topic = storedIn(parent);
        CompletableFuture<TopicQueues> entry = topics.get(topic);
        if (entry == null || !entry.isDone() || !rechecked.add(topic)) {
            return;
        }
        findOrCreate(topic).whenComplete((queues, fault) -> {
            rechecked.remove(topic);
            if (fault == null) {
                replace(topic, entry, queues);
            } else if (GatewayException.of(fault).category() == Category.REFUSED) {
                topics.remove(topic, entry); // missing and not allowed to be created
            } else {
                LOG.debug("topic={} cannot be looked up: {}", topic, fault.toString());
            }
        });
    }

    private void replace(String topic, CompletableFuture<TopicQueues> entry, TopicQueues queues) {
        boolean unused = topics.replace(topic, entry, CompletableFuture.completedFuture(queues));
    }

    /** Updates the queues of all topics in use, and creates topics of gateways on brokers that joined the cluster. */
    public void refresh() {
        limitReached = false;
        if (!missing.isEmpty()) {
            cluster.routes()
                    .topics()
                    .thenAccept(existing -> existing.forEach(missing::remove))
                    .exceptionally(fault -> {
                        LOG.debug("the name server does not list the topics: {}", fault.toString());
                        return null;
                    });
        }
        CompletionStage<Void> unused = cluster.createdTopics().load().thenAccept(this::refresh);
    }

    private void refresh(Set<String> created) {
        topics.forEach((topic, entry) -> {
            if (entry.isDone()) {
                cluster.routes()
                        .queues(topic)
                        .thenAccept(found -> found.ifPresent(queues -> {
                            replace(topic, entry, queues);
                            if (created.contains(topic)) {
                                createOnNewBrokers(topic, queues);
                            }
                        }))
                        .exceptionally(fault -> {
                            LOG.debug("topic={} cannot be refreshed: {}", topic, fault.toString());
                            return null;
                        });
            }
        });
    }

    /** Changes a topic only if its queues are still as gateways create them. The next refresh finds the new queues. */
    private void createOnNewBrokers(String topic, TopicQueues queues) {
        Map<Broker, Integer> writable = queues.counts();
        if (!isAsCreated(queues)) {
            return;
        }
        for (Broker broker : writableBrokers()) {
            if (!writable.containsKey(broker)) {
                cluster.calls()
                        .admin()
                        .hasTopic(broker, topic)
                        .thenCompose(exists -> exists ? CompletableFuture.completedStage(null) : create(topic, broker))
                        .exceptionally(fault -> {
                            LOG.debug("topic={} cannot be created on {}: {}", topic, broker, fault.toString());
                            return null;
                        });
            }
        }
    }

    private CompletionStage<Void> create(String topic, Broker broker) {
        return cluster.calls()
                .admin()
                .createTopic(broker, topic, queuesOfNewTopic)
                .thenAccept(done -> {
                    cluster.routes().created(topic);
                    LOG.info("topic={} created with {} queues on {}", topic, queuesOfNewTopic, broker);
                });
    }

    private CompletionStage<TopicQueues> findOrCreate(String topic) {
        return cluster.routes().queues(topic).thenCompose(found -> {
            if (found.isPresent()) {
                return awaitAllBrokers(topic, found.get(), LOOKUPS_OF_NEW_TOPIC);
            }
            return existsOnBroker(topic).thenCompose(exists -> {
                if (exists) {
                    throw new GatewayException(
                            Category.RETRY, "topic " + topic + ": not yet registered with the name server");
                }
                return ownTopics.contains(topic) ? create(topic) : createUnlessInOtherCluster(topic);
            });
        });
    }

    /**
     * Another gateway may be creating the topic, and brokers register it one after another. Messages would go to the first
     * broker and then change to their own, and lose their order.
     */
    private CompletionStage<TopicQueues> awaitAllBrokers(String topic, TopicQueues found, int lookups) {
        if (lookups == 0 || !isAsCreated(found) || found.counts().keySet().containsAll(writableBrokers())) {
            return CompletableFuture.completedStage(found);
        }
        Executor later = CompletableFuture.delayedExecutor(LOOKUP_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        return CompletableFuture.supplyAsync(() -> topic, later)
                .thenCompose(cluster.routes()::queues)
                .thenCompose(again -> awaitAllBrokers(topic, again.orElse(found), lookups - 1));
    }

    /** Whether the queues are as gateways create them, except that a whole broker may be read-only. */
    private boolean isAsCreated(TopicQueues queues) {
        Map<Broker, Integer> readable = new TopicQueues(queues.readable(), queues.readable()).counts();
        Map<Broker, Integer> writable = queues.counts();
        readable.keySet().stream()
                .filter(this::isReadOnly)
                .forEach(broker -> writable.putIfAbsent(broker, queuesOfNewTopic));
        return autoCreate
                && readable.equals(writable)
                && writable.values().stream().allMatch(count -> count == queuesOfNewTopic);
    }

    /** Producers of another cluster on the same name server would otherwise send to brokers of this cluster, too. */
    private CompletionStage<TopicQueues> createUnlessInOtherCluster(String topic) {
        return cluster.routes().isElsewhere(topic).thenCompose(elsewhere -> {
            if (elsewhere) {
                throw new GatewayException(
                        Category.REFUSED,
                        "topic " + topic
                                + ": belongs to another cluster of the name server (expected: made in this one by an administrator)");
            }
            return create(topic);
        });
    }

    /** A restarted name server lacks topics for a while, and creating an existing topic would change its queues. */
    private CompletionStage<Boolean> existsOnBroker(String topic) {
        CompletionStage<Boolean> onAny = CompletableFuture.completedStage(false);
        for (Broker broker : cluster.answering()) {
            CompletionStage<Boolean> exists = cluster.calls()
                    .admin()
                    .hasTopic(broker, topic)
                    .exceptionally(fault -> {
                        throw new GatewayException(
                                Category.RETRY, "cannot ask " + broker + " whether it has topic " + topic, fault);
                    });
            onAny = onAny.thenCombine(exists, Boolean::logicalOr);
        }
        return onAny;
    }

    private CompletionStage<TopicQueues> create(String topic) {
        if (!autoCreate) {
            throw new GatewayException(
                    Category.REFUSED,
                    "topic " + topic
                            + ": missing in RocketMQ (expected: made by an administrator, since autoCreateTopics is false)");
        }
        if (writableBrokers().isEmpty()) {
            throw noBroker(topic);
        }
        if (ownTopics.contains(topic)) {
            return createOnAllBrokers(topic);
        }
        return isBelowLimit().thenCompose(isBelowLimit -> {
            if (!isBelowLimit) {
                refused.increment();
                throw new GatewayException(
                        Category.REFUSED,
                        "topic " + topic + ": missing, and gateways have made " + MAX_CREATED
                                + " topics (expected: fewer, or made by an administrator)");
            }
            return createOnAllBrokers(topic);
        });
    }

    /** Whether gateways may create another topic. Deleted topics do not count. */
    private CompletionStage<Boolean> isBelowLimit() {
        if (limitReached) {
            return CompletableFuture.completedStage(false);
        }
        return cluster.createdTopics()
                .load()
                .thenCompose(created -> created.size() < MAX_CREATED
                        ? CompletableFuture.completedStage(true)
                        : cluster.routes()
                                .topics()
                                .thenApply(existing -> created.stream()
                                                .filter(existing::contains)
                                                .count()
                                        < MAX_CREATED))
                .thenApply(isBelowLimit -> {
                    limitReached = !isBelowLimit;
                    return isBelowLimit;
                });
    }

    private CompletionStage<TopicQueues> createOnAllBrokers(String topic) {
        List<Broker> succeeded = new CopyOnWriteArrayList<>();
        List<Throwable> faults = new CopyOnWriteArrayList<>();
        List<CompletionStage<Boolean>> requests = writableBrokers().stream()
                .map(broker -> create(topic, broker)
                        .handle((done, fault) -> fault == null ? succeeded.add(broker) : faults.add(fault)))
                .toList();
        return Stages.all(requests).thenApply(done -> {
            if (succeeded.isEmpty()) {
                throw faults.isEmpty() ? noBroker(topic) : GatewayException.of(faults.get(0));
            }
            cluster.createdTopics().add(topic);
            faults.forEach(fault -> LOG.warn("topic={} not created on all brokers: {}", topic, fault.toString()));
            return TopicQueues.of(topic, succeeded, queuesOfNewTopic);
        });
    }

    private static GatewayException noBroker(String topic) {
        return new GatewayException(Category.RETRY, "topic " + topic + ": no broker to create it on");
    }
}
