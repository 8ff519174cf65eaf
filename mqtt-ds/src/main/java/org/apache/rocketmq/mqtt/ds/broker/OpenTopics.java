// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogBookmarks;
import org.apache.rocketmq.mqtt.ds.broker.topology.FirstTopicsKey;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess.Others;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps devices from the topics of other applications. A gateway records a name in the metadata before it creates the
 * topic, so a topic that exists without a record is not of a gateway. The namespace of a tenant is open to it. Holds the
 * {@link TopicRecords}, and an entry for each topic of another application. Thread-safe.
 */
public final class OpenTopics {

    private static final Logger LOG = LoggerFactory.getLogger(OpenTopics.class);

    /** 1 if {@link Others#CLOSED_IF_NEW} found a new installation, otherwise 0. */
    public static final String WAS_NEW = "topic-others-closed";

    private final Bookmarks bookmarks;
    private final TopicRoutes routes;
    private final FirstTopicsKey key;
    private final Set<String> foreign = ConcurrentHashMap.newKeySet(); // existed without a record
    private final AtomicLong loads = new AtomicLong();
    private final AtomicReference<Loaded> latest = new AtomicReference<>(new Loaded(0, new TopicRecords(Map.of())));
    private volatile TopicAccess access = TopicAccess.ALL;
    private volatile boolean closesOthers;

    /** @param number of the load, in the order in which they began */
    private record Loaded(long number, TopicRecords records) {}

    OpenTopics(Bookmarks bookmarks, TopicRoutes routes, FirstTopicsKey key) {
        this.bookmarks = bookmarks;
        this.routes = routes;
        this.key = key;
    }

    /** Must complete before the cluster starts, which leaves the traces of a run in the metadata. */
    public CompletionStage<Void> start(TopicAccess wanted) {
        access = wanted;
        closesOthers = wanted.others() != Others.OPEN;
        if (wanted.others() != Others.CLOSED_IF_NEW) {
            return load();
        }
        return bookmarks
                .load(CommitLogBookmarks.PREFIX)
                .thenCompose(
                        traces -> bookmarks.saveIf(Map.of(WAS_NEW, -1L), Map.of(WAS_NEW, traces.isEmpty() ? 1L : 0L)))
                .thenCompose(isFirst -> load())
                .thenRun(() -> {
                    // A list of open topics would protect nothing while all others are open too.
                    closesOthers = records().bookmarks().getOrDefault(WAS_NEW, 1L) == 1
                            || !wanted.open().isEmpty();
                    warning().ifPresent(LOG::warn);
                });
    }

    /** Present if the configuration alone does not show that all topics are open. */
    public Optional<String> warning() {
        return access.others() == Others.CLOSED_IF_NEW && !closesOthers
                ? Optional.of(
                        "otherTopics=closedIfNew: this installation is not new, so devices reach the topics of all"
                                + " applications (expected: otherTopics=closed, and the topics of devices in openTopics)")
                : Optional.empty();
    }

    public TopicRecords records() {
        return Objects.requireNonNull(latest.get()).records();
    }

    /** False also while that is not known. */
    public boolean isOpen(String topic) {
        return !isClosedByOperator(topic) && (needsNoRecord(topic) || records().isOwn(topic));
    }

    private boolean needsNoRecord(String topic) {
        return !closesOthers || Namespaces.isOfTenant(topic) || isListed(topic);
    }

    private boolean isListed(String topic) {
        return access.lists(topic) || key.lists(topic);
    }

    /** Whether an operator has closed the topic, or it is known to exist and not to be open. */
    public boolean isClosed(String topic) {
        return isClosedByOperator(topic) || (foreign.contains(topic) && !isOpen(topic));
    }

    private boolean isClosedByOperator(String topic) {
        return records().closed().contains(topic);
    }

    /** Whether devices may have stored messages in a topic that is closed now. */
    public boolean wasOpen(String topic) {
        return isClosed(topic) && (needsNoRecord(topic) || records().isOwn(topic) || key.hasListed(topic));
    }

    /** Whether an operator has opened the topic, or has listed its full name. No limit keeps gateways from creating it. */
    public boolean isNamed(String topic) {
        return access.open().contains(topic)
                || access.implied().contains(topic)
                || key.lists(topic)
                || records().opened().contains(topic);
    }

    /** Whether an operator has said that the topic is for devices, or that it is not. */
    boolean isDecided(String topic) {
        return isNamed(topic) || isListed(topic) || isDecidedWithDiverted(topic);
    }

    /** Whether that decision also covers the diverted messages. An entry in a list says nothing about them. */
    boolean isDecidedWithDiverted(String topic) {
        return records().opened().contains(topic)
                || isClosedByOperator(topic)
                || access.closed().contains(topic);
    }

    /**
     * Whether devices may get a message that was read from an open topic. Devices choose the names of the topics that they
     * create, and another application may take such a name later. Its records name no MQTT topic or light queue.
     *
     * @param stored without {@linkplain org.apache.rocketmq.mqtt.ds.format.CopiedProperties copied properties}
     */
    public boolean reachesDevices(MessageExt stored) {
        String topic = stored.getTopic();
        return MessageCodec.hasTopicProperty(stored)
                || (isOpen(topic) && !isOnlyOfDevice(topic))
                || stored.getProperty(MessageProperties.TOPIC_IN_BODY) != null
                || !MessageCodec.queueNames(stored).isEmpty();
    }

    private boolean isOnlyOfDevice(String topic) {
        return !needsNoRecord(topic) && !isNamed(topic) && records().has(TopicRecords.OF_DEVICE, topic);
    }

    /** The key of the configuration that an operator has to change so that devices reach the topic. */
    public Optional<String> keyThatOpens(String topic) {
        return access.closed().contains(topic)
                ? Optional.of("closedTopics")
                : isClosed(topic) ? Optional.of("openTopics") : Optional.empty();
    }

    /** Opens a topic for all gateways, also one that does not exist yet. The others learn it with their next refresh. */
    public CompletionStage<Void> open(String topic) {
        return save(Map.of(
                TopicRecords.OWN + topic, 1L, TopicRecords.OPENED + topic, 1L, TopicRecords.CLOSED + topic, -1L));
    }

    /** Closes a topic in the same way, also one that the configuration lists. It ends a copy of its diverted messages. */
    public CompletionStage<Void> close(String topic) {
        return save(Map.of(
                TopicRecords.CLOSED + topic, 1L,
                TopicRecords.OPENED + topic, -1L,
                TopicRecords.BRING + topic, -1L,
                TopicRecords.BROUGHT + topic, -1L));
    }

    /** Asks for a copy of the messages that have gone to the default topic instead of this one. */
    public CompletionStage<Void> bring(String topic) {
        String name = TopicRecords.BRING + topic;
        return load().thenCompose(loaded -> {
                    long last = records().bringRequest(topic);
                    return bookmarks.saveIf(Map.of(name, last == 0 ? -1 : last), Map.of(name, last + 1));
                })
                .thenCompose(isSaved -> isSaved ? load() : bring(topic));
    }

    /** Ends a request of {@link #bring}, unless a later one has replaced it. */
    public CompletionStage<Void> brought(String topic, long request) {
        return bookmarks
                .saveIf(Map.of(TopicRecords.BRING + topic, request), Map.of(TopicRecords.BROUGHT + topic, request))
                .thenCompose(isSaved -> load());
    }

    private CompletionStage<Void> save(Map<String, Long> changes) {
        return bookmarks.saveIf(Map.of(), new TreeMap<>(changes)).thenCompose(saved -> load());
    }

    /** Reads the records again. An answer that arrives late does not replace a later one. */
    public CompletionStage<Void> load() {
        long number = loads.incrementAndGet();
        return bookmarks
                .load(TopicRecords.PREFIX)
                .thenAccept(stored -> latest.accumulateAndGet(
                        new Loaded(number, new TopicRecords(stored)),
                        (known, found) -> found.number() > known.number() ? found : known));
    }

    /** Like {@link TopicRoutes#queues}, but empty for a closed topic. */
    public CompletionStage<Optional<TopicQueues>> queues(String topic) {
        return isClosed(topic)
                ? CompletableFuture.completedStage(Optional.empty())
                : routes.queues(topic)
                        .thenCompose(found -> found.isEmpty()
                                ? CompletableFuture.completedStage(found)
                                : allows(topic).thenApply(isOpen -> isOpen ? found : Optional.empty()));
    }

    /** Whether devices reach a topic that exists. Fails if only the metadata knows, and does not answer. */
    public CompletionStage<Boolean> allows(String topic) {
        return isClosed(topic)
                ? CompletableFuture.completedStage(false)
                : learn(Set.of(topic)).thenApply(done -> isOpen(topic));
    }

    /** The existing topics that devices reach, as the name server and the metadata tell now. */
    public CompletionStage<List<String>> list() {
        return routes.topics().thenCompose(latest -> {
            if (latest.isEmpty()) {
                throw new GatewayException(Category.RETRY, "the name server knows no topics yet");
            }
            Set<String> listed = routes.listed();
            return learn(listed)
                    .thenApply(done -> listed.stream().filter(this::isOpen).toList());
        });
    }

    /** Forgets deleted topics, and decides on new ones while the metadata answers. Never fails. */
    public CompletionStage<Void> refresh() {
        Set<String> listed = routes.listed();
        foreign.retainAll(listed);
        return decide(listed).exceptionally(fault -> {
            LOG.debug("the topics of gateways cannot be loaded: {}", fault.toString());
            return null;
        });
    }

    private CompletionStage<Void> learn(Set<String> existing) {
        return existing.stream().allMatch(this::isOpen) ? CompletableFuture.completedStage(null) : decide(existing);
    }

    /** @param existing before the records are read, so a gateway that has created one has recorded it */
    private CompletionStage<Void> decide(Set<String> existing) {
        return load().thenRun(
                        () -> existing.stream().filter(topic -> !isOpen(topic)).forEach(foreign::add));
    }

    /** Records a name, then creates its topic. Fails with RETRY while a broker that is away may have such a topic. */
    public <T> CompletionStage<T> create(String topic, Supplier<CompletionStage<T>> creation) {
        if (isOpen(topic)) {
            if (!Namespaces.isOfTenant(topic) && !records().isOwn(topic)) {
                markInBackground(topic);
            }
            return creation.get();
        }
        return routes.isGone(topic)
                .thenCompose(isFree -> {
                    if (!isFree) {
                        throw new GatewayException(Category.RETRY, "topic " + topic + ": a broker may have it already");
                    }
                    return saveIfNew(topic, TopicRecords.OF_DEVICE, TopicRecords.OWN);
                })
                .thenCompose(isNew -> load())
                .thenCompose(loaded -> creation.get().exceptionallyCompose(fault -> notCreated(topic, fault)));
    }

    /** The mark counts when the operator closes other topics later. Until then, devices need not wait for the metadata. */
    private void markInBackground(String topic) {
        CompletionStage<Boolean> _ = saveIfNew(topic, TopicRecords.OF_DEVICE).exceptionally(fault -> {
            LOG.warn("topic={} cannot be stored as created by a device: {}", topic, fault.toString());
            return false;
        });
    }

    /** A name that was opened, or is from before the marks of devices, stays as it is. */
    private CompletionStage<Boolean> saveIfNew(String topic, String... kinds) {
        Map<String, Long> changes = new TreeMap<>();
        for (String kind : kinds) {
            changes.put(kind + topic, 1L);
        }
        return bookmarks.saveIf(Map.of(TopicRecords.OWN + topic, -1L, CreatedTopics.PREFIX + topic, -1L), changes);
    }

    /** After a refusal the name is free for other applications. After a time-out the topic may exist. */
    private <T> CompletionStage<T> notCreated(String topic, Throwable fault) {
        CompletionStage<T> failed = CompletableFuture.failedStage(fault);
        return GatewayException.of(fault).category() == Category.REFUSED
                ? bookmarks
                        .saveIf(
                                Map.of(TopicRecords.OF_DEVICE + topic, 1L, TopicRecords.OPENED + topic, -1L),
                                Map.of(TopicRecords.OF_DEVICE + topic, -1L, TopicRecords.OWN + topic, -1L))
                        .thenCompose(removed -> load())
                        .thenCompose(loaded -> failed)
                : failed;
    }
}
