// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.Codec;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.internal.PeerService;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.codec.InboundDecoder;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;

/** Finds out whether a client has connected elsewhere while a front held its earlier CONNECT. Safe for any thread. */
public final class LaterConnections {

    private static final PeerService<Question, Boolean> SERVICE = new PeerService<>(
            Service.LATER_CONNECTION,
            Codec.record(Question.class, Codec.TEXT.as(ClientId::new, ClientId::value), Codec.I64),
            Codec.FLAG);

    private final Host host;
    private final Ports ports;
    private final ConnectionRegistry registry;

    /** Has an age instead of a time, so that the clocks need not agree. */
    private record Question(ClientId client, long ageNanos) {}

    LaterConnections(Host host, Ports ports, ConnectionRegistry registry) {
        this.host = host;
        this.ports = ports;
        this.registry = registry;
        SERVICE.serve(ports.peers(), (node, question) -> answer(question));
    }

    /** Whether the client uses a connection that is younger than this. A gateway that does not answer has none. */
    public CompletionStage<Boolean> exists(ClientId client, Duration age) {
        Question question = new Question(client, age.toNanos());
        List<CompletionStage<Boolean>> answers = new ArrayList<>();
        answers.add(PortCall.invoke(() -> answer(question)));
        ports.routes()
                .others(client, node -> answers.add(PortCall.invoke(() -> SERVICE.ask(ports.peers(), node, question))));
        return answers.stream()
                .map(answer -> answer.exceptionally(fault -> false))
                .reduce(
                        CompletableFuture.completedStage(false),
                        (all, one) -> all.thenCombine(one, Boolean::logicalOr));
    }

    private CompletionStage<Boolean> answer(Question question) {
        ConnectionSlot slot = registry.find(question.client);
        if (slot == null
                || host.nanos() - slot.registeredAt >= question.ageNanos
                || !(slot.owner() instanceof ChannelOwner connection)) {
            return CompletableFuture.completedStage(false);
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    InboundDecoder input = connection.channel().pipeline().get(InboundDecoder.class);
                    // A connection that has moved here is older than its slot.
                    return input != null
                            && !input.isEnding()
                            && !input.isHeldFor(HoldReason.MOVING)
                            && slot.firstEpoch == slot.claim().epoch();
                },
                connection.executor());
    }
}
