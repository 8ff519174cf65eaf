// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.ReplyProofs;
import org.apache.rocketmq.mqtt.common.internal.store.SpecialTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Authorizer.QueueAction;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.cs.ClientLimits;
import org.apache.rocketmq.mqtt.cs.EventLog;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.codec.StrictStrings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Decides what a connected client may do: checks its limits first, then asks the authorizer. If the authorizer throws
 * an exception, the request is denied. Refusals are counted and logged here; the caller answers the client. Shared by
 * the sessions of a node. Thread-safe.
 */
public final class Permissions {

    private static final Logger LOG = LoggerFactory.getLogger(Permissions.class);
    private static final TopicFilter ALL_TOPICS = new TopicFilter("#");

    private final Host host;
    private final ClientLimits limits;
    private final Authorizer authorizer;
    private final ReplyProofs replies;
    private final ClientEvents clientEvents;
    private final Predicate<Tenant> hasRules;
    /** Null if a plug-in decides. */
    private final @Nullable RuleAuthorizer gatewayRules;

    private final EventLog events;
    private final Counter authorizerFailures;
    private final Counter unsupported;
    private final Counter refusedStrings;
    private final LogThrottle unsupportedLog;
    private final LogThrottle authorizerLog;

    /** What the authorizer denied. */
    private enum Action {
        PUBLISH,
        /** The same message without the RETAIN flag would have been allowed. */
        RETAIN,
        SUBSCRIBE,
        /** A stored subscription of a resumed session. */
        RESUME,
        /** The subscription without its old messages would have been allowed. */
        REPLAY,
        WILL,
        /** A delayed message at its time. */
        DELAYED,
        /** The subscription without its group would have been allowed. */
        JOIN,
        CONSUME,
        PURGE,
        DELETE
    }

    @SuppressWarnings("ReferenceEquality") // the same object is meant
    public Permissions(
            Host host,
            ClientLimits limits,
            Authorizer authorizer,
            ReplyProofs replies,
            ClientEvents clientEvents,
            Meters meters) {
        this.unsupportedLog = LogThrottle.everyTenSeconds(host::nanos);
        this.authorizerLog = LogThrottle.everyTenSeconds(host::nanos);
        this.host = host;
        this.limits = limits;
        this.authorizer = new TenantAuthorizer(authorizer);
        this.replies = replies;
        this.hasRules = tenant ->
                authorizer instanceof RuleAuthorizer own ? own.hasRules(tenant) : authorizer != Authorizer.OPEN;
        this.gatewayRules = authorizer instanceof RuleAuthorizer own ? own : null;
        this.clientEvents = clientEvents;
        this.events = new EventLog(LOG, Level.INFO, host::nanos)
                .with(Action.class, tag -> meters.counter("mqtt_denied", "action", tag))
                .with(Limit.class, tag -> meters.counter("mqtt_limited", "limit", tag))
                .with(ThrottleReason.class, tag -> meters.counter("mqtt_slowed", "reason", tag));
        this.authorizerFailures = meters.counter("mqtt_authorizer_failures");
        this.unsupported = meters.counter("mqtt_unsupported_topics");
        this.refusedStrings = meters.counter("mqtt_refused_strings");
    }

    /** Returns why a message may not be published; null if it may. Rules see a delayed message without its prefix. */
    public @Nullable Refusal publish(Person person, TopicName sent, Qos qos, boolean retain) {
        TopicName topic = DelayedTopic.targetOf(sent);
        Refusal overLimit = checkTopic(person, sent);
        if (overLimit != null || isAuthorized(person, topic, qos, retain)) {
            return overLimit;
        }
        boolean onlyRetainDenied = retain && mayPublish(person, topic, qos, false);
        return denied(onlyRetainDenied ? Action.RETAIN : Action.PUBLISH, person, topic.value(), qos);
    }

    /** Like {@link #publish}, before the message has its turn: a refusal is neither counted nor logged. */
    public boolean wouldPublish(Person person, TopicName sent, Qos qos, boolean retain) {
        TopicName topic = DelayedTopic.targetOf(sent);
        return SpecialTopics.faultOf(sent, host) == null
                && TopicLimits.exceededBy(topic.value(), limits) == null
                && isAuthorized(person, topic, qos, retain);
    }

    private boolean isAuthorized(Person person, TopicName topic, Qos qos, boolean retain) {
        return (!retain && replies.isGenuine(topic))
                ? ask(person, () -> authorizer.mayReply(person, topic, qos))
                : mayPublish(person, topic, qos, retain);
    }

    /** The message as a client gets it: with the right to answer, if it is a request. */
    public Message withRightToReply(Message message) {
        return replies.addTo(message);
    }

    /** Whether a will or a delayed message may be published now that it is due. Does not check the limits again. */
    boolean isStillAllowed(Person author, Message message, boolean isWill) {
        TopicName topic = DelayedTopic.targetOf(message.topic());
        if (isOwn(author, topic.value()) && mayPublish(author, topic, message.qos(), message.retain())) {
            return true;
        }
        var _ = denied(isWill ? Action.WILL : Action.DELAYED, author, topic.value(), message.qos());
        return false;
    }

    /** Data that was stored before tenants existed can have names that look qualified, and were chosen by clients. */
    private static boolean isOwn(Person person, String name) {
        return Tenant.of(name).equals(person.tenant());
    }

    /** Returns why a client may not set this will; null if it may. {@link LateChecks} asks again. */
    public @Nullable Refusal will(Person person, Will will) {
        TopicName topic = DelayedTopic.targetOf(will.topic());
        Refusal overLimit = checkTopic(person, will.topic());
        return overLimit != null || mayPublish(person, topic, will.qos(), will.retain())
                ? overLimit
                : denied(Action.WILL, person, topic.value(), will.qos());
    }

    /** Returns why a topic filter may not be subscribed to; null if it may. */
    public @Nullable Refusal subscribe(Person person, TopicFilter filter, Qos qos) {
        Refusal overLimit = checkTopic(person, filter.value());
        return overLimit != null || maySubscribe(person, filter, qos)
                ? overLimit
                : denied(Action.SUBSCRIBE, person, filter.value(), qos);
    }

    /** Like {@link #subscribe}, for a caller that asks {@link #mayRead} unless the whole filter is allowed. */
    public @Nullable Refusal subscribeInPart(Person person, TopicFilter filter, Qos qos) {
        return maySubscribeInPart(person, filter, qos)
                ? checkTopic(person, filter.value())
                : subscribe(person, filter, qos);
    }

    /** @param filter with its prefix, if it has one */
    public boolean maySubscribeInPart(Person person, TopicFilter filter, Qos qos) {
        return SpecialTopics.canBePartial(filter)
                && isOwn(person, filter.value())
                && ask(person, () -> authorizer.maySubscribeInPart(person, filter, qos));
    }

    /** Whether a partial subscription with this QoS gets the messages of a topic. */
    public boolean mayRead(Person person, TopicName topic, Qos qos) {
        return maySubscribe(person, TopicFilter.exactly(topic), qos);
    }

    /** Whether {@link #wasWithheld} can be true for a client. */
    public boolean hasFormerRules(Person person) {
        return gatewayRules != null && gatewayRules.formerAt(person.tenant(), 0) != null;
    }

    /** Whether a subscription was partial and lacked the right to a message when that was stored. */
    public boolean wasWithheld(Person person, TopicFilter filter, Qos qos, StoredMessage stored) {
        RuleSources then =
                gatewayRules == null ? null : gatewayRules.formerAt(person.tenant(), stored.storedAtMillis());
        return then != null
                && then.allows(AccessRequest.partial(person, Tenant.local(filter), qos))
                && Stream.of(filter, TopicFilter.exactly(stored.message().topic()))
                        .noneMatch(each -> then.allows(new AccessRequest.Subscribe(person, Tenant.local(each), qos)));
    }

    /** Returns why a resumed session may not keep a subscription; null if it may. Does not check the limits again. */
    public @Nullable Refusal resume(Person person, TopicFilter filter, Qos qos) {
        return isOwn(person, filter.value()) && maySubscribe(person, filter, qos)
                ? null
                : denied(Action.RESUME, person, filter.value(), qos);
    }

    /** Returns why a client may not have the old messages of a filter to which it may subscribe; null if it may. */
    public @Nullable Refusal replay(Person person, TopicFilter filter, Qos qos) {
        return mayReplay(person, filter, qos) ? null : denied(Action.REPLAY, person, filter.value(), qos);
    }

    public boolean mayReplay(Person person, TopicFilter filter, Qos qos) {
        return ask(person, () -> authorizer.mayReplay(person, filter, qos));
    }

    /** Returns why a client may not be in a group to whose filter it may subscribe; null if it may. */
    public @Nullable Refusal join(Person person, String group, TopicFilter filter, Qos qos) {
        return mayJoin(person, group, filter, qos)
                ? null
                : denied(Action.JOIN, person, TopicFilter.SHARED + group + '/' + filter.value(), qos);
    }

    public boolean mayJoin(Person person, String group, TopicFilter filter, Qos qos) {
        return ask(person, () -> authorizer.mayJoin(person, group, filter, qos));
    }

    /** Returns why a client may not do this with a queue whose topics it may read; null if it may. */
    public @Nullable Refusal useQueue(Person person, String queue, QueueAction action) {
        return ask(person, () -> authorizer.mayUseQueue(person, queue, action))
                ? null
                : denied(Action.valueOf(action.name()), person, queue, Qos.AT_LEAST_ONCE);
    }

    /** Whether no rule applies to a client, and everything is allowed. */
    public boolean isUnrestricted(Person person) {
        return !hasRules.test(person.tenant())
                && person.rules().isEmpty()
                && maySubscribe(person, ALL_TOPICS, Qos.EXACTLY_ONCE);
    }

    /** The right to publish to the topics of a filter, or else to subscribe to it. */
    public record Right(TopicFilter topics, boolean isToPublish) {}

    /** The rights in which two logins can differ: to all topics, and to those that their rules name. Local names. */
    public List<Right> rightsToCompare(Person one, Person other) {
        return Stream.concat(Stream.of(ALL_TOPICS), Stream.of(one, other).flatMap(this::topicsInRulesOf))
                .distinct()
                .flatMap(topics -> Stream.of(new Right(topics, false), new Right(topics, true)))
                .toList();
    }

    /** The parts of the topic tree in which the holder of a session may read what another login may not. */
    public List<TopicFilter> areasToCompare(Person holder, Person next) {
        Set<Area> ofHolder = readingRulesOf(holder);
        Set<Area> ofNext = readingRulesOf(next);
        List<Area> denied = ofNext.stream().filter(each -> !each.rule.allows()).toList();
        List<Area> deniedToNext =
                denied.stream().filter(each -> !each.isAlsoIn(ofHolder)).toList();
        // two rules that apply to both logins have the same order for both, so they make no difference
        Stream<TopicFilter> crossings = ofHolder.stream()
                .filter(each -> each.rule.allows())
                .flatMap(allowed -> (allowed.isAlsoIn(ofNext) ? deniedToNext : denied)
                        .stream()
                                .flatMap(each ->
                                        Stream.ofNullable(FilterComparison.intersection(allowed.topics, each.topics))));
        return Stream.of(
                        rightsToCompare(holder, next).stream().map(Right::topics),
                        deniedToNext.stream().map(Area::topics),
                        crossings)
                .flatMap(areas -> areas)
                .distinct()
                .toList();
    }

    /** The topics that a rule names for one login. */
    private record Area(Rule rule, TopicFilter topics) {
        boolean isAlsoIn(Set<Area> ofOtherLogin) {
            return rule.network() == null && ofOtherLogin.contains(this);
        }
    }

    private Set<Area> readingRulesOf(Person person) {
        return rulesOf(person)
                .filter(rule -> rule.actions().includes(Rule.Actions.SUBSCRIBE))
                .flatMap(rule -> Stream.ofNullable(rule.pattern())
                        .map(pattern -> new Area(rule, pattern.filterOrWidest(person.local()))))
                .collect(Collectors.toSet());
    }

    /** Whether only the holder gets the topics of an area through a filter, apart from those that narrower rules name. */
    public boolean readsMore(Person holder, Person next, TopicFilter area, TopicFilter filter, Qos qos) {
        // rules without a topic also cover those that begin with $
        TopicFilter local = Tenant.local(filter);
        TopicFilter common = area.equals(ALL_TOPICS) ? local : FilterComparison.intersection(area, local);
        if (common == null) {
            return false;
        }
        boolean isAccepted = maySubscribeInPart(next, filter, qos);
        return FilterComparison.samplesOf(common).anyMatch(sample -> {
            if (TopicName.fault(sample) != null) {
                return true; // too long to tell
            }
            TopicName topic = new TopicName(sample);
            return mayRead(holder, topic, qos) && !(mayRead(next, topic, qos) && isAccepted);
        });
    }

    private Stream<Rule> rulesOf(Person person) {
        return Stream.concat(
                LoginAuthorizer.rulesOf(person).stream().filter(rule -> rule.isFor(person.local())),
                gatewayRules == null ? Stream.empty() : gatewayRules.rulesOf(person).stream());
    }

    private Stream<TopicFilter> topicsInRulesOf(Person person) {
        return rulesOf(person)
                .flatMap(rule -> Stream.ofNullable(rule.pattern()))
                .flatMap(pattern -> Stream.ofNullable(pattern.filterFor(person.local())));
    }

    /** Whether a client has a right at any QoS. A denial is neither counted nor logged. */
    public boolean has(Person person, Right right) {
        if (!right.isToPublish) {
            return Stream.of(Qos.values()).anyMatch(qos -> maySubscribe(person, right.topics, qos));
        }
        TopicName sample = new TopicName(right.topics.value().replace('+', '~').replace('#', '~'));
        return Stream.of(Qos.values())
                .anyMatch(qos -> mayPublish(person, sample, qos, false) || mayPublish(person, sample, qos, true));
    }

    /** Counts and logs a topic or filter for which {@link SpecialTopics} has found a fault. */
    public Refusal unsupported(ClientId client, String topic, String fault) {
        unsupported.increment();
        if (unsupportedLog.isDue()) {
            LOG.info("client={} topic={} refused: {}", LogText.of(client.value()), LogText.of(topic), fault);
        }
        return new Refusal(Refusal.Kind.UNSUPPORTED, fault);
    }

    /** Returns why {@link StrictStrings} refuses a message or a will; null if it does not. */
    public @Nullable Refusal strings(ClientId client, TopicName topic, PublishProperties properties) {
        String ofTopic = StrictStrings.fault(topic);
        String fault = ofTopic != null ? ofTopic : StrictStrings.fault(properties);
        if (fault == null) {
            return null;
        }
        refusedStrings.increment();
        if (unsupportedLog.isDue()) {
            LOG.info(
                    "client={} topic={} refused by strictStrings: {}",
                    LogText.of(client.value()),
                    LogText.of(topic.value()),
                    fault);
        }
        return new Refusal(ofTopic != null ? Refusal.Kind.UNSUPPORTED : Refusal.Kind.BAD_PROPERTY, fault);
    }

    /** Returns why a client identifier is not accepted; null if it is. */
    public @Nullable Refusal clientId(String sent) {
        int max = limits.maxClientIdLength();
        return TopicLimits.isLonger(sent, max)
                ? reached(Limit.CLIENT_ID_LENGTH, sent, "client id of more than maxClientIdLength=" + max + " bytes")
                : null;
    }

    /** Counts and logs that a client reached a limit which the caller checks. */
    public Refusal reached(Limit limit, ClientId client, String detail) {
        return reached(limit, client.value(), detail);
    }

    /** Counts and logs that the gateway stops reading from a client for a while. */
    public void throttled(ThrottleReason reason, ClientId client, String detail) {
        if (reason == ThrottleReason.UNANSWERED) { // normal flow control
            events.count(reason);
        } else {
            events.add(reason, "client=" + LogText.of(client.value()) + " slowed for its " + reason + ": " + detail);
            clientEvents.slowed(
                    client,
                    switch (reason) {
                        case RATE -> "maxPublishesPerSecond";
                        case BYTES -> "maxPublishBytesPerSecond";
                        default -> detail;
                    });
        }
    }

    private @Nullable Refusal checkTopic(Person person, TopicName topic) {
        String fault = SpecialTopics.faultOf(topic, host);
        return fault == null
                ? checkTopic(person, DelayedTopic.targetOf(topic).value())
                : unsupported(person.client(), topic.value(), fault);
    }

    private @Nullable Refusal checkTopic(Person person, String topic) {
        Limit limit = TopicLimits.exceededBy(topic, limits);
        if (limit == null) {
            return null;
        }
        String detail = "topic=" + LogText.of(Tenant.local(topic)) + " (expected: "
                + TopicLimits.expectedFor(topic, limits) + ")";
        return reached(limit, person.client().value(), detail);
    }

    private Refusal reached(Limit limit, String client, String detail) {
        events.add(limit, "client=" + LogText.of(client) + " over limit " + limit + ": " + detail);
        return new Refusal(Refusal.Kind.OVER_LIMIT, detail);
    }

    private Refusal denied(Action action, Person person, String topic, Qos qos) {
        String detail = "topic=" + LogText.of(Tenant.local(topic)) + " qos=" + qos.level() + " user="
                + LogText.of(person.local().user()) + " remote=" + person.address();
        events.add(action, "client=" + LogText.of(person.client().value()) + " denied " + action + ": " + detail);
        clientEvents.denied(person, action.name().toLowerCase(Locale.ROOT), topic, qos);
        return new Refusal(Refusal.Kind.NOT_AUTHORIZED, detail);
    }

    private boolean mayPublish(Person person, TopicName topic, Qos qos, boolean retain) {
        try {
            // otherwise a client could publish false events
            return !SystemTopics.showsClients(topic.value()) && authorizer.mayPublish(person, topic, qos, retain);
        } catch (RuntimeException e) { // plug-ins may throw anything
            return authorizerFailed(person, e);
        }
    }

    /** Like {@link #subscribe}, for a topic that the gateway proposes: a refusal is neither counted nor logged. */
    public boolean maySubscribe(Person person, TopicFilter filter, Qos qos) {
        try {
            return SystemTopics.showsClients(filter.value())
                    ? authorizer.maySeeClients(person, filter, qos)
                    : authorizer.maySubscribe(person, filter, qos);
        } catch (RuntimeException e) { // plug-ins may throw anything
            return authorizerFailed(person, e);
        }
    }

    private boolean ask(Person person, BooleanSupplier question) {
        try {
            return question.getAsBoolean();
        } catch (RuntimeException e) { // plug-ins may throw anything
            return authorizerFailed(person, e);
        }
    }

    private boolean authorizerFailed(Person person, RuntimeException fault) {
        authorizerFailures.increment();
        if (authorizerLog.isDue()) {
            String client = LogText.of(person.client().value());
            LOG.error("client={} denied: the authorizer failed", client, fault);
        }
        return false;
    }
}
