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

    /**
     * Parking cannot be undone: if no gateway can continue the session, the connection breaks. So an optional move
     * first asks whether the metadata and all gateways answer. The lease alone does not show that, because it stays
     * sure for a while after a failure. See {@code MoveTest#staysIfTheMetadataIsSilentAlthoughTheLeaseIsStillSure}.
     */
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

    /**
     * Tells the front that the session runs here, when it has caught up or after a second. The front starts further
     * moves with this answer, and catching up costs more than the move, so an earlier answer would overload this
     * gateway.
     */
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

    /**
     * Handles requests to move, and requests to end the connection during a move.
     *
     * <p>A takeover during {@link Step#PARKS} is ignored, because the metadata decides which was first. If the claim
     * was first, parking is refused, and {@link #notParked} reads the waiting packets and ends the connection. If
     * parking was first, the claim waits for the arrival. Closing now would lose an unread DISCONNECT, and publish the
     * will. See {@code MoveTest#aTakeoverThatIsFasterThanParkingSeesTheDisconnect}.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof MoveRequest request) {
            begin(request);
        } else if (step == Step.NONE || !(event instanceof EndRequest request)) {
            ctx.fireUserEventTriggered(event);
        } else if (step != Step.PARKS) {
            // The move has stopped the reading, so a DISCONNECT may be unread.
            // (MoveObstaclesTest#aTakeoverDuringAMoveReadsTheWaitingDisconnect_MQTT_3_14_4_3)
            endHere(request);
        } else if (request != EndRequest.TAKEN_OVER) {
            ctx.fireUserEventTriggered(event);
        }
    }

    private void begin(MoveRequest request) {
        if (request == MoveRequest.REQUIRED) {
            isRequired = true;
            // A step back waits for as long as further clients are sent away. This client may wait for a broker, and be
            // closed seconds later. If it counted only then, the wills and groups of the gateway would wait once more.
            // (MoveObstaclesTest#aClientThatMustMoveCountsAsSentAwayWhileItWaits)
            ownership.slot().isSentAway = true;
        }
        if (step != Step.NONE) {
            return;
        }
        if (!isRequired && (awaitsClient() || isLarge() || !node.ports().nodes().isLeaseSure())) {
            // An optional move only improves the balance, so it does not begin if it would have to wait.
            // (MoveObstaclesTest#aMoveWaitsForASureLease)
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

    /**
     * A session with so many subscriptions pauses for a while after a move, which a better balance is not worth.
     * See {@code MoveObstaclesTest#aSessionWithManySubscriptionsMovesOnlyIfItMust}.
     */
    private boolean isLarge() {
        return session.subscriptions.all().size() > Slices.SIZE;
    }

    /**
     * Whether a move would have to wait: for the reasons in {@link #mayStopReading}, or for a client that has not read
     * the rest of a large message. See {@code MoveObstaclesTest#anOptionalMoveDoesNotBeginInTheMiddleOfALargeMessage}.
     */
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
            Future<?> _ = handler.schedule(inThisAttempt(this::checkRegularly), CHECK_INTERVAL);
        }
    }

    private long longestNanos() {
        return (isRequired ? node.settings().closeTimeout() : LONGEST_IF_EASY).toNanos();
    }

    private void proceed() {
        if (step == Step.NONE || step == Step.PARKS) {
            return;
        }
        // The connection is about to end here, behind its waiting requests.
        // (MoveObstaclesTest#aConnectionWhoseDisconnectWaitsDoesNotMove)
        if (isClosing()) {
            cancel();
        }
        if (step == Step.AWAITS_CLIENT && mayStopReading()) {
            step = Step.ANSWERS;
            decoder.hold(HoldReason.MOVING);
        }
        // An AUTH was read before the reading stopped, and has waited behind other packets. The login needs the
        // client's next AUTH, so we read again. (MoveObstaclesTest#aLoginThatBeginsDuringAMoveIsFinishedFirst)
        if (step == Step.ANSWERS && handler.isLoggingIn()) {
            step = Step.AWAITS_CLIENT;
            decoder.release(HoldReason.MOVING);
        } else if (step == Step.ANSWERS && isAnswered() && (isAnnounced() || isUrgent())) {
            step = Step.WRITES;
            delivery().pause();
            proceedSoon(); // the decoder may be running
        } else if (step == Step.WRITES && isAnswered() && delivery().isQuiet() && handler.output.writeAll()) {
            // Parking needs a quiet delivery. An offered message, for example, has no log position yet, and the next
            // gateway would send it again. (OfferedCommandTest#aMoveWaitsForThePlaceOfTheCommand)
            writeSession();
            if (!isWriting) {
                park();
            }
        }
    }

    /**
     * Whether the connection ends here. After the reading has stopped, an end of the input behind unread packets does
     * not count: it moves with these packets.
     * See {@code MoveObstaclesTest#anEndOfTheInputBehindUnreadPacketsMovesWithThem}.
     */
    private boolean isClosing() {
        return handler.hasInputEnded() || (step == Step.AWAITS_CLIENT ? decoder.isEnding() : decoder.ignoresHolds());
    }

    /**
     * Whether all that cannot move with the ticket is finished. Without further packets from the client, a login or a
     * message of a group would never finish.
     *
     * <p>The session must have sent its CONNACK. See {@code MoveObstaclesTest#aMoveWaitsForTheConnAck}.
     *
     * <p>Its messages must not wait for a will, because the next gateway would not know of that wait.
     * See {@code MoveObstaclesTest#aMoveWaitsForTheWillOfTheLastConnection}.
     *
     * <p>And the lease must be sure, or the client would be unread while parking waits for the metadata.
     * See {@code MoveObstaclesTest#aMoveWaitsForASureLease}.
     */
    private boolean mayStopReading() {
        // A required move does not wait long for acknowledgements. Other members then get the messages of groups, as
        // they do when a member is silent. (RecordedAheadTest#theyMoveWithAClientThatDoesNotAnswer)
        boolean owesNothing = !delivery().awaitsClient() || isUrgent();
        return owesNothing
                && (isRequired || clusterAnswers == null || clusterAnswers.getNow(false))
                && !handler.isLoggingIn()
                && !session.publishes.isHolding()
                && !delivery().holdsGroupMessages()
                && node.ports().nodes().isLeaseSure();
    }

    /**
     * A required move that fails closes the connection. So after half of its time, it skips the waits that it can do
     * without. See {@code MoveObstaclesTest#aRequiredMoveDoesNotWaitForItsNoticesUntilItFails}.
     */
    private boolean isUrgent() {
        return isRequired && now() - begunAt > longestNanos() / 2;
    }

    /**
     * Whether other gateways were told of the client's last messages. Otherwise its first message at the next gateway
     * could reach a subscriber at a third gateway before them [MQTT-4.6.0-5].
     * See {@code MoveTest#leavesOnlyWhenOtherGatewaysKnowItsLastMessages}.
     */
    private boolean isAnnounced() {
        return !node.ports().store().isAnnouncing(handler.client().id());
    }

    /**
     * The ticket cannot carry an unfinished request or subscription, so the client would never get its answer.
     * See {@code MoveTest#finishesRequestsAndPassesUnreadPacketsOn}.
     */
    private boolean isAnswered() {
        return handler.isIdle() && session.subscriptions.all().stream().allMatch(SubscriptionState::isDelivering);
    }

    /**
     * Afterwards, {@link #isWriting} is false only if nothing was left to write. An optional move can still be given up
     * during this write, but not during parking. See {@code MoveTest#staysAndDeliversIfItsSessionCannotBeWritten}.
     */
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
        // The ticket cannot carry the answers that wait for the backlog, and parking may take long.
        // (FirstAnswersTest#theyDoNotWaitForTheParking)
        handler.releaseAnswers();
        step = Step.PARKS;
        session.park();
        // The metadata knows nothing of a clean session, so its subscriptions are written with the parking.
        // (MoveTest#deliversTheMessagesOfTheGapAndRepeatsNoneInFlight)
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

    /**
     * The routes that the next gateway adds before it continues a clean session. The metadata ends the routes of such a
     * session when it is continued, unless it is large, so messages in between would be lost.
     * See {@code MoveTest#aCleanSessionContinuesOnlyWithItsRoutes}.
     */
    private List<TopicFilter> routesOf(List<SubscriptionState> unstored) {
        List<TopicFilter> filters = unstored.stream()
                .filter(each -> each.delivery != null)
                .map(each -> each.filter)
                .toList();
        return node.sessions().keepsRoutes(filters) ? List.of() : filters;
    }

    private void parked(FrontConnection.Handover handover, Payload seal) {
        DisconnectReason endReason = handler.endReason();
        // The connection has ended while the metadata parked its session.
        // (MoveTest#aConnectionThatBreaksWhileItIsParkedHasItsWillAtOnce)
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
        // A later claim has fenced this one: see userEventTriggered.
        // (MoveObstaclesTest#aConnectionWhoseParkingIsRefusedEndsAsTakenOver)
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
        // This step has paused the deliveries, and the client would get no further message.
        // (MoveTest#staysAndDeliversIfItsSessionCannotBeWritten)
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
