// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.Answer;
import org.apache.rocketmq.mqtt.common.internal.Backoff;
import org.apache.rocketmq.mqtt.common.internal.Bridge;
import org.apache.rocketmq.mqtt.common.internal.Forward;
import org.apache.rocketmq.mqtt.common.internal.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.MessageRule;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a bridge connected while a session holds its forward, and passes the session's messages on. Its event loop owns
 * the state; the methods hand over.
 */
public final class BridgeTarget implements ForwardTarget {
    private static final Backoff PAUSES = new Backoff(100, 5_000);
    /** A connection that ends sooner does not shorten the next pause. */
    private static final Duration STABLE = Duration.ofSeconds(5);

    private final Forward forward;
    private final Bridge bridge;
    private final BridgeServices services;
    private final EventExecutor loop;
    private final BridgeState state;
    private final RetainedWrites writes;
    private final OutboundMessages outbound;
    private CompletionStage<Void> ended = CompletableFuture.completedStage(null);
    private @Nullable BridgeConnection connection;
    private int failures;
    private boolean hadSession;
    /** Otherwise a server that allows the bridge only one connection would end each. */
    private boolean maySecondConnect = true;

    private boolean isStopped;

    public BridgeTarget(Forward forward, BridgeServices services, EventExecutor loop) {
        this.forward = forward;
        this.bridge = Objects.requireNonNull(forward.bridge());
        this.services = services;
        this.loop = loop;
        this.state = new BridgeState(forward, services);
        this.writes = new RetainedWrites(services.ports().retained(), Forward.sessionOf(forward.name()), loop);
        this.outbound = new OutboundMessages(services, bridge, writes, loop);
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
        BridgeConnection next = new BridgeConnection(services, bridge, claim, writes, outbound, state);
        connection = next;
        MissedRetained missed =
                maySecondConnect && bridge.retain() && !bridge.inbound().isEmpty()
                        ? new MissedRetained(services, forward, next.inbound, writes, progress)
                        : null;
        ended = next.open(forward.url(), hadSession, isResumed, missed).thenRun(() -> {
            maySecondConnect = missed == null ? next.wasReady() : missed.wasHarmless();
            hadSession |= next.wasReady();
            // Otherwise the bad messages of one device would keep the bridge disconnected.
            boolean wasSound = next.wasEndedByMessage() || services.host().nanos() - begin > STABLE.toNanos();
            failures = next.wasReady() && wasSound ? 0 : failures;
            if (!isStopped) {
                Future<?> unused = loop.schedule(
                        () -> connect(claim, progress, isResumed),
                        PAUSES.pauseMillis(failures++),
                        TimeUnit.MILLISECONDS);
            }
        });
    }

    /**
     * A message that came over a bridge crosses no other, so no arrangement of this cluster's bridges forms a loop. The
     * subscriptions at the server have No Local for the opposite direction.
     */
    @Override
    public boolean wants(Message message) {
        ClientId publisher = message.publisher();
        return publisher == null || !Forward.isSession(publisher);
    }

    @Override
    public MessageRule wanted() {
        MessageRule byHead = MessageRule.taking(this::wants);
        return (broker, run) -> run.isOrdinary() ? MessageRule.Verdict.TAKEN : byHead.test(broker, run);
    }

    @Override
    public CompletionStage<List<Answer>> send(List<Item> messages, Duration limit) {
        CompletableFuture<List<Answer>> result = new CompletableFuture<>();
        PortCall.execute(loop, () -> send(messages, limit, result));
        return result;
    }

    private void send(List<Item> messages, Duration limit, CompletableFuture<List<Answer>> result) {
        BridgeConnection present = connection;
        if (present == null || present.isClosing()) {
            result.complete(List.of(Answer.unavailable(Objects.requireNonNullElse(problem(), "not connected"))));
            return;
        }
        List<CompletableFuture<Answer>> answers = messages.stream()
                .map(item ->
                        !Forward.sessionOf(forward.name()).equals(item.message().publisher())
                                ? outbound.add(item)
                                : present.inbound.storeAgain(item.message()).toCompletableFuture())
                .toList();
        Runnable answer = () -> result.complete(IntStream.range(0, messages.size())
                .mapToObj(i -> outbound.answerNow(messages.get(i), answers.get(i)))
                .toList());
        // before the session's limit, after which it would suspect the messages
        Future<?> timer = loop.schedule(answer, limit.toMillis() / 2, TimeUnit.MILLISECONDS);
        CompletionStage<Void> unused = Stages.all(answers).thenRun(() -> {
            if (timer.cancel(false)) {
                PortCall.execute(loop, answer);
            }
        });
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
        return Stages.start(
                () -> {
                    end(false);
                    return ended;
                },
                loop);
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
