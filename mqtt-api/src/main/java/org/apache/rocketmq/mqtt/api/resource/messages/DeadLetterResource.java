// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.MessageView;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientResource;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.port.Redelivery;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.common.port.StoredQueues.Entry;
import org.jspecify.annotations.Nullable;

/** The messages that were given up for a client, and their redelivery. RocketMQ keeps them until it deletes old files. */
public record DeadLetterResource(ClientResource clients, StoredQueues stored, Redelivery redelivery, Host host) {

    /** Dead letters of a client that can be delivered again. */
    private static final int MOST = 1_000;

    /**
     * A message that was given up for the client.
     *
     * @param id finds the copy that is the dead letter; the original has another one
     */
    record DeadLetter(
            String id,
            String broker,
            Instant givenUpAt,
            @Nullable String reason,
            MessageView message) {}

    record DeadLetterPage(List<DeadLetter> items) {}

    /**
     * The result of a redelivery.
     *
     * @param messages stored for the client
     * @param expired not stored, because they have expired since
     * @param failed not stored, because RocketMQ did not answer or refused them
     */
    record Redelivered(String client, int messages, int expired, int failed) {}

    public List<Route> routes() {
        return List.of(
                Route.get("/clients/{id}/deadletters", Role.VIEWER, this::list),
                Route.post("/clients/{id}/deadletters/redeliver", Role.OPERATOR, this::redeliverAll),
                Route.post("/clients/{id}/deadletters/{message}/redeliver", Role.OPERATOR, this::redeliverOne));
    }

    private CompletionStage<List<Entry>> latest(ClientId client, int most) {
        return stored.latest(stored.deadLetterQueueOf(client), most);
    }

    /** Fails unless the client has a session that would get them. The webhook needs none. */
    private CompletionStage<List<Entry>> deliverable(ClientId client) {
        return client.equals(Redelivery.WEBHOOK)
                ? latest(client, MOST)
                : clients.find(client).thenCompose(found -> latest(client, MOST));
    }

    private CompletionStage<DeadLetterPage> list(Request request) {
        boolean showsPayload = request.caller().role().includes(Role.OPERATOR);
        return latest(ClientResource.clientOrQueue(request), request.limit())
                .thenApply(entries -> new DeadLetterPage(entries.stream()
                        .map(entry -> new DeadLetter(
                                entry.id(),
                                entry.broker(),
                                Instant.ofEpochMilli(entry.storedAtMillis()),
                                entry.reason(),
                                MessageView.of(entry.message(), showsPayload)))
                        .toList()));
    }

    private CompletionStage<Redelivered> redeliverAll(Request request) {
        ClientId client = ClientResource.clientOrQueue(request);
        return deliverable(client).thenCompose(entries -> redeliver(client, entries));
    }

    private CompletionStage<Redelivered> redeliverOne(Request request) {
        ClientId client = ClientResource.clientOrQueue(request);
        String id = request.path("message");
        return deliverable(client).thenCompose(entries -> {
            List<Entry> wanted =
                    entries.stream().filter(entry -> entry.id().equals(id)).toList();
            if (wanted.isEmpty()) {
                throw ApiException.notFound(
                        "message: " + id + " (expected: one of the dead letters that are listed for " + client + ")");
            }
            return redeliver(client, wanted);
        });
    }

    /** @param entries the newest first; the client gets the oldest first */
    private CompletionStage<Redelivered> redeliver(ClientId client, List<Entry> entries) {
        long now = host.millis();
        List<Message> messages = new ArrayList<>(entries.stream()
                .map(Entry::message)
                .map(message -> message.with(message.properties().withoutLimit())) // its age begins again
                .filter(message -> !message.properties().isExpired(now))
                .toList());
        Collections.reverse(messages);
        List<CompletionStage<Boolean>> stored = messages.stream()
                .map(message ->
                        redelivery.deliverAgain(client, atLeastOnce(message)).handle((done, fault) -> fault == null))
                .toList();
        return Stages.results(stored).thenApply(areStored -> {
            int delivered = Collections.frequency(areStored, true);
            int failed = messages.size() - delivered;
            if (delivered == 0 && failed > 0) {
                throw new ApiException(
                        ApiException.Code.UNAVAILABLE, "dead letters of " + client + ": RocketMQ stored none of them");
            }
            // not an error if some are stored: a repeated request would deliver these twice
            return new Redelivered(client.value(), delivered, entries.size() - messages.size(), failed);
        });
    }

    /** Only deliveries of QoS 1 become dead letters, also those of messages that were published with QoS 2. */
    private static Message atLeastOnce(Message message) {
        return new Message(message.topic(), message.payload(), Qos.AT_LEAST_ONCE, false, message.publisher())
                .with(message.properties())
                .withUser(message.user());
    }
}
