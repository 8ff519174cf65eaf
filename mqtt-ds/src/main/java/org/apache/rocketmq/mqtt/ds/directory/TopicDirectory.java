// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.broker.TopicRecords;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the RocketMQ queues that store the messages of a parent topic. A missing topic is created; if that is not
 * allowed, its messages go to the default topic of its namespace. Each device may have a first level of its own, so only a limited number
 * of missing topics are looked up and remembered. For the others, the name server's list decides. Thread-safe.
 */
public final class TopicDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(TopicDirectory.class);

    /** Limit of the missing topics that are remembered. Beyond it they are forgotten and looked up again. */
    private static final int MAX_MISSING = 100_000;

    /** Limits of the look-ups that find a topic before it is listed: each second, and for remembered topics in all. */
    static final int EARLY_LOOKUPS_PER_SECOND = 20;

    private static final int MAX_EARLY_LOOKUPS = 10_000;

    /** A topic that only some brokers have is looked up so often again, with pauses, before it is used. */
    private static final int LOOKUPS_OF_NEW_TOPIC = 5;

    private static final long LOOKUP_PAUSE_MILLIS = 200;

    private final Cluster cluster;
    private final TopicRules rules;
    private final String defaultTopic;
    private final Set<String> ownTopics;
    private final CreationQueue creations;
    private final Meters.Counter refused;
    private final AtomicBoolean warned = new AtomicBoolean();
    private final AtomicBoolean needsRoom = new AtomicBoolean();
    private final AtomicLong nextEarlyLookupNanos;
    private final Map<String, TopicQueues> topics = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<TopicQueues>> resolving = new ConcurrentHashMap<>();
    private final Set<String> missing = ConcurrentHashMap.newKeySet(); // stored in the default topic instead
    private final Set<String> postponed = ConcurrentHashMap.newKeySet(); // the same, until the next refresh
    private final Set<String> requested = ConcurrentHashMap.newKeySet(); // waiting or claimed, and not yet in use
    private final Set<String> rechecked = ConcurrentHashMap.newKeySet(); // with a look-up in progress

    /** @param ownTopics those that the gateway requires, with the default topic; created regardless of the limits, in each namespace that needs them */
    public TopicDirectory(
            Cluster cluster, TopicRules rules, String defaultTopic, Set<String> ownTopics, Meters meters) {
        this.nextEarlyLookupNanos = new AtomicLong(cluster.host().nanos() - TimeUnit.SECONDS.toNanos(1));
        this.cluster = cluster;
        this.rules = rules;
        this.defaultTopic = defaultTopic;
        this.ownTopics = ownTopics;
        this.creations = new CreationQueue(
                cluster.createdTopics().bookmarks(),
                rules,
                topic -> topics.containsKey(topic) || cluster.routes().mayExist(topic),
                topic -> cluster.routes().mayExist(topic)
                        ? CompletableFuture.completedStage(false)
                        : cluster.routes().isGone(topic),
                this::findOrCreate,
                cluster.host()::nanos,
                cluster.host());
        this.refused = meters.counter("mqtt_topics_refused");
        meters.gauge("mqtt_topics_missing", missing::size);
    }

    /** Whether the topic is absent or closed, so that the default topic stores its messages. Final after {@link #resolve}. */
    public boolean isMissing(String topic) {
        return !topics.containsKey(topic) && (isRemembered(topic) || isUnlistedLevel(topic));
    }

    /** Whether the next message would create the topic. Those that the operator has named do not count. */
    boolean wouldCreate(String topic) {
        return rules.autoCreate()
                && !topics.containsKey(topic)
                && isUnlistedLevel(topic)
                && !isRemembered(topic)
                && !creations.refuses(topic);
    }

    /** See {@code OpenTopics.open}. The next message goes to that topic. */
    public CompletionStage<Void> open(String topic) {
        return cluster.openTopics().open(topic).thenRun(this::applyDecisions);
    }

    /** See {@code OpenTopics.close}. The next message goes to the default topic. */
    public CompletionStage<Void> close(String topic) {
        return cluster.openTopics().close(topic).thenRun(this::applyDecisions);
    }

    /** Learns what an operator has opened or closed at another gateway. */
    public CompletionStage<Void> loadDecisions() {
        return cluster.openTopics().load().thenRun(this::applyDecisions);
    }

    /** Learns what the name servers' key lists now. Fails with RETRY if none answers. */
    public CompletionStage<Void> readFirstTopics() {
        return cluster.firstTopics()
                .read()
                .thenRun(() -> cluster.firstTopics().topics().forEach(this::forgetMissing));
    }

    private void applyDecisions() {
        TopicRecords records = cluster.openTopics().records();
        topics.keySet().removeIf(cluster.openTopics()::isClosed);
        records.opened().forEach(this::forgetMissing);
        records.opened().forEach(postponed::remove);
    }

    /** Lets the next refresh look for deleted topics. */
    void needRoom() {
        needsRoom.set(true);
    }

    private boolean isRemembered(String topic) {
        return missing.contains(topic)
                || postponed.contains(topic)
                || cluster.openTopics().isClosed(topic);
    }

    private boolean isUnlistedLevel(String topic) {
        return isLimited(topic) && !cluster.routes().mayExist(topic);
    }

    private boolean isLimited(String topic) {
        return !isOwn(topic)
                && !rules.unlimited().contains(localName(topic))
                && !cluster.openTopics().isNamed(topic);
    }

    private boolean isOwn(String topic) {
        return ownTopics.contains(localName(topic));
    }

    private String defaultBeside(String topic) {
        return cluster.calls().owners().isOwn(topic) ? defaultTopic : Namespaces.beside(topic, defaultTopic);
    }

    private String localName(String topic) {
        return cluster.calls().owners().isOwn(topic) ? topic : Namespaces.local(topic);
    }

    /** Whether the messages of services in a topic may be read: not in the namespace of a missing or deleted tenant. */
    public boolean isServed(String topic) {
        return cluster.calls().owners().tenants().exists(Namespaces.tenantOf(topic));
    }

    /** Creates the default topic in the namespace of a topic in the background, since services send to it. */
    public void prepareNamespace(String topic) {
        String wanted = defaultBeside(topic);
        if (rules.autoCreate()
                && !topics.containsKey(wanted)
                && !cluster.routes().mayExist(wanted)) {
            resolve(wanted).whenComplete((queues, fault) -> {
                if (fault != null) {
                    LOG.debug("topic={} is left to its first message: {}", wanted, fault.toString());
                }
            });
        }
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

    /** The topic itself, or the default topic while it {@linkplain #isMissing is missing}. */
    public String storedIn(String topic) {
        return isMissing(topic) ? defaultBeside(topic) : topic;
    }

    /** The queues for a parent topic if they are already known; null otherwise. */
    public @Nullable TopicQueues known(String topic) {
        TopicQueues own = topics.get(topic);
        if (own != null || !usesDefault(topic)) {
            return own;
        }
        onDiverted(topic);
        return topics.get(defaultBeside(topic));
    }

    /** A name in {@link #missing} is passed on only when it leaves that set, so that the gateway holds it once. */
    private void onDiverted(String topic) {
        if (!missing.contains(topic)) {
            cluster.strays().onDiverted(topic);
        }
    }

    private void forgetMissing(String topic) {
        if (missing.remove(topic)) {
            cluster.strays().onDiverted(topic);
        }
    }

    private boolean usesDefault(String topic) {
        return isRemembered(topic)
                || (isUnlistedLevel(topic) && !mayLookUpEarly() && (!rules.autoCreate() || creations.refuses(topic)));
    }

    private boolean mayLookUpEarly() {
        return missing.size() < MAX_EARLY_LOOKUPS && cluster.host().nanos() - nextEarlyLookupNanos.get() >= 0;
    }

    private void countEarlyLookup() {
        long second = TimeUnit.SECONDS.toNanos(1);
        long earliest = cluster.host().nanos() - second;
        nextEarlyLookupNanos.updateAndGet(
                next -> (next - earliest < 0 ? earliest : next) + second / EARLY_LOOKUPS_PER_SECOND);
    }

    /**
     * The queues for a parent topic, which is created if it is missing and that is allowed. For the gateway's own
     * topics, fails with REFUSED if it is not allowed; the next call tries again.
     */
    public CompletionStage<TopicQueues> resolve(String topic) {
        TopicQueues own = topics.get(topic);
        if (own != null) {
            return CompletableFuture.completedStage(own);
        }
        if (usesDefault(topic)) {
            onDiverted(topic);
            return resolve(defaultBeside(topic));
        }
        CompletableFuture<TopicQueues> fresh = new CompletableFuture<>();
        CompletableFuture<TopicQueues> running = resolving.putIfAbsent(topic, fresh);
        if (running != null) {
            return running;
        }
        (isLimited(topic) ? findOrRequest(topic) : findOrCreate(topic))
                .exceptionallyCompose(fault -> {
                    GatewayException why = GatewayException.of(fault);
                    return why.category() == Category.REFUSED && !isOwn(topic)
                            ? useDefault(topic, missing, String.valueOf(why.getMessage()))
                            : CompletableFuture.failedStage(fault);
                })
                .whenComplete((queues, fault) -> {
                    resolving.remove(topic);
                    if (fault == null) {
                        requested.remove(topic);
                        fresh.complete(queues);
                    } else {
                        fresh.completeExceptionally(fault);
                    }
                });
        return fresh;
    }

    /**
     * Like {@link #resolve}, but a message whose time is half over does not wait for a new topic: it gets the default
     * topic. It does wait for a topic that is known to exist, whose consumers would miss it.
     */
    public CompletionStage<TopicQueues> resolveInTime(String topic, long nanosLeft) {
        CompletionStage<TopicQueues> resolved = resolve(topic);
        Duration limit = Duration.ofNanos(nanosLeft).minus(rules.patience());
        return cluster.host()
                .within(limit, resolved)
                .handle((queues, fault) -> fault instanceof TimeoutException || (fault != null && limit.toNanos() <= 0))
                .thenCompose(isOver -> isOver && (isMissing(topic) || requested.contains(topic))
                        ? useDefault(topic, postponed, "topic " + topic + ": not created in time")
                        : resolved);
    }

    /** A topic and its queues. */
    public record Place(String topic, TopicQueues queues) {}

    /** Where else than in {@code used} another attempt may have stored a message: in its parent or the default topic. */
    public CompletionStage<Optional<Place>> otherPlace(String parent, String used) {
        if (isOwn(parent)) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        String other = used.equals(parent) ? defaultBeside(parent) : parent;
        if (cluster.openTopics().wasOpen(other)) {
            return cluster.routes().queues(other).thenApply(found -> found.map(queues -> new Place(other, queues)));
        }
        TopicQueues known = topics.get(other);
        // Another gateway may have created the default topic of a tenant.
        return used.equals(parent) && (known != null || !Namespaces.isOfTenant(other))
                ? CompletableFuture.completedStage(Optional.ofNullable(known).map(queues -> new Place(other, queues)))
                : findEarly(other).thenApply(found -> found.map(queues -> new Place(other, use(other, queues))));
    }

    private CompletionStage<TopicQueues> findOrRequest(String topic) {
        CompletionStage<Optional<TopicQueues>> lookUp = CompletableFuture.completedStage(Optional.empty());
        if (!isUnlistedLevel(topic)) {
            lookUp = find(topic);
        } else if (mayLookUpEarly()) {
            countEarlyLookup();
            lookUp = findEarly(topic);
        }
        return lookUp.thenCompose(found ->
                found.isPresent() ? CompletableFuture.completedStage(use(topic, found.get())) : request(topic));
    }

    /** Asks the brokers first: a fleet in the default topic does not depend on the name server. */
    private CompletionStage<Optional<TopicQueues>> findEarly(String topic) {
        return existsOnBroker(topic)
                .exceptionally(fault -> {
                    LOG.debug("topic={} is left to the name server: {}", topic, fault.toString());
                    return true;
                })
                .thenCompose(exists -> exists ? find(topic) : CompletableFuture.completedStage(Optional.empty()));
    }

    private CompletionStage<TopicQueues> request(String topic) {
        requireNotClosed(topic);
        requireAutoCreate(topic);
        requested.add(topic);
        return creations.request(topic).thenCompose(outcome -> switch (outcome) {
            case CREATED ->
                CompletableFuture.completedStage(Optional.ofNullable(topics.get(topic))
                        .orElseThrow(() -> new GatewayException(Category.RETRY, "topic " + topic + " is gone")));
            case POSTPONED -> useDefault(topic, postponed, "topic " + topic + ": too many topics are being created");
            case OVER_LIMIT -> {
                refused.increment();
                yield useDefault(
                        topic,
                        missing,
                        "topic " + topic + ": missing, and too many first levels look like it (expected: at most"
                                + " maxNumberedTopics=" + rules.maxNumbered()
                                + " in a series, or made by an administrator)");
            }
        });
    }

    private TopicQueues use(String topic, TopicQueues queues) {
        topics.put(topic, queues);
        requested.remove(topic);
        return queues;
    }

    private CompletionStage<TopicQueues> useDefault(String topic, Set<String> remembered, String why) {
        if (remembered.size() >= MAX_MISSING) {
            remembered.forEach(cluster.strays()::onDiverted);
            remembered.clear();
        }
        remembered.add(topic);
        onDiverted(topic);
        if (warned.compareAndSet(false, true)) {
            LOG.warn("{}; topic={} stores its messages and those of other missing topics", why, defaultBeside(topic));
        } else {
            LOG.debug("topic={} is missing, topic={} stores its messages", topic, defaultBeside(topic));
        }
        return resolve(defaultBeside(topic));
    }

    /** Looks a topic up again after a failed send, and creates it if missing. Until then the known queues remain. */
    public void recheck(String parent) {
        String topic = storedIn(parent);
        if (!topics.containsKey(topic) || !rechecked.add(topic)) {
            return;
        }
        findOrCreate(topic).whenComplete((queues, fault) -> {
            rechecked.remove(topic);
            if (fault != null && GatewayException.of(fault).category() == Category.REFUSED) {
                topics.remove(topic); // missing and not allowed to be created
            } else if (fault != null) {
                LOG.debug("topic={} cannot be looked up: {}", topic, fault.toString());
            }
        });
    }

    /** Updates the queues of all topics in use, and creates topics of gateways on brokers that joined the cluster. */
    public void refresh() {
        postponed.clear();
        CompletionStage<Void> unusedRefresh =
                cluster.openTopics().refresh().thenRun(this::applyDecisions).thenRun(cluster.strays()::save);
        if (creations.takeNewRoom()) {
            missing.forEach(this::forgetMissing);
        }
        if (needsRoom.getAndSet(false) || !missing.isEmpty()) {
            cluster.routes()
                    .topics()
                    .thenAccept(existing -> {
                        existing.forEach(this::forgetMissing);
                        creations.refresh();
                    })
                    .exceptionally(fault -> {
                        LOG.debug("the name server does not list the topics: {}", fault.toString());
                        return null;
                    });
        }
        CompletionStage<Void> _ = cluster.createdTopics().load().thenAccept(this::refresh);
    }

    private void refresh(Set<String> created) {
        topics.forEach((topic, known) -> cluster.routes()
                .queues(topic)
                .thenAccept(found -> found.ifPresent(queues -> {
                    topics.replace(topic, known, queues);
                    if (created.contains(topic)) {
                        createOnNewBrokers(topic, queues);
                    }
                }))
                .exceptionally(fault -> {
                    LOG.debug("topic={} cannot be refreshed: {}", topic, fault.toString());
                    return null;
                }));
    }

    /**
     * Looks up again the topics that have no writable queue at a broker that has returned. A send to the broker failed,
     * and its topic was looked up while the name server did not list the broker. The other topics still have their
     * queues there. Until the next refresh, two topics of one device would use two brokers, and lose their order.
     */
    public void onReturn(Broker broker) {
        topics.keySet().forEach(topic -> findQueuesAt(broker, topic, LOOKUPS_OF_NEW_TOPIC));
    }

    /**
     * A master answers before it has registered with the name server. The look-up then fails, or shows the broker only
     * with its slave and without a writable queue. Both are tried again.
     * See {@code TopicDirectoryTest#findsTheQueuesOfAReturnedBrokerAlthoughTheFirstLookUpFails}.
     * See {@code TopicDirectoryTest#findsTheQueuesOfAReturnedBrokerThatAreOnlyReadableAtFirst}.
     */
    private void findQueuesAt(Broker broker, String topic, int lookups) {
        TopicQueues known = topics.get(topic);
        if (lookups == 0 || known == null || known.queueAt(broker, 0) != null) {
            return;
        }
        CompletionStage<Void> _ = cluster.routes()
                .queues(topic)
                .handle((found, fault) -> {
                    if (fault != null) {
                        LOG.debug("topic={} cannot be looked up: {}", topic, fault.toString());
                        return true;
                    }
                    found.ifPresent(queues -> topics.replace(topic, known, queues));
                    return found.stream()
                            .flatMap(queues -> queues.readable().stream())
                            .anyMatch(queue -> queue.broker().equals(broker));
                })
                .thenCompose(mayGetQueues -> mayGetQueues
                        ? cluster.host()
                                .delay(Duration.ofMillis(LOOKUP_PAUSE_MILLIS))
                                .thenRun(() -> findQueuesAt(broker, topic, lookups - 1))
                        : CompletableFuture.completedStage(null));
    }

    /**
     * Looks all topics up again, and creates those of gateways on a broker that joins. False while it lacks one of these: that
     * topic would move later than the others.
     */
    public CompletionStage<Boolean> prepare(Broker joining) {
        return cluster.createdTopics().load().thenCompose(created -> {
            Set<String> all = new TreeSet<>(created);
            all.addAll(topics.keySet());
            CompletionStage<Boolean> hasAll = CompletableFuture.completedStage(true);
            for (String topic : all) {
                hasAll = hasAll.thenCompose(soFar -> cluster.routes()
                        .queues(topic)
                        .thenApply(
                                found -> (found.isEmpty() || prepare(joining, topic, found.get(), created)) && soFar));
            }
            return hasAll;
        });
    }

    private boolean prepare(Broker joining, String topic, TopicQueues queues, Set<String> created) {
        topics.replace(topic, queues);
        boolean isMissing = created.contains(topic) && queues.usedAt(joining, 0) == null && isAsCreated(queues);
        if (isMissing) {
            createOnNewBrokers(topic, queues);
        }
        return !isMissing;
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
                .createTopic(broker, topic, rules.queues())
                .thenAccept(done -> {
                    cluster.routes().created(topic);
                    LOG.info("topic={} created with {} queues on {}", topic, rules.queues(), broker);
                });
    }

    private CompletionStage<TopicQueues> findOrCreate(String topic) {
        return find(topic)
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedStage(found.get())
                        : isOwn(topic) ? create(topic) : createUnlessInOtherCluster(topic))
                .thenApply(queues -> use(topic, queues));
    }

    /** Empty also for a closed topic. */
    private CompletionStage<Optional<TopicQueues>> find(String topic) {
        return cluster.routes().queues(topic).thenCompose(found -> {
            if (found.isPresent()) {
                return cluster.openTopics()
                        .allows(topic)
                        .thenCompose(isOpen -> isOpen
                                ? awaitAllBrokers(topic, found.get(), LOOKUPS_OF_NEW_TOPIC)
                                        .thenApply(Optional::of)
                                : CompletableFuture.completedStage(Optional.empty()));
            }
            return existsOnBroker(topic).thenApply(exists -> {
                if (exists) {
                    throw new GatewayException(
                            Category.RETRY, "topic " + topic + ": not yet registered with the name server");
                }
                return Optional.empty();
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
        return cluster.host()
                .delay(Duration.ofMillis(LOOKUP_PAUSE_MILLIS))
                .thenApply(over -> topic)
                .thenCompose(cluster.routes()::queues)
                .thenCompose(again -> awaitAllBrokers(topic, again.orElse(found), lookups - 1));
    }

    /** Whether the queues are as gateways create them, except that a whole broker may be read-only. */
    private boolean isAsCreated(TopicQueues queues) {
        Map<Broker, Integer> readable = new TopicQueues(queues.readable(), queues.readable()).counts();
        Map<Broker, Integer> writable = queues.counts();
        readable.keySet().stream()
                .filter(this::isReadOnly)
                .forEach(broker -> writable.putIfAbsent(broker, rules.queues()));
        return rules.autoCreate()
                && readable.equals(writable)
                && writable.values().stream().allMatch(count -> count == rules.queues());
    }

    /** Producers of another cluster on the same name server would otherwise send to brokers of this cluster, too. */
    private CompletionStage<TopicQueues> createUnlessInOtherCluster(String topic) {
        requireNotClosed(topic);
        requireAutoCreate(topic);
        return cluster.routes().isElsewhere(topic).thenCompose(elsewhere -> {
            if (elsewhere) {
                throw new GatewayException(
                        Category.REFUSED,
                        "topic " + topic
                                + ": belongs to another cluster of the name server (expected: made in this one by an administrator)");
            }
            return cluster.openTopics().create(topic, () -> create(topic));
        });
    }

    /** A restarted name server lacks topics for a while, and creating an existing topic would change its queues. */
    public CompletionStage<Boolean> existsOnBroker(String topic) {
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

    private void requireNotClosed(String topic) {
        if (cluster.openTopics().isClosed(topic)) {
            throw new GatewayException(
                    Category.REFUSED,
                    "topic " + topic + ": closed to devices (expected: listed in openTopics, or mqttctl topics open)");
        }
    }

    private void requireAutoCreate(String topic) {
        if (!rules.autoCreate()) {
            throw new GatewayException(
                    Category.REFUSED,
                    "topic " + topic
                            + ": missing in RocketMQ (expected: made by an administrator, since autoCreateTopics is false)");
        }
    }

    private CompletionStage<TopicQueues> create(String topic) {
        requireAutoCreate(topic);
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
            return TopicQueues.of(topic, succeeded, rules.queues());
        });
    }

    private GatewayException noBroker(String topic) {
        GatewayException denial = cluster.answering().stream()
                .map(Broker::denial)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        return new GatewayException(Category.RETRY, "topic " + topic + ": no broker to create it on", denial);
    }
}
