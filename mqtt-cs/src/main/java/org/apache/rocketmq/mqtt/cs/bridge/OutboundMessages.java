// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget.Item;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the messages of a bridge in their order, and keeps each until a connection has its answer. If the server ends a
 * connection because of a message, the unanswered ones go one by one on the next, until that message is found. The
 * session limits their size. Event loop only.
 */
final class OutboundMessages {
    /** The metadata is asked ahead about the retained ones among so many messages. */
    private static final int DECIDED_AHEAD = 32;

    /** A message is refused for good if so many others are accepted right after its refusals. */
    private static final int MOST_OVERTAKES = 3;

    private final BridgeServices services;
    private final RetainedWrites writes;
    private final Bridge bridge;
    private final LoopGuard loopGuard;
    private final BridgeState state;
    private final EventExecutor loop;
    private final SendPace pace;
    private final NavigableSet<Publication> waiting = new TreeSet<>(Comparator.comparingLong(Publication::number));
    private final Set<Publication> inFlight = new LinkedHashSet<>();

    private RemoteClient.@Nullable Connection connection;
    private Predicate<Item> isOfOutage = item -> false;
    private long added;
    private int suspects;
    private boolean isPaused;
    private @Nullable CompletableFuture<Void> drained;

    /** The first waiting message, if the server has refused it for long, and how often it has accepted another instead. */
    private @Nullable Publication doubted;

    private int overtakes;

    /** Whether the last message had QoS 0, so that the server may still end the connection because of it. */
    private boolean followsUnanswered;

    /**
     * @param message as the server gets it
     * @param write null unless it is retained
     */
    private record Publication(
            long number,
            Item item,
            Message message,
            RetainedWrites.@Nullable Outbound write,
            CompletableFuture<Answer> answer) {
        /** Messages with the same key keep their order. */
        Object key() {
            return Objects.requireNonNullElse(item.message().publisher(), message.topic());
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Publication that && number == that.number;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(number);
        }
    }

    OutboundMessages(
            BridgeServices services, Bridge bridge, RetainedWrites writes, LoopGuard loopGuard, BridgeState state) {
        this.writes = writes;
        this.services = services;
        this.bridge = bridge;
        this.loopGuard = loopGuard;
        this.state = state;
        this.loop = writes.loop;
        this.pace = new SendPace(loop.ticker()::nanoTime);
    }

    /** Completes when the message is accepted, dropped or refused for good. */
    CompletableFuture<Answer> add(Item item) {
        Message message = bridge.toRemote(item.message());
        if (message == null) {
            return CompletableFuture.completedFuture(
                    Answer.refused("the topic has no name at the server (expected: more than the localPrefix)"));
        }
        RetainedWrites.Outbound write =
                message.retain() ? writes.addOutbound(item.message(), bridge.fetches(message.topic())) : null;
        Publication publication = new Publication(++added, item, message, write, new CompletableFuture<>());
        if (!dropsAtOnce(publication)) {
            waiting.add(publication);
            proceed();
        }
        return publication.answer;
    }

    /** Of the retained messages of QoS 0 that an outage concerns, only the present values cross. */
    private boolean dropsAtOnce(Publication publication) {
        Item item = publication.item;
        if (bridge.queuesQos0() || item.message().qos() != Qos.AT_MOST_ONCE || !isOfOutage.test(item)) {
            return false;
        }
        if (publication.write != null) {
            publication.write.requirePresentValue();
            return false;
        }
        drop(publication, services.counters().ofOutage());
        return true;
    }

    private void drop(Publication publication, Meters.Counter counter) {
        counter.increment();
        finish(publication, Answer.ACCEPTED);
    }

    private void finish(Publication publication, Answer answer) {
        if (publication.write != null) {
            publication.write.end();
        }
        publication.answer.complete(answer);
    }

    /** The connection is about to end. */
    void pause() {
        connection = null;
    }

    /** @param isOld tells the messages from before the end of the last outage */
    void connected(RemoteClient.Connection next, Predicate<Item> isOld) {
        connection = next;
        isOfOutage = isOld;
        proceed();
    }

    private void proceed() {
        while (connection != null && !waiting.isEmpty() && !isPaused && hasRoomFor(waiting.first())) {
            Publication next = waiting.first();
            if (next.write != null && !next.write.isDecided()) {
                waiting.stream()
                        .limit(DECIDED_AHEAD)
                        .flatMap(each -> Stream.ofNullable(each.write))
                        .forEach(write -> write.decide(this::proceed));
                return;
            }
            waiting.remove(next);
            if (next.message.properties().isExpired(services.host().millis())) { // [MQTT5-3.3.2-5]
                drop(next, services.counters().expired());
            } else if (next.write != null && next.write.isOutdated()) {
                drop(next, services.counters().ofOutage());
            } else {
                send(next, connection);
            }
        }
    }

    private boolean hasRoomFor(Publication next) {
        if (suspects > 0) {
            return inFlight.isEmpty();
        }
        return !pace.isSlow()
                || (inFlight.size() < pace.window()
                        && inFlight.stream().noneMatch(each -> each.key().equals(next.key())));
    }

    private void send(Publication next, RemoteClient.Connection open) {
        inFlight.add(next);
        Message message = loopGuard.outbound(
                next.item.message(), next.write == null ? next.message : next.write.send(next.message));
        // in a later task, so that answers which are there at once cause no recursion
        CompletionStage<?> _ = open.publish(message)
                .whenComplete((refusal, fault) -> PortCall.execute(loop, () -> {
                    if (inFlight.remove(next)) {
                        if (fault == null) {
                            answered(next, refusal);
                        } else if (GatewayException.of(fault).category() == GatewayException.Category.UNWANTED) {
                            drop(next, services.counters().expired());
                            proceed();
                        } else {
                            postpone(next, GatewayException.plainText(fault));
                        }
                        checkDrained();
                    }
                }));
    }

    private void answered(Publication publication, Optional<String> refusal) {
        suspects = Math.max(0, suspects - 1);
        followsUnanswered = publication.message.qos() == Qos.AT_MOST_ONCE;
        if (doubted != null && doubted.number < publication.number) {
            overtakes++;
        } else {
            doubted = null;
            overtakes = 0;
            pace.accepted();
        }
        state.waits(pace.problem());
        finish(publication, refusal.map(Answer::refused).orElse(Answer.ACCEPTED));
        proceed();
    }

    private void postpone(Publication publication, String reason) {
        if (publication.equals(doubted) && overtakes >= MOST_OVERTAKES) {
            answered(publication, Optional.of(reason + ", while other messages were accepted"));
            return;
        }
        waiting.add(publication);
        pace.refused(reason);
        if (pace.problem() != null && inFlight.isEmpty() && publication.equals(waiting.first())) {
            tryAnother(publication);
        }
        state.limited("the bridge has slowed down: " + reason);
        state.waits(pace.problem());
        if (!isPaused) {
            isPaused = true;
            Timers.after(loop, Duration.ofNanos(pace.pauseNanos()), () -> {
                isPaused = false;
                proceed();
            });
        }
    }

    /** Servers also answer so if one message exceeds a quota. Another publisher's message shows that without a change of order. */
    private void tryAnother(Publication refused) {
        doubted = refused;
        Publication other = waiting.tailSet(refused, false).stream()
                .filter(each -> each.write == null || (each.write.isDecided() && !each.write.isOutdated()))
                .filter(each -> !each.key().equals(refused.key()) || pace.isStuck())
                .min(Comparator.comparing(each -> each.key().equals(refused.key())))
                .orElse(null);
        if (other != null && connection != null) {
            waiting.remove(other);
            send(other, connection);
        }
    }

    /**
     * The unanswered messages wait for the next connection.
     *
     * @param isOutage false if the bridge stops
     * @return whether a message is blamed, or may be the cause
     */
    boolean disconnected(String reason, boolean blamesMessage, boolean isOutage) {
        connection = null;
        boolean hasSuspects = blamesMessage && !inFlight.isEmpty();
        boolean isFound = hasSuspects && suspects > 0 && inFlight.size() == 1 && !followsUnanswered;
        boolean isCause = hasSuspects || (blamesMessage && followsUnanswered);
        followsUnanswered = false;
        if (hasSuspects) {
            suspects = isFound ? 0 : inFlight.size();
        }
        if (isFound) {
            finish(inFlight.iterator().next(), Answer.refused(reason));
        } else {
            waiting.addAll(inFlight);
        }
        inFlight.clear();
        checkDrained();
        if (isOutage) {
            isOfOutage = item -> true;
            waiting.removeIf(this::dropsAtOnce);
        }
        return isCause;
    }

    /** Sends no further message. Completes when those on their way have their answers, or the connection has ended. */
    CompletionStage<Void> drain() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        drained = done;
        if (connection != null) {
            connection.withdrawUnsent();
        }
        pause();
        checkDrained();
        return done;
    }

    private void checkDrained() {
        if (drained != null && inFlight.isEmpty()) {
            drained.complete(null);
        }
    }
}
