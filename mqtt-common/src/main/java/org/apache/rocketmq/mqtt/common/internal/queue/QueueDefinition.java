// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.queue;

import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.DottedFilters;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * A named queue as its stored session has it. The filters are subscriptions of the session. The settings, gaps
 * and periods are <i>pseudo filters</i>: subscriptions that are never read, so that one write changes them together with the positions.
 *
 * @param filters all that the queue reads, qualified: its bindings, and removed bindings with waiting messages
 * @param periods of the bindings on all ways to the queue; empty if each filter is a binding
 */
public record QueueDefinition(
        QueueSettings settings, List<TopicFilter> filters, List<Gap> gaps, List<BindingPeriod> periods) {
    /** The session is read and written as a whole. */
    private static final int MAX_CHARACTERS = 1 << 20;

    private static final String PSEUDO = "$queue-mark/";
    private static final String SETTINGS = PSEUDO + "settings/";
    private static final String GAP = PSEUDO + "gap/";
    private static final String PERIOD = PSEUDO + "binding/";
    private static final String KEPT = PSEUDO + "kept/";

    /** The session has this pseudo filter while consumers may have had messages that it has not recorded. */
    public static final TopicFilter IN_USE = new TopicFilter(PSEUDO + "in-use");

    private static final Codec<TopicFilter> FILTER = Codec.TEXT.as(TopicFilter::new, TopicFilter::value);
    private static final Codec<StartPoint> POINT = Codec.record(StartPoint.class, Codec.map(Codec.TEXT, Codec.I64));
    private static final Codec<Gap> GAP_FORMAT =
            Codec.versions("gap", List.of(Codec.record(Gap.class, FILTER, POINT, POINT.optional())));

    private static final Codec<BindingPeriod> PERIOD_FORMAT =
            Codec.record(BindingPeriod.class, Binding.FORMAT, POINT, POINT.optional());

    /** Periods travel as pseudo filters among the filters. */
    public static final Codec<QueueDefinition> FORMAT = Codec.record(
                    Sent.class, QueueSettings.FORMAT, FILTER.list(), GAP_FORMAT.list())
            .as(Sent::toDefinition, Sent::new);

    private record Sent(QueueSettings settings, List<TopicFilter> filters, List<Gap> gaps) {
        Sent(QueueDefinition queue) {
            this(
                    queue.settings,
                    Stream.concat(queue.filters.stream(), queue.pseudoFiltersOfPeriods())
                            .toList(),
                    queue.gaps);
        }

        QueueDefinition toDefinition() {
            return new QueueDefinition(
                    settings,
                    filters.stream().filter(each -> !isPseudoFilter(each)).toList(),
                    gaps,
                    periodsIn(filters));
        }
    }

    /** A gap or a period. The queue forgets it when it has passed it. */
    public interface Span {}

    /**
     * A time in which a filter was not bound. The queue keeps the messages from before.
     *
     * @param until null while it lasts
     */
    public record Gap(
            TopicFilter filter, StartPoint from, @Nullable StartPoint until) implements Span {
        public boolean contains(String broker, long logPosition) {
            return logPosition >= from.at(broker) && (until == null || logPosition < until.at(broker));
        }
    }

    public QueueDefinition {
        filters = List.copyOf(filters);
        gaps = List.copyOf(gaps);
        periods = List.copyOf(periods);
    }

    public QueueDefinition(QueueSettings settings, List<TopicFilter> filters, List<Gap> gaps) {
        this(settings, filters, gaps, List.of());
    }

    /** Null if the queue is not declared: a question about a queue has a session for a moment too. */
    public static @Nullable QueueDefinition of(SessionState state) {
        QueueSettings settings = null;
        List<TopicFilter> filters = new ArrayList<>();
        List<Gap> gaps = new ArrayList<>();
        for (TopicFilter each : new TreeSet<>(state.subscriptions().keySet())) {
            if (isSettings(each)) {
                settings = QueueSettings.FORMAT.decode(contentOf(each));
            } else if (each.value().startsWith(GAP)) {
                gaps.add(GAP_FORMAT.decode(contentOf(each)));
            } else if (!isPseudoFilter(each)) {
                filters.add(each);
            }
        }
        return settings == null
                ? null
                : new QueueDefinition(
                        settings,
                        filters,
                        gaps,
                        periodsIn(new TreeSet<>(state.subscriptions().keySet())));
    }

    private static List<BindingPeriod> periodsIn(Collection<TopicFilter> all) {
        return all.stream().flatMap(each -> Stream.ofNullable(periodIn(each))).toList();
    }

    /** Null if the filter is not the pseudo filter of a period. Pseudo filters are routes, so each gateway learns of all bindings. This one names its tenant. */
    public static @Nullable BindingPeriod periodIn(TopicFilter filter) {
        return filter.value().startsWith(PERIOD) ? PERIOD_FORMAT.decode(contentOf(filter)) : null;
    }

    /** How long the metadata keeps an unused queue. It has a pseudo filter of its own, so that members need not know the settings. */
    public static long keptSeconds(SessionState state) {
        return state.subscriptions().keySet().stream()
                .map(TopicFilter::value)
                .filter(each -> each.startsWith(KEPT))
                .mapToLong(each -> Long.parseLong(each.substring(KEPT.length())))
                .min()
                .orElse(0);
    }

    /** Whether this is the pseudo filter that each declared queue has. */
    public static boolean isSettings(TopicFilter filter) {
        return filter.value().startsWith(SETTINGS);
    }

    public static boolean isPseudoFilter(TopicFilter filter) {
        return filter.value().startsWith(PSEUDO);
    }

    private static byte[] contentOf(TopicFilter pseudoFilter) {
        return Base64.getUrlDecoder()
                .decode(pseudoFilter.value().substring(pseudoFilter.value().lastIndexOf('/') + 1));
    }

    private static TopicFilter pseudoFilter(String prefix, byte[] content) {
        return new TopicFilter(prefix + Base64.getUrlEncoder().withoutPadding().encodeToString(content));
    }

    public List<TopicFilter> pseudoFilters() {
        return Stream.of(
                        Stream.of(
                                pseudoFilter(SETTINGS, QueueSettings.FORMAT.encode(settings)),
                                new TopicFilter(KEPT + settings.keptSeconds())),
                        gaps.stream().map(gap -> pseudoFilter(GAP, GAP_FORMAT.encode(gap))),
                        pseudoFiltersOfPeriods())
                .flatMap(pseudoFilters -> pseudoFilters)
                .toList();
    }

    private Stream<TopicFilter> pseudoFiltersOfPeriods() {
        String prefix = PERIOD + tenant().qualify("");
        return periods.stream().map(period -> pseudoFilter(prefix, PERIOD_FORMAT.encode(period)));
    }

    /** A queue always reads the topic with which the default exchange reaches it. */
    private Tenant tenant() {
        return filters.isEmpty() ? Tenant.DEFAULT : Tenant.of(filters.get(0));
    }

    /** The qualified filters that the queue must read to follow these bindings. */
    public List<TopicFilter> filtersOf(List<Binding> ways) {
        return BindingGraph.filtersOf(ways).stream().map(tenant()::qualify).toList();
    }

    /** The filters that add new messages to the queue, as users know them. */
    public List<TopicFilter> bindings() {
        Set<TopicFilter> unbound = unboundFilters();
        return filters.stream()
                .filter(filter -> !unbound.contains(filter) && !DottedFilters.isOne(filter))
                .toList();
    }

    private Set<TopicFilter> unboundFilters() {
        return gaps.stream().filter(gap -> gap.until == null).map(Gap::filter).collect(Collectors.toSet());
    }

    /** The bindings of the queue itself, and those between the exchanges before it. */
    public List<Binding> ways() {
        return allPeriods().stream()
                .filter(each -> each.until() == null)
                .map(BindingPeriod::binding)
                .toList();
    }

    /** Also of a queue that stores none: its filters and gaps tell the rest. */
    public List<BindingPeriod> allPeriods() {
        if (!periods.isEmpty()) {
            return periods;
        }
        Map<TopicFilter, StartPoint> ends = new HashMap<>();
        gaps.stream().filter(gap -> gap.until == null).forEach(gap -> ends.put(gap.filter, gap.from));
        return filters.stream()
                .map(filter -> new BindingPeriod(Binding.of(filter), StartPoint.EARLIEST, ends.get(filter)))
                .toList();
    }

    /** Whether the queue takes each message of a bound filter. Those of {@link DottedFilters} always need a check. */
    public boolean isPlain() {
        return periods.stream().map(BindingPeriod::binding).allMatch(each -> each.isOfQueue() && each.isExact());
    }

    /** The queue with other {@link #ways} from a point on. */
    public QueueDefinition following(List<Binding> ways, StartPoint from) {
        Set<Binding> added = new LinkedHashSet<>(ways);
        Set<BindingPeriod> next = new LinkedHashSet<>();
        for (BindingPeriod each : allPeriods()) {
            Binding nextStep = each.binding().changing(!each.binding().isChanging());
            if (each.until() != null || added.remove(each.binding())) {
                next.add(each);
            } else if (added.remove(nextStep)) {
                next.add(new BindingPeriod(nextStep, each.from(), null));
            } else {
                next.add(new BindingPeriod(each.binding(), each.from(), from));
            }
        }
        added.forEach(binding -> next.add(new BindingPeriod(binding, from, null)));
        return reading(filtersOf(ways), List.copyOf(next), from);
    }

    private QueueDefinition reading(Collection<TopicFilter> bound, List<BindingPeriod> nextPeriods, StartPoint from) {
        Set<TopicFilter> wanted = new HashSet<>(bound);
        Set<TopicFilter> unbound = unboundFilters();
        return new QueueDefinition(
                settings,
                Stream.concat(filters.stream(), bound.stream()).distinct().toList(),
                Stream.concat(
                                gaps.stream()
                                        .map(gap -> gap.until == null && wanted.contains(gap.filter)
                                                ? new Gap(gap.filter, gap.from, from)
                                                : gap),
                                filters.stream()
                                        .filter(filter -> !wanted.contains(filter) && !unbound.contains(filter))
                                        .map(filter -> new Gap(filter, from, null)))
                        .toList(),
                nextPeriods);
    }

    /** The gaps, and the periods that have ended. */
    public List<Span> history() {
        return Stream.<Span>concat(gaps.stream(), periods.stream().filter(each -> each.until() != null))
                .toList();
    }

    /** Forgets history that the queue has passed. A filter that is still unbound ends with its gap. */
    public QueueDefinition without(List<? extends Span> passed) {
        Set<Span> gone = new HashSet<>(passed);
        Set<TopicFilter> ended = gaps.stream()
                .filter(gap -> gap.until == null && gone.contains(gap))
                .map(Gap::filter)
                .collect(Collectors.toSet());
        return new QueueDefinition(
                settings,
                filters.stream().filter(filter -> !ended.contains(filter)).toList(),
                gaps.stream()
                        .filter(gap -> !gone.contains(gap) && !ended.contains(gap.filter))
                        .toList(),
                periods.stream().filter(each -> !gone.contains(each)).toList());
    }

    /** Whether its filters and pseudo filters take all the room that a queue has in the metadata. */
    public boolean isFull() {
        return Stream.concat(filters().stream(), pseudoFilters().stream())
                        .mapToInt(each -> each.value().length())
                        .sum()
                > MAX_CHARACTERS;
    }
}
