// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something that happened to a client. Events may arrive late and in any order. Of two events of a client, the one with
 * the higher epoch is newer, and of one epoch, the one with the higher sequence.
 *
 * @param epoch identifies the connection: every connection of any client in the cluster has a higher one than those before
 * @param sequence grows with each event of a gateway
 */
public record ClientEvent(ClientId client, long epoch, long sequence, long atMillis, Change change) {

    /** Unique in the cluster. If an event is stored or sent twice, both copies have the same id. */
    public String id() {
        return epoch + "-" + sequence;
    }

    public sealed interface Change {}

    /** The client was accepted. */
    public record Connected(Connection connection) implements Change {}

    /**
     * The connection has ended.
     *
     * @param reason as in the metric {@code mqtt_disconnects}, for example {@code taken_over}
     * @param detail more about the reason; may be empty
     * @param successor the new connection of the client, if that is the reason; else null
     */
    public record Disconnected(
            Connection connection,
            String reason,
            String detail,
            @Nullable Successor successor) implements Change {}

    /** The gateway granted these subscriptions of one SUBSCRIBE packet. The user is as in {@link Connection}. */
    public record Subscribed(List<Granted> subscriptions, String user) implements Change {
        public Subscribed {
            subscriptions = List.copyOf(subscriptions);
        }
    }

    public record Granted(TopicFilter filter, Qos qos, SubscriptionOptions options) {}

    /** The client ended these subscriptions with one UNSUBSCRIBE packet. The user is as in {@link Connection}. */
    public record Unsubscribed(List<TopicFilter> filters, String user) implements Change {
        public Unsubscribed {
            filters = List.copyOf(filters);
        }
    }

    /** RocketMQ or the metadata did not answer, or no broker has light queues: a subscription failed. Only for operators. */
    public record NotSubscribed(TopicFilter filter) implements Change {}

    /**
     * A broker deleted messages of the session while the client was away. Only for operators.
     *
     * @param filter null for messages that were sent directly to the client, or that waited to be sent again
     * @param messages at least so many
     */
    public record MessagesExpired(@Nullable TopicFilter filter, String broker, long messages) implements Change {}

    /** A message was moved to the client's dead-letter queue, because the client did not acknowledge it. */
    public record DeadLetter(TopicName topic, Qos qos, String reason) implements Change {}

    /**
     * A client was not accepted. Such an event has the epoch 0, and a sequence that is unique only for its gateway.
     *
     * @param reason for example {@code wrong_password}
     * @param detail more about the reason; may be empty
     * @param count equal refusals since the last such event, with this one
     */
    public record Refused(String address, String reason, String detail, long count) implements Change {

        /** Stands for the id of a client that was refused before its CONNECT. */
        public static final ClientId UNKNOWN = new ClientId("$unknown");
    }

    /**
     * How a client is connected.
     *
     * @param user user name from the authenticator; empty if the client has none
     * @param address IP address of the client
     * @param port on which the gateway listens; 0 if unknown
     * @param protocol version of MQTT, for example {@code 3.1.1}
     * @param expirySeconds how long the session is kept after the connection
     */
    public record Connection(
            String user,
            String address,
            int port,
            String protocol,
            int keepAliveSeconds,
            boolean cleanStart,
            long expirySeconds,
            long connectedAtMillis) {}

    /** @param address IP address of the client; empty if the gateway did not tell it in time */
    public record Successor(String gateway, String address) {}
}
