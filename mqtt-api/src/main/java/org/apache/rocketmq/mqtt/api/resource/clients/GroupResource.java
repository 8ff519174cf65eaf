// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientResource.Changed;
import org.apache.rocketmq.mqtt.api.resource.clients.Groups.GroupView;
import org.apache.rocketmq.mqtt.common.internal.topic.GroupIds;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Entry;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Page;
import org.jspecify.annotations.Nullable;

/** Shared groups: their members and backlog; moving and deleting them. A group has a stored session, like a client. */
public record GroupResource(Groups groups, ClientResource clients, PositionResource positions, Texts texts) {

    /** A group without members takes requests to all brokers. */
    private static final int MAX_LISTED = 200;

    private static final int MAX_MEMBERS = 500;
    private static final int SCANNED_AT_ONCE = 1_000;

    /** The sessions of forwards and queues have the id of a group without a name. */
    private static final String OTHERS = TopicFilter.SHARED + "/";

    private static final String AFTER_OTHERS = OTHERS + "~";

    record GroupPage(List<GroupView> items, @Nullable String next) {}

    record GroupDetails(GroupView group, List<Finding> findings, List<Client> members, List<Unreached> unreached) {}

    public List<Route> routes() {
        return List.of(
                Route.get("/groups", Role.VIEWER, this::list),
                Route.get("/groups/{id}", Role.VIEWER, this::show),
                Route.put("/groups/{id}/position", Role.OPERATOR, this::move).withAuditedBody(),
                Route.delete("/groups/{id}", Role.OPERATOR, this::delete));
    }

    private static ClientId id(Request request) {
        String text = request.path("id");
        ClientId id = TopicFilter.fault(text) == null ? GroupIds.of(new TopicFilter(text)) : null;
        if (id == null || QueueIds.isSession(id)) {
            throw ApiException.invalidText("id", text, "a shared subscription such as $share/workers/orders/#");
        }
        return id;
    }

    private CompletionStage<GroupPage> list(Request request) {
        int most = Math.min(MAX_LISTED, request.limit());
        return (request.scope().isCluster()
                        ? sessions(request.query("after"), most)
                        : ofTenant(request.scope(), request.query("after"), most, new ArrayList<>()))
                .thenCompose(page -> groups.describe(page.entries().stream()
                                .map(entry -> entry.client().value())
                                .toList())
                        .thenApply(items -> new GroupPage(items, page.next())));
    }

    /** Steps over the sessions of forwards and queues, which could fill many pages. */
    private CompletionStage<Page> sessions(@Nullable String after, int most) {
        ClientDirectory.Selection all = new ClientDirectory.Selection(TopicFilter.SHARED, null, null);
        return clients.directory().list(all, after, most).thenCompose(page -> {
            List<Entry> found = page.entries().stream()
                    .filter(entry -> !entry.client().value().startsWith(OTHERS))
                    .toList();
            boolean endsInOthers = page.next() != null && page.next().startsWith(OTHERS);
            String next = endsInOthers ? AFTER_OTHERS : page.next();
            return endsInOthers && found.isEmpty() && !AFTER_OTHERS.equals(after)
                    ? sessions(next, most)
                    : CompletableFuture.completedStage(new Page(found, next));
        });
    }

    /** The name of a group comes before its tenant, so this reads those of all tenants, and shows no cursor of another. */
    private CompletionStage<Page> ofTenant(Scope scope, @Nullable String after, int most, List<Entry> found) {
        return sessions(after, SCANNED_AT_ONCE).thenCompose(page -> {
            page.entries().stream()
                    .filter(entry -> scope.has(entry.client().value()))
                    .forEach(found::add);
            if (found.size() > most) {
                return CompletableFuture.completedStage(new Page(
                        found.subList(0, most), found.get(most - 1).client().value()));
            }
            return page.next() == null
                    ? CompletableFuture.completedStage(new Page(found, null))
                    : ofTenant(scope, page.next(), most, found);
        });
    }

    private CompletionStage<GroupView> find(ClientId id) {
        return groups.describe(List.of(id.value()))
                .thenApply(found -> found.stream()
                        .findFirst()
                        .orElseThrow(() -> ApiException.notFound("group: " + id + " (expected: one of /groups)")));
    }

    private CompletionStage<GroupDetails> show(Request request) {
        ClientId id = id(request);
        Texts.Language language = texts.of(request);
        return find(id).thenCombine(
                        groups.members(id, MAX_MEMBERS),
                        (group, members) -> new GroupDetails(
                                group,
                                List.of(GroupFindings.of(group, language)),
                                members.clients(),
                                members.unreached()));
    }

    private CompletionStage<Changed> move(Request request) {
        ClientId id = id(request);
        long millis = positions.target(request);
        return find(id).thenCompose(group -> positions.move(id, millis));
    }

    /** Connected members would begin the group again, and miss the messages until then. So it skips its messages. */
    private CompletionStage<Changed> delete(Request request) {
        ClientId id = id(request);
        return find(id).thenCompose(group ->
                group.members() > 0 ? positions.move(id, PositionResource.TO_NOW) : clients.forget(id));
    }
}
