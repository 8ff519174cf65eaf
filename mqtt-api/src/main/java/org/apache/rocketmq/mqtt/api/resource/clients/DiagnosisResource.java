// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientResource.ClientDetails;
import org.apache.rocketmq.mqtt.api.resource.clients.HistoryResource.EventPage;
import org.apache.rocketmq.mqtt.api.resource.clients.InflightReader.InflightMessage;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Found;

/** What is wrong with a client, in words. Also for one that has no session, because it is refused or has left. */
public record DiagnosisResource(
        ClientResource clients, HistoryResource history, Groups groups, MessageSearch search, Texts texts) {

    private static final int EVENTS = 100;

    record FindingPage(List<Finding> items, List<Unreached> unreached) {}

    public List<Route> routes() {
        return List.of(Route.get("/clients/{id}/diagnosis", Role.VIEWER, this::diagnose));
    }

    private CompletionStage<FindingPage> diagnose(Request request) {
        ClientId client = ClientResource.id(request);
        if (Forward.isSession(client)) {
            throw ApiException.invalidText("id", client.value(), "a client; /forwards has the state of a forward");
        }
        Texts.Language language = texts.of(request);
        CompletionStage<EventPage> past = history.of(client, EVENTS);
        return clients.directory()
                .find(client)
                .thenCompose(found -> past.thenCompose(events -> (found.isPresent()
                                ? findings(found.get(), events, language)
                                : CompletableFuture.completedStage(withoutSession(client, events, language)))
                        .thenApply(findings -> new FindingPage(findings.all(), events.unreached()))));
    }

    private ClientFindings withoutSession(ClientId client, EventPage events, Texts.Language language) {
        if (events.items().isEmpty() && events.denials().isEmpty()) {
            throw ApiException.notFound(
                    "client: " + client + " (expected: one that has a session, or has tried to connect lately)");
        }
        return new ClientFindings(null, events, List.of(), List.of(), search, language);
    }

    private CompletionStage<ClientFindings> findings(Found found, EventPage events, Texts.Language language) {
        return clients.describe(found)
                .thenCompose(details -> inflight(found, details)
                        .thenCombine(
                                groups.withMembers(ClientResource.groupsOf(details.subscriptions())),
                                (inflight, running) -> new ClientFindings(
                                        details,
                                        events,
                                        inflight,
                                        List.copyOf(running.byId().values()),
                                        search,
                                        language)));
    }

    private CompletionStage<List<InflightMessage>> inflight(Found found, ClientDetails details) {
        Client.Connection connection = details.client().connection();
        return connection == null || connection.inflight() == 0
                ? CompletableFuture.completedStage(List.of())
                : clients.inflight(found);
    }
}
