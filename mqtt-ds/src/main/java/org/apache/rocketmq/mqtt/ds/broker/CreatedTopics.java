// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The RocketMQ topics that gateways created, stored in the metadata. Gateways change only these. Thread-safe. */
public record CreatedTopics(Bookmarks bookmarks) {

    private static final Logger LOG = LoggerFactory.getLogger(CreatedTopics.class);
    public static final String PREFIX = "topic/";

    /** Stores a topic in the background. If that fails, brokers that join the cluster do not get the topic. */
    public void add(String topic) {
        CompletionStage<Boolean> _ = bookmarks
                .saveIf(Map.of(), Map.of(PREFIX + topic, 1L))
                .whenComplete((done, fault) -> {
                    if (fault != null) {
                        LOG.warn("topic={} cannot be stored as created by a gateway: {}", topic, fault.toString());
                    }
                });
    }

    /** All these topics; empty if the metadata does not answer. */
    public CompletionStage<Set<String>> load() {
        return bookmarks.load(PREFIX).handle((found, fault) -> {
            if (fault != null) {
                LOG.debug("the topics that gateways created cannot be loaded: {}", fault.toString());
                return Set.of();
            }
            return found.keySet().stream()
                    .map(name -> name.substring(PREFIX.length()))
                    .collect(Collectors.toSet());
        });
    }
}
