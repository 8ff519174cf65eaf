// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget.Item;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of a bridge, from the attempt until the store has finished its messages. Event loop only; the methods
 * of the listener hand over.
 */
final class BridgeConnection implements RemoteClient.Listener, InboundMessages.BridgeSession {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeConnection.class);

    /** A link that is cut carries no DISCONNECT. */
    private static final long CLOSE_SECONDS = 3;

    final InboundMessages inbound;

    private final BridgeServices services;
    private final Forward forward;
    private final Bridge bridge;
    private final LoopGuard loopGuard;
    private final Tenant tenant;
    private final EventExecutor loop;
    private final RetainedWrites writes;
    private final OutboundMessages outbound;
    private final BridgeState state;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private RemoteClient.@Nullable Connection connection;

    private @Nullable MissedRetained missed;
    private ForwardTarget.@Nullable Progress progress;
    private Past past = new Past(true, false, false);
    private Phase phase = Phase.OPEN;
    /** Whether the session at the server has all filters. */
    private boolean isSubscribed;

    private boolean wasReady;
    private boolean wasEndedByMessage;

    private enum Phase {
        OPEN,
        /** The bridge stops or moves. */
        STOPPING,
        /** The link, the server or the store has failed. */
        BROKEN
    }

    /** What came before this connection. */
    private record Past(boolean isFirst, boolean hadSession, boolean isResumed) {
        boolean isNewBridge() {
            return !hadSession && !isResumed;
        }
    }

    BridgeConnection(
            BridgeServices services,
            Forward forward,
            SessionStore.Claim claim,
            RetainedWrites writes,
            OutboundMessages outbound,
            LoopGuard loopGuard,
            BridgeState state) {
        this.services = services;
        this.forward = forward;
        this.bridge = Objects.requireNonNull(forward.bridge());
        this.tenant = Tenant.of(claim.client());
        this.loop = writes.loop;
        this.writes = writes;
        this.outbound = outbound;
        this.loopGuard = loopGuard;
        this.state = state;
        this.inbound = new InboundMessages(services, bridge, claim, writes, this);
    }

    /**
     * @param isResumed whether outbound messages may wait from an earlier holder or version of the bridge
     * @param afterOutage is not started for a new bridge: its first subscriptions bring all retained messages
     * @return completes on the event loop when the next connection may begin
     */
    CompletionStage<Void> open(
            @Nullable BridgeConnection last,
            boolean isResumed,
            @Nullable MissedRetained afterOutage,
            ForwardTarget.Progress ofSession) {
        progress = ofSession;
        past = new Past(last == null, last != null && (last.past.hadSession || last.wasReady), isResumed);
        isSubscribed = last != null && last.isSubscribed;
        missed = afterOutage;
        if (services.ports().nodes().isLeaseSure()) {
            connection = services.remote().connect(forward.url(), bridge, RemoteClient.Purpose.MESSAGES, this);
        } else { // it would take the session at the server from the gateway that may have the bridge by now
            interrupt("the gateway has no contact with the metadata");
        }
        return closed.thenCompose(ended -> inbound.stop());
    }

    boolean wasReady() {
        return wasReady;
    }

    boolean wasEndedByMessage() {
        return wasEndedByMessage;
    }

    boolean isClosing() {
        return phase != Phase.OPEN;
    }

    @Override
    public void connected(boolean hasSession) {
        onLoop(() -> {
            if (isClosing()) {
                return;
            }
            RemoteClient.Terms terms = Objects.requireNonNull(connection).terms();
            TopicFilter common = bridge.commonFilter(forward.filters());
            if (common != null && terms.echoes() == RemoteClient.Echoes.ALWAYS) {
                interrupt("the server has only MQTT 3.1.1, and would send back the messages of "
                        + LogText.of(common.value()) + " (expected: each topic in one direction, or MQTT 5.0)");
                return;
            }
            isSubscribed &= hasSession;
            loopGuard.connected(terms);
            if (!hasSession
                    && terms.retains()
                    && bridge.retain()
                    && !forward.filters().isEmpty()) {
                writes.serverMayLackAll();
            }
            writes.needsAll |= !hasSession && !past.isNewBridge();
            missed = hasSession || writes.needsAll ? missed : null;
            if (past.hadSession && !hasSession && !bridge.inbound().isEmpty()) {
                state.failed("the server has lost the session of the bridge, with the messages that waited in it");
            }

            PortCall.call(
                    this, () -> services.clients().find(tenant.qualify(bridge.clientId())), this::start, this::failed);
        });
    }

    private void start(Optional<ClientDirectory.Found> here) {
        if (here.isPresent() && here.get().entry().node() != null) {
            interrupt("the URL leads to this cluster, where a client has the bridge's id (expected: another server)");
        } else {
            PortCall.call(
                    this, this::endOutage, isOld -> start(Objects.requireNonNull(connection), isOld), this::failed);
        }
    }

    /** With MQTT 3.1.1, each SUBSCRIBE brings all retained messages, which must not replace newer ones that wait here. */
    private void start(RemoteClient.Connection open, Predicate<Item> isOld) {
        if (isClosing()) {
            return;
        }
        Runnable subscribe = () -> PortCall.call(
                this, () -> open.subscribe(retainedToFetch()), refusals -> ready(open, refusals, isOld), this::failed);
        if (open.terms().isMqtt5()) {
            subscribe.run();
        } else if (isSubscribed) {
            ready(open, List.of(), isOld);
        } else if (past.isNewBridge() || bridge.commonFilter(forward.filters()) == null) {
            subscribe.run();
        } else {
            outbound.connected(open, isOld);
            afterOutbound(services.host().millis(), subscribe);
        }
    }

    private void afterOutbound(long millis, Runnable then) {
        Runnable check = () -> PortCall.call(
                this,
                () -> Objects.requireNonNull(progress).isDoneUpTo(millis),
                isDone -> {
                    if (isDone) {
                        then.run();
                    } else if (!isClosing()) {
                        afterOutbound(millis, then);
                    }
                },
                this::failed);
        Timers.after(loop, Duration.ofSeconds(1), check);
    }

    /** The result tells the messages that are older than this connection. A planned move is no outage. */
    private CompletionStage<Predicate<Item>> endOutage() {
        if (past.isFirst || bridge.queuesQos0() || forward.filters().isEmpty()) {
            return CompletableFuture.completedStage(item -> false);
        }
        long millis = services.host().millis();
        return services.ports()
                .queues()
                .currentPoint(services.host().nanos())
                .thenApply(end -> item -> end.at(item.broker()) == StartPoint.UNKNOWN
                        ? item.storedAtMillis() <= millis
                        : item.position() < end.at(item.broker()));
    }

    /** Those that come on this connection replace the values here, also newer ones that still wait to go out. */
    private RemoteClient.Retained retainedToFetch() {
        if (!writes.needsAll) {
            return RemoteClient.Retained.OF_NEW_FILTERS;
        }
        return missed == null ? RemoteClient.Retained.ALL : RemoteClient.Retained.NONE;
    }

    /** Messages go out only now, or a new subscription would bring the retained ones back. */
    private void ready(RemoteClient.Connection open, List<String> refusals, Predicate<Item> isOld) {
        if (!isClosing()) {
            wasReady = true;
            isSubscribed = refusals.isEmpty();
            state.connected(refusals, open.terms().limits());
            if (missed != null) {
                missed.start();
            } else {
                writes.needsAll = false;
            }
            outbound.connected(open, isOld);
            if (writes.mayServerLackAny()) {
                new LostRetained(services, forward, writes, outbound, Objects.requireNonNull(progress), this).start();
            }
        }
    }

    @Override
    public void received(Message message, @Nullable String fault, Runnable done) {
        onLoop(() -> {
            if (loopGuard.isEcho(message)) {
                state.limited("the server sends messages of the bridge back, which the bridge drops");
                done.run();
            } else {
                inbound.received(message, fault, done);
            }
        });
    }

    @Override
    public void dropped(String failure) {
        onLoop(() -> inbound.dropped(failure));
    }

    @Override
    public void ended(String reason, boolean blamesMessage) {
        onLoop(() -> {
            if (!isClosing()) {
                beginClosing(Phase.BROKEN);
                state.disconnected(reason);
            }
            finish(reason, blamesMessage);
        });
    }

    private void finish(String reason, boolean blamesMessage) {
        if (!closed.isDone()) {
            wasEndedByMessage = outbound.disconnected(reason, blamesMessage, phase == Phase.BROKEN);
            closed.complete(null);
        }
    }

    private void beginClosing(Phase next) {
        phase = next;
        if (missed != null) {
            missed.close();
        }
    }

    /** Ends the connection after the acknowledgements of the messages that are being stored. */
    void close(boolean endsSession) {
        if (!isClosing()) {
            close(Phase.STOPPING, endsSession);
        }
    }

    private void close(Phase next, boolean endsSession) {
        beginClosing(next);
        outbound.pause();
        CompletionStage<Void> _ = inbound.stop().thenRun(() -> {
            Runnable giveUp = () -> finish("the bridge has closed its connection", false);
            if (connection == null) {
                giveUp.run();
            } else if (!closed.isDone()) {
                connection.close(endsSession);
                Timers.after(loop, Duration.ofSeconds(CLOSE_SECONDS), giveUp);
            }
        });
    }

    @Override
    public void interrupt(String failure) {
        if (!isClosing()) {
            state.disconnected(failure);
            close(Phase.BROKEN, false);
        }
    }

    private void failed(Throwable fault) {
        interrupt(GatewayException.plainText(fault));
    }

    @Override
    public void stored() {
        state.stored();
    }

    @Override
    public void report(String failure) {
        state.failed(failure);
    }

    @Override
    public EventExecutor executor() {
        return loop;
    }

    @Override
    public void fail(Throwable fault) {
        LOG.error("client={} the connection of a bridge failed", bridge.clientId(), fault);
        PortCall.execute(loop, () -> failed(fault));
    }

    @Override
    public void end(EndRequest request) {
        onLoop(() -> close(false));
    }

    private void onLoop(Runnable task) {
        PortCall.execute(loop, () -> PortCall.run(task, this));
    }
}
