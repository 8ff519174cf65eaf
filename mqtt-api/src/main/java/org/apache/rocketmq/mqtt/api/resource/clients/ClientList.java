// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Answers;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.clients.Client.Connected;
import org.apache.rocketmq.mqtt.api.resource.clients.Client.Connection;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations.Disconnected;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations.Ids;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations.SearchRequest;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Entry;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Found;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Page;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Selection;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.State;
import org.jspecify.annotations.Nullable;

/** Lists clients, and disconnects several. Pages are ranges of the metadata, completed by the clients' gateways. */
public record ClientList(ClientDirectory directory, ClientOperations operations, BacklogRanking ranking) {

    private static final int MAX_IDS = 1_000;

    /** The body of a request to disconnect clients: either ids or a prefix. */
    record DisconnectRequest(
            @Nullable List<String> ids,
            @Nullable String prefix,
            @Nullable String after,
            boolean dryRun,
            @Nullable Boolean will) {}

    record DisconnectResult(
            int matched, int disconnected, @Nullable String next, List<Unreached> unreached) {}

    public List<Route> routes() {
        return List.of(
                Route.get("/clients", Role.VIEWER, this::list),
                Route.post("/clients/disconnect", Role.OPERATOR, this::disconnect)
                        .withAuditedBody());
    }

    private CompletionStage<ClientPage> list(Request request) {
        List<String> ids = request.all("id");
        String user = request.query("user");
        String address = request.query("address");
        boolean isByBacklog = isByBacklog(request.query("sort"));
        if (isByBacklog && (!ids.isEmpty() || user != null || address != null)) {
            throw ApiException.invalid(
                    "sort: behind with id, user or address (expected: with prefix, state or gateway)");
        }
        if (!ids.isEmpty()) {
            return find(ids).thenCompose(this::complete);
        }
        if (user != null || address != null) {
            if (address != null) {
                Request.parse("address", address, Network::parse, "an IP address or a network");
            }
            return search(new SearchRequest(
                    user,
                    address,
                    request.query("after", ""),
                    request.limit(),
                    request.scope().name()));
        }
        String prefix = request.query("prefix", "");
        String state = request.query("state");
        Selection selection = new Selection(prefix, state == null ? null : state(state), request.query("gateway"));
        String after = request.query("after");
        return isByBacklog
                ? ranking.rank(selection, after, request.limit())
                : directory.list(selection, after, request.limit()).thenCompose(this::complete);
    }

    private static boolean isByBacklog(@Nullable String sort) {
        if (sort != null && !sort.equals("id") && !sort.equals("behind")) {
            throw ApiException.invalidText("sort", sort, "id or behind");
        }
        return "behind".equals(sort);
    }

    static State state(String text) {
        return Request.constant(State.values(), text)
                .orElseThrow(() -> ApiException.invalid("state", text, "connected or away"));
    }

    private CompletionStage<Page> find(List<String> ids) {
        if (ids.size() > MAX_IDS) {
            throw ApiException.invalid("id", ids.size() + " ids", "at most " + MAX_IDS);
        }
        List<CompletionStage<Optional<Found>>> all = ids.stream()
                .distinct()
                .map(id -> Request.parse("id", id, ClientId::new, "a client id"))
                .map(directory::find)
                .toList();
        return Stages.found(all)
                .thenApply(found -> new Page(found.stream().map(Found::entry).toList(), null));
    }

    /** Asks the gateways for the connections of their clients. */
    private CompletionStage<ClientPage> complete(Page page) {
        Map<String, List<String>> byGateway = byGateway(page.entries());
        return operations
                .find
                .askEach(byGateway.keySet(), gateway -> new Ids(byGateway.getOrDefault(gateway, List.of())))
                .thenApply(answers -> {
                    Map<String, Connection> connections = new HashMap<>();
                    answers.answers()
                            .forEach(answer -> answer.connections()
                                    .forEach(each -> connections.put(each.client(), each.connection())));
                    List<Client> clients = page.entries().stream()
                            .filter(entry -> !entry.client().value().startsWith(TopicFilter.SHARED)) // groups
                            .map(entry -> Client.of(
                                    entry, connections.get(entry.client().value())))
                            .toList();
                    return new ClientPage(clients, page.next(), answers.unreached());
                });
    }

    private static Map<String, List<String>> byGateway(List<Entry> entries) {
        return entries.stream()
                .filter(entry -> entry.node() != null)
                .collect(Collectors.groupingBy(
                        entry -> String.valueOf(entry.node()),
                        Collectors.mapping(entry -> entry.client().value(), Collectors.toList())));
    }

    /** Each gateway returns the first clients that it finds, and a page has the first of all. */
    private CompletionStage<ClientPage> search(SearchRequest search) {
        return operations.search.askLiving(search).thenApply(answers -> {
            List<Client> found = answers.answers().stream()
                    .flatMap(answer -> answer.connections().stream())
                    .sorted(Comparator.comparing(Connected::client))
                    .limit(search.most())
                    .map(Client::of)
                    .toList();
            boolean isFull = found.size() == search.most();
            return new ClientPage(found, isFull ? found.get(found.size() - 1).id() : null, answers.unreached());
        });
    }

    private CompletionStage<DisconnectResult> disconnect(Request request) {
        DisconnectRequest wanted = request.body(DisconnectRequest.class);
        List<String> ids = wanted.ids;
        String prefix = wanted.prefix;
        CompletionStage<Page> found;
        if (ids != null && prefix == null) {
            found = find(ids);
        } else if (prefix != null && ids == null) {
            found = directory.list(new Selection(prefix, State.CONNECTED, null), wanted.after, MAX_IDS);
        } else {
            throw ApiException.invalid("ids and prefix: both or neither (expected: one of them)");
        }
        return found.thenCompose(page -> disconnect(page, wanted));
    }

    private CompletionStage<DisconnectResult> disconnect(Page page, DisconnectRequest wanted) {
        Map<String, List<String>> byGateway = byGateway(page.entries().stream()
                .filter(entry -> !QueueIds.isSession(entry.client()))
                .toList());
        int matched = byGateway.values().stream().mapToInt(List::size).sum();
        boolean will = wanted.will == null || wanted.will;
        CompletionStage<Answers<Disconnected>> done = operations.disconnect.askEach(
                wanted.dryRun ? List.of() : byGateway.keySet(),
                gateway -> new ClientOperations.DisconnectRequest(byGateway.getOrDefault(gateway, List.of()), will));
        return done.thenApply(answers -> new DisconnectResult(
                matched,
                answers.answers().stream().mapToInt(Disconnected::clients).sum(),
                page.next(),
                answers.unreached()));
    }
}
