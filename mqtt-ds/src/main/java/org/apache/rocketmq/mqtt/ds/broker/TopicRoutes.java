// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.constant.PermName;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.BrokerAdmin.TopicType;
import org.apache.rocketmq.mqtt.ds.broker.topology.ClusterChoice;
import org.apache.rocketmq.mqtt.ds.broker.topology.NameServerCalls;
import org.apache.rocketmq.mqtt.ds.capability.BrokerVersion;
import org.apache.rocketmq.mqtt.ds.format.NamespaceOwners;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.apache.rocketmq.remoting.protocol.route.QueueData;
import org.apache.rocketmq.remoting.protocol.route.TopicRouteData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the topics of the gateway's cluster and their queues. A route gives only queues and permissions: its address of
 * a master can be that of a slave which acts as master. Addresses and roles come from the list of brokers. Thread-safe.
 */
public final class TopicRoutes {

    private static final Logger LOG = LoggerFactory.getLogger(TopicRoutes.class);
    private static final int MAX_REPORTED = 100;
    private static final String NAMESPACE_SEPARATOR = "%";

    private final NameServerCalls nameServer;
    private final BrokerTable brokers;
    private final ClusterChoice choice;
    private final BrokerAdmin admin;
    private final BrokerCalls calls;

    private final Map<String, TopicType> types = new ConcurrentHashMap<>();

    private final Set<String> reported = ConcurrentHashMap.newKeySet(); // unusable topics, logged already

    private volatile @Nullable Set<String> listed; // replaced by the owner
    private volatile @Nullable String ownTopic;
    private boolean isConfirming;

    /** The thread on which the name server answers. */
    private final Executor owner;

    TopicRoutes(NameServerCalls nameServer, BrokerTable brokers, ClusterChoice choice, BrokerCalls calls) {
        this.nameServer = nameServer;
        this.brokers = brokers;
        this.choice = choice;
        this.admin = calls.admin();
        this.calls = calls;
        this.owner = nameServer.client()::execute;
    }

    /** The topics of the gateway's cluster, except those that brokers create for themselves. */
    public CompletionStage<Set<String>> topics() {
        return nameServer
                .members()
                .thenCompose(members -> nameServer.topics(members, choice.name()))
                .thenApplyAsync(
                        topics -> {
                            reportNamespaces(topics);
                            Set<String> others = new HashSet<>(topics);
                            others.removeAll(choice.ownTopics());
                            if (!others.isEmpty()) { // a name server that has just started knows none
                                removeIfGone(addListed(others));
                            }
                            return others;
                        },
                        owner);
    }

    /** The sorted topics in the namespace of a tenant. Fails with RETRY while the name server knows no topics. */
    public CompletionStage<List<String>> topicsIn(Tenant tenant) {
        return topics().thenApply(latest -> {
            if (latest.isEmpty()) {
                throw new GatewayException(Category.RETRY, "the name server knows no topics yet");
            }
            return listed().stream()
                    .filter(topic -> topic.startsWith(tenant.name() + NAMESPACE_SEPARATOR))
                    .sorted()
                    .toList();
        });
    }

    private void reportNamespaces(Collection<String> topics) {
        NamespaceOwners owners = calls.owners();
        topics.stream()
                .filter(topic -> topic.indexOf(NAMESPACE_SEPARATOR) > 0
                        && !owners.isOwn(topic)
                        && owners.knownTenantOf(topic).isDefault())
                .findFirst()
                .ifPresent(topic -> report(
                        NAMESPACE_SEPARATOR,
                        "topics in namespaces without a tenant, such as " + topic
                                + ", cannot be reached by MQTT clients"));
    }

    /** Returns the known topics that this list lacks. */
    private List<String> addListed(Set<String> latest) {
        List<String> lacking =
                listed().stream().filter(topic -> !latest.contains(topic)).toList();
        Set<String> all = new HashSet<>(latest);
        all.addAll(lacking);
        listed = Collections.unmodifiableSet(all);
        return lacking;
    }

    /** A restarted name server lacks the topics of some brokers. One topic that exists shows that, and ends the check. */
    private void removeIfGone(List<String> lacking) {
        if (lacking.isEmpty() || isConfirming) {
            return;
        }
        isConfirming = true;
        Set<String> gone = new HashSet<>();
        CompletionStage<Boolean> allGone = CompletableFuture.completedStage(true);
        for (String topic : lacking) {
            allGone = allGone.thenCompose(soFar -> soFar
                    ? isGone(topic).thenApply(isGone -> isGone && gone.add(topic))
                    : CompletableFuture.completedStage(false));
        }
        allGone.whenCompleteAsync(
                (done, fault) -> {
                    if (fault != null) {
                        LOG.debug("topics that the name server lacks stay listed: {}", fault.toString());
                    }
                    removeListed(gone);
                    isConfirming = false;
                },
                owner);
    }

    private void removeListed(Set<String> gone) {
        Set<String> rest = new HashSet<>(listed());
        rest.removeAll(gone);
        listed = Collections.unmodifiableSet(rest);
    }

    /** Whether each broker says that it lacks the topic. False while one is away. */
    public CompletionStage<Boolean> isGone(String topic) {
        List<Broker> possible =
                brokers.all().stream().filter(broker -> !broker.isRemoved()).toList();
        if (possible.isEmpty() || !possible.stream().allMatch(Broker::answers)) {
            return CompletableFuture.completedStage(false);
        }
        CompletionStage<Boolean> gone = CompletableFuture.completedStage(true);
        for (Broker broker : possible) {
            gone = gone.thenCombine(admin.hasTopic(broker, topic), (soFar, has) -> soFar && !has);
        }
        return gone;
    }

    /** The results of {@link #topics}, without the topics that {@linkplain #isGone are gone}. */
    public Set<String> listed() {
        Set<String> last = listed;
        return last == null ? Set.of() : last;
    }

    /** False if the topic is not {@link #listed}. True without a list: some name servers do not list their topics. */
    public boolean mayExist(String topic) {
        Set<String> last = listed;
        return last == null || last.contains(topic);
    }

    /**
     * The queues of a topic; empty if the gateway's cluster does not have the topic. Fails with RETRY if a broker that has
     * it must still register with a restarted name server: its topics would move, and lose their order.
     */
    public CompletionStage<Optional<TopicQueues>> queues(String topic) {
        return completeRoute(topic).thenCompose(route -> {
            if (route.isEmpty() || isForeign(route.get())) {
                types.remove(topic); // a new topic with this name can have another type
                return CompletableFuture.completedStage(Optional.empty());
            }
            return learnBrokers(route.get())
                    .thenCompose(found -> lookUpType(topic, found)
                            .thenCompose(known -> drainedIn(topic, found))
                            .thenApply(drained -> Optional.of(queuesOf(topic, found, drained))));
        });
    }

    /** A route looks the same if its topic is read-only and if its broker is. A topic of the gateway tells them apart. */
    public void findDrainsIn(String topic) {
        ownTopic = topic;
    }

    private CompletionStage<List<Broker>> drainedIn(String topic, TopicRouteData route) {
        String own = ownTopic;
        List<Broker> here = own == null ? List.of() : readOnlyIn(route);
        if (own == null || here.isEmpty() || topic.equals(own)) {
            return CompletableFuture.completedStage(here);
        }
        return nameServer
                .route(own)
                .thenApply(other -> here.stream()
                        .filter(other.map(this::readOnlyIn).orElse(List.of())::contains)
                        .toList());
    }

    private List<Broker> readOnlyIn(TopicRouteData route) {
        return route.getQueueDatas().stream()
                .filter(data -> !choice.isForeign(data.getBrokerName()) && data.getReadQueueNums() > 0)
                .filter(data -> PermName.isReadable(data.getPerm()) && !PermName.isWriteable(data.getPerm()))
                .map(data -> brokers.find(data.getBrokerName()))
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(Broker::name))
                .toList();
    }

    /** Only a route that follows the list of brokers has all listed ones. */
    private CompletionStage<Optional<TopicRouteData>> completeRoute(String topic) {
        return nameServer.route(topic).thenCompose(route -> {
            if (route.isEmpty()
                    || brokers.all().stream().noneMatch(broker -> broker.answers() && lacks(route.get(), broker))) {
                return CompletableFuture.completedStage(route);
            }
            return nameServer
                    .members()
                    .thenCompose(members -> Stages.all(brokers.recentlyListed(members.servers()).stream()
                            .filter(broker -> lacks(route.get(), broker))
                            .map(broker -> requireNoTopic(broker, topic))
                            .toList()))
                    .thenCompose(done -> nameServer.route(topic));
        });
    }

    private static boolean lacks(TopicRouteData route, Broker broker) {
        return route.getQueueDatas().stream()
                .noneMatch(data -> data.getBrokerName().equals(broker.name()));
    }

    private CompletionStage<Void> requireNoTopic(Broker unlisted, String topic) {
        return admin.hasTopic(unlisted, topic).handle((has, fault) -> {
            if (fault == null ? has : unlisted.answers()) {
                throw new GatewayException(
                        Category.RETRY,
                        "topic " + topic + ": " + unlisted + " is not yet registered with the name server");
            }
            return null;
        });
    }

    /** Whether brokers add the messages to light queues: not in topics for batches. True before {@link #queues}. */
    public boolean hasLightQueues(String topic) {
        return !types.getOrDefault(topic, TopicType.ORDINARY).isForBatches();
    }

    /** False before {@link #queues}, and if the gateway's user lacks the right to ask for the type of the topic. */
    public boolean knowsType(String topic) {
        return !types.getOrDefault(topic, TopicType.UNKNOWN).equals(TopicType.UNKNOWN);
    }

    /** Whether brokers keep only the last message of each key. False before {@link #queues}. */
    public boolean isCompacted(String topic) {
        return types.getOrDefault(topic, TopicType.ORDINARY).isCompacted();
    }

    /**
     * Whether several messages can be stored with one request. In topics for batches, brokers would lose them; in
     * compaction topics, they would keep messages without a key. False before {@link #queues}.
     */
    public boolean takesBatches(String topic) {
        return types.getOrDefault(topic, TopicType.UNKNOWN).equals(TopicType.ORDINARY);
    }

    /** This gateway has created the topic, so it takes batches before a route says so. */
    public void created(String topic) {
        types.putIfAbsent(topic, TopicType.ORDINARY);
    }

    /** Whether a topic exists only in other clusters of the name server. */
    public CompletionStage<Boolean> isElsewhere(String topic) {
        return choice.isOnlyCluster()
                ? CompletableFuture.completedStage(false)
                : nameServer.route(topic).thenApply(route -> route.isPresent() && isForeign(route.get()));
    }

    private boolean isForeign(TopicRouteData route) {
        return route.getBrokerDatas().stream().allMatch(data -> choice.isForeign(data.getBrokerName()));
    }

    /** Asks a broker for the type of a topic, once. Fails if the broker does not answer. */
    private CompletionStage<Void> lookUpType(String topic, TopicRouteData route) {
        List<Broker> holders = route.getQueueDatas().stream()
                .filter(data -> !choice.isForeign(data.getBrokerName()))
                .map(data -> brokers.find(data.getBrokerName()))
                .filter(broker -> broker != null && broker.answers())
                .toList();
        Optional<Broker> asked =
                holders.stream().filter(broker -> majorVersion(broker) >= 5).findFirst();
        if (types.containsKey(topic) || asked.isEmpty()) {
            if (holders.stream().anyMatch(broker -> majorVersion(broker) == 4)) {
                types.putIfAbsent(topic, TopicType.ORDINARY); // RocketMQ 4 has no other types
            }
            return CompletableFuture.completedStage(null);
        }
        return admin.typeOf(asked.get(), topic)
                .exceptionally(fault -> {
                    GatewayException why = GatewayException.of(fault);
                    if (why.category() != Category.REFUSED) {
                        throw why;
                    }
                    return Optional.of(TopicType.UNKNOWN); // the gateway's user lacks the right to ask
                })
                .thenAccept(found -> found.ifPresent(type -> types.put(topic, type)));
    }

    /** 0 if it is not known. */
    private static int majorVersion(Broker broker) {
        return BrokerVersion.parse(broker.capabilities().version())
                .map(BrokerVersion::major)
                .orElse(0);
    }

    /** Reads the list of brokers if the route has a new broker, or a master at a new address. */
    private CompletionStage<TopicRouteData> learnBrokers(TopicRouteData route) {
        if (route.getBrokerDatas().stream().allMatch(this::isAsKnown)) {
            return CompletableFuture.completedStage(route);
        }
        return nameServer.members().thenApply(all -> {
            brokers.learn(choice.own(all).servers());
            return route;
        });
    }

    private boolean isAsKnown(BrokerData data) {
        Broker broker = brokers.find(data.getBrokerName());
        String master = data.getBrokerAddrs().get(MixAll.MASTER_ID);
        return choice.isForeign(data.getBrokerName())
                || (broker != null && (master == null || master.equals(broker.address())));
    }

    private TopicQueues queuesOf(String topic, TopicRouteData route, List<Broker> drained) {
        Map<?, ?> logicalQueues = route.getTopicQueueMappingByBroker();
        if (logicalQueues != null && !logicalQueues.isEmpty()) {
            report(topic, "topic " + topic + " is a static topic and cannot be used (expected: an ordinary topic)");
            return new TopicQueues(List.of(), List.of());
        }
        Set<String> masters = new HashSet<>();
        route.getBrokerDatas().stream()
                .filter(data -> data.getBrokerAddrs().containsKey(MixAll.MASTER_ID))
                .forEach(data -> masters.add(data.getBrokerName()));
        List<QueueAddress> readable = new ArrayList<>();
        List<QueueAddress> writable = new ArrayList<>();
        route.getQueueDatas().stream()
                .filter(data -> !choice.isForeign(data.getBrokerName()))
                .sorted(Comparator.comparing(QueueData::getBrokerName))
                .forEach(data -> {
                    Broker broker = brokers.find(data.getBrokerName());
                    if (broker != null) {
                        if (PermName.isReadable(data.getPerm())) {
                            addQueues(readable, broker, topic, data.getReadQueueNums());
                        }
                        if (PermName.isWriteable(data.getPerm()) && masters.contains(broker.name())) {
                            addQueues(writable, broker, topic, data.getWriteQueueNums());
                        }
                    }
                });
        return new TopicQueues(readable, writable, drained);
    }

    private static void addQueues(List<QueueAddress> to, Broker broker, String topic, int count) {
        for (int id = 0; id < count; id++) {
            to.add(new QueueAddress(broker, topic, id));
        }
    }

    private void report(String subject, String problem) {
        if (reported.size() < MAX_REPORTED && reported.add(subject)) {
            LOG.error("{}", problem);
        }
    }
}
