// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the {@link LoginRules} of a client. Another authorizer decides what none of them matches. Thread-safe. */
public final class LoginAuthorizer implements Authorizer {

    private static final Logger LOG = LoggerFactory.getLogger(LoginAuthorizer.class);

    private static final String SOURCE = "rules of the login";
    private static final int MAX_REPORTED = 100;

    private final Authorizer next;
    private final Set<RuleAuthorizer.Match> reported = ConcurrentHashMap.newKeySet();

    /** @param fault why the text is not valid; empty if it is */
    private record Parsed(RuleSet rules, List<String> warnings, String fault) {
        static Parsed of(String text) {
            try {
                RuleFile read = RuleFile.parse(SOURCE, text, true).withMostExpressions(0);
                return new Parsed(read.rules(), read.listing().warningTexts(), "");
            } catch (IllegalArgumentException e) {
                return new Parsed(new RuleSet(List.of()), List.of(), String.valueOf(e.getMessage()));
            }
        }
    }

    public LoginAuthorizer(Authorizer next) {
        this.next = next;
    }

    /**
     * Parses the rules for their later use, and returns the warnings about them.
     *
     * @throws IllegalArgumentException if they have errors; so do all decisions about a client with such rules
     */
    public static List<String> check(LoginRules rules) {
        return valid(rules).warnings;
    }

    static List<Rule> rulesOf(Person client) {
        return client.rules().parsed(Parsed.class, Parsed::of).rules.rules;
    }

    /** Whether a rule of the login allows publishing or subscribing. */
    static boolean allowsTopics(Person client) {
        return !client.rules().isEmpty()
                && rulesOf(client).stream()
                        .anyMatch(rule -> rule.allows() && Rule.Actions.BOTH.includes(rule.actions()));
    }

    private static Parsed valid(LoginRules rules) {
        Parsed parsed = rules.parsed(Parsed.class, Parsed::of);
        if (!parsed.fault.isEmpty()) {
            throw new IllegalArgumentException(parsed.fault);
        }
        return parsed;
    }

    @Override
    public boolean mayPublish(Person client, TopicName topic, Qos qos, boolean retain) {
        Rule rule = client.rules().isEmpty()
                ? null
                : firstMatch(new AccessRequest.Publish(client, topic, qos, retain, skipsSlash()));
        return rule == null ? next.mayPublish(client, topic, qos, retain) : rule.allows();
    }

    /** Beside a plug-in, the denials of a login take the safe side. */
    private boolean skipsSlash() {
        return !(next instanceof RuleAuthorizer own) || own.skipsSlash();
    }

    @Override
    public boolean maySubscribe(Person client, TopicFilter filter, Qos qos) {
        Rule rule = firstMatch(new AccessRequest.Subscribe(client, filter, qos));
        return rule == null ? next.maySubscribe(client, filter, qos) : rule.allows();
    }

    @Override
    public boolean maySubscribeInPart(Person client, TopicFilter filter, Qos qos) {
        Rule rule = firstMatch(AccessRequest.partial(client, filter, qos));
        return (rule == null ? next.maySubscribeInPart(client, filter, qos) : rule.allows())
                && mayReadAny(client, filter, qos);
    }

    /** A filter that can deliver nothing would still cost a route, a light queue and a search for retained messages. */
    private boolean mayReadAny(Person client, TopicFilter filter, Qos qos) {
        Predicate<TopicFilter> isReadable = part -> FilterComparison.samplesOf(part)
                .filter(sample -> TopicName.fault(sample) == null)
                .anyMatch(sample -> mayReadSample(client, new TopicFilter(sample), qos));
        AccessRequest parts = new AccessRequest.AllowedPart(client, filter, qos, isReadable);
        return ruleOfLogin(parts) != null
                || (next instanceof RuleAuthorizer own && own.decisive(parts) != null)
                || isReadable.test(filter);
    }

    /** The rules of a plug-in are unknown, so its denial of a sample would say nothing about other topics. */
    private boolean mayReadSample(Person client, TopicFilter sample, Qos qos) {
        Rule rule = ruleOfLogin(new AccessRequest.Subscribe(client, sample, qos));
        return rule == null
                ? !(next instanceof RuleAuthorizer) || next.maySubscribe(client, sample, qos)
                : rule.allows();
    }

    @Override
    public boolean maySeeClients(Person client, TopicFilter filter, Qos qos) {
        Rule rule = firstMatch(new AccessRequest.Subscribe(client, filter, qos));
        return (rule == null || (rule.allows() && rule.pattern() == null))
                ? next.maySeeClients(client, filter, qos)
                : rule.allows();
    }

    @Override
    public boolean mayReplay(Person client, TopicFilter filter, Qos qos) {
        Rule rule = firstMatch(AccessRequest.replay(client, filter, qos));
        return rule == null ? next.mayReplay(client, filter, qos) : rule.allows();
    }

    @Override
    public boolean mayReply(Person client, TopicName topic, Qos qos) {
        Rule rule = firstMatch(new AccessRequest.Reply(client, topic, qos));
        return rule == null ? next.mayReply(client, topic, qos) : rule.allows();
    }

    @Override
    public boolean mayJoin(Person client, String group, TopicFilter filter, Qos qos) {
        Rule rule = firstMatch(AccessRequest.join(client, group, filter, qos));
        return rule == null ? next.mayJoin(client, group, filter, qos) : rule.allows();
    }

    @Override
    public boolean mayUseQueue(Person client, String queue, QueueAction action) {
        Rule rule = firstMatch(AccessRequest.queue(client, queue, action));
        return rule == null ? next.mayUseQueue(client, queue, action) : rule.allows();
    }

    @Override
    public String ruleAgainst(Person client, String action, String topic, Qos qos) {
        String fault = client.rules().parsed(Parsed.class, Parsed::of).fault;
        if (!fault.isEmpty()) {
            return fault;
        }
        RuleAuthorizer.Match match = decisive(client, action, topic, qos);
        if (match == null) {
            return next.ruleAgainst(client, action, topic, qos);
        }
        return match.allows() ? "" : match.toString();
    }

    /** Like {@link RuleAuthorizer#decisive}, among the rules of the login. */
    public RuleAuthorizer.@Nullable Match decisive(Person client, String action, String topic, Qos qos) {
        Rule rule = client.rules().isEmpty()
                ? null
                : valid(client.rules()).rules.firstMatch(AccessRequest.of(client, action, topic, qos, skipsSlash()));
        return rule == null ? null : new RuleAuthorizer.Match(SOURCE, rule.line(), rule.text(), rule.allows());
    }

    static @Nullable Rule ruleOfLogin(AccessRequest request) {
        LoginRules rules = request.person.rules();
        return rules.isEmpty() ? null : valid(rules).rules.firstMatch(request);
    }

    private @Nullable Rule firstMatch(AccessRequest request) {
        Rule rule = ruleOfLogin(request);
        if (rule != null && rule.allows()) {
            reportOverriddenDenial(request);
        }
        return rule;
    }

    /** Once for each rule. A denial without conditions only ends a list, and is meant to be overridden. */
    private void reportOverriddenDenial(AccessRequest request) {
        RuleAuthorizer.Match match = next instanceof RuleAuthorizer own ? own.decisive(request) : null;
        if (match != null
                && !match.allows()
                && match.text().contains("=")
                && reported.size() < MAX_REPORTED
                && !reported.contains(match)
                && reported.add(match)) {
            LOG.warn(
                    "{}: without effect for client={}, whose login allows the request; a ban stops such a client",
                    match,
                    LogText.of(request.person.client().value()));
        }
    }
}
