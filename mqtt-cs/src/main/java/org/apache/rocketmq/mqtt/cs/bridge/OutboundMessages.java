// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.Answer;
import org.apache.rocketmq.mqtt.common.internal.Bridge;
import org.apache.rocketmq.mqtt.common.internal.ForwardTarget.Item;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the messages of a bridge in their order, many at a time. If the server ends a connection because of a
 * message, the unanswered ones go one by one on the next, until that message is found. Event loop only.
 */
final class OutboundMessages {
    /** The metadata is asked ahead about the retained ones among so many messages. */
    private static final int DECIDED_AHEAD = 32;

    private final BridgeServices services;
    private final RetainedWrites writes;
    private final Bridge bridge;
    private final Deque<Publication> waiting = new ArrayDeque<>();
    private final Set<Publication> inFlight = new LinkedHashSet<>();
    /** The session sends these messages again, but a slow link must not carry them twice. */
    private final Map<Item, CompletableFuture<Answer>> overdue = new HashMap<>();

    private final EventExecutor loop;
    private RemoteClient.@Nullable Connection connection;
    private int suspects;

    /** Whether the last message had QoS 0, so that the server may still end the connection because of it. */
    private boolean followsUnanswered;

    /** @param write null unless the server can send a retained message of the same topic */
    private record Publication(
            Message message, RetainedWrites.@Nullable Outbound write, CompletableFuture<Answer> answer) {}

    OutboundMessages(BridgeServices services, Bridge bridge, RetainedWrites writes, EventExecutor loop) {
        this.writes = writes;
        this.services = services;
        this.bridge = bridge;
        this.loop = loop;
    }

    /** The message waits until a connection begins or fails. */
    CompletableFuture<Answer> add(Item item) {
        CompletableFuture<Answer> earlier = overdue.remove(item);
        if (earlier != null) {
            return earlier;
        }
        Message message = bridge.toRemote(item.message());
        if (message == null) {
            return CompletableFuture.completedFuture(
                    Answer.refused("the topic has no name at the server (expected: more than the localPrefix)"));
        }
        RetainedWrites.Outbound write =
                message.retain() && bridge.fetches(message.topic()) ? writes.addOutbound(item.message()) : null;
        Publication publication =
                new Publication(write == null ? message : withHighestQos(message), write, new CompletableFuture<>());
        if (write != null) {
            CompletionStage<Void> unused = publication.answer.thenRun(write::end);
        }
        waiting.add(publication);
        proceed();
        return publication.answer;
    }

    /** If a silent link lost it, the server's earlier retained message would count as the newer one. */
    private Message withHighestQos(Message retained) {
        return new Message(retained.topic(), retained.payload(), bridge.qos(), true, null).with(retained.properties());
    }

    /** If a message has no answer yet, it stays on its way, and the next {@link #add} of it waits for that answer. */
    Answer answerNow(Item item, CompletableFuture<Answer> answer) {
        if (answer.isDone()) {
            return answer.join();
        }
        overdue.put(item, answer);
        return Answer.unavailable("the server has not answered yet");
    }

    /** The connection is about to end. */
    void pause() {
        connection = null;
    }

    void connected(RemoteClient.Connection next) {
        connection = next;
        proceed();
    }

    private void proceed() {
        while (connection != null && !waiting.isEmpty() && (suspects == 0 || inFlight.isEmpty())) {
            Publication next = waiting.element();
            if (next.write != null && !next.write.isDecided()) {
                waiting.stream()
                        .limit(DECIDED_AHEAD)
                        .flatMap(each -> Stream.ofNullable(each.write))
                        .forEach(write -> write.decide(this::proceed));
                return;
            }
            waiting.remove();
            if (next.message.properties().isExpired(services.host().millis())) { // [MQTT5-3.3.2-5]
                services.counters().expired().increment();
                next.answer.complete(Answer.ACCEPTED);
            } else {
                inFlight.add(next);
                // in a later task, so that answers which are there at once cause no recursion
                CompletionStage<Void> unused = connection
                        .publish(next.write == null ? next.message : next.write.send(next.message))
                        .thenAccept(refusal -> PortCall.execute(loop, () -> answered(next, refusal)));
            }
        }
    }

    private void answered(Publication publication, Optional<String> refusal) {
        if (inFlight.remove(publication)) {
            suspects = Math.max(0, suspects - 1);
            followsUnanswered = publication.message.qos() == Qos.AT_MOST_ONCE;
            publication.answer.complete(refusal.map(Answer::refused).orElse(Answer.ACCEPTED));
            proceed();
        }
    }

    /**
     * Answers all messages. The session sends those again that are unavailable.
     *
     * @return whether a message is blamed, or may be the cause
     */
    boolean disconnected(String reason, boolean blamesMessage) {
        connection = null;
        boolean hasSuspects = blamesMessage && !inFlight.isEmpty();
        boolean isFound = hasSuspects && suspects > 0 && inFlight.size() == 1 && !followsUnanswered;
        boolean isCause = hasSuspects || (blamesMessage && followsUnanswered);
        followsUnanswered = false;
        if (hasSuspects) {
            suspects = isFound ? 0 : inFlight.size();
        }
        inFlight.forEach(each -> each.answer.complete(isFound ? Answer.refused(reason) : Answer.unavailable(reason)));
        inFlight.clear();
        waiting.forEach(each -> each.answer.complete(Answer.unavailable(reason)));
        waiting.clear();
        overdue.values().removeIf(answer -> answer.isDone() && answer.join().kind() == Answer.Kind.UNAVAILABLE);
        return isCause;
    }
}
