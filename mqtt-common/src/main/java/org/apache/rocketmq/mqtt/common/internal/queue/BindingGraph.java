// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.queue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule.Verdict;
import org.apache.rocketmq.mqtt.common.internal.topic.ExchangeTopics;
import org.apache.rocketmq.mqtt.common.model.DottedFilters;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** The bindings on the ways to one queue. They may form cycles. Immutable. */
public final class BindingGraph {

    /** A queue reads all messages of an exchange instead of more filters that later bindings suggest. */
    private static final int MOST_NARROW_COVERS = 16;

    private final Map<String, List<BindingPeriod>> bySource;

    public BindingGraph(List<BindingPeriod> periods) {
        bySource = periods.stream()
                .collect(Collectors.groupingBy(each -> each.binding().source()));
    }

    /**
     * Whether any way led a message to the queue when it was stored. Of a message with several keys, the queue takes the
     * first copy that it reads, so the verdict is {@code DOUBTFUL} if it may have read an earlier one.
     */
    public Verdict test(
            Message message, RoutingNote note, String broker, long logPosition, Predicate<TopicName> mayHaveRead) {
        if (!leads(new RoutedMessage(message, note), broker, logPosition)) {
            return Verdict.OMITTED;
        }
        return note.copies().stream()
                        .map(copy -> Tenant.of(message.topic()).qualify(copy))
                        .takeWhile(copy -> !copy.equals(message.topic()))
                        .anyMatch(mayHaveRead)
                ? Verdict.DOUBTFUL
                : Verdict.TAKEN;
    }

    boolean leads(RoutedMessage message, String broker, long logPosition) {
        Set<String> reached = new HashSet<>(List.of(message.exchange()));
        Deque<String> open = new ArrayDeque<>(reached);
        while (!open.isEmpty()) {
            for (BindingPeriod each : bySource.getOrDefault(open.remove(), List.of())) {
                String next = each.binding().destination();
                if (each.contains(broker, logPosition) && each.binding().matches(message)) {
                    if (next == null) {
                        return true;
                    } else if (reached.add(next)) {
                        open.add(next);
                    }
                }
            }
        }
        return false;
    }

    /** The local filters that match all messages which bindings lead to their queue, in each exchange on the ways. */
    public static Set<TopicFilter> filtersOf(List<Binding> bindings) {
        Map<String, List<Binding>> bySource = bindings.stream().collect(Collectors.groupingBy(Binding::source));
        Set<TopicFilter> filters = new LinkedHashSet<>();
        for (Binding each : bindings) {
            if (each.condition() instanceof Binding.Topics) {
                filters.add(each.filter());
            } else {
                coversOf(each, bySource).forEach(cover -> addFilters(each, cover, filters));
            }
        }
        return filters;
    }

    /** If a binding passes all keys on, the later ones tell which keys matter. */
    private static Set<String> coversOf(Binding first, Map<String, List<Binding>> bySource) {
        Set<String> covers = new TreeSet<>();
        Set<String> reached = new HashSet<>(List.of(first.source()));
        Deque<Binding> open = new ArrayDeque<>(List.of(first));
        while (!open.isEmpty()) {
            Binding next = open.remove();
            String destination = next.destination();
            if (destination == null || !next.cover().equals("#")) {
                covers.add(next.cover());
            } else if (reached.add(destination)) {
                open.addAll(bySource.getOrDefault(destination, List.of()));
            }
        }
        return covers.contains("#") || covers.size() > MOST_NARROW_COVERS ? Set.of("#") : covers;
    }

    private static void addFilters(Binding first, String cover, Set<TopicFilter> filters) {
        boolean isOfDevices = first.source().equals(ExchangeTopics.OF_DEVICES);
        if (isOfDevices && cover.startsWith("$") && !cover.equals(first.cover())) {
            return; // the # of the first binding does not match these topics [MQTT-4.7.2-1]
        }
        filters.add(new TopicFilter(ExchangeTopics.below(first.source(), cover)));
        boolean readsOnlyFilter =
                first.condition() instanceof Binding.Key key && key.readable().equals(List.of(first.filter()));
        if (isOfDevices && !cover.isEmpty() && !cover.equals("#") && !cover.startsWith("$") && !readsOnlyFilter) {
            filters.add(DottedFilters.of(cover.replace("%25", "%")));
        }
    }
}
