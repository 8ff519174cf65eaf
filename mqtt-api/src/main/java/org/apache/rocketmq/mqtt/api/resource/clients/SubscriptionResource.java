// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.api.resource.MessageView;
import org.apache.rocketmq.mqtt.api.subscription.LiveSubscription;
import org.apache.rocketmq.mqtt.api.subscription.ReceivedMessages;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.jspecify.annotations.Nullable;

/**
 * Shows new messages of a topic filter for a limited time. The subscription is at the gateway that got the first request;
 * the others ask it, because a load balancer may send them the next ones.
 */
public final class SubscriptionResource {

    private static final int MAX_OPEN = 10;
    private static final int MAX_OF_TENANT = 3;

    /** The rest is for the operators of the whole cluster. */
    private static final int MAX_OF_TENANTS = 7;

    private static final int DEFAULT_SECONDS = 300;
    private static final int MAX_SECONDS = 3_600;

    /** A browser that is closed does not end its subscription. */
    private static final int MAX_UNREAD_SECONDS = 120;

    private final Host host;
    private final GatewayCalls calls;
    private final RouteTable routeTable;
    private final LightQueues queues;
    private final Operation<ReadRequest, ReceivedPage> read;
    private final Operation<EndRequest, Ended> end;
    private final Map<String, Open> open = new ConcurrentHashMap<>();

    /** The tenant of each subscription that is open or being opened. Guarded by this. */
    private final List<Tenant> reserved = new ArrayList<>();

    record ReadRequest(String id, long after, @Nullable String tenant) {}

    record EndRequest(String id, @Nullable String tenant) {}

    record Subscription(String id, String filter, Instant endsAt) {}

    /** @param number the highest one is {@code after} of the next request */
    record ReceivedMessage(long number, Instant storedAt, boolean retain, MessageView message) {}

    /**
     * The messages since the last request.
     *
     * @param notShown how many other messages came since the subscription began
     * @param endsAt null, between gateways, if the subscription has ended
     */
    record ReceivedPage(
            List<ReceivedMessage> items,
            long notShown,
            @Nullable Instant endsAt) {}

    record Ended(boolean wasOpen) {}

    private static final class Open {
        final Subscription description;
        final LiveSubscription subscription;
        final Tenant tenant;
        volatile long readAtMillis;

        Open(Subscription description, LiveSubscription subscription, Tenant tenant, long nowMillis) {
            this.tenant = tenant;
            readAtMillis = nowMillis;
            this.description = description;
            this.subscription = subscription;
        }

        boolean isOver(long nowMillis) {
            return nowMillis >= description.endsAt.toEpochMilli()
                    || nowMillis >= readAtMillis + TimeUnit.SECONDS.toMillis(MAX_UNREAD_SECONDS);
        }
    }

    public SubscriptionResource(GatewayCalls calls, RouteTable routeTable, LightQueues queues) {
        host = calls.host();
        this.calls = calls;
        this.routeTable = routeTable;
        this.queues = queues;
        read = calls.define("subscription.read", ReadRequest.class, ReceivedPage.class, this::read);
        end = calls.define("subscription.end", EndRequest.class, Ended.class, this::end);
    }

    public List<Route> routes() {
        return List.of(
                Route.post("/subscriptions", Role.OPERATOR, this::subscribe),
                Route.get("/subscriptions/{id}", Role.OPERATOR, this::read),
                Route.delete("/subscriptions/{id}", Role.OPERATOR, this::end));
    }

    private CompletionStage<Subscription> subscribe(Request request) {
        TopicFilter filter = Request.parse("filter", request.required("filter"), TopicFilter::new, "a topic filter");
        if (filter.isShared()) {
            throw ApiException.invalid("filter", filter, "one without a group");
        }
        int seconds = seconds(request);
        if (!queues.canDeliver()) {
            throw new ApiException(
                    ApiException.Code.UNAVAILABLE, "light queues: no broker supports them (expected: enableLmq=true)");
        }
        Tenant tenant = request.scope().tenant();
        reserve(tenant);
        return CompletableFuture.completedFuture(filter)
                .thenCompose(wanted -> LiveSubscription.open(wanted, routeTable, queues, host::millis))
                .whenComplete((opened, fault) -> {
                    if (fault != null) {
                        release(tenant);
                    }
                })
                .thenApply(opened -> add(opened, tenant, seconds));
    }

    private synchronized void reserve(Tenant tenant) {
        if (!tenant.isDefault()) {
            requireFewer("the tenant", Collections.frequency(reserved, tenant), MAX_OF_TENANT);
            requireFewer(
                    "all tenants", reserved.size() - Collections.frequency(reserved, Tenant.DEFAULT), MAX_OF_TENANTS);
        }
        requireFewer("this gateway", reserved.size(), MAX_OPEN);
        reserved.add(tenant);
    }

    private static void requireFewer(String owner, int count, int most) {
        if (count >= most) {
            throw ApiException.conflict(
                    "subscriptions of " + owner + ": " + most + " (expected: fewer; end one, or wait two minutes)");
        }
    }

    private synchronized void release(Tenant tenant) {
        reserved.remove(tenant);
    }

    private static int seconds(Request request) {
        String value = request.query("seconds");
        String expected = "1.." + MAX_SECONDS;
        int seconds = value == null ? DEFAULT_SECONDS : Request.parse("seconds", value, Integer::valueOf, expected);
        if (seconds < 1 || seconds > MAX_SECONDS) {
            throw ApiException.invalid("seconds", seconds, expected);
        }
        return seconds;
    }

    private Subscription add(LiveSubscription opened, Tenant tenant, int seconds) {
        String id = host.newUuid() + "." + calls.nodes().self();
        Subscription description =
                new Subscription(id, opened.filter().value(), host.instant().plusSeconds(seconds));
        open.put(id, new Open(description, opened, tenant, host.millis()));
        closeWhenOver(id);
        return description;
    }

    private void closeWhenOver(String id) {
        Future<?> _ = host.after(Duration.ofSeconds(MAX_UNREAD_SECONDS), () -> {
            Open found = open.get(id);
            if (found == null) {
                return;
            }
            if (found.isOver(host.millis())) {
                close(id);
            } else {
                closeWhenOver(id);
            }
        });
    }

    private boolean close(String id) {
        Open closed = open.remove(id);
        if (closed == null) {
            return false;
        }
        try {
            closed.subscription.close();
        } finally {
            release(closed.tenant);
        }
        return true;
    }

    private CompletionStage<ReceivedPage> read(Request request) {
        String id = request.path("id");
        long last = Request.parse("after", request.query("after", "0"), Long::valueOf, "the number of a message");
        return read.ask(gatewayOf(id), new ReadRequest(id, last, request.scope().name()))
                .thenApply(page -> {
                    if (page.endsAt == null) {
                        throw unknown(id);
                    }
                    return page;
                });
    }

    private CompletionStage<Ended> end(Request request) {
        String id = request.path("id");
        return end.ask(gatewayOf(id), new EndRequest(id, request.scope().name()));
    }

    private String gatewayOf(String id) {
        String gateway = id.substring(id.indexOf('.') + 1);
        if (calls.nodes().find(gateway).isEmpty()) {
            throw unknown(id);
        }
        return gateway;
    }

    private static ApiException unknown(String id) {
        return ApiException.notFound("subscription: " + id + " (expected: one that has not ended)");
    }

    private @Nullable Open find(String id, @Nullable String tenant) {
        Open found = open.get(id);
        return found != null && Scope.of(tenant).has(found.description.filter) ? found : null;
    }

    private CompletionStage<ReceivedPage> read(ReadRequest request) {
        Open found = find(request.id, request.tenant);
        if (found == null || found.isOver(host.millis())) {
            return CompletableFuture.completedStage(new ReceivedPage(List.of(), 0, null));
        }
        found.readAtMillis = host.millis();
        ReceivedMessages.Page page = found.subscription.received().readAfter(request.after());
        return CompletableFuture.completedStage(new ReceivedPage(
                page.messages().stream().map(SubscriptionResource::view).toList(),
                page.notShown(),
                found.description.endsAt));
    }

    private static ReceivedMessage view(ReceivedMessages.Received received) {
        StoredMessage stored = received.stored();
        return new ReceivedMessage(
                received.number(),
                Instant.ofEpochMilli(stored.storedAtMillis()),
                stored.message().retain(),
                MessageView.of(stored.message(), true));
    }

    private CompletionStage<Ended> end(EndRequest request) {
        return CompletableFuture.completedStage(
                new Ended(find(request.id, request.tenant) != null && close(request.id)));
    }
}
