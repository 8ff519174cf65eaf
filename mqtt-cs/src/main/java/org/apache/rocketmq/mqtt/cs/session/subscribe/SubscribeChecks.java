// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.store.SpecialTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.cs.access.Limit;
import org.apache.rocketmq.mqtt.cs.access.Permissions;
import org.apache.rocketmq.mqtt.cs.access.Refusal;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.group.GroupName;
import org.apache.rocketmq.mqtt.cs.group.OrderBy;
import org.apache.rocketmq.mqtt.cs.session.connection.ConnectedClient;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks permissions and limits before a client subscribes to a topic filter. Safe for any thread.
 */
public record SubscribeChecks(Permissions permissions, int maxFilters, SubscriptionMemory memory) {
    private static final Logger LOG = LoggerFactory.getLogger(SubscribeChecks.class);

    /** Characters of all filters in a persistent session, which must be read before the CONNACK. */
    private static final int MAX_STORED_CHARACTERS = 32 << 20;

    private static final int MAX_LOGGED = 3;

    /**
     * @param code reason code for the SUBACK
     * @param reason for the client; empty if the code says enough
     */
    record Verdict(int code, String reason) {
        static final Verdict ALLOWED = new Verdict(ReasonCode.SUCCESS, "");

        boolean isAllowed() {
            return code == ReasonCode.SUCCESS;
        }
    }

    /**
     * Checks whether the client may subscribe to the filter, or change the QoS of the subscription.
     *
     * @param order for a shared subscription
     * @param offset for a replay
     */
    Verdict check(ConnectedClient client, Subscription requested, OrderBy order, @Nullable String offset) {
        TopicFilter filter = requested.filter();
        TopicFilter topics = ReplayFilter.topicsOf(filter);
        String fault = SpecialTopics.faultOfSubscription(client.id(), filter, offset);
        if (fault != null || topics == null) {
            return new Verdict(
                    ReasonCode.TOPIC_FILTER_INVALID,
                    permissions
                            .unsupported(client.id(), filter.value(), String.valueOf(fault))
                            .detail());
        }
        if (filter.isShared() && order.isTooLong()) {
            LOG.debug(
                    "client={} filter={} refused: order-by has {} characters (expected: at most {})",
                    client.id(),
                    filter,
                    order.name().length(),
                    OrderBy.MAX_LENGTH);
            return new Verdict(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, "");
        }
        Refusal refusal = topics.equals(filter)
                ? permissions.subscribeInPart(client.person(), filter, requested.qos())
                : permissions.subscribe(client.person(), topics, requested.qos());
        if (!isAllowed(client, filter, refusal)) {
            return new Verdict(
                    refusal != null && refusal.kind() == Refusal.Kind.OVER_LIMIT
                            ? ReasonCode.TOPIC_FILTER_INVALID
                            : ReasonCode.NOT_AUTHORIZED,
                    "");
        }
        if (isGroupDenied(client, filter, requested.qos())) {
            return new Verdict(ReasonCode.NOT_AUTHORIZED, "");
        }
        return isReplayDenied(client, filter, topics, requested.qos())
                ? new Verdict(ReasonCode.NOT_AUTHORIZED, "no access rule allows this replay (expected: allow replay)")
                : Verdict.ALLOWED;
    }

    private static @Nullable GroupName groupOf(TopicFilter filter) {
        return filter.isShared() ? GroupName.of(filter) : null;
    }

    private boolean isGroupDenied(ConnectedClient client, TopicFilter filter, Qos qos) {
        GroupName group = groupOf(filter);
        return group != null && permissions.join(client.person(), group.name(), group.filter(), qos) != null;
    }

    private boolean isReplayDenied(ConnectedClient client, TopicFilter filter, TopicFilter topics, Qos qos) {
        return ReplayFilter.isOne(filter.value()) && permissions.replay(client.person(), topics, qos) != null;
    }

    /** Counts and logs that the gateway has no room for a replay. @return the reason for the client */
    String noRoomForReplay(ClientId client) {
        return permissions
                .reached(
                        Limit.REPLAYS,
                        client,
                        "too many replays on this gateway (expected: at most "
                                + (Tenant.of(client).isDefault() ? "" : "this tenant's share of ") + "maxReplays)")
                .detail();
    }

    /** Like {@link #checkRoomFor}, for the session of an absent client. */
    public boolean fitsIn(SessionState state, TopicFilter filter) {
        int characters = state.subscriptions().keySet().stream()
                .mapToInt(each -> each.value().length())
                .sum();
        return state.subscriptions().size() < maxFilters
                && canStore((long) characters + filter.value().length());
    }

    private static boolean canStore(long characters) {
        return characters <= MAX_STORED_CHARACTERS;
    }

    /** Whether the client may have one more subscription, beside so many filters of so many characters. */
    boolean checkRoomFor(ConnectedClient client, TopicFilter filter, int filters, long characters) {
        String limit = null;
        if (client.isStored() && !canStore(characters + filter.value().length())) {
            limit = "filters of " + characters + " characters (expected: fewer)";
        } else if (filters >= maxFilters) {
            limit = filters + " filters (expected: at most maxSubscriptionsPerClient=" + maxFilters + ")";
        } else if (!memory.allows(filters + 1)) {
            limit = filters + " filters, and " + SubscriptionMemory.FULL;
        }
        return isAllowed(
                client, filter, limit == null ? null : permissions.reached(Limit.SUBSCRIPTIONS, client.id(), limit));
    }

    private static boolean isAllowed(ConnectedClient client, TopicFilter filter, @Nullable Refusal refusal) {
        if (refusal != null) {
            LOG.debug("client={} filter={} refused: {}", client.id(), filter, refusal.detail());
        }
        return refusal == null;
    }

    boolean mayResume(ConnectedClient client, TopicFilter filter, Qos qos) {
        TopicFilter topics = ReplayFilter.topicsOf(filter);
        return topics != null
                && SpecialTopics.faultOfSubscription(client.id(), filter, null)
                        == null // earlier builds have stored such filters
                && (permissions.maySubscribeInPart(client.person(), filter, qos)
                        || permissions.resume(client.person(), topics, qos) == null)
                && !isGroupDenied(client, filter, qos)
                && !isReplayDenied(client, filter, topics, qos);
    }

    /** Whether the rules allow the whole subscription. Neither counts nor logs a denial. */
    public boolean mayHave(Person person, TopicFilter filter, Qos qos) {
        TopicFilter topics = ReplayFilter.topicsOf(filter);
        GroupName group = groupOf(filter);
        return topics != null
                && permissions.maySubscribe(person, topics, qos)
                && (group == null || permissions.mayJoin(person, group.name(), topics, qos))
                && (!ReplayFilter.isOne(filter.value()) || permissions.mayReplay(person, topics, qos));
    }

    /** Returns the subscriptions of a resumed session that are no longer allowed. */
    Set<TopicFilter> findForbidden(ConnectedClient client, Map<TopicFilter, Qos> subscriptions) {
        Set<TopicFilter> forbidden = new HashSet<>(0);
        subscriptions.forEach((filter, qos) -> {
            if (!mayResume(client, filter, qos)) {
                forbidden.add(filter);
            }
        });
        if (!forbidden.isEmpty()) {
            LOG.warn(
                    "client={} {} subscriptions end because they are no longer allowed: {}",
                    client.id(),
                    forbidden.size(),
                    forbidden.stream().limit(MAX_LOGGED).toList());
        }
        return forbidden;
    }
}
