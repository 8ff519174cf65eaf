// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.codec.Packet;
import org.apache.rocketmq.mqtt.cs.codec.PacketType;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryReport;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.jspecify.annotations.Nullable;

/**
 * Delays the end of a connection that the gateway closes, until the acknowledgements that are on their way have arrived.
 * Otherwise their messages would be sent again. Event loop only; ends with the session.
 */
public final class LastAcks {

    /** The CONNACK of the next connection may wait for this, and the old connection is often dead. */
    private static final Duration LONGEST_WAIT = Duration.ofMillis(100);

    private static final Duration LONGEST_WAIT_AT_STOP = Duration.ofSeconds(1);

    public final DisconnectReason reason;
    private final SessionDelivery delivery;
    private final SessionWriter writer;
    private final Runnable close;
    private @Nullable Future<?> timer;
    private boolean ignoresOthers;
    private boolean awaitsDisconnect;
    private boolean awaitsInput;
    private boolean isWaiting;
    private boolean isCancelled;

    /**
     * @param close called at most once, when the connection need not wait any longer
     * @param before a wait that this one replaces
     */
    public LastAcks(
            DisconnectReason reason,
            SessionDelivery delivery,
            SessionWriter writer,
            Runnable close,
            @Nullable LastAcks before) {
        this.reason = reason;
        this.delivery = delivery;
        this.writer = writer;
        this.close = close;
        this.ignoresOthers = !honoursDisconnect();
        if (before != null) {
            before.cancel();
            ignoresOthers |= before.ignoresOthers;
        }
    }

    /**
     * @param schedule runs a task of the session later
     * @param mayHaveUnreadEnd whether a DISCONNECT may be unread that discards a will [MQTT-3.14.4-3], or ends a stored
     *     session [MQTT5-3.1.2-23]
     */
    public void start(BiFunction<Runnable, Duration, Future<?>> schedule, boolean mayHaveUnreadEnd) {
        isWaiting = true;
        awaitsDisconnect = mayHaveUnreadEnd && honoursDisconnect();
        if (reason == DisconnectReason.TAKEN_OVER) {
            // The client's next CONNECT can overtake its last packets on another thread. A scheduled task runs after
            // the event loop has read the socket once more.
            awaitsInput = true;
            Future<?> _ = schedule.apply(
                    () -> {
                        awaitsInput = false;
                        check();
                    },
                    Duration.ZERO);
        }
        check();
        if (!isCancelled) {
            timer = schedule.apply(
                    this::finish, reason == DisconnectReason.SHUTDOWN ? LONGEST_WAIT_AT_STOP : LONGEST_WAIT);
        }
    }

    /**
     * Returns whether the session handles an input. From the first request that it cannot take, all later requests are
     * dropped too, so that none overtakes a request which the client repeats. It cannot take a request without room,
     * nor a SUBSCRIBE or UNSUBSCRIBE during a stop, which has ended the deliveries that these wait for.
     *
     * <p>Acknowledgements of deliveries always count. A stop can take long, so it also answers pings.
     * See {@code PacketOrderTest#aStopAnswersAPingBehindASubscribeThatItDoesNotRead}.
     */
    public boolean admit(Object input, boolean hasRoom) {
        ignoresOthers |= !hasRoom || (reason == DisconnectReason.SHUTDOWN && needsDeliveries(input));
        return !ignoresOthers
                || (input instanceof Packet.PingReq && hasRoom && reason == DisconnectReason.SHUTDOWN)
                || (input instanceof Packet.Disconnect && honoursDisconnect())
                || (input instanceof Packet.Ack ack && ack.type() != PacketType.PUBREL);
    }

    /** A client that is dismissed cannot discard its will any more. */
    private boolean honoursDisconnect() {
        return reason == DisconnectReason.SHUTDOWN || reason == DisconnectReason.TAKEN_OVER;
    }

    /** From now on, the session handles no further requests. */
    public void ignoreOthers() {
        ignoresOthers = true;
    }

    /** Whether a packet takes effect only after the client's earlier messages were delivered to it. */
    public static boolean needsDeliveries(Object input) {
        return input instanceof Packet.Subscribe || input instanceof Packet.Unsubscribe;
    }

    /** To be called after each packet. */
    public void check() {
        // Only a stored session or a group sends an unacknowledged message again.
        // (ReconnectTest#takeoverWaitsForAnAcknowledgementOnItsWay)
        boolean mayComeAgain = writer.isStored() || DeliveryReport.hasSharedSubscriptions(delivery);
        if (!isWaiting
                || isCancelled
                || awaitsDisconnect
                || awaitsInput
                || (mayComeAgain && DeliveryReport.inflightCount(delivery) > 0)) {
            return;
        }
        isWaiting = false;
        if (reason == DisconnectReason.SHUTDOWN && writer.isStored()) {
            // This gateway may be gone when the client's next gateway asks for the changes, so they are written before
            // the client is disconnected. (ReconnectTest#gatewayThatStopsStoresTheLastAcknowledgementBeforeItCloses)
            delivery.afterPlaces(none -> {
                CompletionStage<Void> _ = writer.flush().whenComplete((stored, fault) -> finish());
            });
        } else {
            finish();
        }
    }

    private void finish() {
        if (!isCancelled) {
            cancel();
            close.run();
        }
    }

    /** The session closes. Returns why: a client that leaves meanwhile does not change the reason of the gateway. */
    public DisconnectReason endWait(DisconnectReason cause) {
        cancel();
        boolean hasLeft = cause == DisconnectReason.CONNECTION_LOST
                || cause == DisconnectReason.DISCONNECT
                || cause == DisconnectReason.DISCONNECT_WITH_WILL;
        return hasLeft ? reason : cause;
    }

    private void cancel() {
        isCancelled = true;
        Timers.cancel(timer);
    }
}
