// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.api.resource.clients.Queues.QueuePage;
import org.apache.rocketmq.mqtt.api.resource.clients.Queues.QueueView;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Authorizer.QueueAction;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.jspecify.annotations.Nullable;

/** The queues that AMQP clients have declared: their state and consumers; purging and deleting them. */
public record QueueResource(Queues queues, Supplier<NamedQueues> named, PublishChecks checks) {

    /** Each queue takes requests to all brokers. */
    private static final int MAX_LISTED = 100;

    private static final int MAX_CONNECTIONS = 500;

    /** @param connections those with a consumer of the queue */
    record QueueDetails(QueueView queue, List<Client> connections, List<Unreached> unreached) {}

    /** @param messages that waited before the change */
    record QueueChanged(String name, long messages) {}

    public List<Route> routes() {
        return List.of(
                Route.get("/queues", Role.VIEWER, this::list),
                Route.get("/queues/{name}", Role.VIEWER, this::show),
                Route.delete(
                        "/queues/{name}/messages",
                        Role.OPERATOR,
                        request -> change(request, QueueAction.PURGE, named.get()::purge)),
                Route.delete(
                        "/queues/{name}",
                        Role.OPERATOR,
                        request -> change(request, QueueAction.DELETE, named.get()::delete)));
    }

    private static ClientId session(Request request) {
        return Request.parse("name", request.path("name"), QueueIds::sessionOf, "the name of a queue");
    }

    private static ApiException unknown(Request request) {
        return ApiException.notFound("queue: " + request.path("name") + " (expected: one of /queues)");
    }

    private CompletionStage<QueuePage> list(Request request) {
        String prefix = request.scope().isCluster()
                ? QueueIds.OF_ALL_TENANTS
                : QueueIds.prefixOf(request.scope().tenant());
        return list(prefix, request.query("after"), Math.min(MAX_LISTED, request.limit()), new ArrayList<>());
    }

    /** Steps over the sessions of forwards. */
    private CompletionStage<QueuePage> list(String prefix, @Nullable String after, int most, List<ClientId> found) {
        return queues.directory()
                .list(new ClientDirectory.Selection(prefix, null, null), after, most - found.size())
                .thenCompose(page -> {
                    page.entries().stream()
                            .map(ClientDirectory.Entry::client)
                            .filter(QueueIds::isSession)
                            .forEach(found::add);
                    return page.next() == null || found.size() == most
                            ? queues.describe(found, page.next())
                            : list(prefix, page.next(), most, found);
                });
    }

    private CompletionStage<QueueDetails> show(Request request) {
        ClientId id = session(request);
        return queues.describe(List.of(id), null)
                .thenApply(page -> page.items().stream().findFirst().orElseThrow(() -> unknown(request)))
                .thenCompose(queue -> queues.groups()
                        .members(id, MAX_CONNECTIONS)
                        .thenApply(members -> new QueueDetails(queue, members.clients(), members.unreached())));
    }

    private CompletionStage<QueueChanged> change(
            Request request,
            QueueAction action,
            Function<String, CompletionStage<Optional<NamedQueues.Status>>> change) {
        String name = request.path("name");
        ClientId id = session(request);
        checks.checkQueue(name, action, request);
        return queues.directory()
                .find(id)
                .thenCompose(
                        found -> found.isEmpty() ? CompletableFuture.failedStage(unknown(request)) : change.apply(name))
                .thenApply(before -> new QueueChanged(
                        name, before.orElseThrow(() -> unknown(request)).waiting()));
    }
}
