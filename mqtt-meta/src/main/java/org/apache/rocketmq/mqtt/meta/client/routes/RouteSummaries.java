// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.topic.FilterIndex;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;
import org.apache.rocketmq.mqtt.meta.command.RouteShapes;

/**
 * The {@linkplain RouteShapes branches} of routes that have a summary, and the shapes of their filters. One thread writes;
 * any thread may read without waiting.
 */
final class RouteSummaries {

    private static final int LONGEST_FILTER_BYTES = 65_535;

    private final Set<String> branches = ConcurrentHashMap.newKeySet();
    private final Set<String> shapes = ConcurrentHashMap.newKeySet();
    private final FilterIndex index = new FilterIndex();

    /** Applies a summary or a shape, and returns whether that changed anything. */
    boolean set(RouteRow row) {
        Set<String> keys = row.kind() == Kind.SUMMARY ? branches : shapes;
        boolean isChanged = row.isPresent() ? keys.add(row.key()) : keys.remove(row.key());
        if (isChanged && row.kind() == Kind.SHAPE) {
            TopicFilter shape = new TopicFilter(row.key());
            if (row.isPresent()) {
                index.add(shape);
            } else {
                index.remove(shape);
            }
        }
        return isChanged;
    }

    void forEachShape(Consumer<String> action) {
        shapes.forEach(action);
    }

    /** The removal of each summary and shape. */
    Set<RouteRow> removals() {
        Set<RouteRow> rows = new LinkedHashSet<>();
        branches.forEach(branch -> rows.add(new RouteRow(Kind.SUMMARY, branch, RouteRow.STORED, false)));
        shapes.forEach(shape -> rows.add(new RouteRow(Kind.SHAPE, shape, RouteRow.STORED, false)));
        return rows;
    }

    boolean isEmpty() {
        return branches.isEmpty();
    }

    boolean has(String branch) {
        return branches.contains(branch);
    }

    /** Whether a filter or client belongs to a branch with a summary. */
    boolean covers(Kind kind, String key) {
        String branch = branches.isEmpty() ? null : RouteShapes.branchOf(kind, key);
        return branch != null && branches.contains(branch);
    }

    /** Whether the filters below the first level of a topic have a summary. */
    boolean covers(TopicName topic) {
        return !branches.isEmpty() && branches.contains(RouteShapes.branchOf(topic));
    }

    boolean hasShapeOf(String filter) {
        return shapes.contains(RouteShapes.of(filter));
    }

    /** The filters that match a topic, and have a shape that exists. */
    List<String> candidatesFor(TopicName topic) {
        List<String> filters = new ArrayList<>(2);
        index.match(new TopicName(RouteShapes.of(topic.value())), shape -> {
            String filter = RouteShapes.filterFor(shape.value(), topic.value());
            if (filter.length() <= topic.value().length() || !isTooLong(filter)) {
                filters.add(filter);
            }
        });
        return filters;
    }

    private static boolean isTooLong(String filter) {
        return filter.getBytes(StandardCharsets.UTF_8).length > LONGEST_FILTER_BYTES;
    }
}
