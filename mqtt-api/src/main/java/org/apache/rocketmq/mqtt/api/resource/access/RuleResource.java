// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.api.report.AccessSource.Rule;
import org.apache.rocketmq.mqtt.api.report.AccessSource.Rules;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.api.resource.PublishRequest;
import org.apache.rocketmq.mqtt.common.internal.store.SpecialTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Authorizer.QueueAction;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.jspecify.annotations.Nullable;

/** The access rules, and what they decide about a request. */
public final class RuleResource {

    private static final String PUBLISH = "publish";
    private static final String SUBSCRIBE = "subscribe";

    private final AccessSource source;
    private final PublishChecks checks;
    private final KnownPersons persons;
    private final GatewayCalls calls;
    private final Operation<Range, RulePage> list;
    private final Operation<Question, Decision> decide;

    /** @param afterLine negative for a line of the stored rules, which come first */
    record Range(int afterLine, int most, @Nullable String tenant) {
        boolean includes(Rule rule) {
            return rule.isStored() ? afterLine <= 0 && rule.line() > -afterLine : rule.line() > afterLine;
        }

        static String after(Rule rule) {
            return Integer.toString(rule.isStored() ? -rule.line() : rule.line());
        }
    }

    /** @param warnings how many rules of the file have one */
    record RulePage(
            String gateway,
            String kind,
            @Nullable String name,
            boolean allowsOtherwise,
            long warnings,
            List<Rule> items,
            @Nullable String next) {}

    record Question(
            String client,
            String user,
            String address,
            String action,
            String topic,
            int qos,
            boolean retain,
            @Nullable List<String> loginRules) {
        Person person() {
            return new Person(
                    new ClientId(client),
                    user,
                    address,
                    LoginRules.of(loginRules == null ? "" : String.join("\n", loginRules)));
        }
    }

    /**
     * What a gateway decides.
     *
     * @param by rule, login, default (no rule matches), open (there are no rules), plugin, limit or reserved
     */
    record Decision(
            String gateway,
            boolean isAllowed,
            String by,
            String text,
            @Nullable Rule rule) {}

    /** @param others the decisions of the gateways that decide otherwise, because their files differ */
    record Verdict(
            Question request,
            boolean isAllowed,
            String by,
            String text,
            @Nullable Rule rule,
            List<Decision> others,
            List<Unreached> unreached) {}

    public RuleResource(AccessSource source, PublishChecks checks, KnownPersons persons, GatewayCalls calls) {
        this.source = source;
        this.checks = checks;
        this.persons = persons;
        this.calls = calls;
        list = calls.defineSync("rules.list", Range.class, RulePage.class, this::page);
        decide = calls.defineSync("rules.decide", Question.class, Decision.class, this::decide);
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/rules", Role.VIEWER, this::list), Route.get("/rules/decision", Role.VIEWER, this::verdict));
    }

    private CompletionStage<RulePage> list(Request request) {
        int line = Request.parse("after", request.query("after", "0"), Integer::valueOf, "the number of a line");
        return list.ask(
                SetupResource.gateway(request, calls),
                new Range(line, request.limit(), request.scope().name()));
    }

    private RulePage page(Range range) {
        Rules rules = source.rules(Scope.of(range.tenant).tenant());
        List<Rule> later = rules.items().stream().filter(range::includes).toList();
        List<Rule> shown = later.subList(0, Math.min(range.most, later.size()));
        return new RulePage(
                calls.nodes().self(),
                rules.kind(),
                rules.name(),
                rules.allowsOtherwise(),
                rules.items().stream().filter(rule -> rule.warning() != null).count(),
                shown,
                shown.size() < later.size() ? Range.after(shown.get(shown.size() - 1)) : null);
    }

    /** The user and the address of a client that is connected, or was lately, need not be given. */
    private CompletionStage<Verdict> verdict(Request request) {
        ClientId client = Request.parse("client", request.required("client"), ClientId::new, "a client id");
        String action = request.required("action");
        String topic = request.required("topic");
        if (action.equals(SUBSCRIBE)) {
            Request.parse("topic", topic, RuleResource::filterOf, "a topic filter");
        }
        Tenant tenant = request.scope().tenant();
        String qualified = switch (action) { // only the action tells which kind of name this is
            case PUBLISH ->
                Request.parse(
                        "topic",
                        topic,
                        text -> tenant.qualify(new TopicName(text)).value(),
                        "a topic");
            case SUBSCRIBE ->
                Request.parse(
                        "topic",
                        topic,
                        text -> tenant.qualify(new TopicFilter(text)).value(),
                        "a topic filter");
            case "consume", "purge", "delete" -> tenant.qualify(topic); // the name of a queue
            default ->
                throw ApiException.invalidText("action", action, "publish or subscribe; consume, purge or delete");
        };
        Qos qos = PublishRequest.qos(Request.parse("qos", request.query("qos", "1"), Integer::valueOf, "0, 1 or 2"));
        boolean retain = request.flag("retain", false);
        String user = request.query("user");
        String address = request.query("address");
        if (address != null && Network.addressOf(address) == null) {
            throw ApiException.invalidText("address", address, "an IP address");
        }
        return persons.find(client)
                .thenCombine(
                        persons.rulesOf(client),
                        (known, rules) -> new Question(
                                client.value(),
                                user != null
                                        ? user
                                        : known.user().isEmpty()
                                                ? Tenant.of(client).qualify("")
                                                : known.user(),
                                address == null ? known.address() : address,
                                action,
                                qualified,
                                qos.level(),
                                retain,
                                (rules.isEmpty() || (user != null && !user.equals(known.user())))
                                        ? null
                                        : rules.lines().toList()))
                .thenCompose(this::verdict);
    }

    /** The rules see a shared subscription without its group, and a replay without its start. */
    private static TopicFilter filterOf(String text) {
        TopicFilter topics = ReplayFilter.topicsOf(new TopicFilter(text));
        if (topics == null) {
            throw new IllegalArgumentException(text + " (expected: $share/NAME/FILTER)");
        }
        return topics;
    }

    private CompletionStage<Verdict> verdict(Question question) {
        Decision own = decide(question);
        return decide.askOthers(question)
                .thenApply(answers -> new Verdict(
                        question,
                        own.isAllowed,
                        own.by,
                        own.text,
                        own.rule,
                        answers.answers().stream()
                                .filter(each -> each.isAllowed != own.isAllowed)
                                .toList(),
                        answers.unreached()));
    }

    private Decision decide(Question question) {
        String self = calls.nodes().self();
        boolean isSubscription = question.action.equals(SUBSCRIBE);
        if (!isSubscription && !question.action.equals(PUBLISH)) {
            return ofQueue(question, QueueAction.valueOf(question.action.toUpperCase(Locale.ROOT)));
        }
        String fault = isSubscription
                ? SpecialTopics.faultOfSubscription(new TopicFilter(Tenant.local(question.topic)), null)
                : SpecialTopics.faultOf(new TopicName(Tenant.local(question.topic)), checks.clock());
        if (fault != null) {
            return new Decision(self, false, "reserved", "Denied: " + fault + ".", null);
        }
        String topic = isSubscription
                ? filterOf(question.topic).value()
                : DelayedTopic.targetOf(new TopicName(question.topic)).value();
        String limits = checks.exceededLimits(topic);
        if (limits != null) {
            return new Decision(self, false, "limit", "Denied: the topic may have " + limits + ".", null);
        }
        if (!isSubscription && SystemTopics.showsClients(Tenant.local(topic))) {
            return new Decision(self, false, "reserved", "Denied: only gateways publish to this topic.", null);
        }
        return ofRules(question, isSubscription, topic);
    }

    private Decision ofRules(Question question, boolean isSubscription, String topic) {
        String self = calls.nodes().self();
        Person person = question.person();
        Qos qos = Qos.of(question.qos);
        if (!isSubscription && !question.retain && new TopicName(topic).isReply()) {
            return checks.authorizer().mayReply(person, new TopicName(topic), qos)
                    ? new Decision(self, true, "reserved", "Allowed as the answer to a real request.", null)
                    : explained(false, person, "reply", topic, qos);
        }
        boolean isAllowed = isAllowed(person, isSubscription, topic, qos, question.retain);
        if (!isAllowed
                && SystemTopics.showsClients(Tenant.local(topic))
                && checks.authorizer().maySubscribe(person, filterOf(topic), qos)) {
            String text = "Denied: only a rule with topic=" + SystemTopics.CLIENTS + "... allows it.";
            return new Decision(self, false, "reserved", text, null);
        }
        if (!isAllowed
                && isSubscription
                && SpecialTopics.canBePartial(new TopicFilter(question.topic))
                && checks.authorizer().maySubscribeInPart(person, new TopicFilter(topic), qos)) {
            return inPart(person, new TopicFilter(topic), qos);
        }
        if (isAllowed && isSubscription && ReplayFilter.isOne(question.topic)) {
            return ofReplay(person, new TopicFilter(topic), qos);
        }
        if (isAllowed && isSubscription && !mayJoin(person, new TopicFilter(question.topic), qos)) {
            return explained(false, person, "join", question.topic, qos);
        }
        return explained(
                isAllowed, person, !isSubscription && question.retain ? "retain" : question.action, topic, qos);
    }

    private Decision inPart(Person person, TopicFilter filter, Qos qos) {
        Decision decision = explained(true, person, "partial", filter.value(), qos);
        String text = decision.text + " (the client gets only the topics that it may read)";
        return new Decision(calls.nodes().self(), true, decision.by, text, decision.rule);
    }

    private boolean mayJoin(Person person, TopicFilter filter, Qos qos) {
        String text = filter.value();
        return !filter.isShared()
                || checks.authorizer()
                        .mayJoin(
                                person,
                                text.split("/", 3)[text.startsWith(TopicFilter.QUEUE) ? 0 : 1],
                                filterOf(text),
                                qos);
    }

    private Decision ofQueue(Question question, QueueAction action) {
        String text = "Allowed, if the client may subscribe to the topics of the queue.";
        return checks.authorizer().mayUseQueue(question.person(), question.topic, action)
                ? new Decision(calls.nodes().self(), true, "default", text, null)
                : explained(false, question.person(), question.action, question.topic, Qos.AT_LEAST_ONCE);
    }

    private Decision ofReplay(Person person, TopicFilter topics, Qos qos) {
        Decision decision =
                explained(checks.authorizer().mayReplay(person, topics, qos), person, "replay", topics.value(), qos);
        return decision.by.equals("default") || decision.by.equals("open")
                ? new Decision(
                        calls.nodes().self(),
                        false,
                        "reserved",
                        "Denied: only a rule with allow replay allows it.",
                        null)
                : decision;
    }

    private boolean isAllowed(Person person, boolean isSubscription, String topic, Qos qos, boolean retain) {
        Authorizer authorizer = checks.authorizer();
        if (!isSubscription) {
            return authorizer.mayPublish(person, new TopicName(topic), qos, retain);
        }
        return SystemTopics.showsClients(Tenant.local(topic))
                ? authorizer.maySeeClients(person, new TopicFilter(topic), qos)
                : authorizer.maySubscribe(person, new TopicFilter(topic), qos);
    }

    private Decision explained(boolean isAllowed, Person person, String action, String topic, Qos qos) {
        String self = calls.nodes().self();
        String word = isAllowed ? "Allowed" : "Denied";
        String ofLogin = source.loginRuleFor(person, action, topic, qos);
        if (ofLogin != null) {
            return new Decision(self, isAllowed, "login", word + " by " + ofLogin, null);
        }
        Rule rule = source.ruleFor(person, action, topic, qos);
        Rules rules = source.rules(Tenant.of(person.client()));
        if (rule != null) {
            String text = word + " by " + rules.placeOf(rule) + ": " + rule.text();
            return new Decision(self, isAllowed, "rule", text, rule);
        }
        return switch (rules.kind()) {
            case "file" ->
                new Decision(
                        self,
                        isAllowed,
                        "default",
                        word + (Tenant.of(person.client()).isDefault() ? " by aclDefault" : "") + ": no rule matches.",
                        null);
            case "plugin" -> new Decision(self, isAllowed, "plugin", word + " by " + rules.name() + ".", null);
            default -> new Decision(self, isAllowed, "open", word + ": there are no rules.", null);
        };
    }
}
