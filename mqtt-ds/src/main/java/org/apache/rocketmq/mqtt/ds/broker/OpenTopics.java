// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogBookmarks;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess.Others;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps devices from the topics of other applications. A gateway records a name in the metadata before it creates the
 * topic, so a topic that exists without a record is not of a gateway. The namespace of a tenant is always open to it. Holds an entry for each topic. Thread-safe.
 */
public final class OpenTopics {

    private static final Logger LOG = LoggerFactory.getLogger(OpenTopics.class);

    /** Of the records, and of the bookmarks of {@link CreatedTopics}, which metadata from before these records has too. */
    private static final String PREFIX = "topic";

    /** Stays when the topic is deleted: an operator, or a broker that gets a message, may create it again. */
    private static final String OWN = "topic-own/";

    /** 1 if {@link Others#CLOSED_IF_NEW} found a new installation, otherwise 0. */
    public static final String WAS_NEW = "topic-others-closed";

    /** Some devices publish once a day. */
    private static final Duration USE_COUNTS_FOR = Duration.ofHours(25);

    private final Bookmarks bookmarks;
    private final TopicRoutes routes;
    private final Set<String> own = ConcurrentHashMap.newKeySet();
    private final Set<String> closed = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> usedAtNanos = new ConcurrentHashMap<>();
    private final LongSupplier clock;
    private volatile TopicAccess access = TopicAccess.ALL;
    private volatile boolean closesOthers;

    OpenTopics(Bookmarks bookmarks, TopicRoutes routes, LongSupplier clock) {
        this.clock = clock;
        this.bookmarks = bookmarks;
        this.routes = routes;
    }

    /** Must complete before the cluster starts, which leaves the traces of a run in the metadata. */
    public CompletionStage<Void> start(TopicAccess wanted) {
        access = wanted;
        closesOthers = wanted.others() != Others.OPEN;
        if (wanted.others() != Others.CLOSED_IF_NEW) {
            return CompletableFuture.completedStage(null);
        }
        return bookmarks
                .load(CommitLogBookmarks.PREFIX)
                .thenCompose(
                        traces -> bookmarks.saveIf(Map.of(WAS_NEW, -1L), Map.of(WAS_NEW, traces.isEmpty() ? 1L : 0L)))
                .thenCompose(isFirst -> bookmarks.load(WAS_NEW))
                .thenAccept(stored -> {
                    // A list of open topics would protect nothing while all others are open too.
                    closesOthers = stored.getOrDefault(WAS_NEW, 1L) == 1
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

    /** False also while that is not known. */
    public boolean isOpen(String topic) {
        return !closesOthers || Namespaces.isOfTenant(topic) || own.contains(topic) || access.lists(topic);
    }

    /** Whether the topic is known to exist and to be closed. */
    public boolean isClosed(String topic) {
        return closed.contains(topic) && !own.contains(topic);
    }

    /** The key of the configuration that an operator has to change so that devices reach the topic. */
    public Optional<String> keyThatOpens(String topic) {
        return access.closed().contains(topic)
                ? Optional.of("closedTopics")
                : isClosed(topic) ? Optional.of("openTopics") : Optional.empty();
    }

    /** A client uses this first level. Warns once for each closed topic. */
    public void onUse(String topic) {
        if (isClosed(topic) && usedAtNanos.put(topic, clock.getAsLong()) == null) {
            LOG.warn(problem(topic));
        }
    }

    /** For each closed topic whose name clients use as a first level: the effect and the remedy. */
    public List<String> problems(Predicate<String> isSubscribed) {
        usedAtNanos.values().removeIf(at -> clock.getAsLong() - at > USE_COUNTS_FOR.toNanos());
        return closed.stream()
                .filter(topic -> isClosed(topic) && (usedAtNanos.containsKey(topic) || isSubscribed.test(topic)))
                .sorted()
                .map(OpenTopics::problem)
                .toList();
    }

    private static String problem(String topic) {
        return "topic " + topic
                + " is closed: messages of devices go to the default topic, and those of services are not read. If it is for devices, run: mqttctl topics open "
                + topic + "; otherwise list it in closedTopics";
    }

    /** Opens a topic for all gateways, also one that does not exist yet. The others learn it with their next refresh. */
    public CompletionStage<Void> open(String topic) {
        return bookmarks.saveIf(Map.of(), Map.of(OWN + topic, 1L)).thenAccept(recorded -> own.add(topic));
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
        closed.retainAll(listed);
        return learn(listed).exceptionally(fault -> {
            LOG.debug("the topics of gateways cannot be loaded: {}", fault.toString());
            return null;
        });
    }

    private CompletionStage<Void> learn(Set<String> existing) {
        List<String> unknown = existing.stream().filter(topic -> !isOpen(topic)).toList();
        if (unknown.isEmpty()) {
            return CompletableFuture.completedStage(null);
        }
        return bookmarks.load(PREFIX).thenAccept(stored -> {
            for (String topic : unknown) {
                if (stored.containsKey(OWN + topic) || stored.containsKey(CreatedTopics.PREFIX + topic)) {
                    own.add(topic);
                    closed.remove(topic);
                } else {
                    closed.add(topic);
                }
            }
        });
    }

    /** Records a name, then creates its topic. Fails with RETRY while a broker that is away may have such a topic. */
    public <T> CompletionStage<T> create(String topic, Supplier<CompletionStage<T>> creation) {
        if (isOpen(topic)) {
            return creation.get();
        }
        return routes.isGone(topic)
                .thenCompose(isFree -> {
                    if (!isFree) {
                        throw new GatewayException(Category.RETRY, "topic " + topic + ": a broker may have it already");
                    }
                    return bookmarks.saveIf(Map.of(), Map.of(OWN + topic, 1L));
                })
                .thenCompose(recorded -> creation.get().exceptionallyCompose(fault -> notCreated(topic, fault)))
                .thenApply(created -> {
                    own.add(topic);
                    return created;
                });
    }

    /** After a refusal the name is free for other applications. After a time-out the topic may exist. */
    private <T> CompletionStage<T> notCreated(String topic, Throwable fault) {
        CompletionStage<T> failed = CompletableFuture.failedStage(fault);
        return GatewayException.of(fault).category() == Category.REFUSED
                ? bookmarks.saveIf(Map.of(), Map.of(OWN + topic, -1L)).thenCompose(removed -> failed)
                : failed;
    }
}
