// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.topology;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topics that an operator has listed for devices in the name servers' key {@value #KEY}, as for rocketmq-mqtt.
 *
 * <p>Name servers do not share their keys, and one that is new or has lost its file has none. So each is asked, and its
 * last list counts until it has another. Holds these lists, and each name that they have had. Thread-safe.
 */
public final class FirstTopicsKey {

    private static final Logger LOG = LoggerFactory.getLogger(FirstTopicsKey.class);

    private static final String NAMESPACE = "LMQ";
    public static final String KEY = "ALL_FIRST_TOPICS";

    private final NameServerCalls calls;
    private final List<String> nameServers;
    private final Map<String, Set<String>> lists = new TreeMap<>();
    private final Set<String> everListed = ConcurrentHashMap.newKeySet();
    private volatile Set<String> topics = Set.of();

    public FirstTopicsKey(NameServerCalls calls, List<String> nameServers) {
        this.calls = calls;
        this.nameServers = List.copyOf(nameServers);
    }

    public boolean lists(String topic) {
        return topics.contains(topic);
    }

    /** Whether the key lists the topic, or has done so since this gateway started. */
    public boolean hasListed(String topic) {
        return everListed.contains(topic);
    }

    public Set<String> topics() {
        return topics;
    }

    /** Asks all name servers. Fails with RETRY if none answers. */
    public CompletionStage<Void> read() {
        AtomicBoolean isAnswered = new AtomicBoolean();
        return Stages.all(nameServers.stream()
                        .map(address -> calls.value(address, NAMESPACE, KEY)
                                .thenAccept(value -> {
                                    isAnswered.set(true);
                                    value.ifPresent(text -> put(address, text));
                                })
                                .exceptionally(fault -> {
                                    LOG.debug("name server {} does not tell {}: {}", address, KEY, fault.toString());
                                    return null;
                                }))
                        .toList())
                .thenRun(() -> {
                    if (!isAnswered.get()) {
                        throw new GatewayException(Category.RETRY, "no name server tells its key " + KEY);
                    }
                });
    }

    private synchronized void put(String address, String text) {
        lists.put(address, Stream.of(text.split(",", -1)).map(String::strip).collect(Collectors.toSet()));
        Set<String> all = new TreeSet<>();
        lists.values().forEach(all::addAll);
        all.remove("");
        if (!all.equals(topics)) {
            LOG.info("the name server's key {} opens the topics {}", KEY, all);
            everListed.addAll(all);
            topics = Ordered.copyOf(all);
        }
    }
}
