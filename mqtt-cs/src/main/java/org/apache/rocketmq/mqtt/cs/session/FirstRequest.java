// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.codec.Packet;
import org.apache.rocketmq.mqtt.cs.codec.PacketType;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.jspecify.annotations.Nullable;

/**
 * Limits the messages that a resumed session gets before the answer to its first packet. Simple libraries subscribe at
 * once, and wait only briefly for the SUBACK, or drop the messages before it. They acknowledge these messages, so the
 * window alone is no limit. A client that begins with an acknowledgement waits for nothing.
 * See {@code FirstRequestTest#acknowledgementsBringNoFurtherMessagesBeforeTheSubAck}.
 * See {@code FirstRequestTest#aClientThatBeginsWithAnAcknowledgementGetsItsWholeWindow}.
 *
 * <p>Event loop only; ends with the limit.
 */
final class FirstRequest {

    /**
     * As long as a SUBSCRIBE may take. Other answers can wait for the metadata without end, and deliveries must not.
     * See {@code FirstRequestTest#anAnswerThatDoesNotComeDoesNotStopDeliveriesForGood}.
     */
    static final Duration LONGEST_WAIT = Duration.ofSeconds(20);

    /**
     * A client that publishes behind its SUBSCRIBE is not blocked until the SUBACK, which can take until the lease of a
     * failed gateway has ended. See {@code FirstRequestTest#aSlowSubAckDelaysAClientThatDoesNotWaitForItOnlyBriefly}.
     */
    static final Duration WAIT_OF_ACTIVE_CLIENT = Duration.ofMillis(2500);

    private final ClientConnection connection;
    private final SessionDelivery delivery;
    private final Runnable onEnd;

    /** Null until the client sends a packet that has an answer. */
    private @Nullable PacketType awaited;

    /** Null until the client sends a packet. */
    private @Nullable Future<?> timer;

    /** Null until the client publishes behind its SUBSCRIBE. */
    private @Nullable Future<?> earlierTimer;

    FirstRequest(ClientConnection connection, SessionDelivery delivery, int messages, Runnable onEnd) {
        this.connection = connection;
        this.delivery = delivery;
        this.onEnd = onEnd;
        delivery.allowOnly(messages);
    }

    void received(Packet packet) {
        if (awaited != null) {
            if (awaited == PacketType.SUBACK && packet.type() == PacketType.PUBLISH && earlierTimer == null) {
                earlierTimer = connection.schedule(this::end, WAIT_OF_ACTIVE_CLIENT);
            }
            return;
        }
        if (packet instanceof Packet.Ack && packet.type() != PacketType.PUBREL) {
            end();
            return;
        }
        awaited = answerTo(packet);
        if (timer == null) {
            timer = connection.schedule(this::end, LONGEST_WAIT);
        }
    }

    private static @Nullable PacketType answerTo(Packet packet) {
        return switch (packet.type()) {
            case PUBLISH ->
                switch (((Packet.Publish) packet).qos()) {
                    case AT_MOST_ONCE -> null;
                    case AT_LEAST_ONCE -> PacketType.PUBACK;
                    case EXACTLY_ONCE -> PacketType.PUBREC;
                };
            case PUBREL -> PacketType.PUBCOMP;
            case SUBSCRIBE -> PacketType.SUBACK;
            case UNSUBSCRIBE -> PacketType.UNSUBACK;
            case PINGREQ -> PacketType.PINGRESP;
            default -> null;
        };
    }

    void written(PacketType type) {
        if (type == awaited) {
            end();
        }
    }

    /** The messages follow in a task of their own: the last answers are also written when the connection ends or moves. */
    private void end() {
        close();
        connection.execute(delivery::endAllowance);
    }

    void close() {
        Timers.cancel(timer);
        Timers.cancel(earlierTimer);
        onEnd.run();
    }
}
