// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.RulesOfClients;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.DrainPace;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FrontConnection;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.access.RuleAuthorizer;
import org.apache.rocketmq.mqtt.cs.access.RuleChange;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;
import org.apache.rocketmq.mqtt.cs.session.SessionSurvey.Surveyed;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishRate;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionState;
import org.jspecify.annotations.Nullable;

/**
 * Shows the connected clients of this node to operators, and disconnects them. Costs nothing while it is not used.
 *
 * @param loop repeats requests to the metadata
 */
public record LocalClients(NodeServices node, EventExecutor loop) implements ConnectedClients, RulesOfClients {
    private static final long PREVIEW_NANOS = TimeUnit.SECONDS.toNanos(15);

    @Override
    public long count() {
        return node.registry().size();
    }

    @Override
    public CompletionStage<List<Connection>> find(Collection<ClientId> clients) {
        return node.survey()
                .read(
                        clients.stream()
                                .map(client -> SessionSurvey.of(node.registry().find(client)))
                                .filter(Objects::nonNull)
                                .toList(),
                        Surveyed::connection);
    }

    @Override
    public CompletionStage<List<Connection>> search(Search search, String after, int most) {
        Network network = search.address() == null ? null : Network.parse(search.address());
        List<Surveyed> found = all(each -> {
                    Person person = each.view().person();
                    return person.client().value().compareTo(after) > 0
                            && (search.user() == null || search.user().equals(person.user()))
                            && (network == null || network.contains(person.address()));
                })
                .stream()
                .sorted(Comparator.comparing(each -> each.view().person().client()))
                .limit(most)
                .toList();
        return node.survey()
                .read(found, Surveyed::connection)
                .thenApply(connections -> connections.stream()
                        .sorted(Comparator.comparing(Connection::client))
                        .toList());
    }

    @Override
    public LoginRules rulesOf(ClientId client) {
        Surveyed found = SessionSurvey.of(node.registry().find(client));
        return found == null ? LoginRules.NONE : found.view().person().rules();
    }

    @Override
    public CompletionStage<Preview> preview(Draft draft, Executor thread) {
        if (!(node.ports().authorizer() instanceof RuleAuthorizer rules)) {
            throw new GatewayException(GatewayException.Category.REFUSED, "a plug-in decides instead of rules");
        }
        long end = node.host().nanos() + PREVIEW_NANOS;
        RuleChange change = rules.changeTo(draft);
        return node.survey()
                .read(
                        all(each -> each.view().person().tenant().equals(draft.tenant())),
                        each -> new Login(
                                each.view().person().client(),
                                each.view().login(),
                                each.view().subscriptions().stream()
                                        .map(state -> state.wanted)
                                        .toList()))
                .thenApplyAsync(
                        logins -> compare(logins, change, () -> node.host().nanos() - end < 0), thread);
    }

    private record Login(ClientId id, Person person, List<Subscription> subscriptions) {}

    private static Preview compare(List<Login> logins, RuleChange change, BooleanSupplier hasTime) {
        List<Loss> all = new ArrayList<>();
        int affected = 0;
        int unchecked = 0;
        for (Login each : logins) {
            List<Loss> losses = hasTime.getAsBoolean()
                    ? change.lossesOf(each.id, each.person, each.subscriptions, hasTime)
                    : List.of();
            if (all.addAll(losses)) {
                affected++;
            } else if (!hasTime.getAsBoolean()) {
                unchecked++;
            }
        }
        return new Preview(logins.size(), unchecked, affected, all, change.warnings());
    }

    private List<Surveyed> all(Predicate<Surveyed> isWanted) {
        List<Surveyed> found = new ArrayList<>();
        for (ConnectionSlot slot : node.registry().all()) {
            Surveyed each = SessionSurvey.of(slot);
            if (each != null && isWanted.test(each)) {
                found.add(each);
            }
        }
        return found;
    }

    @Override
    public CompletionStage<Optional<Details>> describe(ClientId client) {
        Surveyed found = SessionSurvey.of(node.registry().find(client));
        return node.survey()
                .read(
                        found == null ? List.of() : List.of(found),
                        each -> each.view().details())
                .thenApply(details -> details.stream().findFirst());
    }

    @Override
    public CompletionStage<List<Connection>> behind(int most) {
        return node.survey()
                .read(all(each -> true), each -> each.view().backlog() > 0 ? each.connection() : null)
                .thenApply(connections -> connections.stream()
                        .sorted(Comparator.comparingLong(Connection::behind).reversed())
                        .limit(most)
                        .toList());
    }

    @Override
    public CompletionStage<List<Publisher>> publishers() {
        return node.survey().read(all(each -> true), LocalClients::publisher);
    }

    private static @Nullable Publisher publisher(Surveyed each) {
        PublishRate rate = each.view().rate();
        long now = each.loop().ticker().nanoTime();
        return rate == null || rate.messagesPerSecond(now) == 0
                ? null
                : new Publisher(each.view().person().client(), rate.messagesPerSecond(now), rate.bytesPerSecond(now));
    }

    @Override
    public CompletionStage<List<Subscriber>> subscribers(TopicName topic, int most) {
        List<TopicFilter> filters = new ArrayList<>();
        node.ports().routes().match(topic, filters::add);
        return node.survey()
                .read(all(each -> !filters.isEmpty()), each -> subscribersIn(each.view(), filters))
                .thenApply(found ->
                        found.stream().flatMap(List::stream).limit(most).toList());
    }

    private static @Nullable List<Subscriber> subscribersIn(ClientView view, List<TopicFilter> filters) {
        List<Subscriber> found = new ArrayList<>(0);
        for (TopicFilter filter : filters) {
            SubscriptionState subscription = view.subscription(filter);
            if (subscription != null) {
                found.add(new Subscriber(view.person().client(), filter, subscription.wanted.qos()));
            }
        }
        return found.isEmpty() ? null : found;
    }

    @Override
    public boolean disconnect(ClientId client, boolean publishesWill) {
        ConnectionSlot slot = node.registry().find(client);
        if (slot == null) {
            return false;
        }
        slot.owner().end(publishesWill ? EndRequest.DISMISSED : EndRequest.DISMISSED_WITHOUT_WILL);
        return true;
    }

    @Override
    public void drain(BooleanSupplier isWanted) {
        node.connectionLimiter().rejectWhile(isWanted);
        disconnectSome(isWanted);
    }

    /**
     * The clients that no drain has sent away. Without a broker, the others wait for the answers to their messages for seconds, and
     * would fill each batch. A group is no client: it ends with its last member.
     */
    private Stream<ConnectionSlot> staying() {
        return node.registry().all().stream().filter(slot -> slot.owner() instanceof ChannelOwner && !slot.isSentAway);
    }

    /** Counts the clients that no drain has sent away. Takes time in proportion to all clients. */
    public long countStaying() {
        return staying().count();
    }

    private void disconnectSome(BooleanSupplier isWanted) {
        if (!isWanted.getAsBoolean()) {
            return;
        }
        long batch = Math.max(1, node.settings().drainPerSecond() * DrainPace.PAUSE_MILLIS / 1_000);
        staying()
                .filter(slot ->
                        !(((ChannelOwner) slot.owner()).channel() instanceof FrontConnection)) // a front moves them
                .limit(batch)
                .forEach(slot -> {
                    slot.isSentAway = true;
                    slot.owner().end(EndRequest.STOP);
                });
        Timers.after(loop, DrainPace.PAUSE_MILLIS, () -> disconnectSome(isWanted));
    }

    @Override
    public CompletionStage<Void> move(ClientId client, Map<QueueName, StartPoint> positions, long expirySeconds) {
        return new SessionEditor(node, loop).move(client, new SessionEditor.Target(positions, true), expirySeconds);
    }

    @Override
    public CompletionStage<Void> skip(ClientId client, Map<QueueName, StartPoint> positions, long expirySeconds) {
        return new SessionEditor(node, loop).move(client, new SessionEditor.Target(positions, false), expirySeconds);
    }

    @Override
    public CompletionStage<Void> forget(ClientId client) {
        return new SessionEditor(node, loop).delete(client);
    }
}
