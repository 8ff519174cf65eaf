// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.RulesOfClients.Loss;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.cs.access.Rule.Actions;

/**
 * Finds the rights that clients would lose by other rules. A right is lost where an old rule that allows meets a new one
 * that denies, so it tries samples of what such pairs have in common. Immutable; not for event loops.
 */
public record RuleChange(RuleSources before, RuleSources after, boolean skipsSlash) {

    /** Stands for the decision without a rule. */
    private static final Rule REST = RuleParser.parse(0, List.of("deny", "both"));

    private static final TopicFilter ALL = new TopicFilter("#");

    public List<String> warnings() {
        return Stream.of(after.stored(), after.file())
                .flatMap(each -> each.listing().warningTexts().stream())
                .toList();
    }

    /** Returns one example for each action, with a local topic. The list may lack some when the time is over. */
    public List<Loss> lossesOf(ClientId id, Person person, List<Subscription> subscriptions, BooleanSupplier hasTime) {
        List<Rule> old = before.rulesOf(person);
        List<Rule> next = after.rulesOf(person);
        Search search = new Search(
                id,
                person,
                Stream.of(old, next, LoginAuthorizer.rulesOf(person))
                        .flatMap(List::stream)
                        .toList());
        subscriptions.forEach(each -> search.trySubscription(Tenant.local(each.filter()), each.qos()));

        // two rules that both keep their place decide as before
        int common = Math.min(old.size(), next.size());
        int head = 0;
        while (head < common && old.get(head).text().equals(next.get(head).text())) {
            head++;
        }
        int tail = 0;
        while (head + tail < common
                && old.get(old.size() - 1 - tail)
                        .text()
                        .equals(next.get(next.size() - 1 - tail).text())) {
            tail++;
        }
        List<Rule> changed = new ArrayList<>();
        old.subList(head, old.size() - tail).stream().filter(Rule::allows).forEach(changed::add);
        next.subList(head, next.size() - tail).stream()
                .filter(rule -> !rule.allows())
                .forEach(changed::add);
        if (before.allowByDefault() && !after.allowByDefault()) {
            changed.add(REST);
        }
        for (Rule rule : changed) {
            Stream.concat(
                            (rule.allows() ? next : old).stream().filter(other -> other.allows() != rule.allows()),
                            Stream.of(REST))
                    .takeWhile(other -> hasTime.getAsBoolean())
                    .forEach(other -> search.tryPair(rule, other));
        }
        return List.copyOf(search.found.values());
    }

    /** Collects the losses of one client. */
    private final class Search {
        private final ClientId id;
        private final Person person;
        private final List<Qos> levels;
        /** Deeper topics than the rules name, also behind a leading slash, are all alike. */
        private final int depth;

        private final List<TopicFilter> partial = new ArrayList<>();
        private final Map<String, Loss> found = new LinkedHashMap<>();

        Search(ClientId id, Person person, List<Rule> rules) {
            this.id = id;
            this.person = person;
            levels = rules.stream().anyMatch(rule -> rule.minQos() != REST.minQos() || rule.maxQos() != REST.maxQos())
                    ? List.of(Qos.values())
                    : List.of(Qos.AT_LEAST_ONCE);
            depth = 2
                    + rules.stream()
                            .mapToInt(rule -> RuleKeys.of(rule, false).levels().size())
                            .max()
                            .orElse(0);
        }

        void trySubscription(TopicFilter filter, Qos qos) {
            TopicFilter topics = Objects.requireNonNull(ReplayFilter.topicsOf(filter));
            AccessRequest whole = new AccessRequest.Subscribe(person, topics, qos);
            boolean isPartial = !before.allows(whole);
            if (isPartial) {
                partial.add(topics);
            }
            if ((!after.allows(whole) && !(isPartial && after.allows(AccessRequest.partial(person, topics, qos))))
                    || (filter.isShared() && isLost("join", filter.value(), qos))
                    || (ReplayFilter.isOne(filter.value()) && isLost("replay", topics.value(), qos))) {
                add("subscribe", filter.value(), true);
            }
        }

        void tryPair(Rule rule, Rule other) {
            tryOwnTopics(rule, other);
            tryBehindSlash(rule, other);
            tryBehindSlash(other, rule);
        }

        /** A rule for {@code a/#} decides whether {@code /a/#} is denied, so it meets the rules for those topics too. */
        private void tryBehindSlash(Rule rule, Rule other) {
            String behind = "/" + topicsOf(rule).value();
            if (rule.topic() != null && rule.actions().includes(Actions.PUBLISH) && TopicFilter.fault(behind) == null) {
                TopicFilter area = FilterComparison.intersection(new TopicFilter(behind), topicsOf(other));
                if (area != null) {
                    List.of("publish", "retain").forEach(action -> tryArea(action, "", area));
                }
            }
        }

        private void tryOwnTopics(Rule rule, Rule other) {
            TopicFilter area = Stream.of(rule, other).allMatch(each -> each.pattern() != null)
                    ? FilterComparison.intersection(topicsOf(rule), topicsOf(other))
                    : topicsOf(rule.pattern() == null ? other : rule);
            if (area == null || rule.actions() == Actions.PARTIAL) {
                return;
            }
            String name = Stream.of(rule, other)
                    .flatMap(each -> Stream.ofNullable(each.name()))
                    .flatMap(each -> Stream.ofNullable(each.patternFor(person.local())))
                    .map(each -> each.text() + (each.isPrefix() ? "*" : ""))
                    .max(Comparator.comparingInt(String::length))
                    .orElse("*");
            switch (rule.actions()) {
                case CONSUME, PURGE, DELETE -> tryRequest(rule.actions().word(), name, name);
                case JOIN -> tryArea("join", TopicFilter.SHARED + name + "/", area);
                case REPLAY -> tryArea("replay", "", area);
                default -> List.of("subscribe", "publish", "retain").forEach(action -> tryArea(action, "", area));
            }
        }

        private TopicFilter topicsOf(Rule rule) {
            TopicPattern pattern = rule.pattern();
            return pattern == null ? ALL : pattern.filterOrWidest(person.local());
        }

        private void tryArea(String action, String prefix, TopicFilter area) {
            boolean isMessage = action.equals("publish") || action.equals("retain");
            if (isMessage && found.containsKey("publish")) {
                return;
            }
            Stream<String> samples = Stream.concat(
                            Stream.of(area),
                            partial.stream()
                                    .flatMap(each -> Stream.ofNullable(FilterComparison.intersection(area, each))))
                    .flatMap(part -> FilterComparison.samplesOf(part).limit(depth));
            Stream.concat(samples, isMessage ? Stream.empty() : Stream.of(area.value()))
                    .filter(sample -> TopicFilter.fault(prefix + sample) == null)
                    .forEach(sample -> tryRequest(action, prefix + sample, prefix + area.value()));
        }

        private void tryRequest(String action, String sample, String shown) {
            if (levels.stream().anyMatch(qos -> isLost(action, sample, qos))) {
                add(
                        action,
                        shown,
                        action.equals("subscribe")
                                && partial.stream()
                                        .anyMatch(each -> FilterComparison.covers(each, new TopicFilter(sample))));
            }
        }

        private boolean isLost(String action, String topic, Qos qos) {
            AccessRequest request = AccessRequest.of(person, action, topic, qos, skipsSlash);
            return !after.allows(request) && before.allows(request);
        }

        private void add(String action, String topic, boolean isSubscribed) {
            if (isSubscribed || !found.containsKey(action)) {
                found.put(action, new Loss(id.value(), person.user(), action, topic, isSubscribed));
            }
        }
    }
}
