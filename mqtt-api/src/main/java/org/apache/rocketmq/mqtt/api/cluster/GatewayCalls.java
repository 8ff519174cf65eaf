// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.cluster;

import com.google.gson.JsonParseException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.api.http.Json;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/**
 * Carries operations to other gateways. A request is the name of the operation, a line feed and JSON; the answer is
 * JSON. Gateways of different versions understand each other: they ignore unknown properties, and an unknown operation
 * counts as no answer. Any thread.
 */
public final class GatewayCalls {

    private final Host host;
    private final Nodes nodes;
    private final Peers peers;
    private final Executor threads;
    private final Map<String, Operation<?, ?>> operations = new ConcurrentHashMap<>();
    private final LostGateways lost;
    private final Operation<Stop, Stop> stop;

    private record Stop(String gateway) {}

    /** The question or answer of an operation that needs no data. */
    public record NoDetails() {}

    /** @param threads do the work of requests from other gateways */
    public GatewayCalls(Nodes nodes, Peers peers, Executor threads, Host host) {
        this.host = host;
        this.nodes = nodes;
        this.peers = peers;
        this.threads = threads;
        lost = new LostGateways(nodes, host);
        stop = define("gateway.stop", Stop.class, Stop.class, request -> {
            lost.expectStop(request.gateway);
            return CompletableFuture.completedStage(request);
        });
        peers.serve(
                Service.OPERATIONS,
                (node, request) -> CompletableFuture.completedFuture(request).thenComposeAsync(this::answer, threads));
    }

    public Host host() {
        return host;
    }

    public Nodes nodes() {
        return nodes;
    }

    public LostGateways lost() {
        return lost;
    }

    /** Tells the other gateways that this one stops, so that they do not report a failure. Never fails. */
    public CompletionStage<?> announceStop() {
        return stop.askOthers(new Stop(nodes.self()));
    }

    /** @param local does the operation on this gateway */
    public <Q extends Record, A extends Record> Operation<Q, A> define(
            String name, Class<Q> request, Class<A> answer, Function<Q, CompletionStage<A>> local) {
        Operation<Q, A> operation = new Operation<>(this, name, request, answer, local);
        operations.put(name, operation);
        return operation;
    }

    /** Defines an operation that this gateway answers without waiting. */
    public <Q extends Record, A extends Record> Operation<Q, A> defineSync(
            String name, Class<Q> request, Class<A> answer, Function<Q, A> local) {
        return define(name, request, answer, local.andThen(CompletableFuture::completedStage));
    }

    <Q extends Record, A extends Record> CompletionStage<A> ask(
            String gateway, Operation<Q, A> operation, String name, Q question, Class<A> answer) {
        if (gateway.equals(nodes.self())) {
            return operation.local.apply(question);
        }
        byte[] begin = (name + "\n").getBytes(StandardCharsets.UTF_8);
        byte[] json = Json.write(question);
        byte[] request = ByteBuffer.allocate(begin.length + json.length)
                .put(begin)
                .put(json)
                .array();
        return peers.ask(gateway, Service.OPERATIONS, Payload.of(request))
                .thenApplyAsync(payload -> Json.read(payload.bytes(), answer), threads);
    }

    private CompletionStage<Payload> answer(Payload request) {
        String text = new String(request.bytes(), StandardCharsets.UTF_8);
        int end = text.indexOf('\n');
        Operation<?, ?> operation = end < 0 ? null : operations.get(text.substring(0, end));
        if (operation == null) {
            throw new GatewayException(Category.RETRY, "unknown operation (expected: a gateway of a later version)");
        }
        return answer(operation, text.substring(end + 1));
    }

    private static <Q extends Record, A extends Record> CompletionStage<Payload> answer(
            Operation<Q, A> operation, String question) {
        return operation
                .local
                .apply(Json.read(question.getBytes(StandardCharsets.UTF_8), operation.request))
                .thenApply(answer -> Payload.of(Json.write(answer)));
    }

    public static String reasonOf(Throwable fault) {
        Throwable cause = Stages.causeOf(fault);
        return cause instanceof JsonParseException ? "unreadable answer" : String.valueOf(cause.getMessage());
    }
}
