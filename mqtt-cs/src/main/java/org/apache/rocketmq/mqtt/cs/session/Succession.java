// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.internal.access.LoginCheck.Standing;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.PeerService;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Occupied;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.access.LateChecks;
import org.apache.rocketmq.mqtt.cs.access.Permissions;
import org.apache.rocketmq.mqtt.cs.access.Permissions.Right;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;
import org.apache.rocketmq.mqtt.cs.session.SessionSurvey.Surveyed;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscribeChecks;

/**
 * Decides whether a login may resume, replace or end the session of another login, the <i>holder</i>. Otherwise any
 * user could read the waiting messages of a device, or disconnect it, by using its client id.
 *
 * <p>The new login needs each right to the session's subscriptions and will that the holder still has. User names alone
 * cannot decide, because some devices have a new name at each login, and the tokens of a fleet may share a name.
 * See {@code SuccessionTest#needsTheRightsThatTheHolderStillHas}.
 *
 * <p>Safe for any thread.
 */
final class Succession {

    private static final PeerService<Question, Verdict> SERVICE = new PeerService<>(
            Peers.Service.SUCCESSION,
            Codec.record(Question.class, PeerCodecs.PERSON, Codec.I64),
            Codec.numbered("verdict", List.of(Verdict.DENIED, Verdict.ALLOWED, Verdict.UNKNOWN)));

    /** A user name is searched in so many levels of a filter. */
    private static final int SEARCHED_LEVELS = 8;

    private final Ports ports;
    private final ConnectionRegistry registry;
    private final Permissions permissions;
    private final SubscribeChecks checks;
    private final LateChecks users;

    enum Outcome {
        REFUSED,
        GRANTED,
        /** The login gets the client id, but nothing of the session. */
        FRESH
    }

    /** What a filter says about a session without a holder. The first constant that is found decides. */
    private enum Evidence {
        OF_THIS_USER(Outcome.GRANTED),
        OF_ANOTHER_USER(Outcome.REFUSED),
        OF_THIS_CLIENT(Outcome.GRANTED),
        DENIED(Outcome.FRESH),
        ALLOWED(Outcome.GRANTED);

        final Outcome outcome;

        Evidence(Outcome outcome) {
            this.outcome = outcome;
        }
    }

    private record Question(Person next, long epoch) {}

    private enum Verdict {
        DENIED,
        ALLOWED,
        /** The connection is just beginning or has ended. */
        UNKNOWN
    }

    Succession(
            Ports ports,
            ConnectionRegistry registry,
            Permissions permissions,
            SubscribeChecks checks,
            LateChecks users) {
        this.users = users;
        this.ports = ports;
        this.registry = registry;
        this.permissions = permissions;
        this.checks = checks;
        SERVICE.serve(ports.peers(), (node, question) -> answer(question));
    }

    /**
     * Fails with RETRY if the users cannot be read, or the gateway of a clean session cannot tell. To be called on the
     * loop of the asking connection.
     */
    CompletionStage<Outcome> decide(Person next, Occupied session, SessionOwner asking) {
        Person holder = session.holder();
        // The session was stored before sessions had holders, or an operator has prepared it for a device that was
        // never connected. The first login gets a prepared session.
        if (holder == null) {
            return SessionField.NEVER_CONNECTED.isIn(session.state())
                    ? completedStage(Outcome.GRANTED)
                    : withoutHolder(next, session.state().subscriptions(), asking);
        }
        return isNarrowed(next, holder, asking)
                .thenCompose(
                        isNarrowed -> isNarrowed ? completedStage(true) : hasRightsTo(session, next, holder, asking))
                .thenCompose(isAllowed -> isAllowed
                        ? completedStage(Outcome.GRANTED)
                        // A user who was removed can never return to the session, which must not keep the client id
                        // blocked. (EveryWayTest#theSessionOfARemovedUserKeepsNoDeviceOutEvenIfTheNameReturns)
                        : users.standingOf(holder)
                                .thenApply(standing -> standing == Standing.REMOVED ? Outcome.FRESH : Outcome.REFUSED));
    }

    /**
     * The session has no stored holder, so the user names and client ids in its filters decide. With the rule {@code
     * home/%u/#}, a filter {@code home/you/#} shows that the session belongs to the user "you".
     * See {@code SuccessionTest#judgesASessionOfAnEarlierReleaseByItsFilters}.
     */
    private CompletionStage<Outcome> withoutHolder(Person next, Map<TopicFilter, Qos> filters, SessionOwner asking) {
        Set<Evidence> found = EnumSet.noneOf(Evidence.class);
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        Slices.forEach(
                asking,
                filters.entrySet().iterator(),
                each -> found.add(evidenceOf(next, each.getKey(), each.getValue())),
                () -> outcome.complete(found.stream().findFirst().orElse(Evidence.ALLOWED).outcome));
        return outcome;
    }

    private Evidence evidenceOf(Person next, TopicFilter filter, Qos qos) {
        List<String> levels = levelsOf(filter);
        Person local = next.local();
        if (checks.mayHave(next, filter, qos) || permissions.maySubscribeInPart(next, filter, qos)) {
            if (isReservedFor(local.user(), next, filter, qos)) {
                return Evidence.OF_THIS_USER;
            }
            return levels.contains(local.client().value()) ? Evidence.OF_THIS_CLIENT : Evidence.ALLOWED;
        }
        return levels.stream()
                        .limit(SEARCHED_LEVELS)
                        .anyMatch(name -> !name.equals(local.user()) && isReservedFor(name, next, filter, qos))
                ? Evidence.OF_ANOTHER_USER
                : Evidence.DENIED;
    }

    /**
     * Whether a filter names a user, and the rules allow it because of that name: they deny it to a user with another
     * name, which the added '~' stands for.
     */
    private boolean isReservedFor(String user, Person at, TopicFilter filter, Qos qos) {
        String qualified = at.tenant().qualify(user);
        return levelsOf(filter).contains(user)
                && checks.mayHave(new Person(at.client(), qualified, at.address(), at.rules()), filter, qos)
                && !checks.mayHave(new Person(at.client(), qualified + '~', at.address(), at.rules()), filter, qos);
    }

    private static List<String> levelsOf(TopicFilter filter) {
        return List.of(Tenant.local(filter.value()).split("/", -1));
    }

    /**
     * Whether the new login is the holder with a renewed token that has fewer rights: the same user name, no right that
     * the holder lacks, and at least one right. Such a device would otherwise be locked out of its own session. The
     * token of another device of the fleet has the same name, but also rights of its own.
     * See {@code SuccessionTest#tellsARenewedTokenFromThatOfAnotherDevice}.
     */
    private CompletionStage<Boolean> isNarrowed(Person next, Person holder, SessionOwner asking) {
        if (!next.user().equals(holder.user())) {
            return completedStage(false);
        }
        List<Right> rights = permissions.rightsToCompare(next, holder);
        return hasAll(holder, next, rights, asking)
                .thenCombine(anyOf(rights, right -> permissions.has(next, right), asking), Boolean::logicalAnd);
    }

    /**
     * No rule protects the direct messages of a session, so the new login needs the holder's other rights. If some
     * rights name the client ID, only those count. A device with a new user name keeps those, but loses the rights
     * that name its old user.
     * See {@code SuccessionTest#directMessagesNeedTheOtherRightsOfTheHolder}.
     */
    private CompletionStage<Boolean> mayReadDirectQueue(Person next, Person holder, SessionOwner asking) {
        List<Right> all = permissions.rightsToCompare(next, holder);
        List<Right> ofId = all.stream()
                .filter(right ->
                        levelsOf(right.topics()).contains(next.local().client().value()))
                .toList();
        return anyOf(ofId, right -> permissions.has(holder, right), asking)
                .thenCompose(hasSome -> hasAll(next, holder, hasSome ? ofId : all, asking));
    }

    /** Whether one login has each of these rights that the other has. */
    private CompletionStage<Boolean> hasAll(Person one, Person other, List<Right> rights, SessionOwner asking) {
        return anyOf(rights, right -> permissions.has(other, right) && !permissions.has(one, right), asking)
                .thenApply(lacksOne -> !lacksOne);
    }

    private CompletionStage<Boolean> hasRightsTo(Occupied session, Person next, Person holder, SessionOwner asking) {
        Will will = session.will();
        // A takeover publishes the holder's will, so the new login could cause a message that it may not publish.
        // (EveryWayTest#cleanSessionOfAnotherUser)
        if (will != null && !mayLeave(next, will) && mayLeave(holder, will)) {
            return completedStage(false);
        }
        return needsOtherRights(session, next, holder, asking)
                .thenCompose(needsThem -> needsThem ? mayReadDirectQueue(next, holder, asking) : completedStage(true))
                .thenCompose(isAllowed ->
                        isAllowed ? mayReadSubscriptions(session, next, holder, asking) : completedStage(false));
    }

    /** The tokens of a fleet may share a user name, so only subscriptions show the owner of a stored session. */
    private CompletionStage<Boolean> needsOtherRights(
            Occupied session, Person next, Person holder, SessionOwner asking) {
        boolean isSameUser = next.user().equals(holder.user());
        if (!isSameUser || session.node() != null) {
            return completedStage(!isSameUser);
        }
        return anyOf(
                        session.state().subscriptions().entrySet(),
                        each -> checks.mayHave(holder, each.getKey(), each.getValue()),
                        asking)
                .thenApply(isSubscribed -> !isSubscribed);
    }

    /** The metadata has the subscriptions of a stored session. Those of a clean session are known only to its gateway. */
    private CompletionStage<Boolean> mayReadSubscriptions(
            Occupied session, Person next, Person holder, SessionOwner asking) {
        String node = session.node();
        if (node == null) {
            return mayReadAll(next, holder, session.state().subscriptions(), asking);
        }
        Question question = new Question(next, session.claim().epoch());
        return (node.equals(ports.nodes().self()) ? answer(question) : SERVICE.ask(ports.peers(), node, question))
                .thenApply(verdict -> {
                    // The subscriptions are not known, so nothing is granted. The caller claims again.
                    // (SuccessionTest#aGatewayThatCannotTellAllowsNothing)
                    if (verdict == Verdict.UNKNOWN) {
                        throw new GatewayException(
                                GatewayException.Category.RETRY, next.client() + " is connecting or leaving");
                    }
                    return verdict == Verdict.ALLOWED;
                });
    }

    private boolean mayLeave(Person person, Will will) {
        return permissions.wouldPublish(person, will.topic(), will.qos(), will.retain());
    }

    private CompletionStage<Verdict> answer(Question question) {
        ConnectionSlot slot = registry.find(question.next.client());
        Surveyed running = SessionSurvey.of(slot);
        if (slot == null || running == null || slot.claim().epoch() != question.epoch) {
            return completedStage(Verdict.UNKNOWN);
        }
        if (running.channel().attr(ClientView.OF_SERVICE).get()
                != null) { // a service never uses the id of a connection again
            return completedStage(Verdict.DENIED);
        }
        ClientView view = running.view();
        return Stages.start(
                        () -> mayReadAll(
                                question.next,
                                view.person(),
                                view.subscriptions().stream()
                                        .collect(Collectors.toMap(each -> each.filter, each -> each.wanted.qos())),
                                slot.owner()),
                        running.loop())
                .thenApply(isAllowed -> isAllowed ? Verdict.ALLOWED : Verdict.DENIED);
    }

    private CompletionStage<Boolean> mayReadAll(
            Person next, Person holder, Map<TopicFilter, Qos> filters, SessionOwner owner) {
        Map<TopicFilter, Qos> partial = new HashMap<>();
        return anyOf(
                        filters.entrySet(),
                        each -> {
                            if (checks.mayHave(next, each.getKey(), each.getValue())) {
                                return false;
                            }
                            if (permissions.maySubscribeInPart(holder, each.getKey(), each.getValue())) {
                                partial.put(each.getKey(), each.getValue());
                            }
                            return checks.mayHave(holder, each.getKey(), each.getValue());
                        },
                        owner)
                .thenCompose(lacksOne -> lacksOne || partial.isEmpty()
                        ? completedStage(lacksOne)
                        : readsMore(holder, next, partial, owner))
                .thenApply(lacksOne -> !lacksOne);
    }

    /**
     * Whether the holder gets a topic through a partial subscription that the new login would not get. All devices of a
     * fleet may subscribe to {@code #}, and the rules give each device only its own topics, so the filters alone prove
     * nothing. See {@code SuccessionTest#needsTheTopicsThatAPartialSubscriptionGets}.
     */
    private CompletionStage<Boolean> readsMore(
            Person holder, Person next, Map<TopicFilter, Qos> filters, SessionOwner owner) {
        List<TopicFilter> areas = permissions.areasToCompare(holder, next);
        List<Map.Entry<TopicFilter, Qos>> subscriptions = List.copyOf(filters.entrySet());
        return anyOf(
                () -> LongStream.range(0, (long) areas.size() * subscriptions.size())
                        .iterator(),
                pair -> {
                    Map.Entry<TopicFilter, Qos> each = subscriptions.get((int) (pair / areas.size()));
                    TopicFilter area = areas.get((int) (pair % areas.size()));
                    return permissions.readsMore(holder, next, area, each.getKey(), each.getValue());
                },
                owner);
    }

    static <T> CompletionStage<Boolean> anyOf(Iterable<T> items, Predicate<T> test, SessionOwner owner) {
        CompletableFuture<Boolean> found = new CompletableFuture<>();
        Slices.forEach(
                owner,
                items.iterator(),
                each -> {
                    if (!found.isDone() && test.test(each)) {
                        found.complete(true);
                    }
                },
                () -> found.complete(false));
        return found;
    }
}
