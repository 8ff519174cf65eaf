// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.bridge.ServerPacket.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one socket within the limits of the server, and matches the answers. The caller limits the
 * messages. The connection's thread owns it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write fails only with the socket
final class ClientRequests {
    private final Channel channel;
    private final ClientPackets packets;
    private final ServerLimits limits;
    private final InstantSource clock;
    private final Runnable onFirstMessage;
    private final Deque<Publication> unsent = new ArrayDeque<>();

    /** By packet ID, oldest first. */
    private final Map<Integer, Open<Publication>> inFlight = new LinkedHashMap<>();

    private final Map<Integer, Open<CompletableFuture<Reason>>> filters = new HashMap<>();

    /** For each unanswered PINGREQ, the retained messages of QoS 0 that the server has read when it answers. */
    private final Deque<Open<List<Publication>>> pings = new ArrayDeque<>();

    private final LostAnswers answers = new LostAnswers();

    private List<Publication> beforeNextPing = new ArrayList<>();
    private int lastId;
    private boolean hasPublished;
    private boolean isDue;
    private boolean isStopped;

    /** @param number see {@link LostAnswers#sent} */
    private record Open<T>(long number, T request) {}

    private record Publication(Message message, CompletableFuture<Optional<String>> refusal) {
        void accept() {
            refusal.complete(Optional.empty());
        }

        void answer(Reason reason) {
            String text = "the server answered: " + reason;
            if (reason.isTemporary()) {
                refusal.completeExceptionally(new GatewayException(Category.RETRY, text));
            } else {
                refusal.complete(reason.isError() ? Optional.of(text) : Optional.empty());
            }
        }
    }

    /** @param onFirstMessage called when the first message begins to leave, and again when it has left */
    ClientRequests(
            Channel channel, ClientPackets packets, ServerLimits limits, InstantSource clock, Runnable onFirstMessage) {
        this.channel = channel;
        this.packets = packets;
        this.limits = limits;
        this.clock = clock;
        this.onFirstMessage = onFirstMessage;
    }

    /** One request for each filter, because some servers close the connection if it has many. */
    CompletionStage<List<String>> subscribe(Bridge bridge, RemoteClient.Retained retained, boolean keepsRetainFlag) {
        Qos qos = limits.hasQos1() ? bridge.qos() : Qos.AT_MOST_ONCE;
        return Stages.found(bridge.inbound().stream()
                .map(filter -> request(id -> packets.subscribe(id, filter, qos, retained, keepsRetainFlag))
                        .thenApply(answer -> problemOf(filter, qos, answer)))
                .toList());
    }

    private static Optional<String> problemOf(TopicFilter filter, Qos wanted, Reason answer) {
        return answer.isError() || answer.code() < wanted.level()
                ? Optional.of("the server answers the filter " + LogText.of(filter.value()) + " with: "
                        + (answer.isError() ? answer : "granted qos " + answer.code()))
                : Optional.empty();
    }

    /** A filter that stays does no harm, because the bridge drops its messages. */
    void unsubscribe(TopicFilter filter) {
        request(id -> packets.unsubscribe(id, filter));
    }

    private CompletableFuture<Reason> request(IntFunction<ByteBuf> packet) {
        CompletableFuture<Reason> answer = new CompletableFuture<>();
        int id = nextId();
        filters.put(id, new Open<>(answers.sent(), answer));
        channel.writeAndFlush(packet.apply(id));
        return answer;
    }

    private int nextId() {
        do {
            lastId = lastId % 0xFFFF + 1;
        } while (inFlight.containsKey(lastId) || filters.containsKey(lastId));
        return lastId;
    }

    void publish(Message message, CompletableFuture<Optional<String>> refusal) {
        unsent.add(new Publication(message, refusal));
        proceed();
    }

    /** Sends in a later task, so that messages share a segment. */
    void proceed() {
        if (!isDue) {
            isDue = true;
            PortCall.execute(channel.eventLoop(), this::send);
        }
    }

    /** Acknowledgements and pings must not wait behind all messages, so these wait for room in the socket. */
    private void send() {
        isDue = false;
        while (!isStopped && !unsent.isEmpty() && channel.isWritable()) {
            boolean needsId = unsent.element().message.qos() != Qos.AT_MOST_ONCE && limits.hasQos1();
            if (needsId && inFlight.size() >= limits.window()) { // [MQTT5-3.3.4-7]
                break;
            }
            write(unsent.remove(), needsId ? nextId() : 0);
        }
        if (!isStopped && pings.isEmpty() && !beforeNextPing.isEmpty()) {
            writePing();
        }
        channel.flush();
    }

    private void write(Publication next, int id) {
        Message message = next.message;
        if (message.properties().isExpired(clock.millis())) { // [MQTT5-3.3.2-5]
            next.refusal.completeExceptionally(new GatewayException(Category.UNWANTED, "the message has expired"));
            return;
        }
        ByteBuf packet = packets.publish(id, message, message.retain() && limits.retains(), clock.millis());
        if (packet.readableBytes() > limits.maxPacketSize()) { // [MQTT5-3.2.2-15]
            next.refusal.complete(Optional.of("packet of " + packet.readableBytes() + " bytes (expected: at most "
                    + limits.maxPacketSize() + ", the limit of the server)"));
            packet.release();
            return;
        }
        ChannelFuture written = channel.write(packet);
        if (!hasPublished) {
            hasPublished = true;
            onFirstMessage.run();
            written.addListener(done -> {
                if (done.isSuccess()) {
                    onFirstMessage.run();
                }
            });
        }
        if (id != 0) {
            inFlight.put(id, new Open<>(answers.sent(), next));
        } else if (message.retain()) {
            // At once, or a later write at the server would come before the answer, and count as the earlier one.
            beforeNextPing.add(next);
            writePing();
        } else if (message.qos() != Qos.AT_MOST_ONCE) {
            beforeNextPing.add(next);
        } else {
            written.addListener(done -> {
                if (done.isSuccess()) {
                    next.accept();
                }
            });
        }
    }

    void ping() {
        writePing();
        channel.flush();
    }

    private void writePing() {
        pings.add(new Open<>(answers.sent(), beforeNextPing));
        beforeNextPing = new ArrayList<>();
        channel.write(ClientPackets.ping());
    }

    /** Returns false if the packet is no answer. */
    boolean answered(ServerPacket packet) {
        if (packet instanceof ServerPacket.Ack ack) {
            close(inFlight.remove(ack.id())).ifPresent(message -> message.answer(ack.reason()));
            close(filters.remove(ack.id())).ifPresent(filter -> filter.complete(ack.reason()));
        } else if (packet instanceof ServerPacket.Pong) {
            close(pings.poll()).ifPresent(read -> read.forEach(Publication::accept));
        } else {
            return false;
        }
        proceed();
        return true;
    }

    private <T> Optional<T> close(@Nullable Open<T> answered) {
        if (answered == null) {
            return Optional.empty();
        }
        answers.answered(answered.number);
        return Optional.of(answered.request);
    }

    /**
     * Whether an answer will not come. Its place in the window would stay taken, and only a new connection may repeat the
     * request [MQTT5-4.4.0-1]. To be called every {@link LostAnswers#CHECK_SECONDS}.
     */
    boolean hasLostAnswer() {
        LostAnswers.Verdict verdict = answers.check();
        if (verdict == LostAnswers.Verdict.UNCLEAR) {
            ping();
        }
        return verdict == LostAnswers.Verdict.OVERDUE;
    }

    void refuseAll(Reason reason) {
        inFlight.values().forEach(each -> each.request.answer(reason));
    }

    void withdrawUnsent() {
        GatewayException stop = new GatewayException(Category.RETRY, "the bridge stops");
        unsent.forEach(each -> each.refusal.completeExceptionally(stop));
        unsent.clear();
    }

    /** The bytes that the server may have to read for its next answer. */
    long oldestBytes() {
        return Stream.concat(
                        inFlight.values().stream().limit(1).map(Open::request),
                        pings.stream().limit(1).flatMap(ping -> ping.request.stream()))
                .mapToLong(each -> each.message.payload().size())
                .sum();
    }

    void stop() {
        isStopped = true;
    }
}
