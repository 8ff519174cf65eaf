// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Figures of one gateway, or the sums of several. Missing figures are 0: a gateway of another version may lack them.
 *
 * @param byMetric value of each metric in {@link #METRICS}, added up over its labels
 */
record NodeFigures(Map<String, Long> byMetric) {

    static final String CONNECTIONS = "mqtt_connections";
    static final String CONNECTIONS_STORED = "mqtt_connections_stored";
    static final String CONNECTS = "mqtt_connects";
    static final String SUBSCRIPTIONS = "mqtt_subscriptions";
    static final String PUBLISHED = "mqtt_publish_in";
    static final String DELIVERED = "mqtt_deliver";
    static final String DELIVERED_RETAINED = "mqtt_deliver_retained";
    static final String DISCARDED = "mqtt_discard";

    private static final List<String> METRICS = List.of(
            CONNECTIONS,
            CONNECTIONS_STORED,
            CONNECTS,
            SUBSCRIPTIONS,
            PUBLISHED,
            DELIVERED,
            DELIVERED_RETAINED,
            DISCARDED);

    private static final Logger LOG = LoggerFactory.getLogger(NodeFigures.class);

    NodeFigures {
        byMetric = Collections.unmodifiableMap(new TreeMap<>(byMetric));
    }

    static NodeFigures read(ToLongFunction<String> metrics) {
        Map<String, Long> values = new HashMap<>();
        METRICS.forEach(name -> values.put(name, metrics.applyAsLong(name)));
        return new NodeFigures(values);
    }

    long get(String metric) {
        return byMetric.getOrDefault(metric, 0L);
    }

    NodeFigures plus(NodeFigures other) {
        Map<String, Long> sums = new HashMap<>(byMetric);
        other.byMetric.forEach((name, value) -> sums.merge(name, value, Long::sum));
        return new NodeFigures(sums);
    }

    /** A line for each metric: its name, a blank and its value. */
    Payload encode() {
        StringBuilder lines = new StringBuilder();
        byMetric.forEach(
                (name, value) -> lines.append(name).append(' ').append(value).append('\n'));
        return Payload.ofUtf8(lines.toString());
    }

    static NodeFigures decode(Payload lines) {
        Map<String, Long> values = new HashMap<>();
        lines.utf8().lines().forEach(line -> {
            String[] words = line.split(" ", -1);
            if (words.length == 2 && words[1].matches("-?\\d{1,18}")) {
                values.put(words[0], Long.parseLong(words[1]));
            } else {
                LOG.warn("figures of another gateway: {} (expected: a name, a blank and a number)", line);
            }
        });
        return new NodeFigures(values);
    }
}
