// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import static org.apache.rocketmq.mqtt.cs.codec.ReasonCode.SUCCESS;
import static org.apache.rocketmq.mqtt.cs.codec.ReasonCode.UNSPECIFIED_ERROR;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.collect.SlimMaps;
import org.apache.rocketmq.mqtt.common.internal.state.RetainedPosition;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.access.Permissions;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Subscribe;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.group.OrderBy;
import org.apache.rocketmq.mqtt.cs.session.subscribe.PendingSubscribe.Request;
import org.jspecify.annotations.Nullable;

/**
 * Owns the subscriptions of one client, with their routes and their memory, until {@link #close}. {@link SubscribeSteps}
 * and {@link SubscriptionResume} add them. Event loop only.
 */
public final class Subscriptions {

    private final SubscriptionContext context;
    private Map<TopicFilter, SubscriptionState> subscriptions = Map.of();

    /** They deliver until their end is stored: see {@link #unsubscribe(List)}. {@link UnsubscribeFlow} limits them. */
    private Map<TopicFilter, SubscriptionState> ending = Map.of();

    /** Length of all filters. */
    private long characters;

    /** What the {@link SubscriptionMemory} counts for this client. */
    private long countedBytes;

    public Subscriptions(SubscriptionContext context) {
        this.context = context;
    }

    @Nullable
    public SubscriptionState find(TopicFilter filter) {
        return subscriptions.get(filter);
    }

    public Collection<SubscriptionState> all() {
        return subscriptions.values();
    }

    /** Whether the packet changes the QoS or the options of a subscription. */
    public boolean areChangedBy(Subscribe packet) {
        for (Subscription request : packet.requests()) {
            SubscriptionState existing = subscriptions.get(request.filter());
            if (existing != null && existing.isChangedBy(request)) {
                return true;
            }
        }
        return false;
    }

    boolean checkRoomFor(TopicFilter filter) {
        return context.checks().checkRoomFor(context.client(), filter, subscriptions.size(), characters);
    }

    /** @param offset for a replay */
    SubscriptionState add(Subscription requested, @Nullable String offset) {
        finishEnd(ending.get(requested.filter()));
        SubscriptionState subscription = new SubscriptionState(requested);
        ReplayFilter replay = ReplayFilter.of(requested.filter());
        subscription.replayFrom = replay == null ? null : replay.start(offset);
        subscriptions = SlimMaps.put(subscriptions, subscription.filter, subscription);
        characters += subscription.filter.value().length();
        countMemory();
        return subscription;
    }

    /** @return false if the subscription has ended meanwhile */
    boolean routeAdded(SubscriptionState subscription) {
        subscription.routed = true;
        subscription.failure = null;
        if (subscription.delivery != null) {
            subscription.delivery.routed();
        }
        // The subscription has ended while its route was being added, so end() had no route to remove.
        // (SubscribeFlowTest#removesPendingRoutesAtTheEndOfTheSession)
        if (subscription.ended) {
            removeRoute(subscription);
        }
        return !subscription.ended;
    }

    /** Unless the rules allow the whole filter, they are asked about each message. A new right opens no older ones. */
    void restrict(SubscriptionState subscription) {
        if (subscription.delivery != null) {
            Permissions permissions = context.checks().permissions();
            Qos qos = subscription.wanted.qos();
            Person person = context.client().person();
            boolean isWhole = permissions.maySubscribe(person, subscription.filter, qos);
            subscription.delivery.restrictTo(
                    isWhole
                            ? null
                            : topic -> permissions.mayRead(context.client().person(), topic, qos));
            if (!isWhole || (subscription.delivery.isResumed() && permissions.hasFormerRules(person))) {
                subscription.delivery.withholdIf(
                        stored -> permissions.wasWithheld(context.client().person(), subscription.filter, qos, stored));
            }
        }
    }

    /**
     * Restricts subscriptions to the present rules, and ends those that they forbid. A session that is being parked has
     * sent its last changes, so it leaves that end to the next gateway.
     * See {@code ChangedRightsTest#theNextGatewayEndsASubscriptionThatIsForbiddenDuringTheParking}.
     */
    public void withdrawForbidden(BooleanSupplier isParking) {
        ending.values().forEach(this::restrict);
        Slices.forEach(
                context.owner(),
                List.copyOf(subscriptions.values()).iterator(),
                each -> {
                    restrict(each);
                    if (find(each.filter) == each
                            && !isParking.getAsBoolean()
                            && !context.checks().mayResume(context.client(), each.filter, each.wanted.qos())) {
                        context.events().subscribedBeforeEnd(each);
                        context.events().unsubscribed(List.of(each.filter), List.of(SUCCESS));
                        withdraw(each);
                    }
                },
                () -> {});
    }

    /** Whether the client may get a message that it was sent before, perhaps with other rights. */
    public boolean mayRepeat(TopicName topic, Qos qos, boolean isReplayed) {
        Person person = context.client().person();
        Permissions permissions = context.checks().permissions();
        TopicFilter exact = TopicFilter.exactly(topic);
        return isForOwnQueue(topic, person.client())
                || person.client().equals(topic.addressee())
                || (permissions.maySubscribe(person, exact, qos)
                        && (!isReplayed || permissions.mayReplay(person, exact, qos)))
                // a rule can allow a filter without allowing each of its topics as a filter
                // (ChangedRightsTest#repeatsAMessageOfAFilterThatIsAllowedOnlyAsAWhole)
                || subscriptions.values().stream()
                        .filter(each -> !isReplayed || ReplayFilter.isOne(each.filter.value()))
                        .anyMatch(each -> {
                            TopicFilter topics = ReplayFilter.topicsOf(each.filter);
                            return topics != null
                                    && topics.matches(topic)
                                    && permissions.maySubscribe(person, topics, each.wanted.qos());
                        });
    }

    /** Whether a service has named only the client's queue. */
    private static boolean isForOwnQueue(TopicName topic, ClientId client) {
        return Tenant.local(topic.value()).equals("/p2p/" + Tenant.local(client.value()) + '/');
    }

    void withdraw(SubscriptionState subscription) {
        subscription.withdrawn = true;
        if (remove(subscription)) {
            end(subscription);
            storeEnd(subscription.filter);
        }
        decideAll(subscription, UNSPECIFIED_ERROR);
    }

    /** @param result {@link ReasonCode#SUCCESS} if the subscription is granted, or an error */
    void decideAll(SubscriptionState subscription, int result) {
        List<Request> waiting = List.copyOf(subscription.waiting);
        subscription.waiting.clear(); // first: the last answer can end the session, which decides again
        waiting.forEach(request -> decide(request, result));
    }

    void decide(Request request, int result) {
        if (request.code != Request.UNDECIDED) {
            return; // a later filter of the packet has withdrawn it
        }
        if (result != SUCCESS) {
            context.meters().refused.increment();
        }
        request.decide(result);
    }

    /** For a packet that still waits when the session ends. {@link #storeUnfinished} must follow. */
    public void subscribeAtEnd(Subscribe packet) {
        OrderBy order = OrderBy.wantedBy(packet.userProperties());
        String offset = PendingSubscribe.offsetIn(packet);
        for (Subscription wanted : packet.requests()) {
            if (!context.checks().check(context.client(), wanted, order, offset).isAllowed()) {
                continue;
            }
            SubscriptionState existing = subscriptions.get(wanted.filter());
            if (existing != null) {
                existing.wanted = wanted;
            } else if (checkRoomFor(wanted.filter())) {
                add(wanted, offset);
            }
        }
    }

    /**
     * Stores the subscriptions that are not finished when a persistent session ends. Many clients do not subscribe again
     * if their session is present.
     * See {@code PacketOrderTest#packetsBeforeADisconnectTakeEffectIfTheClientReturnsAtOnce}.
     *
     * @return the filters that have no start point yet, and are stored with the last known ends of the logs
     */
    public Set<TopicFilter> storeUnfinished() {
        Set<TopicFilter> unstarted = new HashSet<>(0);
        if (!context.writer().isStored() || !context.queues().canDeliver()) {
            return unstarted;
        }
        for (SubscriptionState subscription : subscriptions.values()) {
            if (subscription.awaitedQuota != null
                    && context.quotas()
                            .isCounted(
                                    subscription.awaitedQuota, context.claim().client())) {
                continue; // a stored subscription is never refused
            }
            if (!subscription.isStored()) { // a position that was written before stays
                StartPoint from = subscription.unfinishedStart(
                        context.queues(), context.node().host().millis());
                if (!subscription.isDelivering()
                        && !subscription.filter.isShared()
                        && subscription.replayFrom == null) {
                    unstarted.add(subscription.filter);
                    from = context.delivery().behindSent(from);
                }
                context.writer().add(subscription.change(context.queues(), from));
            }
            // The retained messages were not read yet, and the client may not subscribe again. So the next connection
            // sends them. (RetainedAfterReconnectTest#aSubscriptionWithoutASubackGetsThemToo)
            if (subscription.lacksRetained()) {
                context.writer()
                        .retainedProgressed(
                                SessionField.retainedOf(context.queues().queueOf(subscription.filter))
                                        .name(),
                                RetainedPosition.UNREAD,
                                false);
            }
        }
        return unstarted;
    }

    /**
     * A stored subscription delivers until its end is stored. If that write is lost, the next connection has it again, and
     * its messages would follow later ones of other filters.
     * See {@code MetadataOutageTest#aSubscriptionDeliversUntilItsEndIsStored}.
     *
     * @return reason codes for the UNSUBACK, one for each filter
     */
    public List<Integer> unsubscribe(List<TopicFilter> filters) {
        List<Integer> codes = new ArrayList<>(filters.size());
        for (TopicFilter filter : filters) {
            SubscriptionState subscription = subscriptions.get(filter);
            codes.add(subscription == null ? ReasonCode.NO_SUBSCRIPTION_EXISTED : SUCCESS);
            if (subscription != null) {
                context.events().subscribedBeforeEnd(subscription);
                unsubscribe(subscription);
            }
        }
        context.events().unsubscribed(filters, codes);
        return codes;
    }

    private void unsubscribe(SubscriptionState subscription) {
        remove(subscription);
        if (context.writer().isStored()
                && subscription.delivery != null
                && subscription.isStored()
                && subscription.waiting.isEmpty()) {
            context.delivery().beginEnd(subscription.delivery);
            storeEnd(subscription.filter);
            ending = ending.isEmpty() ? new HashMap<>() : ending;
            ending.put(subscription.filter, subscription);
            context.writer().flush(() -> finishEnd(subscription));
        } else {
            end(subscription);
            storeEnd(subscription.filter);
        }
    }

    private void finishEnd(@Nullable SubscriptionState subscription) {
        if (subscription != null && !subscription.ended) {
            ending.remove(subscription.filter);
            end(subscription);
        }
    }

    boolean remove(SubscriptionState subscription) {
        boolean removed = subscription.equals(find(subscription.filter));
        if (removed) {
            subscriptions = SlimMaps.remove(subscriptions, subscription.filter);
            characters -= subscription.filter.value().length();
            countMemory();
            if (ReplayFilter.isOne(subscription.filter.value())) {
                context.quotas()
                        .replayEnded(
                                subscription.filter.value(), context.client().id());
            }
        }
        return removed;
    }

    private void countMemory() {
        long bytes = SubscriptionMemory.bytesOf(subscriptions.size(), characters);
        context.checks().memory().add(bytes - countedBytes);
        countedBytes = bytes;
    }

    void storeEnd(TopicFilter filter) {
        context.writer()
                .add(new SessionChange.Unsubscribed(filter, SubscriptionState.queueOf(filter, context.queues())));
    }

    /** The client is leaving, so other members get the messages of its groups. A stored session stays subscribed. */
    public void stopShared() {
        for (SubscriptionState subscription : subscriptions.values()) {
            if (subscription.share != null) {
                subscription.share.stop();
            }
        }
    }

    public void close() {
        List<SubscriptionState> all = new ArrayList<>(subscriptions.values());
        all.addAll(ending.values());
        all.forEach(each -> each.ended = true);
        subscriptions = Map.of();
        ending = Map.of();
        countMemory();
        Slices.forEach(context.owner(), all.iterator(), this::end, () -> {});
    }

    private void end(SubscriptionState subscription) {
        subscription.ended = true;
        if (subscription.delivery != null) {
            context.delivery().unsubscribe(subscription.delivery);
        } else if (subscription.share != null) {
            subscription.share.stop();
        } else if (subscription.replay != null) {
            context.delivery().endReplay(subscription.replay);
        }
        if (subscription.isDelivering()) {
            context.meters().active.down();
        }
        removeRoute(subscription);
    }

    /** A route that is still being added is removed by {@link #routeAdded}. */
    void removeRoute(SubscriptionState subscription) {
        if (subscription.routed) {
            subscription.routed = false;
            context.ownRoutes().remove(subscription.filter);
        }
    }
}
