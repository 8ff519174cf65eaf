// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the RocketMQ topics that an operator must open or close, because messages are skipped or go to the default
 * topic. Holds an entry for each such topic, and for a limited number of first levels without a topic. Thread-safe.
 */
public final class StrayMessages {

    private static final Logger LOG = LoggerFactory.getLogger(StrayMessages.class);

    /** Some devices connect once a day. */
    private static final Duration COUNTS_FOR = Duration.ofHours(25);

    /** Each device may have its own first level. A further one is noted with its first message after its topic exists. */
    private static final int MOST_WITHOUT_TOPIC = 10_000;

    private final OpenTopics topics;
    private final TopicRoutes routes;
    private final Bookmarks bookmarks;
    private final LongSupplier clock;
    private final Meters.Counter skipped;
    private final Map<String, Long> subscribedAtNanos = new ConcurrentHashMap<>();
    private final Map<String, Skips> skips = new ConcurrentHashMap<>();
    private final Set<String> diverted = ConcurrentHashMap.newKeySet(); // and not yet told to the metadata
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    private record Skips(long count, long lastNanos) {}

    StrayMessages(OpenTopics topics, TopicRoutes routes, Bookmarks bookmarks, LongSupplier clock, Meters meters) {
        this.topics = topics;
        this.routes = routes;
        this.bookmarks = bookmarks;
        this.clock = clock;
        this.skipped = meters.discard("feed_no_address");
    }

    /** A client subscribes to a filter with this first level. */
    public void onSubscribed(String topic) {
        if (topics.isClosed(topic)) {
            subscribedAtNanos.put(topic, clock.getAsLong());
            warnOnce(topic);
        }
    }

    /** The default topic has got a message of this first level. */
    public void onDiverted(String topic) {
        if (!diverted.contains(topic)
                && (diverted.size() < MOST_WITHOUT_TOPIC || routes.listed().contains(topic) || topics.isNamed(topic))) {
            diverted.add(topic);
            if (topics.isClosed(topic)) {
                warnOnce(topic);
            }
        }
    }

    /** A message of this topic is skipped: see {@link OpenTopics#reachesDevices}. */
    public void onUnaddressed(String topic) {
        skipped.increment();
        skips.merge(
                topic,
                new Skips(1, clock.getAsLong()),
                (before, now) -> new Skips(before.count() + 1, now.lastNanos()));
        warnOnce(topic);
    }

    private void warnOnce(String topic) {
        if (!topics.isDecided(topic) && logged.add(topic)) {
            LOG.warn(problem(topic));
        }
    }

    /** For each topic that waits for an operator: the effect, and the commands that end it. */
    public List<String> problems(Predicate<String> isSubscribed) {
        long now = clock.getAsLong();
        subscribedAtNanos.values().removeIf(at -> now - at > COUNTS_FOR.toNanos());
        skips.values().removeIf(each -> now - each.lastNanos() > COUNTS_FOR.toNanos());
        return routes.listed().stream()
                .filter(topic -> hasDiverted(topic)
                        ? !topics.isDecidedWithDiverted(topic)
                        : isMissed(topic, isSubscribed) && !topics.isDecided(topic))
                .sorted()
                .map(this::problem)
                .toList();
    }

    private boolean hasDiverted(String topic) {
        return diverted.contains(topic) || topics.records().has(TopicRecords.DIVERTED, topic);
    }

    /** Whether devices miss messages of services. */
    private boolean isMissed(String topic, Predicate<String> isSubscribed) {
        return skips.containsKey(topic)
                || (topics.isClosed(topic) && (subscribedAtNanos.containsKey(topic) || isSubscribed.test(topic)));
    }

    private String problem(String topic) {
        Skips known = skips.get(topic);
        String effect;
        if (topics.isClosed(topic)) {
            effect = "is closed: messages of devices go to the default topic, and those of services are not read";
        } else if (known != null && !topics.isDecided(topic)) {
            effect = "was created by a device's message, so devices get no messages without an MQTT topic from it: "
                    + known.count() + " skipped";
        } else {
            effect = "lacks earlier messages of devices, which went to the default topic";
        }
        return "topic " + topic + " " + effect + ". If it is for devices, run: mqttctl topics open " + topic
                + (hasDiverted(topic) || topics.isClosed(topic) ? " --bring" : "")
                + "; if it belongs to another application: mqttctl topics close " + topic;
    }

    /** Tells the metadata of diverted messages, so that a restart does not forget them. To be called with new records. */
    public void save() {
        TopicRecords records = topics.records();
        for (String topic : new TreeSet<>(diverted)) {
            long request = records.bringRequest(topic);
            if (request > 0 && topics.isOpen(topic)) {
                // This gateway may have learnt of the opening only after the copy had ended, so it asks for another.
                String name = TopicRecords.BRING + topic;
                save(topic, Map.of(name, request), Map.of(name, request + 1));
            } else if (routes.listed().contains(topic)) {
                if (topics.isDecidedWithDiverted(topic) || records.has(TopicRecords.DIVERTED, topic)) {
                    diverted.remove(topic);
                } else {
                    save(topic, Map.of(), Map.of(TopicRecords.DIVERTED + topic, 1L));
                }
            }
        }
    }

    private void save(String topic, Map<String, Long> expected, Map<String, Long> changes) {
        CompletionStage<?> _ = bookmarks
                .saveIf(expected, changes)
                .thenCompose(isSaved -> topics.load().thenApply(loaded -> isSaved && diverted.remove(topic)))
                .exceptionally(fault -> {
                    LOG.debug("topic={} its diverted messages are noted later: {}", topic, fault.toString());
                    return false;
                });
    }
}
