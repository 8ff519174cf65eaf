// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a bridge connected while a session holds its forward, and passes the session's messages on. Its event loop owns
 * the state; the methods hand over.
 */
public final class BridgeTarget implements ForwardTarget {
    private static final Backoff PAUSES = new Backoff(100, 5_000);
    /** A connection that ends sooner does not shorten the next pause. */
    private static final Duration STABLE = Duration.ofSeconds(5);

    /** A server that allows the bridge only one connection would end each. A bad link can end some. */
    private static final int MOST_ENDED_BY_SECOND = 4;

    private static final Duration LAST_ANSWERS = Duration.ofSeconds(10);

    private final Forward forward;
    private final Bridge bridge;
    private final BridgeServices services;
    private final EventExecutor loop;
    private final BridgeState state;
    private final RetainedWrites writes;
    private final LoopGuard loopGuard;
    private final OutboundMessages outbound;
    private CompletionStage<Void> ended = CompletableFuture.completedStage(null);
    private @Nullable BridgeConnection connection;
    private int failures;
    /** How many connections in a row have ended while a second one began. */
    private int endedBySecond;

    private boolean isStopped;

    public BridgeTarget(Forward forward, BridgeServices services, EventExecutor loop) {
        this.forward = forward;
        this.bridge = Objects.requireNonNull(forward.bridge());
        this.services = services;
        this.loop = loop;
        this.state = new BridgeState(forward, services);
        this.writes = new RetainedWrites(services.ports().retained(), Forward.sessionOf(forward.name()), loop);
        this.loopGuard = new LoopGuard(bridge);
        this.outbound = new OutboundMessages(services, bridge, writes, loopGuard, state);
    }

    @Override
    public void start(SessionStore.Claim claim, Progress progress, boolean isResumed) {
        PortCall.execute(loop, () -> connect(claim, progress, isResumed));
    }

    private void connect(SessionStore.Claim claim, Progress progress, boolean isResumed) {
        if (isStopped) {
            return;
        }
        long begin = services.host().nanos();
        BridgeConnection next = new BridgeConnection(services, forward, claim, writes, outbound, loopGuard, state);
        BridgeConnection last = connection;
        connection = next;
        MissedRetained missed = endedBySecond < MOST_ENDED_BY_SECOND
                        && bridge.retain()
                        && !bridge.inbound().isEmpty()
                ? new MissedRetained(services, forward, next.inbound, writes, progress)
                : null;
        ended = next.open(last, isResumed, missed, progress).thenRun(() -> {
            if (missed != null) {
                endedBySecond = missed.wasHarmless() ? 0 : endedBySecond + 1;
            } else if (next.wasReady()) {
                endedBySecond = 0;
            }
            // Otherwise the bad messages of one device would keep the bridge disconnected.
            boolean wasSound = next.wasEndedByMessage() || services.host().nanos() - begin > STABLE.toNanos();
            failures = next.wasReady() && wasSound ? 0 : failures;
            if (!isStopped) {
                Timers.after(loop, PAUSES.pauseMillis(failures++), () -> connect(claim, progress, isResumed));
            }
        });
    }

    @Override
    public CompletionStage<List<Answer>> send(List<Item> messages, Duration limit) {
        return Stages.start(
                () -> Stages.results(messages.stream().map(this::send).toList()), loop);
    }

    private CompletableFuture<Answer> send(Item item) {
        return Forward.sessionOf(forward.name()).equals(item.message().publisher())
                ? storeAgain(item.message())
                : outbound.add(item);
    }

    /** For an inbound dead letter. */
    private CompletableFuture<Answer> storeAgain(Message message) {
        CompletableFuture<Answer> result = new CompletableFuture<>();
        storeAgain(message, result);
        return result;
    }

    private void storeAgain(Message message, CompletableFuture<Answer> result) {
        CompletionStage<Answer> attempt = connection == null
                ? CompletableFuture.completedStage(Answer.unavailable("not started"))
                : connection.inbound.storeAgain(message);
        CompletionStage<Void> _ = attempt.thenAccept(answer -> PortCall.execute(loop, () -> {
            if (answer.kind() != Answer.Kind.UNAVAILABLE) {
                result.complete(answer);
            } else if (!isStopped) {
                Timers.after(loop, Duration.ofSeconds(1), () -> storeAgain(message, result));
            }
        }));
    }

    /** Only connects, with another client id than the running bridge. A message would reach the server's devices. */
    @Override
    public CompletionStage<Trial> test(Item message) {
        return Probe.of(
                        services.remote(),
                        forward.url(),
                        bridge.withClientId(new ClientId(bridge.clientId() + "-test")))
                .thenApply(result -> new Trial(
                        result.failure() == null,
                        null,
                        Objects.requireNonNullElse(result.failure(), "the server accepts the connection")));
    }

    @Override
    public @Nullable String problem() {
        return state.problem();
    }

    @Override
    public Bridge.State bridge() {
        return state.snapshot();
    }

    @Override
    public CompletionStage<Void> stop() {
        // The next holder would repeat the messages that have no answer yet.
        return Stages.start(() -> services.host().within(LAST_ANSWERS, outbound.drain()), loop)
                .handleAsync(
                        (answered, late) -> {
                            end(false);
                            return ended;
                        },
                        loop)
                .thenCompose(closed -> closed);
    }

    @Override
    public void delete() {
        PortCall.execute(loop, () -> end(true));
    }

    @Override
    public void close() {
        PortCall.execute(loop, () -> end(false));
    }

    private void end(boolean endsSession) {
        isStopped = true;
        if (connection != null) {
            connection.close(endsSession);
        }
    }
}
