// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Entry;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;

/**
 * Moves and deletes sessions. The gateway of a connected client does it, because only that one can keep the connection open
 * until the change is stored, and tell it from a takeover. If it does not answer, this gateway does it.
 */
public final class SessionChanges {

    private final String self;
    private final Operation<Done, Done> probe;
    private final Operation<Move, Done> move;
    private final Operation<Delete, Done> delete;
    private final Consumer<ClientId> onDeleted;

    /**
     * @param positions by light queue
     * @param isSkip never backwards
     */
    record Move(String client, Map<String, StartPoint> positions, long expirySeconds, boolean isSkip) {}

    record Delete(String client) {}

    public record Done() {}

    /** @param onDeleted learns of the sessions that are deleted through this gateway */
    public SessionChanges(GatewayCalls calls, Supplier<ConnectedClients> clients, Consumer<ClientId> onDeleted) {
        this.onDeleted = onDeleted;
        self = calls.nodes().self();
        probe = calls.define("sessions.probe", Done.class, Done.class, CompletableFuture::completedStage);
        move = calls.define("sessions.move", Move.class, Done.class, request -> {
            Map<QueueName, StartPoint> positions = new HashMap<>();
            request.positions.forEach((queue, to) -> positions.put(new QueueName(queue), to));
            ClientId client = new ClientId(request.client);
            return (request.isSkip
                            ? clients.get().skip(client, positions, request.expirySeconds)
                            : clients.get().move(client, positions, request.expirySeconds))
                    .thenApply(moved -> new Done());
        });
        delete = calls.define(
                "sessions.delete",
                Delete.class,
                Done.class,
                request -> clients.get().forget(new ClientId(request.client)).thenApply(deleted -> new Done()));
    }

    CompletionStage<Done> move(Entry client, Map<QueueName, StartPoint> positions, boolean isSkip) {
        Map<String, StartPoint> byName = new HashMap<>();
        positions.forEach((queue, to) -> byName.put(queue.value(), to));
        return run(move, client, new Move(client.client().value(), byName, client.expirySeconds(), isSkip));
    }

    public CompletionStage<Done> delete(Entry client) {
        return run(delete, client, new Delete(client.client().value())).thenApply(done -> {
            onDeleted.accept(client.client());
            return done;
        });
    }

    /** Chooses the gateway with a probe: after a time-out of the change itself, both gateways could do it. */
    private <Q extends Record> CompletionStage<Done> run(Operation<Q, Done> operation, Entry client, Q request) {
        String gateway = client.node();
        if (gateway == null) {
            return operation.ask(self, request);
        }
        return probe.ask(gateway, new Done())
                .handle((answer, fault) -> fault == null ? gateway : self)
                .thenCompose(chosen -> operation.ask(chosen, request));
    }
}
