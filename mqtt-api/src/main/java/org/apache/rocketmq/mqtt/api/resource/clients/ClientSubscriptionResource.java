// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.api.resource.PublishRequest;
import org.apache.rocketmq.mqtt.common.internal.port.ServerSubscriptions;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Entry;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Found;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/** Adds and removes subscriptions of one client. The gateway of a connected client does it, so that it stays connected. */
public final class ClientSubscriptionResource {
    private final ClientResource clients;
    private final PublishChecks checks;
    private final String self;
    private final Operation<Change, Done> change;

    /** @param qos null: removes the subscription */
    record Change(String client, String filter, @Nullable Integer qos, long expirySeconds) {}

    /** @param refusal null if it was done; a failure would look like a gateway that does not answer */
    record Done(boolean existed, @Nullable String refusal) {}

    record Wanted(@Nullable String filter, @Nullable Integer qos) {}

    /** @param qos null if it was removed */
    record ClientSubscription(
            String client, String filter, @Nullable Integer qos, boolean wasConnected) {}

    public ClientSubscriptionResource(
            ClientResource clients,
            PublishChecks checks,
            Supplier<ServerSubscriptions> subscriptions,
            GatewayCalls calls) {
        this.clients = clients;
        this.checks = checks;
        this.self = calls.nodes().self();
        this.change = calls.define(
                "clients.subscription", Change.class, Done.class, wanted -> apply(subscriptions.get(), wanted));
    }

    private static CompletionStage<Done> apply(ServerSubscriptions subscriptions, Change wanted) {
        ClientId client = new ClientId(wanted.client);
        TopicFilter filter = new TopicFilter(wanted.filter);
        CompletionStage<Boolean> existed = wanted.qos == null
                ? subscriptions.unsubscribe(client, filter, wanted.expirySeconds)
                : subscriptions
                        .subscribe(client, filter, Qos.of(wanted.qos), wanted.expirySeconds)
                        .thenApply(done -> true);
        return existed.handle((result, fault) -> {
            if (fault != null && GatewayException.of(fault).category() != Category.REFUSED) {
                throw GatewayException.of(fault);
            }
            return fault == null
                    ? new Done(result, null)
                    : new Done(false, GatewayException.of(fault).getMessage());
        });
    }

    public List<Route> routes() {
        return List.of(
                Route.put("/clients/{id}/subscriptions", Role.OPERATOR, this::add)
                        .withAuditedBody(),
                Route.delete("/clients/{id}/subscriptions", Role.OPERATOR, this::remove));
    }

    private static ClientId id(Request request) {
        ClientId client = ClientResource.id(request);
        if (client.value().startsWith(TopicFilter.SHARED)) {
            throw ApiException.invalidText("id", client.value(), "a client, not a group or a forward");
        }
        return client;
    }

    private CompletionStage<ClientSubscription> add(Request request) {
        ClientId client = id(request);
        Wanted wanted = request.body(Wanted.class);
        if (wanted.filter == null) {
            throw ApiException.invalid("filter", "missing", "a topic filter");
        }
        TopicFilter filter = checks.validFilter("filter", wanted.filter);
        if (!Tenant.of(filter).equals(Tenant.of(client))) {
            throw ApiException.invalidText(
                    "filter", filter.value(), "one of the client's tenant, " + Tenant.of(client));
        }
        int qos = PublishRequest.qos(Objects.requireNonNullElse(wanted.qos, 1)).level();
        return clients.directory()
                .find(client)
                .thenCompose(found -> run(client, found.map(Found::entry).orElse(null), filter, qos));
    }

    private CompletionStage<ClientSubscription> remove(Request request) {
        ClientId client = id(request);
        TopicFilter filter = Request.parse("filter", request.required("filter"), TopicFilter::new, "a topic filter");
        return clients.find(client).thenCompose(found -> {
            if (found.entry().node() == null && !found.state().subscriptions().containsKey(filter)) {
                throw notSubscribed(filter);
            }
            return run(client, found.entry(), filter, null);
        });
    }

    private static ApiException notSubscribed(TopicFilter filter) {
        return ApiException.notFound("filter: " + filter + " (expected: a subscription of the client)");
    }

    /** @param known null if the client has no session */
    private CompletionStage<ClientSubscription> run(
            ClientId client, @Nullable Entry known, TopicFilter filter, @Nullable Integer qos) {
        String gateway = known == null ? null : known.node();
        long expiry = known == null || known.expirySeconds() == 0 ? ClaimRequest.LONGEST : known.expirySeconds();
        return change.ask(gateway == null ? self : gateway, new Change(client.value(), filter.value(), qos, expiry))
                .thenApply(done -> {
                    if (done.refusal != null) {
                        throw ApiException.conflict(done.refusal);
                    } else if (!done.existed) {
                        throw notSubscribed(filter);
                    }
                    return new ClientSubscription(client.value(), filter.value(), qos, gateway != null);
                });
    }
}
