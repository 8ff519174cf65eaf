// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FrontConnection;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;
import org.apache.rocketmq.mqtt.cs.codec.PacketDecoder;
import org.apache.rocketmq.mqtt.cs.compat.Formats;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryMove;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.apache.rocketmq.mqtt.cs.session.connection.Ticket;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionState;
import org.jspecify.annotations.Nullable;

/**
 * Moves a {@link FrontConnection} away from this gateway, in the {@linkplain Step steps} below; {@link Arrival} continues
 * it. Stands before the {@link SessionHandler} in the pipeline. Event loop only.
 */
final class Departure extends ChannelInboundHandlerAdapter {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(5);
    private static final Duration LONGEST_CATCH_UP = Duration.ofSeconds(1);
    private static final Duration LONGEST_IF_EASY = Duration.ofMillis(500);

    private final SessionHandler handler;
    private final Session session;
    private final NodeServices node;
    private final SessionOwnership ownership;
    private final Channel channel;
    private final PacketDecoder decoder;

    private Step step = Step.NONE;
    private boolean isRequired;
    private boolean isWriting;
    /** Null when the front knows that the session runs here. */
    private @Nullable Future<?> confirmation;

    /** Parking cannot be undone, so a move that is optional first asks whether the metadata and all gateways answer. */
    private @Nullable CompletableFuture<Boolean> clusterAnswers;

    private long begunAt;
    /** Grows when a move is given up, so that its callbacks have no effect. */
    private int attempt;

    private enum Step {
        NONE(""),
        /** The client finishes what cannot move: a login, and the messages of shared groups. */
        AWAITS_CLIENT("the client, its groups or the metadata do not answer"),
        /** No further packet is read, and the earlier ones are finished. */
        ANSWERS("its requests are not finished"),
        /** No further message is delivered, and packets that wait for the session store are sent. */
        WRITES("its session is not stored"),
        /** The metadata decides whether the session moves, or was taken over before. */
        PARKS("");

        final String obstacle;

        Step(String obstacle) {
            this.obstacle = obstacle;
        }
    }

    Departure(
            SessionHandler handler,
            NodeServices node,
            SessionOwnership ownership,
            Channel channel,
            PacketDecoder decoder) {
        this.handler = handler;
        this.session = handler.session();
        this.node = node;
        this.ownership = ownership;
        this.channel = channel;
        this.decoder = decoder;
    }

    /** The front paces its moves by this answer, and finding the messages of the gap costs more than the move. */
    void confirmArrivalSoon() {
        confirmation = handler.schedule(this::confirmArrival, LONGEST_CATCH_UP);
        session.delivery.afterKnownMessages(this::confirmArrival);
    }

    private void confirmArrival() {
        if (confirmation != null) {
            confirmation.cancel(false);
            confirmation = null;
            front().resumed();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object packet) {
        ctx.fireChannelRead(packet);
        if (node.settings().restarts().movesAfterEachPacket()) {
            begin(MoveRequest.IF_EASY);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof MoveRequest request) {
            begin(request);
        } else if (step == Step.NONE || !(event instanceof EndRequest request)) {
            ctx.fireUserEventTriggered(event);
        } else if (step != Step.PARKS) {
            endHere(request);
        } else if (request != EndRequest.TAKEN_OVER) { // then the metadata refuses to park the session
            ctx.fireUserEventTriggered(event);
        }
    }

    private void begin(MoveRequest request) {
        isRequired |= request == MoveRequest.REQUIRED;
        if (step != Step.NONE) {
            return;
        }
        if (!node.sessions().canPark()) {
            giveUp(Formats.NOT_YET);
        } else if (!isRequired
                && (awaitsClient() || isLarge() || !node.ports().nodes().isLeaseSure())) {
            stay();
        } else {
            step = Step.AWAITS_CLIENT;
            node.meters().leaving.up();
            begunAt = now();
            if (!isRequired && !node.settings().restarts().movesAfterEachPacket()) {
                clusterAnswers = node.sessions()
                        .claimsKnownToAll()
                        .handle((done, fault) -> fault == null)
                        .toCompletableFuture();
            }
            delivery().prepare();
            checkRegularly();
        }
    }

    /** Such a session pauses for a while after a move, which a better balance is not worth. */
    private boolean isLarge() {
        return session.subscriptions.all().size() > Slices.SIZE;
    }

    private boolean awaitsClient() {
        return handler.isLoggingIn()
                || session.publishes.isHolding()
                || delivery().awaitsClient()
                || !handler.output.isIdle();
    }

    void requestsFinished() {
        if (step == Step.ANSWERS) {
            proceedSoon();
        }
    }

    private void proceedSoon() {
        handler.execute(inThisAttempt(this::proceed));
    }

    /** Groups and clients do not tell when they are ready. */
    private void checkRegularly() {
        proceed();
        if (step == Step.NONE || step == Step.PARKS) {
            return;
        }
        if (now() - begunAt > longestNanos()) {
            giveUp(step.obstacle);
        } else {
            Future<?> unused = handler.schedule(inThisAttempt(this::checkRegularly), CHECK_INTERVAL);
        }
    }

    private long longestNanos() {
        return (isRequired ? node.settings().closeTimeout() : LONGEST_IF_EASY).toNanos();
    }

    private void proceed() {
        if (step == Step.NONE || step == Step.PARKS) {
            return;
        }
        if (isClosing()) {
            cancel();
        }
        if (step == Step.AWAITS_CLIENT && mayStopReading()) {
            step = Step.ANSWERS;
            decoder.hold(HoldReason.MOVING);
        }
        if (step == Step.ANSWERS && handler.isLoggingIn()) { // its AUTH has waited behind other packets
            step = Step.AWAITS_CLIENT;
            decoder.release(HoldReason.MOVING);
        } else if (step == Step.ANSWERS && isAnswered() && (isAnnounced() || isUrgent())) {
            step = Step.WRITES;
            delivery().pause();
            proceedSoon(); // the decoder may be running
        } else if (step == Step.WRITES && isAnswered() && delivery().isQuiet() && handler.output.writeAll()) {
            writeSession();
            if (!isWriting) {
                park();
            }
        }
    }

    /** An end of the input that comes behind unread packets moves with them. */
    private boolean isClosing() {
        return handler.hasInputEnded() || (step == Step.AWAITS_CLIENT ? decoder.isEnding() : decoder.ignoresHolds());
    }

    private boolean mayStopReading() {
        // After that time, other members get the messages, as they do when a member is silent.
        boolean owesNothing = !delivery().awaitsClient() || isUrgent();
        return owesNothing
                && (isRequired || clusterAnswers == null || clusterAnswers.getNow(false))
                && !handler.isLoggingIn()
                && !session.publishes.isHolding() // the next gateway would not know what they wait for
                && !delivery().holdsGroupMessages()
                && node.ports().nodes().isLeaseSure();
    }

    private boolean isUrgent() {
        return isRequired && now() - begunAt > longestNanos() / 2;
    }

    /** Otherwise the client's next message could overtake its last ones on the way to a third gateway [MQTT-4.6.0-5]. */
    private boolean isAnnounced() {
        return !node.ports().store().isAnnouncing(handler.client().id());
    }

    private boolean isAnswered() {
        return handler.isIdle() && session.subscriptions.all().stream().allMatch(SubscriptionState::isDelivering);
    }

    private void writeSession() {
        if (!isWriting) {
            isWriting = true;
            session.writer.flush(() -> {
                isWriting = false;
                proceedSoon(); // behind the other callbacks of this write
            });
        }
    }

    private void park() {
        handler.releaseAnswers();
        step = Step.PARKS;
        session.park();
        List<SubscriptionState> unstored = ownership.isStored() ? List.of() : List.copyOf(session.subscriptions.all());
        List<SessionChange> changes = new ArrayList<>();
        unstored.forEach(each -> changes.add(each.parked(node.ports().queues())));
        changes.addAll(delivery().stop());
        changes.addAll(session.publishes.cancelReservation());
        Payload ticket = ticket(unstored).encode();
        if (ticket.size() > Ticket.MAX_BYTES) {
            fail("its ticket has " + ticket.size() + " bytes (expected: at most " + Ticket.MAX_BYTES + ")");
            return;
        }
        Payload seal = Ticket.sealOf(ticket);
        Duration patience = node.settings().restarts().moveTimeout();
        int large = isLarge() ? 1 : 0;
        node.meters().largeParks.addAndGet(large);
        handler.call(
                () -> ownership
                        .park(changes, seal, patience)
                        .whenComplete((done, fault) -> node.meters().largeParks.addAndGet(-large)),
                done -> parked(new FrontConnection.Handover(ticket, patience), seal),
                this::notParked);
    }

    private Ticket ticket(List<SubscriptionState> unstored) {
        return new Ticket(
                Ticket.newNonce(node.host()),
                ownership.slot().claim(),
                handler.login(),
                ownership.terms(),
                node.events().soFar(ownership.slot()),
                new Ticket.Input(decoder.aliases(), session.publishes.unreleased(), handler.hasPublished()),
                routesOf(unstored),
                delivery().memory(),
                handler.sentAliases());
    }

    private List<TopicFilter> routesOf(List<SubscriptionState> unstored) {
        List<TopicFilter> filters = unstored.stream()
                .filter(each -> each.delivery != null)
                .map(each -> each.filter)
                .toList();
        return node.sessions().keepsRoutes(filters) ? List.of() : filters;
    }

    private void parked(FrontConnection.Handover handover, Payload seal) {
        DisconnectReason endReason = handler.endReason();
        if (endReason != null) {
            ownership.endParked(seal, endReason);
            return;
        }
        confirmArrival();
        node.meters().left.increment();
        delivery().leave(handover.patience());
        handler.leave();
        front().handOver(handover, decoder.takeUnread());
    }

    private void notParked(Throwable fault) {
        if (GatewayException.of(fault).category() == Category.REFUSED) {
            endHere(EndRequest.TAKEN_OVER);
        } else {
            fail(GatewayException.plainText(fault));
        }
    }

    private void giveUp(String cause) {
        if (isRequired) {
            fail(cause);
        } else {
            stay();
        }
    }

    private void stay() {
        if (step == Step.WRITES) {
            delivery().resume();
        }
        if (step != Step.NONE) {
            cancel();
            delivery().stay();
        }
        node.meters().stayed.increment();
        front().stays();
    }

    private void fail(String cause) {
        node.meters().notMoved(handler.client().id().value(), cause);
        endHere(EndRequest.STOP);
    }

    /** The packets that have waited come first: they may be acknowledgements, or a DISCONNECT. */
    private void endHere(EndRequest request) {
        cancel();
        decoder.ignoreHolds();
        PortCall.execute(channel.eventLoop(), () -> ownership.owner().end(request));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        Timers.cancel(confirmation);
        endAttempt();
    }

    private void endAttempt() {
        node.meters().leaving.add(step == Step.NONE ? 0 : -1);
        step = Step.NONE;
        attempt++;
    }

    private void cancel() {
        endAttempt();
        decoder.release(HoldReason.MOVING);
    }

    private Runnable inThisAttempt(Runnable task) {
        int present = attempt;
        return () -> {
            if (attempt == present && !handler.hasEnded()) {
                task.run();
            }
        };
    }

    private long now() {
        return handler.executor().ticker().nanoTime();
    }

    private DeliveryMove delivery() {
        return new DeliveryMove(session.delivery);
    }

    private FrontConnection front() {
        return (FrontConnection) channel;
    }
}
