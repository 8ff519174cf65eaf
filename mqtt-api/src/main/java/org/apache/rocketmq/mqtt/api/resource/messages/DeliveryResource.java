// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.diagnosis.Diagnosis;
import org.apache.rocketmq.mqtt.api.diagnosis.Explanation;
import org.apache.rocketmq.mqtt.api.diagnosis.Explanation.Verdict;
import org.apache.rocketmq.mqtt.api.diagnosis.Group;
import org.apache.rocketmq.mqtt.api.diagnosis.KnownClient;
import org.apache.rocketmq.mqtt.api.diagnosis.Progress;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientResource;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.MessageArchive.Found;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;

/** Why a client received a message, or did not. */
public record DeliveryResource(
        MessageResource messages, ClientResource clients, MessageSearch search, Diagnosis diagnosis) {

    public List<Route> routes() {
        return List.of(Route.get("/messages/{id}/deliveries", Role.VIEWER, this::explain));
    }

    /** "No answer" is a verdict of its own, and never looks like another one. */
    private CompletionStage<Explanation> explain(Request request) {
        ClientId client = Request.parse("client", request.required("client"), ClientId::new, "a client id");
        return messages.find(request.path("id"), request.scope())
                .thenCompose(found -> found.isPresent()
                        ? explainStored(client, request.path("id"), found.get())
                        : explainMissing(client, request.path("id")))
                .exceptionallyCompose(fault -> fault.getCause() instanceof GatewayException unanswered
                        ? CompletableFuture.completedStage(
                                Explanation.of(client, Verdict.UNKNOWN, "No answer: " + unanswered.getMessage()))
                        : CompletableFuture.failedStage(fault));
    }

    /** An id begins with its RocketMQ topic. A service may have named light queues itself. */
    private CompletionStage<Explanation> explainStored(ClientId client, String id, Found message) {
        String topic = id.substring(0, Math.max(0, id.lastIndexOf('.')));
        return search.keyThatOpens(topic)
                .filter(key -> Tenant.of(message.message().topic()).isDefault()
                        && !message.isFromGateway()
                        && message.queues().isEmpty())
                .map(key -> CompletableFuture.completedStage(Explanation.of(
                        client,
                        Verdict.SKIPPED,
                        "The message is in the RocketMQ topic " + topic
                                + ", which is closed to devices. To open it, change " + key
                                + " in conf/service.conf of all gateways.")))
                .orElseGet(() -> explain(client, message));
    }

    private CompletionStage<Explanation> explainMissing(ClientId client, String id) {
        return messages.dueAt(id)
                .thenApply(due -> due.isPresent()
                        ? Explanation.of(
                                client,
                                Verdict.WAITING,
                                "The message is delayed until " + due.get()
                                        + ". The subscriptions at that time decide who gets it.")
                        : Explanation.of(
                                client,
                                Verdict.NOT_STORED,
                                "RocketMQ does not have the message: it was not stored, or is deleted already."));
    }

    private CompletionStage<Explanation> explain(ClientId client, Found message) {
        if (Forward.isSession(client)) {
            return CompletableFuture.completedStage(
                    Explanation.of(
                            client,
                            Verdict.UNKNOWN,
                            "Gateways do not record which messages a forward has sent. See its oldest waiting message and its dead letters."));
        }
        if (QueueIds.isSession(client)) {
            return CompletableFuture.completedStage(unknownForAmqp(client));
        }
        ClientDirectory directory = clients.directory();
        return directory.find(client).thenCompose(entry -> {
            Group group = Group.of(client.value());
            // A client may have an id that is another spelling of a group.
            if (group != null && (entry.isEmpty() || group.session().equals(client))) {
                return diagnosis.groups(directory).explain(client, group, message);
            }
            return entry.isEmpty() ? diagnosis.explainWithoutSession(client, message) : explain(entry.get(), message);
        });
    }

    private CompletionStage<Explanation> explain(ClientDirectory.Found client, Found message) {
        ClientDirectory.Entry entry = client.entry();
        if (entry.node() == null) {
            return diagnosis.explain(new KnownClient(entry, Progress.of(client.state())), message, clients.directory());
        }
        return isAmqp(entry)
                .thenCompose(isAmqp -> isAmqp
                        ? CompletableFuture.completedStage(unknownForAmqp(entry.client()))
                        : explainConnected(entry, message));
    }

    private CompletionStage<Boolean> isAmqp(ClientDirectory.Entry connected) {
        return connected.isStored()
                ? CompletableFuture.completedStage(false)
                : clients.operations()
                        .find
                        .ask(
                                String.valueOf(connected.node()),
                                new ClientOperations.Ids(
                                        List.of(connected.client().value())))
                        .thenApply(found -> found.connections().stream()
                                .anyMatch(each -> each.connection().protocol().startsWith("AMQP")));
    }

    private static Explanation unknownForAmqp(ClientId client) {
        return Explanation.of(
                client,
                Verdict.UNKNOWN,
                "Gateways do not record which messages an AMQP queue has delivered. See its bindings and its dead letters.");
    }

    private CompletionStage<Explanation> explainConnected(ClientDirectory.Entry entry, Found message) {
        return clients.operations()
                .progress
                .ask(
                        String.valueOf(entry.node()),
                        new ClientOperations.Ids(List.of(entry.client().value())))
                .thenCompose(progress -> progress.connectedAt() == null
                        ? CompletableFuture.completedStage(Explanation.of(
                                entry.client(),
                                Verdict.UNKNOWN,
                                "The client is connecting or disconnecting. Ask again."))
                        : diagnosis.explain(new KnownClient(entry, progress), message, clients.directory()));
    }
}
